//! The name of a group, and a word that is either a party's code or such a name.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::members::member::{InvalidMemberId, MemberId};

const ALL: &str = "all";
const NAME_MAX_CHARS: usize = 32;

/// Written as `@eu`. It is also read without the `@`, and in any letter case.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct GroupName(String);

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected a group such as @eu: a letter, then letters, digits and hyphens, at most {NAME_MAX_CHARS} in all")]
pub struct InvalidGroupName;

impl GroupName {
    /// The group that follows from the roster, and that nobody can edit.
    pub fn all() -> Self {
        Self(ALL.to_owned())
    }

    pub fn is_all(&self) -> bool {
        self.0 == ALL
    }

    /// Without the `@`.
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl FromStr for GroupName {
    type Err = InvalidGroupName;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let name = text.strip_prefix('@').unwrap_or(text);
        let is_valid = name.len() <= NAME_MAX_CHARS
            && name.starts_with(|c: char| c.is_ascii_alphabetic())
            && name.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-');
        if is_valid { Ok(Self(name.to_ascii_lowercase())) } else { Err(InvalidGroupName) }
    }
}

impl fmt::Display for GroupName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "@{}", self.0)
    }
}

impl Serialize for GroupName {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for GroupName {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        crate::values::canonical::parse_str(deserializer)
    }
}

/// `DE` or `@eu`. Only the `@` tells the group `@eu` from the member `EU`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PartyOrGroup {
    Party(MemberId),
    Group(GroupName),
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidPartyOrGroup {
    #[error(transparent)]
    Party(#[from] InvalidMemberId),
    #[error(transparent)]
    Group(#[from] InvalidGroupName),
}

impl FromStr for PartyOrGroup {
    type Err = InvalidPartyOrGroup;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Ok(if text.starts_with('@') { Self::Group(text.parse()?) } else { Self::Party(text.parse()?) })
    }
}

impl fmt::Display for PartyOrGroup {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Party(party) => party.fmt(f),
            Self::Group(name) => name.fmt(f),
        }
    }
}
