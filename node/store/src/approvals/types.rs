//! The types that the approvals store takes and returns.

use std::fmt;
use std::str::FromStr;

use comity_core::canonical::Hex32;
use comity_core::{KeyId, SpiffeId, Timestamp, VersionId};

use crate::error::StoreError;

/// Makes [`ApprovalKind`] from its variants and their texts.
macro_rules! approval_kinds {
    ($($(#[$description:meta])* $kind:ident = $text:literal,)*) => {
        /// The kinds of actions that need a second person.
        #[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
        pub enum ApprovalKind {
            $($(#[$description])* $kind,)*
        }

        impl ApprovalKind {
            pub const ALL: [Self; [$($text),*].len()] = [$(Self::$kind),*];
            /// All texts, with commas between them.
            const TEXTS: &str = concat!($(", ", $text),*).split_at(", ".len()).1;

            /// The text that is stored and shown.
            pub const fn as_str(self) -> &'static str {
                match self {
                    $(Self::$kind => $text,)*
                }
            }
        }
    };
}

approval_kinds! {
    /// Share records with parties.
    Share = "share",
    /// Table a proposal for a decision by the members.
    Table = "table",
    /// Vote.
    Vote = "vote",
    /// Put a policy for a partner into force.
    Policy = "policy",
    /// Withdraw a proposal or a motion.
    Withdraw = "withdraw",
    /// Table a motion that comes from no proposal.
    Motion = "motion",
    /// Place a hold: silence does not count as consent while it lasts.
    Hold = "hold",
    /// Agree to extend another member's hold.
    ExtendHold = "extend_hold",
    /// Lift the member's own hold.
    LiftHold = "lift_hold",
    /// Object to a ballot by silence.
    Object = "object",
    /// Attach or end a national measure.
    Measure = "measure",
    /// Record that an entry was reviewed.
    Review = "review",
    /// Change the member's own keys and people.
    Keys = "keys",
    /// Allow or refuse the onward release of a record.
    Grant = "grant",
    /// Recall a record, or decide how this member answers recalls.
    Recall = "recall",
    /// Declare what the access log lost.
    Restore = "restore",
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum ApprovalState {
    /// Nobody has decided. It may have expired.
    Pending,
    /// It was approved and is being carried out.
    Running,
    Done,
    Refused,
    /// It was approved, but could not be carried out.
    Failed,
}

impl ApprovalState {
    pub const ALL: [Self; 5] = [Self::Pending, Self::Running, Self::Done, Self::Refused, Self::Failed];

    /// The text that is stored and shown.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Pending => "pending",
            Self::Running => "running",
            Self::Done => "done",
            Self::Refused => "refused",
            Self::Failed => "failed",
        }
    }
}

/// A text is not a kind or a state of approvals.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected one of {expected}")]
pub struct InvalidApprovalWord {
    expected: &'static str,
}

impl FromStr for ApprovalKind {
    type Err = InvalidApprovalWord;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let invalid = InvalidApprovalWord { expected: Self::TEXTS };
        Self::ALL.into_iter().find(|kind| kind.as_str() == text).ok_or(invalid)
    }
}

impl FromStr for ApprovalState {
    type Err = InvalidApprovalWord;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let invalid = InvalidApprovalWord { expected: "pending, running, done, refused, failed" };
        Self::ALL.into_iter().find(|state| state.as_str() == text).ok_or(invalid)
    }
}

impl fmt::Display for ApprovalKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

impl fmt::Display for ApprovalState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// An action that needs a second person.
#[derive(Debug, Clone)]
pub struct NewApproval {
    /// Short and random, so that people can say it to each other: `A-7K3M9QXT`.
    pub id: String,
    pub kind: ApprovalKind,
    /// The person who asks.
    pub author: SpiffeId,
    /// The whole action, as JSON. Exactly this is carried out.
    pub payload: Vec<u8>,
    /// What the approver reads.
    pub summary: String,
    /// The id of what the action is about.
    pub resource: String,
    pub resource_version: Option<VersionId>,
    pub created: Timestamp,
    /// Nobody can approve it after this time.
    pub expires: Timestamp,
}

/// The author's request that creates an approval. The author may repeat it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewRequest {
    /// Chosen by the author.
    pub request_id: String,
    /// The digest of the whole request.
    pub digest: Hex32,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Approval {
    pub id: String,
    /// The order of creation. [`super::Approvals::list`] continues from it.
    pub position: u64,
    pub kind: ApprovalKind,
    pub state: ApprovalState,
    /// The person who asks.
    pub author: SpiffeId,
    /// The whole action, as JSON.
    pub payload: Vec<u8>,
    /// What the approver reads.
    pub summary: String,
    /// The id of what the action is about.
    pub resource: String,
    pub resource_version: Option<VersionId>,
    pub created: Timestamp,
    /// Nobody can approve it after this time.
    pub expires: Timestamp,
    /// The person who approved or refused it.
    pub decided_by: Option<SpiffeId>,
    pub decided: Option<Timestamp>,
    /// The result or the error of the action, or the reason for refusing it.
    pub outcome: Option<String>,
}

/// A person's signature over the command that the approved action submits. The caller has verified it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ApprovalSignature {
    /// The pseudonym of the signer in the roster.
    pub person: String,
    pub keyid: KeyId,
    /// Ed25519, over the command's DSSE encoding.
    pub sig: [u8; 64],
    pub at: Timestamp,
}

/// Why an approval was not changed.
#[derive(Debug, thiserror::Error)]
pub enum ApprovalError {
    #[error("no approval {id}: `comity approve list` shows what waits")]
    NotFound { id: String },
    #[error("approval {id} exists already: draw a fresh id")]
    IdTaken { id: String },
    #[error("{author} has {limit} actions waiting for approval: have some decided first")]
    TooMany { author: SpiffeId, limit: u64 },
    #[error("approval {id} was asked for by the same person: another person must decide")]
    SamePerson { id: String },
    #[error("approval {id} expired at {expired}: ask for it again")]
    Expired { id: String, expired: Timestamp },
    #[error("approval {id} is {state} already{}", by(decided_by))]
    NotPending { id: String, state: ApprovalState, decided_by: Option<SpiffeId> },
    #[error(
        "approval {id}: it was handed in already and may still take effect, so that it cannot be refused: approve it again to know what came of it"
    )]
    Underway { id: String },
    #[error("approval {id} is {state}: expected running")]
    NotRunning { id: String, state: ApprovalState },
    #[error(transparent)]
    Store(#[from] StoreError),
}

fn by(decided_by: &Option<SpiffeId>) -> String {
    decided_by.as_ref().map(|who| format!(", by {who}")).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unknown_kind_is_refused_with_the_known_ones() {
        let known = ApprovalKind::ALL.map(ApprovalKind::as_str).join(", ");
        assert_eq!("dance".parse::<ApprovalKind>().unwrap_err().to_string(), format!("expected one of {known}"));
    }
}
