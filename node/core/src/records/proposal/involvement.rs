//! What a subject has to do with chemical weapons.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

/// The criteria for listing, from Council Regulation (EU) 2018/1542, article 2(3).
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum Involvement {
    Develops,
    Produces,
    /// Obtains them, or materials for making them.
    Acquires,
    /// Keeps them.
    Stockpiles,
    /// Transports them or gives them to others.
    Transfers,
    /// Uses them, or prepares to use them.
    Uses,
    /// Gives financial, technical or material support for any of these, or encourages it.
    Assists,
    /// Is associated with those who do any of these.
    Associated,
}

impl Involvement {
    pub const ALL: [Self; 8] = [
        Self::Develops,
        Self::Produces,
        Self::Acquires,
        Self::Stockpiles,
        Self::Transfers,
        Self::Uses,
        Self::Assists,
        Self::Associated,
    ];

    /// The text in documents.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Develops => "develops",
            Self::Produces => "produces",
            Self::Acquires => "acquires",
            Self::Stockpiles => "stockpiles",
            Self::Transfers => "transfers",
            Self::Uses => "uses",
            Self::Assists => "assists",
            Self::Associated => "associated",
        }
    }

    /// All criteria in a sentence.
    pub(super) fn names() -> String {
        Self::ALL.map(Self::as_str).join(", ")
    }
}

impl fmt::Display for Involvement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// A text is not a criterion.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected one of {}", Involvement::names())]
pub struct InvalidInvolvement;

impl FromStr for Involvement {
    type Err = InvalidInvolvement;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|involvement| involvement.as_str() == text).ok_or(InvalidInvolvement)
    }
}
