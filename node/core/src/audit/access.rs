//! The leaves of the access log: who looked at what, when, and with what result. They have the six things that NIST SP 800-53 AU-3 asks
//! for.

mod attestation;
pub mod bundle;
pub mod certificate;
pub mod key_history;
mod loss;
mod origin;
mod quorum;
pub mod readers;
pub mod reconcile;
pub mod review;
pub mod routine;
mod segment;
pub mod witness;

use serde::{Deserialize, Serialize};

pub use self::attestation::{Attested, LogParty, LogRoster, Unattested};
pub use self::loss::{DeclaredLoss, LOST_RANGES_MAX, LostRange};
pub use self::segment::{ArchivedSegment, SEGMENT_ARCHIVED};

pub use self::origin::{log_origin, parse_log_origin};
use crate::members::member::MemberId;
use crate::members::spiffe::SpiffeId;
use crate::records::record::{RecordId, VersionId};
use crate::sharing::release::HardRule;
use crate::signatures::merkle;
use crate::values::canonical::{self, Hex32, InvalidJson};
use crate::values::timestamp::Timestamp;

/// The result of an access.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Outcome {
    /// It was allowed and done.
    Allowed,
    /// It was refused.
    Denied,
    /// It was allowed, but failed.
    Failed,
    /// It was allowed and done, but the answer was held back because the log could not be written. The leaf was written later.
    Withheld,
}

impl Outcome {
    /// The name in the log.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Allowed => "allowed",
            Self::Denied => "denied",
            Self::Failed => "failed",
            Self::Withheld => "withheld",
        }
    }
}

/// A record or other object that an access touched.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AccessedResource {
    /// The id of the record, entry, ballot or approval.
    pub resource: String,
    /// The version, if the object has versions.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub version: Option<VersionId>,
    /// How much of it was shown: `discover`, `read`, `read_sources` or `retract`. `None` for all of it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub view: Option<String>,
    /// The policies or hard rules that decided.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub because: Vec<String>,
}

impl AccessedResource {
    /// A record, without view or policy.
    pub fn record(record: RecordId, version: Option<VersionId>) -> Self {
        Self { resource: record.to_string(), version, view: None, because: Vec::new() }
    }

    /// Another object with an id. An id that is longer than [`FIELD_MAX_BYTES`] is cut, and its digest added.
    pub fn resource(id: impl Into<String>) -> Self {
        Self { resource: truncate_for_leaf(id.into()), version: None, view: None, because: Vec::new() }
    }

    /// Whether it was [not released](NOT_RELEASED) because this member's people took it back, or because its time ran
    /// out. That is no refusal of the partner.
    pub fn is_taken_back(&self) -> bool {
        let own = [TAKEN_BACK, HardRule::NotShared.as_str(), HardRule::Ended.as_str()];
        self.because.iter().any(|why| own.contains(&why.as_str()))
    }

    /// Adds what was searched for in it.
    #[must_use]
    pub fn by(mut self, view: impl Into<String>) -> Self {
        self.view = Some(truncate_for_leaf(view.into()));
        self
    }
}

/// The longest text from a caller in one field of a leaf, in bytes.
pub const FIELD_MAX_BYTES: usize = 256;
/// How many bytes of a longer text are kept.
const FIELD_KEPT_BYTES: usize = 160;

/// Shortens a caller's text, so that leaves stay small.
fn truncate_for_leaf(text: String) -> String {
    if text.len() <= FIELD_MAX_BYTES {
        return text;
    }
    let end = (0..=FIELD_KEPT_BYTES).rev().find(|end| text.is_char_boundary(*end)).unwrap_or(0);
    let digest = Hex32(crate::sha256(text.as_bytes()));
    format!("{}... ({} bytes, sha256 {digest})", text.get(..end).unwrap_or_default(), text.len())
}

/// The view of a record that was asked for and refused in a call that was answered.
pub const NOTHING_SHOWN: &str = "nothing";

