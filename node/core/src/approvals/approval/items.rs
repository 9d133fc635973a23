//! The items of a batch: which were left out, and how far the others are.

use std::str::FromStr;

use crate::messages::reason::Reason;
use crate::values::violation::FieldProblem;

/// Something that was named in a request and is not in the batch.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LeftOut {
    /// Of the proposal, ballot or entry.
    pub id: String,
    /// Empty if it has none, does not exist, or the caller may not see it.
    pub name: String,
    /// The reason with which the call for this one item would be refused.
    pub reason: Reason,
    /// The first problem, if the reason is [`Reason::FieldInvalid`].
    pub problem: Option<FieldProblem>,
    /// In English.
    pub message: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ItemState {
    /// Nobody has approved it.
    Waiting,
    /// It was approved and may have been submitted, so it cannot be struck. Its result is not known yet.
    Submitted,
    Done,
    /// It was approved, and could not be carried out.
    NotDone,
    Struck,
}

impl ItemState {
    pub const ALL: [Self; 5] = [Self::Waiting, Self::Submitted, Self::Done, Self::NotDone, Self::Struck];

    /// The text that is stored and shown.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Waiting => "waiting",
            Self::Submitted => "submitted",
            Self::Done => "done",
            Self::NotDone => "not_done",
            Self::Struck => "struck",
        }
    }

    /// Whether an approval of the batch would still submit it.
    pub const fn is_open(self) -> bool {
        matches!(self, Self::Waiting | Self::Submitted)
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected one of waiting, submitted, done, not_done, struck")]
pub struct InvalidItemState;

impl FromStr for ItemState {
    type Err = InvalidItemState;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|state| state.as_str() == text).ok_or(InvalidItemState)
    }
}

/// How many items a batch has, and how many of them have ended in each way.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct BatchCounts {
    pub items: usize,
    pub done: usize,
    pub not_done: usize,
    pub struck: usize,
}
