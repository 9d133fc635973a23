//! The file system of the crates that also run in a browser: the disk, or the files that were dropped on the page.
//!
//! `std::fs` and the methods of `Path` compile for a browser, too, but find nothing there.

use std::io::{self, Read as _};
use std::path::Path;

use comity_core::unicode::in_utf_8;

#[cfg(unix)]
pub use self::disk::*;
#[cfg(not(unix))]
pub use crate::dropped::*;

/// Whether a folder has this path.
pub fn is_dir(path: &Path) -> bool {
    metadata(path).is_ok_and(|found| found.is_dir())
}

/// Whether a regular file has this path.
pub fn is_file(path: &Path) -> bool {
    metadata(path).is_ok_and(|found| found.is_file())
}

/// Reads a text file, removes a byte order mark, and converts UTF-16 to UTF-8. Of a file with more than `max_bytes` it
/// returns a little more than that, so that the parser refuses it because of its size.
pub fn read_text(path: &Path, max_bytes: u64) -> io::Result<Vec<u8>> {
    let mut bytes = Vec::new();
    File::open(path)?.take(max_bytes + 1).read_to_end(&mut bytes)?;
    // UTF-8 can be shorter than UTF-16, so the size must be checked before the conversion.
    Ok(if bytes.len() as u64 > max_bytes { bytes } else { in_utf_8(bytes) })
}

#[cfg(unix)]
mod disk {
    pub use std::fs::{File, Metadata, metadata, read_dir, symlink_metadata};
    use std::io;
    use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
    use std::path::Path;

    use rustix::fs::OFlags;
    pub use tempfile::tempfile as temporary_file;

    /// Opens a file without following a symbolic link, or waiting for a pipe.
    pub fn open_regular(path: &Path) -> io::Result<File> {
        let flags = OFlags::NOFOLLOW | OFlags::NONBLOCK;
        File::options().read(true).custom_flags(flags.bits().cast_signed()).open(path)
    }

    /// The times that change when a file is written to.
    pub fn change_times(file: &Metadata) -> [i64; 4] {
        [file.mtime(), file.mtime_nsec(), file.ctime(), file.ctime_nsec()]
    }

    /// Creates a file that does not exist.
    pub fn create_new(path: &Path, mode: u32) -> io::Result<File> {
        File::options().write(true).create_new(true).mode(mode).open(path)
    }

    /// Syncs all files of the file system that has this path.
    pub fn sync_file_system(path: &Path) -> io::Result<()> {
        Ok(rustix::fs::syncfs(File::open(path)?)?)
    }
}
