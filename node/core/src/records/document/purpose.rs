//! The purpose of an onward release, and the use that it is for.

use std::fmt;
use std::str::FromStr;

use serde::Serialize;

use crate::records::marking::Handling;

/// What the receiver may do with a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, serde::Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum IntendedUse {
    /// To direct an inquiry, and not as evidence.
    Lead,
    /// As evidence in legal proceedings.
    Proceedings,
}

impl IntendedUse {
    pub const ALL: [Self; 2] = [Self::Lead, Self::Proceedings];

    /// The word in commands and calls.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Lead => "lead",
            Self::Proceedings => "proceedings",
        }
    }

    pub const fn in_words(self) -> &'static str {
        match self {
            Self::Lead => "as a lead only",
            Self::Proceedings => "for use in proceedings",
        }
    }

    /// Whether a record with this handling may be released for it. A grant is the consent that `with_consent` asks for.
    pub fn is_allowed_by(self, handling: Handling) -> bool {
        self == Self::Lead || handling != Handling::Never
    }
}

impl fmt::Display for IntendedUse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// The text is not a use.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected lead or proceedings")]
pub struct InvalidUse;

impl FromStr for IntendedUse {
    type Err = InvalidUse;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|known| known.as_str() == text).ok_or(InvalidUse)
    }
}

/// Why a record is released onward.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Purpose {
    /// `None` if nobody named one.
    pub intended_use: Option<IntendedUse>,
    /// What people wrote.
    pub text: String,
}

impl Purpose {
    /// Replaces the use, if one is given.
    #[must_use]
    pub fn with_use(self, intended_use: Option<IntendedUse>) -> Self {
        Self { intended_use: intended_use.or(self.intended_use), ..self }
    }
}
