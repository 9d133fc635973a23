//! The kinds of sets.

use crate::approval_kind::ApprovalKind;
use crate::list::Choice;

/// What all items of a set do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SetKind {
    Table,
    Vote(Choice),
    Measure,
    Withdraw,
    EndMeasure,
}

impl SetKind {
    pub const ALL: [Self; 7] = [
        Self::Table,
        Self::Vote(Choice::Yes),
        Self::Vote(Choice::No),
        Self::Vote(Choice::Abstain),
        Self::Measure,
        Self::Withdraw,
        Self::EndMeasure,
    ];

    pub const fn approval_kind(self) -> ApprovalKind {
        match self {
            Self::Table => ApprovalKind::Table,
            Self::Vote(_) => ApprovalKind::Vote,
            Self::Measure | Self::EndMeasure => ApprovalKind::Measure,
            Self::Withdraw => ApprovalKind::Withdraw,
        }
    }

    /// The text that is sent.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Table => "table",
            Self::Vote(Choice::Yes) => "vote_yes",
            Self::Vote(Choice::No) => "vote_no",
            Self::Vote(Choice::Abstain) => "vote_abstain",
            Self::Measure => "measure",
            Self::Withdraw => "withdraw",
            Self::EndMeasure => "end_measure",
        }
    }
}
