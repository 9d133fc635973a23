//! Reads the emblem that a ministry has chosen.

use std::fs::File;
use std::io::{self, Read as _};
use std::path::Path;

use comity_design::Emblem;

/// The default emblem if there is no file.
///
/// # Errors
/// The file, and why it cannot be used.
pub fn read_emblem(path: Option<&Path>) -> io::Result<Emblem> {
    let Some(path) = path else { return Ok(Emblem::default()) };
    let failed = |error: &dyn std::fmt::Display| io::Error::other(format!("{}: {error}", path.display()));
    let mut bytes = Vec::new();
    let read = File::open(path).and_then(|file| file.take(Emblem::MAX_BYTES as u64 + 1).read_to_end(&mut bytes));
    read.map_err(|error| failed(&error))?;
    Emblem::read(bytes).map_err(|error| failed(&error))
}
