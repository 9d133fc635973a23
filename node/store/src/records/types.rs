//! The types that the store of records takes and returns.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::str::FromStr;

use comity_core::records::document::Document;
use comity_core::sharing::share_row::StoredShare;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, SpiffeId, Timestamp, VersionId};

use crate::approvals::request_id::RequestId;
use crate::error::StoreError;

/// The state of a record for its own member. The agreed list knows what happened to a tabled proposal.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum RecordState {
    /// No other member has it.
    Draft,
    /// Some parties may have it.
    Shared,
    /// A ballot decides on it.
    Tabled,
    Withdrawn,
}

impl RecordState {
    pub const ALL: [Self; 4] = [Self::Draft, Self::Shared, Self::Tabled, Self::Withdrawn];

    /// The text that is stored and shown.
    pub const fn as_str(self) -> &'static str {
        match self {
            Self::Draft => "draft",
            Self::Shared => "shared",
            Self::Tabled => "tabled",
            Self::Withdrawn => "withdrawn",
        }
    }
}

impl fmt::Display for RecordState {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self.as_str())
    }
}

/// A text is not a state of a record.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected draft, shared, tabled or withdrawn")]
pub struct InvalidRecordState;

impl FromStr for RecordState {
    type Err = InvalidRecordState;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|state| state.as_str() == text).ok_or(InvalidRecordState)
    }
}

/// A new record. The caller has checked it.
#[derive(Debug, Clone)]
pub struct NewRecord {
    /// A new id, for the document's kind.
    pub id: RecordId,
    /// A new id.
    pub version: VersionId,
    pub document: Document,
    pub author: SpiffeId,
    pub at: Timestamp,
    /// New random bytes, for the commitments to the read document and the sources document.
    pub salts: [Hex32; 2],
    /// Stored in the same transaction, so that a repeated request finds the record.
    pub request_id: Option<RequestId>,
}

#[derive(Debug, Clone)]
pub struct Revision {
    /// A new id.
    pub version: VersionId,
    /// The whole new document. The caller has checked it.
    pub document: Document,
    pub author: SpiffeId,
    pub at: Timestamp,
    /// New random bytes.
    pub salts: [Hex32; 2],
}

/// A record with its present version.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredRecord {
    pub id: RecordId,
    /// The order of creation. [`super::Records::list`] continues from it. Other members must not learn it.
    pub position: u64,
    pub state: RecordState,
    /// The present version.
    pub version: VersionId,
    /// 1 for the first version. Other members must not learn it.
    pub ordinal: u64,
    /// When the present version was written.
    pub written: Timestamp,
    /// The document of the present version.
    pub document: Document,
    /// The person who drafted it.
    pub author: SpiffeId,
    pub created: Timestamp,
    pub updated: Timestamp,
    /// The parties that it is shared with. The policy decides how much each gets.
    pub shares: BTreeMap<MemberId, StoredShare>,
    /// The ballot that decides on it.
    pub ballot: Option<Hex32>,
    /// The approval that is tabling it: its ballot may open at any moment.
    pub tabling: Option<String>,
    /// When it was recalled.
    pub recalled: Option<Timestamp>,
    /// Set from when a restore is known to have lost a change of it, until it is shared again.
    pub lost_version: Option<LostVersion>,
}

/// A record was corrected, withdrawn or recalled after the backup from which this store comes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LostVersion {
    /// The parties that have a version which this store lacks.
    pub holders: Vec<MemberId>,
    /// Whether a person has saved the record since.
    pub is_saved_again: bool,
}

impl StoredRecord {
    /// Checks that a new version can follow the one that is expected.
    ///
    /// # Errors
    /// The record is tabled, being tabled, withdrawn or recalled, or has another version.
    pub fn expect_revisable(&self, expected: VersionId) -> Result<(), RecordError> {
        self.expect_state(&[RecordState::Draft, RecordState::Shared])?;
        self.expect_no_tabling(None)?;
        self.expect_version(expected)
    }

    /// INVARIANT: a proposal does not change while its ballot may open, so the two never have different texts.
    ///
    /// # Errors
    /// An approval other than `own` is tabling the record.
    pub fn expect_no_tabling(&self, own: Option<&str>) -> Result<(), RecordError> {
        match &self.tabling {
            Some(approval) if own != Some(approval) => {
                Err(RecordError::BeingTabled { id: self.id, approval: approval.clone() })
            }
            _ => Ok(()),
        }
    }

    /// Also checks that this document can be the record's next version. `closed` is a ballot that has not adopted the
    /// record.
    ///
    /// # Errors
    /// As [`Self::expect_revisable`], or the document is of another kind or does not continue the present one.
    pub fn expect_revisable_to(
        &self,
        expected: VersionId,
        document: &Document,
        closed: Option<Hex32>,
    ) -> Result<(), RecordError> {
        let id = self.id;
        if closed.is_some() && self.ballot == closed {
            self.expect_state(&[RecordState::Draft, RecordState::Shared, RecordState::Tabled])?;
            self.expect_no_tabling(None)?;
            self.expect_version(expected)?;
        } else {
            self.expect_revisable(expected)?;
        }
        if self.document.kind() != document.kind() {
            return Err(RecordError::Kind { id, kind: document.kind() });
        }
        if let (Document::Evidence(new), Document::Evidence(old)) = (document, &self.document) {
            new.continues(old).map_err(|reason| RecordError::NotAppended { id, reason })?;
        }
        Ok(())
    }

