//! The limits of the format, and why a bundle proves nothing.

use crate::signatures::checkpoint::InvalidCheckpoint;
use crate::values::canonical::Hex32;

/// The format that this software writes and reads. It is the first line.
pub const FORMAT: &str = "comity/access-bundle/v1";
/// In a range, the leaves are checked against the signed root after each run of so many.
pub const RUN_LEAVES: u64 = 1_024;
/// The longest header, in bytes.
pub const HEADER_MAX_BYTES: usize = 16 * 1024;
/// The longest checkpoint with its signatures, in bytes.
pub const NOTE_MAX_BYTES: usize = 64 * 1024;
/// The longest record and annex together, in bytes.
pub const RECORD_MAX_BYTES: usize = 256 * 1024;
/// The most earlier checkpoints that a bundle has proofs for.
pub const OLDER_MAX: usize = 16;
/// The longest log: the largest integer of I-JSON.
pub const SIZE_MAX: u64 = crate::values::canonical::MAX_INTEGER;

/// Why a bundle proves nothing.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidBundle {
    /// It is not a bundle, or has another format.
    #[error("not an access bundle: the first line is not {FORMAT}")]
    Format,
    /// A line of the header is wrong.
    #[error("header, line {line}: expected {expected}")]
    Header {
        /// The number of the line, from 1.
        line: usize,
        expected: &'static str,
    },
    /// The checkpoint is not valid.
    #[error("checkpoint: {0}")]
    Checkpoint(#[from] InvalidCheckpoint),
    /// The checkpoint is of fewer leaves than the bundle has, or of more than a log can have.
    #[error("checkpoint: a log of {size} log entries does not hold log entries {first} to {last}")]
    Size {
        /// How many leaves the checkpoint covers.
        size: u64,
        /// The first leaf in the header.
        first: u64,
        /// The last leaf in the header.
        last: u64,
    },
    /// The bundle ends too early.
    #[error("CUT SHORT: the bundle ends {}", match .leaf { Some(leaf) => format!("where log entry {leaf} or its proof \
        should be"), None => "within its header".to_owned() })]
    Truncated {
        /// The leaf that is missing. `None` if the header is not complete.
        leaf: Option<u64>,
    },
    /// There are bytes after the end.
    #[error("something follows after the last log entry, {last}: expected the end of the file")]
    Trailing {
        /// The last leaf in the header.
        last: u64,
    },
    /// A length is too large.
    #[error(
        "log entry {leaf}: its length says {bytes} bytes, expected 32 of salt and at most {RECORD_MAX_BYTES} of \
         record and annex"
    )]
    Length {
        leaf: u64,
        /// The length in the bundle.
        bytes: u64,
    },
    /// A leaf is missing from the sequence.
    #[error("REMOVAL: log entry {expected} is missing: log entry {found} comes in its place")]
    Missing { expected: u64, found: u64 },
    /// A selected leaf is out of order, repeated, or outside the range of the header.
    #[error("log entry {found} does not come after {after}, or is not one of those that the header names")]
    Order {
        /// The leaf before it, or the first that is allowed.
        after: u64,
        /// The leaf that is there.
        found: u64,
    },
    /// A leaf does not have the hash beside it.
    #[error("EDIT: log entry {leaf} was changed: its hash is {found}, but the recorded hash is {expected}")]
    Edited {
        leaf: u64,
        /// The hash of the leaf.
        found: Hex32,
        /// The hash beside it.
        expected: Hex32,
    },
    /// Leaves and the hashes beside them agree, but the signed root is another.
    #[error(
        "EDIT: one or more of the log entries {first} to {last} were changed, and their hashes with them: they are \
         not those that the checkpoint covers"
    )]
    EditedAmong {
        /// The first leaf that may be changed.
        first: u64,
        /// The last leaf that may be changed.
        last: u64,
    },
    /// A selected leaf is not in the log.
    #[error(
        "EDIT: log entry {leaf} is not log entry {leaf} of the log that was signed: its proof of inclusion \
         does not hold"
    )]
    NotIncluded { leaf: u64 },
    /// The annex of a leaf is not the one whose digest is in its record.
    #[error("EDIT: log entry {leaf}: its annex is not the one that the record commits to")]
    Annex { leaf: u64 },
    /// A leaf has an annex although the bundle has none, or lacks it although the bundle has them.
    #[error("log entry {leaf}: {}", if *.has { "it has an annex that its record does not commit to, or that the \
        header says is withheld" } else { "REMOVAL: its annex is missing, and the header says that annexes are in \
        the bundle" })]
    AnnexPresence { leaf: u64, has: bool },
    /// A leaf is not a valid access record.
    #[error("log entry {leaf}: {problem}")]
    Record { leaf: u64, problem: String },
    /// The proof for an earlier checkpoint is wrong.
    #[error(
        "the log that was signed does not continue the one of {size} log entries that the header names: the proof \
         does not hold"
    )]
    Older {
        /// The size of the earlier checkpoint.
        size: u64,
    },
}

impl InvalidBundle {
    /// The first and the last leaf that the problem is about, as exactly as possible. `None` if it is about no leaf.
    pub fn leaves(&self) -> Option<(u64, u64)> {
        match *self {
            Self::Truncated { leaf } => leaf.map(|leaf| (leaf, leaf)),
            Self::EditedAmong { first, last } => Some((first, last)),
            Self::Missing { expected: leaf, .. }
            | Self::Order { found: leaf, .. }
            | Self::Length { leaf, .. }
            | Self::Edited { leaf, .. }
            | Self::NotIncluded { leaf }
            | Self::Annex { leaf }
            | Self::AnnexPresence { leaf, .. }
            | Self::Record { leaf, .. } => Some((leaf, leaf)),
            Self::Format
            | Self::Header { .. }
            | Self::Checkpoint(_)
            | Self::Size { .. }
            | Self::Trailing { .. }
            | Self::Older { .. } => None,
        }
    }
}
