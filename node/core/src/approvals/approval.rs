//! What a node and its clients share of an approval: its id, its kind, and what the approver sees.

mod caution;
mod details;
mod items;

use std::fmt;
use std::str::FromStr;

use serde::Serialize;

pub use self::caution::CautionCode;
pub use self::details::{Change, Details, RecordDetails};
pub use self::items::{BatchCounts, InvalidItemState, ItemState, LeftOut};
pub use crate::approvals::approval_kind::ApprovalKind;
use crate::members::member::MemberId;

/// Short and random, so that people can say it to each other: `A-7K3M9QXT`.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
#[serde(transparent)]
pub struct ApprovalId(String);

impl ApprovalId {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected an approval such as A-7K3M9QXT")]
pub struct InvalidApprovalId;

impl FromStr for ApprovalId {
    type Err = InvalidApprovalId;

    /// Ignores the letter case.
    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let fits = (3..=32).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-');
        if fits { Ok(Self(text.to_ascii_uppercase())) } else { Err(InvalidApprovalId) }
    }
}

impl fmt::Display for ApprovalId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.0)
    }
}

crate::words! {
    /// What became of an earlier attempt at an action whose approval was then refused, was withdrawn, or failed.
    pub enum LateEffect {
        /// It may have taken effect, or may still do so.
        Possible = "possible",
        /// It has reached the members' log after all.
        Happened = "happened",
    }
}

/// What does not prevent an action, but may not be intended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ApprovalWarning {
    /// It attaches a measure from a list, with a date that a person typed.
    TypedDate,
    /// The present shares of these parties would expire earlier than they do now.
    ShareShortened(Vec<MemberId>),
    /// Links would publish so many names without a number. `first` are some of them.
    #[allow(missing_docs, reason = "the variant explains its fields")]
    NamesInLinks { count: usize, first: Vec<String> },
    /// These entries name the subject of an annulment, in a link or in prose.
    StillNamed(Vec<crate::list::EntryId>),
    /// A text that was decided on has been replaced since. The approval shows the one of its day.
    Superseded,
    /// The versions of these records that were decided on are gone.
    Gone(Vec<crate::RecordId>),
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_id_is_read_in_any_case_and_is_safe_in_a_path() {
        assert_eq!("a-7k3m9qxt".parse::<ApprovalId>().unwrap().as_str(), "A-7K3M9QXT");
        for invalid in ["", "A-", "A-7K3M/../x", "A-7K3M 9QXT", &"A".repeat(33)] {
            assert_eq!(invalid.parse::<ApprovalId>(), Err(InvalidApprovalId), "{invalid}");
        }
    }
}
