//! Remembers the state of a published folder, so that the next publication need not read all of it again.

use std::collections::BTreeSet;
use std::fs;
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use comity_core::values::canonical::Hex32;
use comity_system::parallel::map_in_parallel;
use serde::{Deserialize, Serialize};

use crate::files::INDEX;
use crate::index::Index;
use crate::pages::{PAGES, SitePages};
use crate::pieces::PiecesOfFiles;

/// How many files one task checks.
const FILES_IN_PIECE: usize = 2_048;

/// The state of a folder that this machine published. If every file and folder in it has the same inode, size and times, nobody changed
/// it. It can only be trusted as far as the place where it is saved.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct KnownFolder {
    /// Identifies the program that published it. Another version may make other files from the same list.
    program: Hex32,
    /// A hash of the inode, size and times of every file and folder.
    sha256: Hex32,
    /// The pieces of the files that contain the whole list.
    pub(crate) pieces: PiecesOfFiles,
}

impl KnownFolder {
    /// The present state of the folder. `None` if somebody changed a file after it was written. Such a file is newer than the index, which
    /// is written last. A page that was kept from the folder `before` is compared with the index of that folder.
    pub(crate) fn now(
        dir: &Path,
        index: &Index,
        pages: Option<&SitePages>,
        before: Option<(&SitePages, Time)>,
        pieces: PiecesOfFiles,
    ) -> io::Result<Option<Self>> {
        let written_last = modified(&fs::symlink_metadata(dir.join(INDEX))?);
        let files = index.files.iter().map(|file| &file.name).chain(index.deltas.iter().map(|delta| &delta.name));
        let files = files.map(String::as_str).chain([INDEX]).map(|name| (name, written_last));
        let was = |path: &str| before.and_then(|(pages, written)| Some((pages.get(path)?, written)));
        let pages = pages.into_iter().flat_map(|pages| {
            let page = |(path, hash)| match was(path) {
                Some((same, then)) if same == hash => (path, then),
                _ => (path, written_last),
            };
            pages.iter().map(page).chain([(PAGES, written_last)])
        });
        let paths: Vec<(&str, Time)> = files.chain(pages).collect();
        let folders = folders_of(paths.iter().map(|(path, _)| *path)).into_iter().map(|folder| (folder, written_last));
        let paths: Vec<(&str, Time)> = paths.iter().copied().chain(folders).collect();
        let chunks: Vec<&[(&str, Time)]> = paths.chunks(FILES_IN_PIECE).collect();
        let seen = map_in_parallel(&chunks, |paths| -> io::Result<_> {
            let mut seen = Vec::with_capacity(paths.len() * STATE_BYTES);
            for (path, written) in *paths {
                let file = fs::symlink_metadata(dir.join(path))?;
                if modified(&file) > *written {
                    return Ok(None);
                }
                seen.extend(state(&file));
            }
            Ok(Some(seen))
        })?;
        let seen: Option<Vec<Vec<u8>>> = seen.into_iter().collect();
        let program = program()?;
        Ok(seen.map(|seen| Self { program, sha256: Hex32(comity_core::sha256(&seen.concat())), pieces }))
    }

    /// Whether the folder with these files is unchanged.
    pub(crate) fn is_unchanged(&self, dir: &Path, index: &Index, pages: Option<&SitePages>) -> bool {
        let now = Self::now(dir, index, pages, None, PiecesOfFiles::new());
        now.is_ok_and(|now| now.is_some_and(|now| (self.program, self.sha256) == (now.program, now.sha256)))
    }
}

/// All folders in these paths. The top folder is the empty path.
pub(crate) fn folders_of<'p>(paths: impl Iterator<Item = &'p str>) -> BTreeSet<&'p str> {
    let mut folders = BTreeSet::from([""]);
    let mut last = "";
    for (folder, _) in paths.filter_map(|path| path.rsplit_once('/')) {
        // Most paths are in the same folder as the previous one.
        let mut folder = folder;
        if folder == last {
            continue;
        }
        last = folder;
        while folders.insert(folder) {
            folder = folder.rsplit_once('/').map_or("", |(above, _)| above);
        }
    }
    folders
}

/// Identifies the running program by its file.
fn program() -> io::Result<Hex32> {
    Ok(Hex32(comity_core::sha256(&state(&fs::metadata("/proc/self/exe")?))))
}

pub(crate) const STATE_BYTES: usize = 48;

/// Metadata that changes whenever the file does. Nobody can set the last of these times (`ctime`).
pub(crate) fn state(file: &fs::Metadata) -> [u8; STATE_BYTES] {
    let numbers = [file.ino(), file.len()].map(u64::to_be_bytes);
    let times = [file.mtime(), file.mtime_nsec(), file.ctime(), file.ctime_nsec()].map(i64::to_be_bytes);
    let mut state = [0; STATE_BYTES];
    state.iter_mut().zip(numbers.into_iter().chain(times).flatten()).for_each(|(to, byte)| *to = byte);
    state
}

/// Seconds and nanoseconds.
pub(crate) type Time = (i64, i64);

/// When a file's content last changed.
pub(crate) fn modified(file: &fs::Metadata) -> Time {
    (file.mtime(), file.mtime_nsec())
}
