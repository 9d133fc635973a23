//! The properties that all kinds of actions have.

use crate::approvals::approval_kind::ApprovalKind;
use crate::list::{BallotId, EntryId};
use crate::{RecordId, Role};

/// What an action is about.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct About {
    /// The kind of its approval.
    pub kind: ApprovalKind,
    /// The one thing that it is about, or a word for several.
    pub resource: String,
    /// The records that it is about, this member's and partners'. Only people cleared for all of them may see or decide
    /// it.
    pub records: Vec<RecordId>,
    /// The existing ballot that it acts on.
    pub ballot: Option<BallotId>,
    pub entry: Option<EntryId>,
    /// The role that may see it besides operators and approvers.
    pub also_for: Option<Role>,
}

impl About {
    pub(super) fn new(kind: ApprovalKind, resource: impl ToString) -> Self {
        let resource = resource.to_string();
        Self { kind, resource, records: Vec::new(), ballot: None, entry: None, also_for: None }
    }

    pub(super) fn record(kind: ApprovalKind, record: RecordId) -> Self {
        Self { records: vec![record], ..Self::new(kind, record) }
    }

    pub(super) fn ballot(kind: ApprovalKind, ballot: BallotId) -> Self {
        Self { ballot: Some(ballot), ..Self::new(kind, ballot) }
    }

    pub(super) fn entry(kind: ApprovalKind, entry: &EntryId) -> Self {
        Self { entry: Some(entry.clone()), ..Self::new(kind, entry) }
    }
}