/// The action when a page is sent to a partner.
pub const PAGE_SENT: &str = "PeerService/Exchange page";
/// The action when a page from a partner is stored.
pub const PAGE_RECEIVED: &str = "receive page";
/// The action when all members are given the public part of a proposal to vote on.
pub const TABLED: &str = "table before the members";
/// The action when a record that is or was shared with a partner does not go to it.
pub const NOT_RELEASED: &str = "release";
/// The action of a leaf with which the node says that it has carried out the approved erasure of a record.
pub const RECORD_ERASED: &str = "erase record";
/// The action of a leaf with which the node says that an approval has taken effect after its call had ended.
pub const APPROVAL_SETTLED: &str = "settle approval";
/// This and the name of a call are the action of the leaf that is written before the call can change anything. The
/// leaf with the call's own name and the same request id says how it has ended.
pub const BEGIN_PREFIX: &str = "begin ";
/// In [`AccessedResource::because`] of an erasure or a settled approval, this is followed by the person who approved it.
pub const APPROVER_PREFIX: &str = "approver:";
/// The reason there for a record that this member has withdrawn or recalled.
pub const TAKEN_BACK: &str = "taken-back";
/// The action when the access log can be written again after a failure.
pub const LOG_WRITTEN_AGAIN: &str = "access log written again";

/// A page that two nodes exchanged. Both logs name it in the same way.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ExchangedPage {
    /// The signed Merkle root of its items.
    pub root: Hex32,
    /// The number of its last item. The other items have the numbers before it, without a gap.
    pub last_number: u64,
}

/// Data that belongs to a leaf but is not shown to the partner that the leaf is about. The leaf has its digest.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct Annex {
    /// The reasons of the decision, for each of [`AccessRecord::touched`].
    because: Vec<Vec<String>>,
}

/// One access. For a page, the record has only the digest of the policies that decided, so that the partner can be shown the leaf.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AccessRecord {
    /// The time of the decision.
    pub at: Timestamp,
    /// The person or node. `None` for the node itself, and for a stranger whose certificate was refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub who: Option<SpiffeId>,
    /// The member of that person or node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub member: Option<MemberId>,
    /// The address and port of the caller. For an action of the node itself, the name of its part.
    pub from: String,
    /// The name of the RPC, `handshake`, or an action of the node itself.
    pub action: String,
    pub outcome: Outcome,
    /// Why it was refused or failed, as a reason for programs.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The records and other objects that it touched.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub touched: Vec<AccessedResource>,
    /// The id of the request in the node's own log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub request_id: Option<String>,
    /// How many similar accesses this leaf stands for.
    pub count: u64,
    /// The page that was sent or received.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub page: Option<ExchangedPage>,
    /// What was lost, if the leaf begins a new incarnation of the log.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub loss: Option<Box<DeclaredLoss>>,
    /// The file to which older leaves were moved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub archived: Option<ArchivedSegment>,
    /// The digest of the annex. [`AccessLeaf`] sets and removes it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub annex: Option<Hex32>,
}

impl AccessRecord {
    /// A successful access by the node itself. Change the fields for another kind.
    pub fn new(at: Timestamp, from: impl Into<String>, action: impl Into<String>) -> Self {
        Self {
            at,
            who: None,
            member: None,
            from: from.into(),
            action: action.into(),
            outcome: Outcome::Allowed,
            reason: None,
            touched: Vec::new(),
            request_id: None,
            count: 1,
            page: None,
            loss: None,
            archived: None,
            annex: None,
        }
    }

    /// The name of the call, if this leaf only says that it has begun.
    pub fn begun_call(&self) -> Option<&str> {
        self.action.strip_prefix(BEGIN_PREFIX)
    }
}

/// A leaf as it is stored: random bytes, the JSON of the record, and the annex.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AccessLeaf {
    /// 32 random bytes, so that nobody can guess the record from the leaf's hash.
    pub salt: Hex32,
    /// The JSON of the record.
    pub record: Vec<u8>,
    /// 32 random bytes and the JSON of the annex. Empty if there is no annex, or if it is not shown.
    pub annex: Vec<u8>,
}

/// Why a leaf cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidLeaf {
    /// It has no valid record.
    #[error("no access record: {0}")]
    Record(InvalidJson),
    /// The annex is not the one whose digest is in the record.
    #[error("the annex is not the one that the record commits to")]
    Annex,
}

/// Most records are shorter.
const USUAL_RECORD_BYTES: usize = 512;

