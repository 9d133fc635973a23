//! Approvals as they are shown.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{Act, Action, RecallAction, RecordAction};
use comity_core::approvals::approval::{BatchCounts, CautionCode};
use comity_core::audit::access::AccessedResource;
use comity_core::list::{BallotId, EntryId, Motion};
use comity_core::messages::reason::Reason;
use comity_core::messages::task::Deadline;
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_core::{Marking, MemberId, Timestamp};
use comity_store::approvals::Approval;

use crate::approvals::ineffective::IneffectiveReason;
use crate::ballots::TabledBytes;
use crate::records::visibility::approval_basis::ApprovalBasis;

/// A pending or decided approval, with its action.
#[derive(Debug, Clone)]
pub struct ApprovalView {
    pub approval: Approval,
    pub action: Action,
    /// The action in separate fields, with names looked up.
    pub act: Act,
    /// The command to sign and its signers, if this member requires personal signatures.
    pub signing: Option<SigningStatus>,
    /// Empty in lists, and after the decision.
    pub warnings: ApprovalWarnings,
    pub set: Option<BatchView>,
    /// Why it can no longer be approved, although it is pending.
    pub lapse: Option<Reason>,
    pub(crate) basis: ApprovalBasis,
    /// The default in lists.
    pub(crate) ineffective_reason: IneffectiveReason,
    /// The other ballots whose subjects its summary names.
    pub(crate) named_ballots: Vec<BallotId>,
    /// While it waits, the next deadline of the ballots that it answers.
    pub ballot_due: Option<Timestamp>,
    /// The deadline of a pending approval: the earliest of its ballots' deadlines, its expiry, and the last days of
    /// the requests that it sends or answers.
    pub due: Option<Deadline>,
}

impl ApprovalView {
    /// A banner line that covers the markings of its records, then and now, and of its warnings. Empty if it has
    /// neither.
    pub fn banner(&self) -> String {
        let markings = self.basis.marking().into_iter().chain(self.warnings.markings.iter().cloned());
        let marking = markings.reduce(|all, next| all.combine(&next));
        marking.map(|marking| marking.to_string()).unwrap_or_default()
    }

    /// Removes every text of a list that can name a subject.
    pub fn remove_names(&mut self) {
        (self.approval.summary, self.approval.outcome, self.act.subject, self.act.title) = Default::default();
        self.named_ballots.clear();
    }

    /// The versions of the record whose title is in its summary and its act, for the access log.
    fn titled_versions(&self) -> Vec<AccessedResource> {
        let mut named = Vec::new();
        if let (Some(record), false) = (&self.action.named_record(), self.act.subject.is_empty()) {
            // The summary is that of the request, also if the record was edited while it waits.
            let newest = self.basis.newest.get(record).filter(|_| self.basis.closed.is_none());
            let versions = self.basis.decided.get(record).into_iter().chain(newest);
            named.extend(versions.map(|version| AccessedResource::record(*record, Some(*version)).by("title")));
            named.dedup();
        }
        named
    }

    /// Those, and the other records, ballots and entries whose subject it names. At most six.
    pub fn named_records(&self) -> Vec<AccessedResource> {
        let mut named = self.titled_versions();
        let tabled = self.act.motion.as_ref().and_then(Motion::proposal).filter(|_| !self.act.subject.is_empty());
        named.extend(tabled.map(|proposal| AccessedResource::record(proposal, None).by("name")));
        let entry = self.act.any_entry().filter(|_| !self.act.subject.is_empty());
        named.extend(entry.map(|entry| AccessedResource::resource(entry.to_string()).by("name")));
        named.extend(self.named_ballots());
        named.extend(self.future_record());
        named
    }

    /// A grant, a reply and a recall are read in their approval, before they are records.
    fn future_record(&self) -> Option<AccessedResource> {
        let id = match &self.action {
            Action::Record(RecordAction::Grant { id, .. }) | Action::Recall(RecallAction::Recall { id, .. }) => id,
            Action::Record(RecordAction::Reply(planned)) => &planned.id,
            _ => return None,
        };
        Some(AccessedResource::record(*id, None).by("approval"))
    }

    /// The ballots whose subject its summary names.
    fn named_ballots(&self) -> impl Iterator<Item = AccessedResource> {
        self.named_ballots.iter().map(|ballot| AccessedResource::resource(ballot.to_string()).by("name"))
    }
}

/// How much of an approval is worked out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Depth {
    /// What a list shows.
    List,
    /// Everything that a decision rests on. This omits the warnings that need every text of a batch to be read.
    Decision,
    Whole,
}

/// An approval that runs or waits, before any name is looked up for it.
#[derive(Debug, Clone)]
pub(crate) struct UndecidedApproval {
    pub(crate) approval: Approval,
    pub(crate) action: Action,
    pub(crate) basis: ApprovalBasis,
    /// See [`ApprovalView::lapse`].
    pub(crate) lapse: Option<Reason>,
}

/// How far a batch is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BatchView {
    pub counts: BatchCounts,
    /// The numbers of the struck items.
    pub struck: BTreeSet<usize>,
    /// The ids of what its open items are about. Empty unless it waits or runs.
    pub resources: Vec<String>,
}

/// How a batch is approved.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct BatchDecision {
    /// The numbers of the items that are not to be done.
    pub struck: BTreeSet<usize>,
    /// The approver's signatures by the numbers of their items, if this member requires them.
    pub signatures: BTreeMap<usize, EnvelopeSignature>,
}

/// What does not prevent an action, but may not be intended.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ApprovalWarnings {
    /// It attaches a measure from a list, with a date that a person typed.
    pub typed_date: bool,
    /// The parties whose present share of a record would end earlier than it does now.
    pub lose_earlier: BTreeSet<MemberId>,
    /// The names that links would publish. For a vote, only those of subjects that have a number.
    pub names_in_links: BTreeSet<String>,
    /// For an annulment, the entries that name its subject.
    pub still_named_in: Vec<EntryId>,
    /// The cautions of a single command or a share, as far as the reader may know them.
    pub cautions: Vec<CautionCode>,
    /// The markings of the providers' conditions and of the grants among the cautions, and of the dossiers that the
    /// approval names.
    pub markings: Vec<Marking>,
}

/// How an approver decided.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ApproverDecision {
    /// Approved, with the approver's signature if this member requires it.
    Yes(Option<EnvelopeSignature>),
    /// Approved with a client that shows the items of a batch.
    YesToSet(BatchDecision),
    /// Refused, with the reason.
    No(String),
}

/// A command, exactly as it is to be signed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ToSign {
    /// Its media type.
    pub payload_type: String,
    pub payload: Vec<u8>,
    /// What it tables, or what the ballot that it acts on decides.
    pub tabled: Option<TabledBytes>,
}

/// The command that people must sign, and who has signed it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SigningStatus {
    /// `None` in lists, after the decision, and if the proposal to table has changed.
    pub command: Option<ToSign>,
    /// How many different people must sign.
    pub needed: usize,
    /// The pseudonyms of those who have signed.
    pub signed_by: Vec<String>,
}
