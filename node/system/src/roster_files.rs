//! Reads the files that say whom a person trusts: the genesis, and a member's own row.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::path::{Path, PathBuf};

use comity_core::Violations;
use comity_core::members::genesis::{Genesis, RosterMember};
use comity_core::values::canonical::InvalidJson;

use crate::file::{Unreadable, read_bounded};

/// The largest member.json.
const ROW_MAX_BYTES: u64 = 256 * 1024;

/// A file is not a genesis, or not a row of a roster.
#[derive(Debug, thiserror::Error)]
pub enum RosterFileError {
    #[error(transparent)]
    Unreadable(#[from] Unreadable),
    #[error("{}: not a founding file", path.display())]
    Genesis { path: PathBuf, violations: Violations },
    #[error("{}: not a member.json", path.display())]
    Row { path: PathBuf, problem: InvalidJson },
}

/// Reads and checks a genesis file.
///
/// # Errors
/// It cannot be read, or is not a genesis.
pub fn read_genesis(path: &Path) -> Result<Genesis, RosterFileError> {
    let bytes = read_bounded(path, Genesis::MAX_BYTES as u64)?;
    Genesis::from_bytes(&bytes).map_err(|violations| RosterFileError::Genesis { path: path.to_owned(), violations })
}

/// Reads a member.json, which is a row of the roster.
///
/// # Errors
/// It cannot be read, or is not a row.
pub fn read_row(path: &Path) -> Result<RosterMember, RosterFileError> {
    let bytes = read_bounded(path, ROW_MAX_BYTES)?;
    comity_core::values::canonical::from_slice(&bytes)
        .map_err(|problem| RosterFileError::Row { path: path.to_owned(), problem })
}
