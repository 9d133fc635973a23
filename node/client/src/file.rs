//! Files that people name. Reading has a size limit, and files are written completely or not at all.

use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use comity_system::file::{NewFile, ORDINARY, folder_of};
use comity_system::fs::read_text;

#[derive(Debug, thiserror::Error)]
#[error("{}: cannot be read: {source}", path.display())]
pub struct Unreadable {
    pub path: PathBuf,
    pub source: io::Error,
}

/// [`read_text`], with an error that names the file.
pub fn read_bounded(path: &Path, max_bytes: u64) -> Result<Vec<u8>, Unreadable> {
    read_text(path, max_bytes).map_err(|source| Unreadable { path: path.to_owned(), source })
}

/// Replaces a file completely and syncs it, or leaves the old one.
pub fn write_whole(path: &Path, bytes: &[u8]) -> io::Result<()> {
    fs::create_dir_all(folder_of(path))?;
    let mut file = NewFile::beside(path, ORDINARY)?;
    file.write_all(bytes)?;
    file.keep(path)
}
