//! Files that people name. Reading has a size limit, and files are written completely or not at all.

use std::fs;
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};

use comity_core::unicode::in_utf_8;
use comity_system::file::{NewFile, ORDINARY, folder_of};

#[derive(Debug, thiserror::Error)]
#[error("{}: cannot be read: {source}", path.display())]
pub struct Unreadable {
    pub path: PathBuf,
    pub source: io::Error,
}

/// Reads a text file. If it has more than `max_bytes`, returns a little more than that, so that the parser refuses it because of its
/// size. Removes a byte order mark, and converts UTF-16 to UTF-8.
pub fn read_bounded(path: &Path, max_bytes: u64) -> Result<Vec<u8>, Unreadable> {
    let failed = |source: io::Error| Unreadable { path: path.to_owned(), source };
    let mut bytes = Vec::new();
    fs::File::open(path).map_err(failed)?.take(max_bytes + 1).read_to_end(&mut bytes).map_err(failed)?;
    // UTF-8 can be shorter than UTF-16, so the size must be checked before the conversion.
    if bytes.len() as u64 > max_bytes {
        return Ok(bytes);
    }
    Ok(in_utf_8(bytes))
}

/// Replaces a file completely and syncs it, or leaves the old one.
pub fn write_whole(path: &Path, bytes: &[u8]) -> io::Result<()> {
    fs::create_dir_all(folder_of(path))?;
    let mut file = NewFile::beside(path, ORDINARY)?;
    file.write_all(bytes)?;
    file.keep(path)
}
