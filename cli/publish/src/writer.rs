//! Writes the new files into the temporary folder.

use std::fs::{self, File};
use std::io::{self, BufWriter, Write as _};
use std::path::Path;
use std::sync::atomic::{AtomicUsize, Ordering};

use crate::access::Access;
use crate::before::OldFolder;
use crate::delta::Tally;
use crate::error::{PublishError, at};
use crate::files::{self, INDEX, PROOF};
use crate::hashing_writer::{HashingWriter, PIECE_BYTES, SizeAndHash};
use crate::index::{Delta, Index};
use crate::pages::{PAGES, SitePages};
use crate::part::remove_page;
use crate::pieces::{Pieces, PiecesOfFiles};
use crate::proven::ProvenList;
use crate::site::Since;

/// Larger files are sent to the disk at once, so that it works while other files are made.
const LARGE_FILE_BYTES: u64 = 1024 * 1024;

/// Writes the files of the new folder, beside the existing one.
pub(crate) struct Writer<'a> {
    dir: &'a Path,
    part: &'a Path,
    proven: &'a ProvenList,
    before: Option<&'a OldFolder>,
    since: Option<&'a Since>,
    pieces: Pieces<'a>,
    has_same_pages: bool,
    access: Option<&'a Access>,
    made: AtomicUsize,
}

impl<'a> Writer<'a> {
    /// `before` is the checked content of `dir`. `since` is what may have changed since this machine published it, or `None` if anything
    /// may have. `has_same_pages` says whether `part` already has the pages of `dir`.
    pub(crate) fn new(
        dir: &'a Path,
        part: &'a Path,
        proven: &'a ProvenList,
        before: Option<&'a OldFolder>,
        since: Option<&'a Since>,
        pieces: Pieces<'a>,
        has_same_pages: bool,
    ) -> Self {
        Self { dir, part, proven, before, since, pieces, has_same_pages, access: None, made: AtomicUsize::default() }
    }

    /// Gives each new file this owner, group and permissions.
    pub(crate) fn giving(self, access: Option<&'a Access>) -> Self {
        Self { access, ..self }
    }

    /// Returns the pieces of the files, and how many pages and pieces were made.
    pub(crate) fn finish(self) -> (PiecesOfFiles, [usize; 2]) {
        let pieces_made = self.pieces.made();
        (self.pieces.into_files(), [self.made.into_inner(), pieces_made])
    }

    /// Writes every file but the index and the site.
    pub(crate) fn write_files(&self, positions: &[u64]) -> Result<Index, PublishError> {
        Index::make(self.proven, positions, |file| {
            let name = file.name();
            if let Some(same) = self.same_as_before(file)
                && self.link_old_file(&name).is_ok()
            {
                self.pieces.keep(&name);
                return Ok(same);
            }
            self.write_file(&name, |out| file.write(self.proven, &self.pieces, out))
        })
    }

    /// The index is written last.
    pub(crate) fn write_index(&self, index: &Index) -> Result<(), PublishError> {
        self.write_file(INDEX, |out| out.write_all(&index.to_bytes())).map(drop)
    }

    /// The index's row for a file that has not changed.
    fn same_as_before(&self, file: &files::Part) -> Option<(Tally, SizeAndHash)> {
        let index = &self.before?.index;
        match file {
            // The signatures in the proof may have changed.
            files::Part::File(file) => {
                self.since.filter(|since| since.is_same_position() && file.name != PROOF)?;
                let said = index.files.iter().find(|said| said.name == file.name)?;
                Some((Tally::default(), SizeAndHash { size: said.size, sha256: said.sha256 }))
            }
            files::Part::Delta(number, span) => {
                self.since?;
                let delta = index.deltas.get(number.checked_sub(1)?).filter(|delta| (delta.from, delta.to) == *span)?;
                let Delta { added, modified, deleted, size, sha256, .. } = *delta;
                Some((Tally { added, modified, deleted }, SizeAndHash { size, sha256 }))
            }
        }
    }

    /// Writes the site. An unchanged page is linked instead of written again.
    /// INVARIANT: an old page is kept only if this program published it and nobody touched the folder since, or if it has
    /// the hash of the page that was just made from the proof.
    pub(crate) fn write_pages(&self) -> Result<SitePages, PublishError> {
        let before = self.before.and_then(|before| before.pages.as_ref());
        let pages = SitePages::make(
            self.proven,
            before.zip(self.since),
            &self.pieces,
            |name, bytes, hash| -> Result<(), PublishError> {
                if bytes.is_some() {
                    self.made.fetch_add(1, Ordering::Relaxed);
                } else {
                    self.pieces.keep(name);
                }
                let is_same = bytes.is_none() || before.and_then(|pages| pages.get(name)) == Some(hash);
                if is_same && self.has_same_pages {
                    return Ok(());
                }
                let path = self.part.join(name);
                let written = || match bytes {
                    Some(bytes) if !is_same => self.write_page(&path, bytes),
                    _ => match (self.link_old_file(name), bytes) {
                        // Its folder does not exist yet. Create it, then link the page.
                        (Err(error), _) if error.kind() == io::ErrorKind::NotFound => Err(error),
                        (Err(_), Some(bytes)) => self.write_page(&path, bytes),
                        (Err(_), None) => self.write_page(&path, &fs::read(self.dir.join(name))?),
                        (Ok(()), _) => Ok(()),
                    },
                };
                let in_folder = |error: io::Error| match path.parent() {
                    Some(folder) if error.kind() == io::ErrorKind::NotFound => {
                        fs::create_dir_all(folder).and_then(|()| written())
                    }
                    _ => Err(error),
                };
                written().or_else(in_folder).map_err(at(&path))
            },
        )?;
        if let Some(before) = before.filter(|_| self.has_same_pages) {
            for gone in before.missing_in(&pages) {
                let path = self.part.join(gone);
                remove_page(&path).map_err(at(&path))?;
            }
        }
        self.write_file(PAGES, |out| out.write_all(&pages.to_bytes()))?;
        Ok(pages)
    }

    /// Links a file of the old folder into the new one.
    fn link_old_file(&self, name: &str) -> io::Result<()> {
        fs::hard_link(self.dir.join(name), self.part.join(name))
    }

    /// INVARIANT: an existing file is never written to, because it may be linked to the published folder.
    fn create(&self, path: &Path) -> io::Result<File> {
        let file = match File::create_new(path) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                fs::remove_file(path)?;
                File::create_new(path)?
            }
            created => created?,
        };
        self.access.map_or(Ok(()), |access| access.give_to(&file))?;
        Ok(file)
    }

    fn write_page(&self, path: &Path, bytes: &[u8]) -> io::Result<()> {
        let mut file = self.create(path)?;
        file.write_all(bytes)?;
        if bytes.len() as u64 > LARGE_FILE_BYTES { file.sync_data() } else { Ok(()) }
    }

    fn write_file<T>(
        &self,
        name: &str,
        write: impl FnOnce(&mut dyn io::Write) -> io::Result<T>,
    ) -> Result<(T, SizeAndHash), PublishError> {
        let path = self.part.join(name);
        let written = || {
            let mut out = BufWriter::with_capacity(PIECE_BYTES, HashingWriter::new(self.create(&path)?));
            let result = write(&mut out)?;
            let measured = out.into_inner()?;
            if measured.size > LARGE_FILE_BYTES {
                measured.inner.sync_data()?;
            }
            Ok((result, measured.finish()))
        };
        written().map_err(at(&path))
    }
}
