//! The kinds of sets.

use crate::approvals::approval_kind::ApprovalKind;
use crate::list::Choice;

/// What all items of a batch do.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum BatchKind {
    Table,
    Vote(Choice),
    Measure,
    Withdraw,
    EndMeasure,
    Review,
    /// Tablings of delistings on one ground.
    Delist,
    DelistingVote(Choice),
    /// Objections to delistings.
    Object,
}

impl BatchKind {
    pub const ALL: [Self; 13] = [
        Self::Table,
        Self::Vote(Choice::Yes),
        Self::Vote(Choice::No),
        Self::Vote(Choice::Abstain),
        Self::Measure,
        Self::Withdraw,
        Self::EndMeasure,
        Self::Review,
        Self::Delist,
        Self::DelistingVote(Choice::Yes),
        Self::DelistingVote(Choice::No),
        Self::DelistingVote(Choice::Abstain),
        Self::Object,
    ];

    pub const fn approval_kind(self) -> ApprovalKind {
        match self {
            Self::Table => ApprovalKind::Table,
            Self::Vote(_) | Self::DelistingVote(_) => ApprovalKind::Vote,
            Self::Review => ApprovalKind::Review,
            Self::Delist => ApprovalKind::Motion,
            Self::Object => ApprovalKind::Object,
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
            Self::Review => "review",
            Self::Delist => "delist",
            Self::DelistingVote(Choice::Yes) => "delisting_vote_yes",
            Self::DelistingVote(Choice::No) => "delisting_vote_no",
            Self::DelistingVote(Choice::Abstain) => "delisting_vote_abstain",
            Self::Object => "object",
        }
    }
}
