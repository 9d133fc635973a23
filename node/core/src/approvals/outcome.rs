//! How a request for approval ended.

mod english;

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use crate::list::{BallotId, BallotOutcome, Choice, EntryId, MeasureId};
use crate::members::member::MemberId;
use crate::messages::reason::Reason;
use crate::personal_data::erasure::ErasureResidue;
use crate::records::record::{RecordId, VersionId};
use crate::sharing::no_access::NoAccess;
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

crate::values::code::codes! {
    /// What an approved action did, or why nothing was done. `Display` writes the English text that is sent beside the code.
    pub enum Outcome {
        /// `reason` is what the approver wrote.
        Refused = "REFUSED" { reason: String },
        /// Its author withdrew the request.
        Withdrawn = "WITHDRAWN",
        /// Nobody decided in time.
        Expired = "EXPIRED",
        /// It was pending in a restored store. What happened to it after the backup is unknown.
        EndedByLoss = "ENDED_BY_LOSS",
        /// It was approved, and could not be carried out. `message` is in English.
        Failed = "FAILED" { reason: Option<Reason>, message: String },
        /// The command was submitted, and may still take effect.
        Submitted = "SUBMITTED",
        /// The node stopped or failed while it carried the action out.
        Interrupted = "INTERRUPTED",

        Shared = "SHARED" {
            /// Only if there is exactly one.
            record: Option<RecordId>,
            count: usize,
            /// The parties that see something of the records.
            parties: Vec<MemberId>,
            partly: Vec<PartlyHidden>,
            /// The parties that may see nothing of the records.
            denied: Vec<MemberId>,
            /// The cause for each party in `denied` whose obstacle is not the policy.
            causes: Option<BTreeMap<MemberId, NoAccess>>,
            /// The parties that get the records once their node is upgraded.
            held_back: Vec<MemberId>,
        },
        /// The share expired before it was approved.
        ShareExpired = "SHARE_EXPIRED" { record: Option<RecordId>, count: usize, until: Timestamp },
        /// `unseen_by` requested the release, and does not get the answer. Without a `cause`, no policy allows that.
        Released = "RELEASED" {
            record: RecordId,
            to: MemberId,
            grant: RecordId,
            unseen_by: Option<MemberId>,
            cause: Option<NoAccess>,
        },
        /// The grant is stored, but `stopped_by` keeps the record from its receiver now.
        ReleaseStopped = "RELEASE_STOPPED" {
            record: RecordId,
            to: MemberId,
            grant: RecordId,
            stopped_by: NoAccess,
            unseen_by: Option<MemberId>,
            cause: Option<NoAccess>,
        },
        ReleaseRefused = "RELEASE_REFUSED" {
            record: RecordId,
            to: MemberId,
            grant: RecordId,
            unseen_by: Option<MemberId>,
            cause: Option<NoAccess>,
        },
        /// `parties` are those that the record is still shared with.
        HandoverAdded = "HANDOVER_ADDED" { record: RecordId, parties: Vec<MemberId> },
        /// `parties` get the new version on the terms that they have. `without` have shares that give them nothing now.
        Corrected = "CORRECTED" {
            record: RecordId,
            version: VersionId,
            parties: Vec<MemberId>,
            without: BTreeMap<MemberId, NoAccess>,
        },
        DossierApproved = "DOSSIER_APPROVED",

        Tabled = "TABLED" { ballot: BallotId },
        Voted = "VOTED" { choice: Choice, ballot: BallotAfter },
        /// Another vote of this member came first.
        VoteNotCounted = "VOTE_NOT_COUNTED" { choice: Choice, member: MemberId, counted: Choice, ballot: BallotAfter },
        BallotWithdrawn = "BALLOT_WITHDRAWN" { proposal: Option<RecordId>, ballot: BallotId },
        HoldPlaced = "HOLD_PLACED" { ballot: BallotAfter },
        HoldExtensionAgreed = "HOLD_EXTENSION_AGREED" { holder: MemberId, ballot: BallotAfter },
        HoldLifted = "HOLD_LIFTED" { ballot: BallotAfter },
        Objected = "OBJECTED" { ballot: BallotAfter },
        MeasureAttached = "MEASURE_ATTACHED" { measure: MeasureId, entry: EntryId, not_in_force: Option<NotInForce> },
        MeasureEnded = "MEASURE_ENDED" { measure: MeasureId, entry: EntryId },
        MeasureEndsLater = "MEASURE_ENDS_LATER" { measure: MeasureId, entry: EntryId, ends: PartialDate },
        Reviewed = "REVIEWED" { entry: EntryId },
        /// `leaf` is the command's place in the members' log.
        KeysChanged = "KEYS_CHANGED" { leaf: u64 },
        /// Each item has an outcome of its own.
        SetCarriedOut = "SET_CARRIED_OUT" { done: usize, not_done: usize, struck: usize },

        /// `tabling` is the approval that was tabling the record at that moment.
        Recalled = "RECALLED" { record: RecordId, parties: usize, recall: RecordId, tabling: Option<String> },
        LostRecordsRecalled = "LOST_RECORDS_RECALLED" { count: usize, has_more: bool },
        CopyRetained = "COPY_RETAINED" { record: RecordId },
        CopyNoLongerRetained = "COPY_NO_LONGER_RETAINED" { record: RecordId },
        CannotComply = "CANNOT_COMPLY" { originator: MemberId, record: RecordId },
        AnsweredDestroyed = "ANSWERED_DESTROYED" { originator: MemberId, record: RecordId },
        Erased = "ERASED" { record: RecordId, remains: Vec<ErasureResidue> },
        /// `review` is the id of its approval.
        ReasonsErased = "REASONS_ERASED" { review: String, remains: Vec<ErasureResidue> },
        /// The node erases those that are `waiting` by itself. Each that is `stopped` is a task. No dossier is named.
        ErasuresBegun = "ERASURES_BEGUN" {
            erased: Vec<RecordId>,
            waiting: Vec<RecordId>,
            stopped: Vec<RecordId>,
            remains: Vec<ErasureResidue>,
        },
        /// It has no count, because its readers may be cleared for fewer records than its approver.
        TakenBack = "TAKEN_BACK" { party: MemberId, is_all: bool },

        /// `is_copy_written` is about the officer's copy in `policy_dir`.
        PolicyApplied = "POLICY_APPLIED" { party: MemberId, version: u64, is_copy_written: bool },
        PoliciesApplied = "POLICIES_APPLIED" { parties: Vec<MemberId>, are_copies_written: bool },
        ClearancesApplied = "CLEARANCES_APPLIED" { version: u64 },
        PinsApplied = "PINS_APPLIED" { version: u64, is_enforced: bool },
        /// `ended` is the number of pending approvals that were ended, if there were any.
        LossDeclared = "LOSS_DECLARED" { leaf: u64, incarnation: u64, node: NodeAfterLoss, ended: Option<usize> },
    }
}