impl AccessLeaf {
    /// Makes a leaf from a record. `salts` are new random bytes; the second is for the annex.
    pub fn new(record: &AccessRecord, salts: [Hex32; 2]) -> Self {
        let [salt, annex_salt] = salts;
        if record.page.is_none() || record.touched.iter().all(|touched| touched.because.is_empty()) {
            return Self { salt, record: canonical::to_vec_expecting(record, USUAL_RECORD_BYTES), annex: Vec::new() };
        }
        let mut record = record.clone();
        let because = record.touched.iter_mut().map(|touched| std::mem::take(&mut touched.because)).collect();
        let mut annex = annex_salt.0.to_vec();
        annex.extend(canonical::to_vec(&Annex { because }));
        record.annex = Some(Hex32(crate::sha256(&annex)));
        Self { salt, record: canonical::to_vec(&record), annex }
    }

    /// Reads the record, with its policies if the annex is there.
    ///
    /// # Errors
    /// The record is not valid, or the annex belongs to another leaf.
    pub fn read(&self) -> Result<AccessRecord, InvalidLeaf> {
        let mut record: AccessRecord = canonical::from_slice(&self.record).map_err(InvalidLeaf::Record)?;
        if self.annex.is_empty() {
            return Ok(record);
        }
        if record.annex != Some(Hex32(crate::sha256(&self.annex))) {
            return Err(InvalidLeaf::Annex);
        }
        let json = self.annex.get(32..).ok_or(InvalidLeaf::Annex)?;
        let Annex { because } = canonical::from_slice(json).map_err(|_| InvalidLeaf::Annex)?;
        if because.len() != record.touched.len() {
            return Err(InvalidLeaf::Annex);
        }
        for (touched, because) in record.touched.iter_mut().zip(because) {
            touched.because = because;
        }
        record.annex = None;
        Ok(record)
    }

    /// The RFC 9162 leaf hash of salt and record.
    pub fn hash(&self) -> Hex32 {
        merkle::leaf_hash_of(&[&self.salt.0, &self.record])
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn page() -> AccessRecord {
        let touched =
            AccessedResource { because: vec!["for-de".into()], ..AccessedResource::resource("FR-P-0000000000000000") };
        AccessRecord {
            page: Some(ExchangedPage { root: Hex32([7; 32]), last_number: 9 }),
            touched: vec![touched, AccessedResource::resource("FR-P-0000000000000001")],
            ..AccessRecord::new(Timestamp::from_micros(1_000_000).unwrap(), "10.0.0.1:5", "PeerService/Exchange page")
        }
    }

    #[test]
    fn the_policies_of_a_page_can_be_withheld() {
        let leaf = AccessLeaf::new(&page(), [Hex32([1; 32]), Hex32([2; 32])]);
        assert_eq!(leaf.read().unwrap(), page());
        assert!(!String::from_utf8(leaf.record.clone()).unwrap().contains("for-de"));
        let withheld = AccessLeaf { annex: Vec::new(), ..leaf.clone() };
        assert_eq!(withheld.hash(), leaf.hash());
        assert!(withheld.read().unwrap().touched.iter().all(|touched| touched.because.is_empty()));
        let other = AccessLeaf::new(&page(), [Hex32([1; 32]), Hex32([3; 32])]);
        assert_eq!(AccessLeaf { annex: other.annex, ..leaf }.read(), Err(InvalidLeaf::Annex));
    }

    #[test]
    fn only_leaves_of_pages_have_an_annex() {
        let record = AccessRecord { page: None, ..page() };
        let leaf = AccessLeaf::new(&record, [Hex32([1; 32]), Hex32([2; 32])]);
        assert!(leaf.annex.is_empty());
        assert_eq!(leaf.read().unwrap(), record);
    }

    #[test]
    fn long_texts_of_callers_are_shortened() {
        let hostile = "\u{1b}[2J\n".repeat(200_000);
        let touched = AccessedResource::resource(hostile);
        assert!(
            touched.resource.len() < 2 * FIELD_MAX_BYTES && touched.resource.contains("sha256"),
            "{}",
            touched.resource
        );
        let record =
            AccessRecord { touched: vec![touched], ..AccessRecord::new(Timestamp::from_micros(0).unwrap(), "a", "b") };
        let leaf = AccessLeaf::new(&record, [Hex32([1; 32]), Hex32([2; 32])]);
        assert!(!leaf.record.iter().any(|byte| byte.is_ascii_control()));
        assert_eq!(leaf.read().unwrap(), record);
        assert_eq!(AccessedResource::resource("é".repeat(1_000)).resource.chars().next(), Some('é'));
    }
}
