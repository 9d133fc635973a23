//! Actions that share this member's records.

use serde::{Deserialize, Serialize};

use crate::approvals::action::about::About;
use crate::approvals::action::act::{Act, ActKind};
use crate::approvals::approval_kind::ApprovalKind;
use crate::records::document::{CustodyEvent, Grant, GrantDecision, InquiryReply, Purpose};
use crate::sharing::dossier::Selection;
use crate::values::canonical::Hex32;
use crate::{MemberId, RecordId, RecordKind, Timestamp, VersionId};

/// A decision on who gets a record.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum RecordAction {
    /// Share records with parties.
    Share {
        /// The versions that the author saw.
        records: Vec<SharedVersion>,
        parties: Vec<MemberId>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        until: Option<Timestamp>,
    },
    /// Release a record onward, or refuse to.
    Grant {
        grant: Box<Grant>,
        /// The id of the answer.
        id: RecordId,
        /// The version of the record that the author saw.
        version: VersionId,
        /// The version of the answer.
        grant_version: VersionId,
        /// The salts of the answer's documents.
        salts: [Hex32; 2],
    },
    /// Add a handover to a shared evidence reference, and give the new version to the parties that have the reference.
    Custody {
        record: RecordId,
        event: Box<CustodyEvent>,
        /// The parties that it was shared with when the author asked.
        parties: Vec<MemberId>,
        /// The id of the new version.
        version: VersionId,
        /// The salts of its documents.
        salts: [Hex32; 2],
    },
    /// Replace the text of a shared record, and give the new version to the parties that have the record.
    Correction(Box<Correction>),
    /// Allow its author to write a dossier.
    Dossier(Box<Selection>),
    /// Answer a request for assistance, or decline it.
    Reply(Box<PlannedReply>),
}

/// A new version of a record, which its parties get on the terms that they have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Correction {
    pub record: RecordId,
    /// The version that it replaces.
    pub replaces: VersionId,
    /// The JSON of the new document, until the approval is decided or the record is erased.
    ///
    /// INVARIANT: only the stored action has it, because it can have links that are hidden from a reader.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub document: Option<String>,
    /// The records to which it adds or removes a link. Only people who may know of them all see the approval.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub changed_links: Vec<RecordId>,
    /// The parties that the record was shared with when the author asked.
    pub parties: Vec<MemberId>,
    /// The id of the new version.
    pub version: VersionId,
    /// The salts of its documents.
    pub salts: [Hex32; 2],
}

impl RecordKind {
    /// Whether a record of this kind can get a [`Correction`]. The others ask or answer, and replies name their versions.
    pub const fn can_be_corrected(self) -> bool {
        matches!(self, Self::Proposal | Self::Incident | Self::Evidence)
    }
}

/// A reply with the id, version and salts that its record will have.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PlannedReply {
    pub reply: InquiryReply,
    pub id: RecordId,
    pub version: VersionId,
    pub salts: [Hex32; 2],
    /// The records that are shared together with it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub records: Vec<SharedVersion>,
    /// The records that the asking party has already. They keep their terms.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub shared_before: Vec<SharedVersion>,
}

impl PlannedReply {
    pub fn all_records(&self) -> impl Iterator<Item = &SharedVersion> {
        self.records.iter().chain(&self.shared_before)
    }
}

/// The version of a record that the author saw and asked to share.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SharedVersion {
    pub record: RecordId,
    pub version: VersionId,
}

impl RecordAction {
    pub(super) fn about(&self) -> About {
        match self {
            Self::Share { records, .. } => match records.as_slice() {
                [shared] => About::record(ApprovalKind::Share, shared.record),
                _ => About {
                    records: records.iter().map(|shared| shared.record).collect(),
                    ..About::new(ApprovalKind::Share, "records")
                },
            },
            Self::Grant { grant, .. } => About::record(ApprovalKind::Grant, grant.about),
            Self::Dossier(selection) => About {
                records: selection.records().collect(),
                ..About::entry(ApprovalKind::Dossier, &selection.entry)
            },
            Self::Reply(planned) => About {
                records: [planned.reply.about].into_iter().chain(planned.all_records().map(|it| it.record)).collect(),
                ..About::record(ApprovalKind::Share, planned.reply.about)
            },
            Self::Custody { record, .. } => About::record(ApprovalKind::Share, *record),
            Self::Correction(correction) => About::record(ApprovalKind::Share, correction.record),
        }
    }

    pub(super) fn act(&self) -> Act {
        match self {
            Self::Share { parties, .. } => Act { parties: parties.clone(), ..Act::new(ActKind::Share) },
            Self::Grant { grant, .. } => {
                let intended_use = match grant.decision {
                    GrantDecision::Granted => Purpose::from_text(&grant.purpose).intended_use,
                    GrantDecision::Refused => None,
                };
                Act { parties: vec![grant.to], intended_use, ..Act::new(ActKind::Grant(grant.decision)) }
            }
            Self::Dossier(selection) => Act {
                intended_use: Some(selection.intended_use),
                ..Act::new(ActKind::Dossier { authority: selection.to.authority.clone() })
            },
            Self::Reply(planned) => {
                let kind = if planned.reply.declined { ActKind::DeclineInquiry } else { ActKind::AnswerInquiry };
                Act { parties: vec![planned.reply.about.originator()], ..Act::new(kind) }
            }
            Self::Custody { parties, .. } => Act { parties: parties.clone(), ..Act::new(ActKind::Custody) },
            Self::Correction(it) => Act { parties: it.parties.clone(), ..Act::new(ActKind::Correction) },
        }
    }
}
