//! The types that the store of recalls takes and returns.

use comity_core::sharing::recall::Answer;
use comity_core::{Marking, MemberId, RecordId, SpiffeId, Timestamp};

use crate::error::StoreError;
use crate::records::RecordError;

/// A recall by this member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredRecall {
    /// The id of the recall.
    pub recall: RecordId,
    /// The record that is recalled.
    pub record: RecordId,
    /// For this member's own people.
    pub reason: String,
    /// The marking of the reason.
    pub marking: Marking,
    /// The person who asked for it.
    pub author: SpiffeId,
    pub started: Timestamp,
    /// Everybody who ever received the record, by code.
    pub parties: Vec<PartyAnswer>,
}

/// The answer of one party to a recall.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartyAnswer {
    pub party: MemberId,
    /// When the party's node first fetched the recall.
    pub fetched: Option<Timestamp>,
    pub answer: Option<Answer>,
    pub envelope: Option<Vec<u8>>,
    /// When the answer arrived.
    pub answered: Option<Timestamp>,
}

/// A recall that is sent to a party.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RecallToSend {
    /// Its position among the recalls to this party.
    pub position: u64,
    pub recall: RecordId,
    /// The record that is recalled.
    pub record: RecordId,
    pub started: Timestamp,
}

/// A recall by a partner, and this node's answer.
#[derive(Debug, Clone)]
pub struct NewReceivedRecall {
    pub recall: RecordId,
    /// The record that is recalled.
    pub record: RecordId,
    /// The member that the record belongs to.
    pub origin: MemberId,
    /// The originator's signed statement, as received.
    pub envelope: Vec<u8>,
    pub at: Timestamp,
    pub answer: NewAnswer,
}

/// What is done about a recall. `reply` is the signed answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum NewAnswer {
    /// Its answer is signed later, when it is true.
    Destroyed,
    Retained {
        reply: Vec<u8>,
    },
    CannotComply {
        reply: Vec<u8>,
    },
}

/// The result of carrying out a recall.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TakenRecall {
    /// It was stored.
    Taken,
    /// Somebody changed whether the copy may be destroyed, after the answer was signed. Decide again.
    Overtaken,
}

/// A recall that this node has carried out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ReceivedRecall {
    pub recall: RecordId,
    /// The record that is recalled.
    pub record: RecordId,
    /// The member that the record belongs to.
    pub origin: MemberId,
    pub received: Timestamp,
    pub answer: Answer,
    /// The signed answer. Empty while the copy is deleted and `destroyed` is not true yet.
    pub reply: Vec<u8>,
    /// When the originator received the answer.
    pub delivered: Option<Timestamp>,
    /// The marking of the copy, if a version before 0.5.0 stored it with the recall.
    pub marking: Option<Marking>,
}

impl ReceivedRecall {
    /// Stands in place of an answer that is not signed yet.
    pub const DELETED: &str = "deleted";

    /// The signed answer, or [`Self::DELETED`].
    pub fn standing(&self) -> &'static str {
        if self.answer == Answer::Destroyed && self.reply.is_empty() { Self::DELETED } else { self.answer.as_str() }
    }
}

/// Why nothing was changed.
#[derive(Debug, thiserror::Error)]
pub enum RecallError {
    #[error("{id} is no recall")]
    NotARecall { id: RecordId },
    #[error("{party} was not asked by {recall}")]
    NotAsked { recall: RecordId, party: MemberId },
    #[error(transparent)]
    Record(#[from] RecordError),
    #[error(transparent)]
    Store(#[from] StoreError),
}
