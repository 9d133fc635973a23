//! The types that the approvals store takes and returns.

use std::fmt;
use std::str::FromStr;

use comity_core::approvals::action::Action;
use comity_core::approvals::approval::{ApprovalKind, LateEffect};
use comity_core::approvals::outcome::Outcome;
use comity_core::values::canonical;
use comity_core::values::canonical::Hex32;
use comity_core::{KeyId, SpiffeId, Timestamp, VersionId};

use crate::approvals::outcome::StoredOutcome;
use crate::error::StoreError;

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

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected one of pending, running, done, refused, failed")]
pub struct InvalidApprovalState;

impl FromStr for ApprovalState {
    type Err = InvalidApprovalState;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|state| state.as_str() == text).ok_or(InvalidApprovalState)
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
    /// The ids of the certificates with which they ask. The store does not read them.
    pub author_chain: String,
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

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Approval {
    pub id: String,
    /// The order of creation. [`super::Approvals::list`] continues from it.
    pub position: u64,
    pub kind: ApprovalKind,
    pub state: ApprovalState,
    /// The person who asks.
    pub author: SpiffeId,
    /// See [`NewApproval::author_chain`]. Versions up to 0.8.0 stored none.
    pub author_chain: Option<String>,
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
    /// The person who approved or refused it. One that is pending again keeps the person who approved it last.
    pub decided_by: Option<SpiffeId>,
    pub decided: Option<Timestamp>,
    /// The result or the error of the action, or the reason for refusing it. One that is pending or running has an
    /// outcome only if an earlier attempt may have taken effect.
    pub outcome: Option<StoredOutcome>,
    /// Set if it was refused, was withdrawn or has failed after such an attempt.
    pub late_effect: Option<LateEffect>,
    /// Who approved the attempt that has that effect. [`Self::decided_by`] is whoever ended the approval.
    pub attempted_by: Option<SpiffeId>,
    /// The digest of the text that its entry had at the decision. Versions before 0.5.0 stored none.
    pub entry_text: Option<Hex32>,
}

impl Approval {
    /// Parses the payload.
    pub fn action(&self) -> Result<Action, StoreError> {
        canonical::from_slice(&self.payload).map_err(|_| StoreError::Corrupt { column: "payload" })
    }

    /// Whether its action or its summary has one of these ids as comity writes them. It is much quicker than parsing.
    pub fn has_any_id(&self, ids: &[String]) -> bool {
        // A payload that is no text is no action either, and the caller learns of that by parsing it.
        let Ok(payload) = str::from_utf8(&self.payload) else { return true };
        ids.iter().any(|id| self.summary.contains(id) || payload.contains(id))
    }

    /// When it was decided or expired. `None` while it can be approved.
    pub fn closed(&self, now: Timestamp) -> Option<Timestamp> {
        self.decided.or_else(|| self.has_expired(now).then_some(self.expires))
    }

    /// Whether it is too late to approve it. What other nodes may hold does not expire, since it may still commit.
    pub fn has_expired(&self, at: Timestamp) -> bool {
        at >= self.expires && !self.may_be_submitted()
    }

    /// Whether it is undecided, and an earlier attempt may have sent its commands to other nodes.
    pub fn may_be_submitted(&self) -> bool {
        let is_undecided = matches!(self.state, ApprovalState::Pending | ApprovalState::Running);
        is_undecided && self.outcome.is_some() && self.kind.goes_to_log()
    }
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

/// How an item of a batch ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ItemResult {
    pub number: usize,
    pub outcome: Outcome,
}

/// Why an approval was not changed.
#[derive(Debug, thiserror::Error)]
pub enum ApprovalError {
    #[error("no approval {id}")]
    NotFound { id: String },
    #[error("{record} was erased")]
    RecordErased { record: String },
    #[error("approval {id} already exists: generate a new id")]
    IdTaken { id: String },
    #[error("{author} has {limit} actions waiting for approval: have some decided first")]
    TooMany { author: SpiffeId, limit: u64 },
    #[error("approval {id} was requested by the same person: another person must decide")]
    SamePerson { id: String },
    #[error("approval {id} expired at {expired}: request it again")]
    Expired { id: String, expired: Timestamp },
    #[error("approval {id} is {state} already{}", by(decided_by))]
    NotPending { id: String, state: ApprovalState, decided_by: Option<SpiffeId> },
    #[error(
        "approval {id} was interrupted and may have taken effect, so it cannot be refused. Approving it again carries \
         out what is left; then undo it with a new request"
    )]
    Underway { id: String },
    #[error("approval {id}: item {number} was already submitted and may have taken effect, so it cannot be excluded")]
    ItemUnderway { id: String, number: usize },
    #[error("approval {id} is {state}: expected running")]
    NotRunning { id: String, state: ApprovalState },
    #[error(transparent)]
    Store(#[from] StoreError),
}

fn by(decided_by: &Option<SpiffeId>) -> String {
    decided_by.as_ref().map(|who| format!(", by {who}")).unwrap_or_default()
}
