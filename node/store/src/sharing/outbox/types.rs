//! The types that the outbox takes and returns.

use std::collections::BTreeSet;
use std::fmt;
use std::sync::Arc;

use comity_core::records::document::{DocumentVersion, LinkTarget};
use comity_core::sharing::release::ReleaseLevel;
use comity_core::sharing::share_row::{ReportedCopy, StoredShare};
use comity_core::values::canonical::Hex32;
use comity_core::{Marking, MemberId, RecordId, Timestamp, VersionId};

use crate::error::StoreError;

/// A record and a party to decide on, with all data for the decision.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeliveryCandidate {
    pub record: RecordId,
    /// Copy this into [`ReleaseDecision`]. The decision counts only if the record was not queued again since. 0 if the record is not queued.
    pub ticket: u64,
    /// The present version, which is to be decided on.
    pub version: VersionId,
    /// When this version was written.
    pub written: Timestamp,
    pub marking: Arc<Marking>,
    /// The partner's record that it answers.
    pub about: Option<RecordId>,
    /// The version that a node must read to get it.
    pub document_version: DocumentVersion,
    /// Whether it was withdrawn or recalled. Then nobody may have it.
    pub taken_back: bool,
    /// The terms on which two people decided to share it with the party, if they did.
    pub share: Option<StoredShare>,
    /// The copy that the party has proved to hold after a restore, unless two people have decided on the party since.
    pub reported: Option<ReportedCopy>,
    /// What it points to.
    pub links: Vec<LinkTarget>,
    /// The proposal that it goes with, if it is a covering note.
    pub accompanied: Option<Box<Self>>,
    /// The sealed documents, which [`super::Outbox::documents`] opens.
    pub(crate) sealed: Option<SealedDocuments>,
}

impl DeliveryCandidate {
    /// The reported copy, if it has the present version.
    pub fn reported_as_present(&self) -> Option<ReportedCopy> {
        self.reported.filter(|copy| copy.version == self.version)
    }
}

/// A record that a party proved to have, as it was released. This store may not know the number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldRecord {
    pub record: RecordId,
    pub number: u64,
    pub version: VersionId,
    /// How much of the record the party has, and on what terms.
    pub access: PartyAccess,
    /// The purpose, if the party got the record by an onward release.
    pub purpose: Option<String>,
    /// When its page was signed.
    pub released_at: Timestamp,
}

/// Decisions about the records that a party proved to have.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct HeldDecisions {
    /// Records that are not withheld from the party any more.
    pub no_longer_withheld: BTreeSet<RecordId>,
    /// Records that need no further decision: the party may have them as it does, or they stay withheld.
    pub settled: BTreeSet<RecordId>,
    /// Records that the store shares with the party, and that its policy does not allow.
    pub ended_by_policy: BTreeSet<RecordId>,
}

/// The encrypted documents of a version. They are read together with the data for the decision, and decrypted only if the party may have
/// them.
#[derive(Clone, PartialEq, Eq)]
pub(crate) struct SealedDocuments {
    pub(crate) key: Vec<u8>,
    pub(crate) views: Vec<u8>,
}

impl fmt::Debug for SealedDocuments {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SealedDocuments")
    }
}

/// The decision on a queued record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReleaseDecision {
    pub record: RecordId,
    /// From [`DeliveryCandidate`].
    pub ticket: u64,
    /// The version that was decided on.
    pub version: VersionId,
    /// `None` if the party may have nothing.
    pub access: Option<PartyAccess>,
}

/// How much a party may have of a version, and on what terms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct PartyAccess {
    pub level: ReleaseLevel,
    /// SHA-256 of its links and terms. `None` if it has neither.
    pub shown: Option<Hex32>,
    /// When it must be decided again.
    pub until: Option<Timestamp>,
}

/// That a party was sent a view of a version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Release {
    pub party: MemberId,
    pub version: VersionId,
    pub view: ReleaseLevel,
    pub at: Timestamp,
}

/// A numbered change for a party.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NumberedChange {
    /// Each party has its own numbers, from 1 without gaps.
    pub number: u64,
    pub record: RecordId,
    pub change: ReleasedChange,
    /// Whether there is a later change about the same record. Then this one may be sent again as a retraction: nothing is lost, because
    /// the later one follows.
    pub superseded: bool,
}

/// What a party must do with a record.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReleasedChange {
    /// Store this version, and only so much of it.
    Upsert {
        version: VersionId,
        level: ReleaseLevel,
        /// As in [`PartyAccess::shown`].
        shown: Option<Hex32>,
    },
    /// Delete the record.
    Retract,
}

/// A party's signed statement that it stored everything up to a number.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Receipt {
    pub last_number: u64,
    /// The root of the page.
    pub root: Hex32,
    /// The DSSE envelope, as received.
    pub envelope: Vec<u8>,
    pub at: Timestamp,
}

/// How many changes a party has not received yet.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Lag {
    /// The number of records that wait for a decision.
    pub queued: u64,
    /// The number of released changes for which there is no receipt.
    pub unacknowledged: u64,
    /// When the last acknowledged change got its receipt.
    pub receipt_at: Option<Timestamp>,
}

/// Why the outbox was not changed.
#[derive(Debug, thiserror::Error)]
pub enum OutboxError {
    #[error("number {number} was not given to {party}: expected 1 to {last_number}")]
    NoSuchNumber { party: MemberId, number: u64, last_number: u64 },
    #[error(transparent)]
    Store(#[from] StoreError),
}
