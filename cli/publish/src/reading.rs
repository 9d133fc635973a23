//! Reads the files of a published folder, within limits.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

/// The largest index that is read.
pub const INDEX_MAX_BYTES: u64 = 64 * 1024 * 1024;

/// The first thing in a folder or below it that is neither a regular file nor a folder, as a path from that folder. On
/// Windows, a junction is neither.
pub(crate) fn first_special_file(dir: &Path) -> io::Result<Option<PathBuf>> {
    let mut folders = vec![PathBuf::new()];
    while let Some(folder) = folders.pop() {
        for file in fs::read_dir(dir.join(&folder))? {
            let file = file?;
            let kind = file.file_type()?;
            if kind.is_dir() {
                folders.push(folder.join(file.file_name()));
            } else if !kind.is_file() {
                return Ok(Some(folder.join(file.file_name())));
            }
        }
    }
    Ok(None)
}

/// Reads a whole file, unless it is larger than `max_bytes`.
pub(crate) fn read(path: &Path, max_bytes: u64) -> io::Result<Vec<u8>> {
    let size = fs::metadata(path)?.len();
    if size > max_bytes {
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, format!("{size} bytes: at most {max_bytes}")));
    }
    fs::read(path)
}
