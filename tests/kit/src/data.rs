//! The folder of files that tests and benchmarks read, and that are not part of the project.

use std::path::{Path, PathBuf};

/// The folder that `COMITY_TEST_DATA` names. A relative path begins at the top of the checkout, because Cargo runs
/// each crate's tests in another folder.
fn folder() -> Option<PathBuf> {
    let named = std::env::var_os("COMITY_TEST_DATA").filter(|named| !named.is_empty())?;
    Some(Path::new(env!("CARGO_MANIFEST_DIR")).join("../..").join(named))
}

/// The path of a file or folder in the outside test data, such as `data/lists`.
///
/// # Errors
/// It is missing. The message says how to get it.
pub fn test_data(name: &str) -> Result<PathBuf, String> {
    let path = folder().map(|folder| folder.join(name)).filter(|path| path.exists());
    path.ok_or_else(|| format!("this needs {}", describe(name)))
}

/// The name of the encoding that the official list of this format has in the outside test data.
pub fn list_encoding(format: &str) -> &'static str {
    if format == "uk-ofsi-csv" { "windows-1252" } else { "utf-8" }
}

pub(crate) fn describe(name: &str) -> String {
    format!("{name} in the folder that COMITY_TEST_DATA names (see \"Outside test data\" in tests/README.md)")
}
