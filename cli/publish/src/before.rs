//! Reads the folder that is about to be replaced, and checks that nobody changed its files.

use std::fs;
use std::io;
use std::path::Path;

use comity_core::values::canonical::{self, Hex32};
use comity_system::parallel::map_in_parallel;

use crate::error::{PublishError, at};
use crate::files::{INDEX, PROOF};
use crate::folder_state::{KnownFolder, Time, modified};
use crate::hashing_writer::sha256_of;
use crate::index::Index;
use crate::pages::{PAGES, PAGES_MAX_BYTES, SitePages};
use crate::proven::ProvenList;
use crate::reading::{INDEX_MAX_BYTES, first_special_file, read};
use crate::site::Site;

/// The contents of a folder before it is replaced.
#[derive(Debug)]
pub(crate) struct OldFolder {
    pub(crate) index: Index,
    /// `None` if it has no site.
    pub(crate) pages: Option<SitePages>,
    /// When its index was written. The index is written last.
    pub(crate) written: Time,
    /// Whether it is unchanged since this machine published it.
    pub(crate) is_known: bool,
}

impl OldFolder {
    /// Reads the folder. `None` if it is empty or missing. With `replaces_edited`, a damaged index or list of pages is accepted. If the
    /// folder is unchanged, `published` is used instead of reading it again.
    ///
    /// # Errors
    /// The folder has a file that does not belong to a published list.
    pub(crate) fn read(
        dir: &Path,
        proven: &ProvenList,
        replaces_edited: bool,
        known: Option<&KnownFolder>,
        published: Option<(Index, Option<SitePages>)>,
    ) -> Result<Option<Self>, PublishError> {
        let failed = |source| PublishError::Io { path: dir.to_owned(), source };
        let written = || fs::symlink_metadata(dir.join(INDEX)).map(|index| modified(&index)).map_err(failed);
        if let Some((index, pages)) = published
            && known.is_some_and(|known| known.is_unchanged(dir, &index, pages.as_ref()))
        {
            return Ok(Some(Self { index, pages, written: written()?, is_known: true }));
        }
        let files = match fs::read_dir(dir) {
            Ok(files) => files.collect::<io::Result<Vec<_>>>().map_err(failed)?,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(failed(error)),
        };
        let Some(first) = files.first() else { return Ok(None) };
        let path = dir.join(INDEX);
        if !path.is_file() {
            let was_published = [PROOF, "delta-1.json"].iter().all(|name| dir.join(name).is_file());
            return Err(if was_published { PublishError::NoIndex(path) } else { PublishError::Stranger(first.path()) });
        }
        let bytes = read(&path, INDEX_MAX_BYTES).map_err(|source| PublishError::Io { path: path.clone(), source })?;
        let index: Index = match canonical::from_slice(&bytes) {
            Ok(index) => index,
            Err(problem) => match Index::from_readable_lines(&bytes, proven) {
                Some(index) if replaces_edited => index,
                Some(_) => return Err(PublishError::Edited(path)),
                None => return Err(PublishError::Index { path, problem }),
            },
        };
        let written = written()?;
        let pages = pages(dir, proven, replaces_edited)?;
        let is_page = |name: &str| pages.as_ref().is_some_and(|pages| name == PAGES || pages.has_at_top(name));
        let is_ours = |name: &str| index.names(name) || is_page(name);
        if let Some(unknown_file) = files.iter().find(|file| !file.file_name().to_str().is_some_and(is_ours)) {
            return Err(PublishError::Stranger(unknown_file.path()));
        }
        let is_known = known.is_some_and(|known| known.is_unchanged(dir, &index, pages.as_ref()));
        // Adding a file changes the times of its folder.
        if let Some(pages) = pages.as_ref().filter(|_| !is_known)
            && let Some(unknown_file) = pages.unknown_file(dir).map_err(failed)?
        {
            return Err(PublishError::Stranger(dir.join(unknown_file)));
        }
        Ok(Some(Self { index, pages, written, is_known }))
    }

    /// Checks that nobody changed a file since it was published.
    pub(crate) fn check_unchanged(&self, dir: &Path) -> Result<(), PublishError> {
        if let Some(link) = first_special_file(dir).map_err(at(dir))? {
            return Err(PublishError::Edited(dir.join(link)));
        }
        let files = self.index.files.iter().map(|file| (file.name.as_str(), file.sha256));
        let deltas = self.index.deltas.iter().map(|delta| (delta.name.as_str(), delta.sha256));
        let pages = self.pages.iter().flat_map(SitePages::iter);
        let said: Vec<(&str, Hex32)> = files.chain(deltas).chain(pages).collect();
        let check = |(name, said): &(&str, Hex32)| {
            let path = dir.join(name);
            match sha256_of(&path) {
                Ok(found) if found == *said => Ok(()),
                Err(source) if io::Error::kind(&source) != io::ErrorKind::NotFound => {
                    Err(PublishError::Io { path, source })
                }
                _ => Err(PublishError::Edited(path)),
            }
        };
        map_in_parallel(&said, check)?;
        let path = dir.join(INDEX);
        match read(&path, INDEX_MAX_BYTES) {
            Ok(bytes) if bytes == self.index.to_bytes() => Ok(()),
            Ok(_) => Err(PublishError::Edited(path)),
            Err(source) => Err(PublishError::Io { path, source }),
        }
    }
}

/// Reads the folder's list of pages. `None` if it has no site.
fn pages(dir: &Path, proven: &ProvenList, replaces_edited: bool) -> Result<Option<SitePages>, PublishError> {
    let path = dir.join(PAGES);
    let bytes = match read(&path, PAGES_MAX_BYTES) {
        Ok(bytes) => bytes,
        Err(source) if source.kind() != io::ErrorKind::NotFound => return Err(PublishError::Io { path, source }),
        Err(_) if !Site::is_in(dir) => return Ok(None),
        // A removed file is treated like one without a readable line.
        Err(_) if replaces_edited => Vec::new(),
        Err(_) => return Err(PublishError::Edited(path)),
    };
    match SitePages::from_bytes(&bytes) {
        Ok(pages) => Ok(Some(pages)),
        // INVARIANT: only known pages are replaced: those in a readable line, and those that the new site has, too.
        Err(_) if replaces_edited => {
            let mut pages = SitePages::from_readable_lines(&bytes);
            pages.add_paths(Site::new(proven).files().into_iter().map(|file| file.path));
            Ok(Some(pages))
        }
        Err(problem) => Err(PublishError::Pages { path, problem }),
    }
}
