//! Entries of the agreed list.

use serde::{Deserialize, Serialize};

use crate::list::command::{BallotId, Ground, Measure, MeasureStanding};
use crate::list::entry_id::EntryId;
use crate::members::member::MemberId;
use crate::records::record::RecordId;
use crate::values::canonical::Hex32;
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

/// Whether an entry is on the list.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum EntryStatus {
    /// It is on the list.
    Listed,
    /// It was taken off the list. It stays as a tombstone.
    Delisted {
        ground: Ground,
        /// The list time at which it left the list.
        at: Timestamp,
    },
    /// It is the same subject as another entry, and refers to that one.
    Merged {
        /// The other entry.
        into: EntryId,
        /// The list time at which they were merged.
        at: Timestamp,
    },
}

/// A member's national measure on an entry.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct AttachedMeasure {
    pub member: MemberId,
    pub measure: Measure,
    /// In list time.
    pub attached_at: Timestamp,
    /// The day on which it ended, as the member says.
    pub ended: Option<PartialDate>,
}

/// A subject that is or was on the list. Its text is kept beside the log, under [`Entry::public_part`].
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Entry {
    pub id: EntryId,
    pub status: EntryStatus,
    /// The ballot that listed it.
    pub ballot: BallotId,
    /// The member that proposed it.
    pub proposer: MemberId,
    pub proposal: RecordId,
    /// The digest of its present text.
    pub public_part: Hex32,
    /// In list time.
    pub listed_at: Timestamp,
    /// In list time.
    pub review_due: Timestamp,
    /// The members that voted yes.
    pub consents: Vec<MemberId>,
    /// The leaf in the command log of the command that decided the listing.
    pub command_leaf: u64,
    /// The leaf in the public log that says that it was listed.
    pub public_leaf: u64,
    /// Every leaf of the public log about this entry, the listing first.
    pub history: Vec<u64>,
    /// In the order in which members attached them.
    pub measures: Vec<AttachedMeasure>,
}

impl Entry {
    /// The most measures that one entry can have, ended ones included.
    pub const MAX_MEASURES: usize = 1_000;

    /// Whether it is on the list.
    pub fn is_listed(&self) -> bool {
        self.status == EntryStatus::Listed
    }

    /// The measures that members have not ended.
    pub fn unended(&self) -> impl Iterator<Item = &AttachedMeasure> {
        self.measures.iter().filter(|measure| measure.ended.is_none())
    }

    /// The measures that are in force at an instant.
    pub fn in_force(&self, at: Timestamp) -> impl Iterator<Item = &AttachedMeasure> {
        self.measures.iter().filter(move |attached| attached.measure.standing(attached.ended, at).is_in_force())
    }

    /// Whether it has had a measure, and at an instant none is in force or begins later.
    pub fn has_no_measure_left(&self, at: Timestamp) -> bool {
        !self.measures.is_empty() && self.measures.iter().all(|it| it.measure.standing(it.ended, at).is_over())
    }

    /// The last day on which a member has ended a measure without replacing it, as of an instant.
    pub fn last_end(&self, member: MemberId, at: Timestamp) -> Option<PartialDate> {
        let mut own = self.measures.iter().filter(|it| it.member == member);
        let mut last = None;
        while let Some(attached) = own.next() {
            let MeasureStanding::Over(day) = attached.measure.standing(attached.ended, at) else { continue };
            // A wrong measure ends on the day of its correction, which says nothing about the sanction.
            let is_replaced =
                !day.is_before(attached.attached_at) && own.clone().any(|later| !day.is_after(later.attached_at));
            if !is_replaced {
                last = last.max(Some(day));
            }
        }
        last
    }

    /// Whether it had measures and all of them have ended. Those of `except` do not count: otherwise a member could attach a measure and
    /// end it only to make the entry ready for delisting.
    pub fn all_measures_ended(&self, except: MemberId) -> bool {
        self.measures.iter().any(|measure| measure.member != except) && self.unended().next().is_none()
    }
}