    /// INVARIANT: an edit ends no share unasked. A stricter marking asks for that, and must not wait for anybody.
    ///
    /// # Errors
    /// Saving the document would end a share that holds at this time.
    pub fn expect_no_share_ends(&self, document: &Document, at: Timestamp) -> Result<(), RecordError> {
        let holding = self.shares.iter().filter(|(_, share)| share.holds(at));
        let parties: Vec<MemberId> = holding.map(|(party, _)| *party).collect();
        let is_stricter = document.marking().is_stricter_than(self.document.marking());
        if parties.is_empty() || is_stricter || self.is_unchanged_by(document) {
            return Ok(());
        }
        Err(RecordError::SharesWouldEnd { id: self.id, parties })
    }

    /// Whether saving this document changes nothing. A version that is known to be replaced is always saved anew.
    pub(super) fn is_unchanged_by(&self, document: &Document) -> bool {
        self.document == *document && self.lost_version.as_ref().is_none_or(|lost| lost.is_saved_again)
    }

    pub(super) fn expect_version(&self, expected: VersionId) -> Result<(), RecordError> {
        if self.version == expected {
            Ok(())
        } else {
            Err(RecordError::Conflict { id: self.id, current: self.version })
        }
    }

    pub(super) fn expect_state(&self, wanted: &'static [RecordState]) -> Result<(), RecordError> {
        if let Some(at) = self.recalled {
            return Err(RecordError::Recalled { id: self.id, at });
        }
        if wanted.contains(&self.state) {
            Ok(())
        } else {
            Err(RecordError::WrongState { id: self.id, state: self.state, wanted })
        }
    }
}

/// A version without its document.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct VersionInfo {
    pub version: VersionId,
    /// 1 for the first version.
    pub ordinal: u64,
    pub author: SpiffeId,
    pub at: Timestamp,
}

/// The documents of each record's earlier versions, each with the time at which it was written.
pub type EarlierVersions = BTreeMap<RecordId, Vec<(Timestamp, Document)>>;

/// Why a record was not changed.
#[derive(Debug, thiserror::Error)]
pub enum RecordError {
    #[error("no record {id}")]
    NotFound { id: RecordId },
    #[error("{id} is at version {current} by now: read it again and decide on what it says")]
    Conflict { id: RecordId, current: VersionId },
    #[error("{id} is {state}: expected {}", one_of(wanted))]
    WrongState { id: RecordId, state: RecordState, wanted: &'static [RecordState] },
    #[error("{id} is being tabled by approval {approval}: wait until that is done, or refuse or withdraw it")]
    BeingTabled { id: RecordId, approval: String },
    #[error(
        "{id} is shared with {}, and this edit would end that: nothing was stored",
        parties.iter().map(MemberId::as_str).collect::<Vec<_>>().join(", ")
    )]
    SharesWouldEnd { id: RecordId, parties: Vec<MemberId> },
    #[error("{id} was recalled on {at}: what is to be shown again is drafted anew")]
    Recalled { id: RecordId, at: Timestamp },
    #[error("{id} was withdrawn or recalled after the restored backup was made: make a new draft")]
    WithdrawnAfterBackup { id: RecordId },
    #[error(
        "{id} was changed after the restored backup was made, so its text and marking may be out of date: {}, and \
         save the record again, even if you change nothing",
        whom_to_ask(holders)
    )]
    VersionLost { id: RecordId, holders: Vec<MemberId> },
    #[error("{id} was taken back from {party} after this was requested: if {party} is to have it, request that again")]
    TakenBackSince { id: RecordId, party: MemberId },
    #[error("{id} was given to {party} on other terms after this was requested: to replace those, request it again")]
    OtherTermsSince { id: RecordId, party: MemberId },
    #[error("{id}: {reason}")]
    NotAppended { id: RecordId, reason: comity_core::records::document::NotAppended },
    #[error("{id} is a {}, and the document is a {}", id.kind(), kind)]
    Kind { id: RecordId, kind: comity_core::RecordKind },
    #[error("{id} exists already: draw a fresh id")]
    IdTaken { id: RecordId },
    #[error("{id} is not a record of {member}: only the originator writes it")]
    NotOurs { id: RecordId, member: MemberId },
    #[error(transparent)]
    Store(#[from] StoreError),
}

fn whom_to_ask(holders: &[MemberId]) -> String {
    if holders.is_empty() {
        return "no partner has shown that it has the later version, so check both with whoever changed it".to_owned();
    }
    format!("ask {} for the later version", holders.iter().map(MemberId::as_str).collect::<Vec<_>>().join(" or "))
}

fn one_of(states: &[RecordState]) -> String {
    states.iter().map(|state| state.as_str()).collect::<Vec<_>>().join(" or ")
}

/// A decision to share records with parties. It is carried out completely or not at all.
#[derive(Debug, Clone)]
pub struct NewShare {
    /// The records, in the versions that the two people saw.
    pub records: Vec<(RecordId, VersionId)>,
    pub parties: BTreeSet<MemberId>,
    pub terms: StoredShare,
    pub at: Timestamp,
}

impl NewShare {
    /// Each record with each party.
    pub(super) fn pairs(&self) -> Vec<(RecordId, MemberId)> {
        self.records.iter().flat_map(|(record, _)| self.parties.iter().map(|party| (*record, *party))).collect()
    }
}
