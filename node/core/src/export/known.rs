//! What a reader knows of a list before it verifies a file.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use crate::canonical::Hex32;
use crate::checkpoint::Checkpoint;
use crate::export::memory::Memory;
use crate::list::EntryId;

/// Decides whose cosignatures the reader asks for, beside those of the voters that the file itself names.
///
/// Known are the voters at the newest of these positions that the file has, or else the founders.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Known {
    /// What this reader has verified. A file must not contradict it, unless a compared digest does so, too.
    pub memory: Memory,
    /// What a person has compared with a second member. The file must have each.
    pub compared: BTreeSet<ListDigest>,
    /// The position that was handed out with the genesis. It counts only if it is newer than the memory. A file that is
    /// long enough must then have it, and its voters are known to a reader without any memory.
    pub starting_point: Option<ListDigest>,
    /// Whether the file comes from the reader's own node. The founders' cosignatures are counted, but not required.
    pub is_own_node: bool,
}

impl Known {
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
                write!(f, "this machine has verified a newer list, at position {position}")?;
                f.write_str(if *is_part { "" } else { ", and cannot tell whether this one is a part of it" })
            }
            Self::StartingPoint { position } => {
                write!(f, "it ends before the starting point beside the genesis, at position {position}")
            }
            Self::Withholding { entry } => write!(f, "this machine has verified that {entry} was annulled since"),
        }
    }
}

/// The size and the root of the public log, or the number of commands and the digest of a cosigned state. Written `SIZE:ROOT`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ListDigest {
    pub size: u64,
    pub root: Hex32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected a number, a colon and 64 hexadecimal digits, as the second member reads them out")]
pub struct InvalidListDigest;

impl From<&Checkpoint> for ListDigest {
    fn from(checkpoint: &Checkpoint) -> Self {
        Self { size: checkpoint.size, root: checkpoint.root }
    }
}

impl fmt::Display for ListDigest {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}", self.size, self.root)
    }
}

impl FromStr for ListDigest {
    type Err = InvalidListDigest;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let text = text.trim().to_ascii_lowercase();
        let (size, root) = text.split_once(':').ok_or(InvalidListDigest)?;
        size.parse().ok().zip(root.parse().ok()).map(|(size, root)| Self { size, root }).ok_or(InvalidListDigest)
    }
}

impl serde::Serialize for ListDigest {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> serde::Deserialize<'de> for ListDigest {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        crate::canonical::parse_str(deserializer)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_digest_is_read_only_whole() {
        let digest = ListDigest { size: 14, root: Hex32([0xab; 32]) };
        let text = digest.to_string();
        assert_eq!(format!(" {}\r", text.to_uppercase()).parse(), Ok(digest));
        for part in [&text[..text.len() - 2], &text[2..], &text[3..], "14"] {
            assert_eq!(part.parse::<ListDigest>(), Err(InvalidListDigest), "{part}");
        }
    }
}
