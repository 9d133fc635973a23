//! A position of the list, as people compare it.

use std::fmt;
use std::str::FromStr;

use crate::signatures::checkpoint::Checkpoint;
use crate::values::canonical::Hex32;

/// The size and the root of the public log, or the number of commands and the digest of a cosigned state. Written
/// `SIZE:ROOT`.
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
        crate::values::canonical::parse_str(deserializer)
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
