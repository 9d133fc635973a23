//! The file system of the crates that also run in a browser: the disk, or the files that were dropped on the page.
//!
//! `std::fs` and the methods of `Path` compile for a browser, too, but find nothing there.

#[cfg(unix)]
mod unix;
#[cfg(windows)]
mod windows;

use std::io::{self, Read as _};
use std::path::Path;

use comity_core::text::unicode::in_utf_8;

#[cfg(unix)]
pub use self::unix::*;
#[cfg(windows)]
pub use self::windows::*;
#[cfg(target_family = "wasm")]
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
