//! What a reader knows of a list before it verifies a file.

use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;

use crate::canonical::Hex32;
use crate::checkpoint::Checkpoint;

/// Decides whose cosignatures the reader asks for, beside those of the voters that the file itself names.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Known {
    /// Positions of the public log that this reader has verified before. Known are the voters at the newest one that the file reaches, or
    /// else the founders.
    Verified(BTreeSet<ListDigest>),
    /// What a person has compared with a second member. The file must have each. Known are the voters at the newest position among them.
    Compared(BTreeSet<ListDigest>),
    /// The file comes from the reader's own node. The founders' cosignatures are counted, but not required.
    OwnNode,
}

impl Known {
    /// A reader that has only the genesis.
    pub const FOUNDERS: Self = Self::Verified(BTreeSet::new());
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
