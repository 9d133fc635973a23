//! What votes or time have decided about a ballot.

use serde::{Deserialize, Serialize};

use crate::members::member::MemberId;

/// The decision on a ballot so far.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Verdict {
    Undecided,
    Adopted,
    Rejected(Rejection),
}

/// Why a ballot was not adopted.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Rejection {
    /// Not enough `yes` votes are possible any more.
    Votes,
    /// This member objected.
    Objection(MemberId),
    /// Too few members had acknowledged the ballot.
    Absence,
    /// All other voting members voted to keep the entry.
    Kept,
    /// No other member whose node was heard agreed to the delisting.
    NobodyAgreed,
    /// The motion cannot be carried out any more, for this reason.
    Moot(String),
}
