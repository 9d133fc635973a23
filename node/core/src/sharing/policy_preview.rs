//! What a policy for several partners changes for one of them.

use serde::{Deserialize, Serialize};

use crate::members::member::MemberId;
use crate::records::record::RecordId;
use crate::sharing::release::ReleaseLevel;
use crate::values::canonical::Hex32;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PolicyPreview {
    pub party: MemberId,
    /// The version in force. 0 if it has no policy.
    pub replaces: u64,
    /// The digest of that version.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sha256: Option<Hex32>,
    /// It has this text already, and gets no new version.
    pub is_unchanged: bool,
    /// Of how many records it would see more. Records that are hidden from the reader are not counted.
    pub gained: u64,
    /// Of how many it would see less.
    pub lost: u64,
}

/// The records of which partners would see more. Records that are hidden from the reader are left out.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GainedRecords {
    pub records: Vec<GainedRecord>,
    /// Whether partners gain more than is listed.
    pub has_more: bool,
}

/// A record, and the partners that would newly see this much of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GainedRecord {
    pub record: RecordId,
    pub sees: ReleaseLevel,
    pub parties: Vec<MemberId>,
}
