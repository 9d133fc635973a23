//! Reads a map of columns, and explains why a spreadsheet cannot be read.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::path::Path;

use comity_import::{ImportError, spreadsheet};
use comity_system::file::read_bounded;
use serde::de::DeserializeOwned;

use crate::failure::Failure;

pub fn read_map<Map: DeserializeOwned>(file: &Path) -> Result<Map, Failure> {
    let bytes = read_bounded(file, spreadsheet::MAP_MAX_BYTES)?;
    spreadsheet::parse_map(&bytes).map_err(|error| Failure::error(format!("{}: {error}", file.display())))
}

pub fn unreadable(error: ImportError) -> Failure {
    match &error {
        ImportError::Unclear { options, .. } => Failure::error(&error).next(format!("repeat this with {options}")),
        ImportError::Encoding { problem, .. } => {
            Failure::error(&error).next(problem.advice(|name| format!("--encoding {name}")))
        }
        _ => Failure::error(error),
    }
}