/// A ballot after a command on it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct BallotAfter {
    pub id: BallotId,
    /// `None` while it is open.
    pub outcome: Option<BallotOutcome>,
}

/// The records of which a partner sees nothing, although it sees others of the same share.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct PartlyHidden {
    pub party: MemberId,
    /// The first few.
    pub records: Vec<RecordId>,
    pub more: usize,
    /// Absent if 0.8.0 has stored it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cause: Option<NoAccess>,
}

impl PartlyHidden {
    const NAMED_MAX: usize = 5;

    /// One for each cause.
    pub fn by_cause(party: MemberId, hidden: &BTreeMap<RecordId, NoAccess>) -> Vec<Self> {
        let mut by_cause = BTreeMap::<NoAccess, Vec<RecordId>>::new();
        for (record, cause) in hidden {
            by_cause.entry(*cause).or_default().push(*record);
        }
        let of_cause = |(cause, mut records): (NoAccess, Vec<RecordId>)| {
            let more = records.len().saturating_sub(Self::NAMED_MAX);
            records.truncate(Self::NAMED_MAX);
            Self { party, records, more, cause: Some(cause) }
        };
        by_cause.into_iter().map(of_cause).collect()
    }
}

/// Why a measure that was just attached is not in force.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NotInForce {
    Begins(PartialDate),
    Ended(PartialDate),
    ImposesNothing,
}

/// What a node does after a loss in its access log was declared.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum NodeAfterLoss {
    Serving,
    WaitingForMembers,
    /// A member has seen leaves that the declaration does not cover.
    MoreLost,
    ConsensusRolledBack,
}

#[cfg(any(test, feature = "testing"))]
mod examples;
#[cfg(test)]
mod tests;
