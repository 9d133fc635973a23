//! What a partner thinks of a proposal.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Serialize};

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Stance {
    /// It would vote yes.
    Support,
    /// It would also propose it.
    CoSponsor,
    /// It has a question first.
    Question,
    /// It has doubts.
    Concern,
}

impl Stance {
    pub const ALL: [Self; 4] = [Self::Support, Self::CoSponsor, Self::Question, Self::Concern];

    pub const fn is_support(self) -> bool {
        matches!(self, Self::Support | Self::CoSponsor)
    }

    /// The text form.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Support => "support",
            Self::CoSponsor => "co-sponsor",
            Self::Question => "question",
            Self::Concern => "concern",
        }
    }
}

impl fmt::Display for Stance {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// A text is not a stance.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected support, co-sponsor, question or concern")]
pub struct InvalidStance;

impl FromStr for Stance {
    type Err = InvalidStance;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|stance| stance.as_str() == text).ok_or(InvalidStance)
    }
}
