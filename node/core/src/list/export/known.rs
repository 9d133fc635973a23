//! What a reader knows of a list before it verifies a file.

use std::collections::BTreeSet;
use std::fmt;

use crate::list::EntryId;
use crate::list::export::list_digest::ListDigest;
use crate::list::export::memory::Memory;

/// Decides whose cosignatures the reader asks for, beside those of the voters that the file itself names.
///
/// Known are the voters at the newest of these positions that the file has, or else the founders.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct KnownVoterRule {
    /// What this reader has verified. A file must not contradict it, unless a compared digest does so, too.
    pub memory: Memory,
    /// What a person has compared with a second member. The file must have each.
    pub compared: BTreeSet<ListDigest>,
    /// The position that was handed out with the genesis. It counts only if it is newer than the memory. A file that is
    /// long enough must then have it. Its voters must cosign as well as the verified or compared ones, or in place of
    /// the founders.
    pub starting_point: Option<ListDigest>,
    /// Whether the file comes from the reader's own node. The founders' cosignatures are counted, but not required.
    pub is_own_node: bool,
}

impl KnownVoterRule {
    /// A reader that has only the genesis.
    pub const FOUNDERS: Self = Self::new(false);
    /// A member that asks its own node.
    pub const OWN_NODE: Self = Self::new(true);

    const fn new(is_own_node: bool) -> Self {
        Self { memory: Memory::EMPTY, compared: BTreeSet::new(), starting_point: None, is_own_node }
    }

    /// A reader without a memory that has compared these digests.
    pub fn compared(digests: impl IntoIterator<Item = ListDigest>) -> Self {
        Self { compared: digests.into_iter().collect(), ..Self::FOUNDERS }
    }
}

/// Why a proven list is not today's.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize)]
#[serde(tag = "than", rename_all = "snake_case")]
pub enum Older {
    /// The reader has verified a later position.
    Verified {
        position: u64,
        /// Whether the list is surely a part of that history. It may not be if only the position is remembered.
        is_part: bool,
    },
    /// It ends before the starting point. Nothing shows that it is a part of that history.
    StartingPoint { position: u64 },
    /// It still has an entry that the reader has seen withheld.
    Withholding { entry: EntryId },
}

impl fmt::Display for Older {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Verified { position, is_part } => {
                write!(f, "this machine has verified a newer list, at version {position}")?;
                f.write_str(if *is_part { "" } else { ", and cannot tell whether this one is a part of it" })
            }
            Self::StartingPoint { position } => {
                write!(f, "it ends before the trusted checkpoint beside the founding file, at version {position}")
            }
            Self::Withholding { entry } => write!(f, "this machine has verified that {entry} was annulled since"),
        }
    }
}
