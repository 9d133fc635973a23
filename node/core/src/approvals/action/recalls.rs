//! Actions that recall, take back or erase records, or answer recalls.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::approvals::action::about::About;
use crate::approvals::action::act::{Act, ActKind};
use crate::approvals::approval_kind::ApprovalKind;
use crate::records::document::Recall;
use crate::values::canonical::Hex32;
use crate::{Marking, MemberId, RecordId, Timestamp, VersionId};

/// An action on released or received copies, or the erasure of an own record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum RecallAction {
    /// Recall a record from everybody who ever received it.
    Recall {
        /// What is asked for, and why.
        recall: Box<Recall>,
        id: RecordId,
        version: VersionId,
        /// The salts of its documents.
        salts: [Hex32; 2],
    },
    /// Recall records that this node's store has lost from everybody who holds them.
    RecallLost {
        /// `None` means all records that were known as lost at `until`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        record: Option<RecordId>,
        /// When it was asked for.
        until: Timestamp,
        /// Why, for this member's own people.
        reason: String,
        /// The recalls' ids and salts are derived from this.
        seed: Hex32,
    },
    /// Retain a copy even if it is recalled, or stop retaining it.
    HoldCopy {
        record: RecordId,
        /// The reason to retain it; `None` stops retaining it.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        because: Option<String>,
    },
    /// Answer that a recall cannot be complied with, or that the copies which remained are destroyed.
    CannotComply {
        recall: RecordId,
        /// Why a copy remains; `None` says that none does any longer.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        because: Option<String>,
    },
    /// Erase an own record.
    Erase(Erasure),
    /// Erase several own records, each as soon as those who have it have given it up.
    EraseMany(BulkErasure),
    /// Erase the reasons of a review.
    EraseReasons {
        /// The id of the review's approval.
        review: String,
        /// The marking of the reasons. Only people who may read them see this request.
        marking: Marking,
        /// Why, for this member's own people. It outlasts the reasons.
        reason: String,
    },
    /// End the shares and grants of records for one party.
    TakeBack(TakeBack),
}

/// The decision to take records back from one party. Others keep theirs, and the records can be shared again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct TakeBack {
    pub party: MemberId,
    pub records: BTreeSet<RecordId>,
    /// Whether the records are all that the requester was cleared for. Each reader is then shown those that they are
    /// cleared for themselves, and an approver takes back only those.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_all: bool,
}

impl TakeBack {
    /// The most records that can be chosen by their ids.
    pub const CHOSEN_MAX: usize = 1_000;
    /// The most records that "all" can be.
    pub const ALL_MAX: usize = 50_000;
}

/// The decision to erase an own record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Erasure {
    pub record: RecordId,
    /// The version that the author saw.
    pub version: VersionId,
    /// Why, for this member's own people. It outlasts the record.
    pub reason: String,
    /// The parties whose answer to the recall is not waited for.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub overruled: BTreeSet<MemberId>,
}

/// The decision to erase several own records, and first to recall those that have left.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BulkErasure {
    /// The records to erase, each with the version that the author saw.
    pub records: BTreeMap<RecordId, VersionId>,
    /// Why, for this member's own people. It outlasts the records.
    pub reason: String,
    /// The recalls' ids and salts are derived from this.
    pub seed: Hex32,
}

impl BulkErasure {
    /// The most records of one request.
    pub const RECORDS_MAX: usize = 100;
}

impl RecallAction {
    pub(super) fn about(&self) -> About {
        match self {
            Self::Recall { recall, .. } => About::record(ApprovalKind::Recall, recall.about),
            Self::RecallLost { record: None, .. } => About::new(ApprovalKind::Recall, "lost records"),
            Self::RecallLost { record: Some(record), .. } | Self::HoldCopy { record, .. } => {
                About::record(ApprovalKind::Recall, *record)
            }
            Self::CannotComply { recall, .. } => About::record(ApprovalKind::Recall, *recall),
            Self::Erase(erasure) => About::record(ApprovalKind::Erase, erasure.record),
            Self::EraseMany(erasures) => About {
                records: erasures.records.keys().copied().collect(),
                ..About::new(ApprovalKind::Erase, "records")
            },
            Self::EraseReasons { review, .. } => About::new(ApprovalKind::Erase, review),
            Self::TakeBack(TakeBack { party, records, .. }) => About {
                records: records.iter().copied().collect(),
                ..About::new(ApprovalKind::Recall, format!("member/{party}"))
            },
        }
    }

    pub(super) fn act(&self) -> Act {
        match self {
            Self::Recall { .. } => Act::new(ActKind::Recall),
            Self::RecallLost { .. } => Act::new(ActKind::RecallLost),
            Self::HoldCopy { because: Some(_), .. } => Act::new(ActKind::RetainCopy),
            Self::HoldCopy { because: None, .. } => Act::new(ActKind::StopRetainingCopy),
            Self::CannotComply { because: Some(_), .. } => Act::new(ActKind::CannotComply),
            Self::CannotComply { because: None, .. } => Act::new(ActKind::AnswerDestroyed),
            Self::Erase(_) => Act::new(ActKind::Erase),
            Self::EraseMany(_) => Act::new(ActKind::EraseMany),
            Self::EraseReasons { .. } => Act::new(ActKind::EraseReasons),
            Self::TakeBack(TakeBack { party, is_all, .. }) => {
                Act { parties: vec![*party], ..Act::new(ActKind::TakeBack { is_all: *is_all }) }
            }
        }
    }
}
