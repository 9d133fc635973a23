//! Leaves that were moved from the log to an archive file. A leaf of the log says so.

use serde::{Deserialize, Serialize};

use crate::values::canonical::Hex32;

/// The action of that leaf.
pub const SEGMENT_ARCHIVED: &str = "archive segment";

/// Leaves in an archive file. The file is a bundle that proves them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ArchivedSegment {
    pub first: u64,
    /// The leaf after the last one.
    pub end: u64,
    /// The file's name, without its folder.
    pub file: String,
    /// The SHA-256 of the file.
    pub digest: Hex32,
}
