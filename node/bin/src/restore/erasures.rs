//! Reads the copies of the file `erasures` that the administrator has found.

use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use super::error::{RestoreError, at};

/// Millions of lines.
const FILE_MAX_BYTES: u64 = 256 * 1024 * 1024;

pub(super) fn read(path: &Path) -> Result<String, RestoreError> {
    let mut bytes = Vec::new();
    File::open(path).and_then(|file| file.take(FILE_MAX_BYTES).read_to_end(&mut bytes)).map_err(at(path))?;
    let is_valid = |text: &String| (text.len() as u64) < FILE_MAX_BYTES && comity_store::is_erasures(text);
    String::from_utf8(bytes).ok().filter(is_valid).ok_or_else(|| RestoreError::NotErasures { path: path.to_owned() })
}
