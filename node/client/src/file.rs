//! Files that people name. Reading has a size limit, and files are written completely or not at all.

use std::fs;
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};

use comity_core::unicode::in_utf_8;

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
    let folder = match path.parent() {
        Some(folder) if !folder.as_os_str().is_empty() => folder.to_owned(),
        _ => PathBuf::from("."),
    };
    fs::create_dir_all(&folder)?;
    let mut name = path.file_name().unwrap_or_default().to_owned();
    name.push(format!(".new-{}", std::process::id()));
    let fresh = path.with_file_name(name);
    let written = fs::File::create(&fresh)
        .and_then(|mut file| file.write_all(bytes).and_then(|()| file.sync_all()))
        .and_then(|()| fs::rename(&fresh, path))
        .and_then(|()| fs::File::open(&folder)?.sync_all());
    if written.is_err() {
        let _ = fs::remove_file(&fresh);
    }
    written
}
