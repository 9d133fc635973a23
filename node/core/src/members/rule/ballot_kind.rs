//! The kinds of ballots.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// The kinds of ballots. Each has a rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum BallotKind {
    /// Put a subject on the list.
    List,
    /// Change the text of an entry.
    Amend,
    /// Remove an entry from the list.
    Delist,
    /// Merge two entries about the same subject.
    Merge,
    /// Admit a member or recipient, or readmit a suspended one.
    Admit,
    /// Suspend a member or recipient.
    Suspend,
    /// Expel a member or recipient.
    Expel,
    /// Replace a member's lost keys.
    ReplaceKeys,
    /// Change a rule.
    ChangeRule,
    /// Raise the version of the rules.
    RaiseVersion,
}

impl BallotKind {
    /// In the order of the documents.
    pub const ALL: [Self; 10] = [
        Self::List,
        Self::Amend,
        Self::Delist,
        Self::Merge,
        Self::Admit,
        Self::Suspend,
        Self::Expel,
        Self::ReplaceKeys,
        Self::ChangeRule,
        Self::RaiseVersion,
    ];

    /// The text in documents.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::List => "list",
            Self::Amend => "amend",
            Self::Delist => "delist",
            Self::Merge => "merge",
            Self::Admit => "admit",
            Self::Suspend => "suspend",
            Self::Expel => "expel",
            Self::ReplaceKeys => "replace_keys",
            Self::ChangeRule => "change_rule",
            Self::RaiseVersion => "raise_version",
        }
    }
}

impl fmt::Display for BallotKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// A text is not a kind of ballot.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected list, amend, delist, merge, admit, suspend, expel, replace_keys, change_rule or raise_version")]
pub struct InvalidBallotKind;

impl FromStr for BallotKind {
    type Err = InvalidBallotKind;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|kind| kind.as_str() == text).ok_or(InvalidBallotKind)
    }
}
