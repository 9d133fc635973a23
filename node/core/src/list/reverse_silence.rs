//! Reverse silence: a delisting that is adopted unless the others vote against it. The entry's proposer can table it. Any member can, once
//! all measures on a listed entry have ended.
//!
//! Version 1 of the rules: the entry leaves the list at the end of the period, unless all other members of the electorate voted `no`.
//!
//! Version 2, exactly:
//!
//! - The entry leaves the list before the end of the period if more than half of the electorate votes `yes`. If the entry's proposer says
//!   that the listing was a mistake (mistaken identity, or annulled by a court), the `yes` of one other member is enough. If other entries
//!   were merged into it, the same member must have proposed all of them.
//! - At the end of the period, another member **agrees** if it voted `yes` or `abstain`, or if it did not vote, its node was heard
//!   throughout the day before ([`crate::list::heard`]) and its decision key is not revoked. If at least one agrees, or the electorate has
//!   no other member, the entry leaves the list.
//! - If none agrees, the period is extended by one day at a time, at most as often as it has days. Then the entry stays.
//! - As in version 1, the entry stays at once if all other members vote `no`.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::members::calendar::days_after;
use crate::members::member::MemberId;
use crate::values::timestamp::Timestamp;

/// The state of a ballot that is decided by reverse silence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct ReverseSilence {
    /// The length of the period, in days.
    pub days: u32,
    /// The end of the period, in list time.
    pub until: Timestamp,
    /// Whether the member that tabled the ballot had proposed the entry, and all entries that were merged into it.
    pub by_entrys_proposer: bool,
    /// By how many days the period was extended because no other member agreed.
    pub waited_days: u32,
    /// The members that did not vote and whose nodes were not heard when the period last ended. Their silence is no consent.
    pub unheard: BTreeSet<MemberId>,
}

impl ReverseSilence {
    pub(crate) fn tabled(days: u32, at: Timestamp, by_entrys_proposer: bool) -> Self {
        let until = days_after(at, days);
        Self { days, until, by_entrys_proposer, waited_days: 0, unheard: BTreeSet::new() }
    }

    /// Moves the end of the period by the length of a leap of list time.
    pub(crate) fn leap(&mut self, from: Timestamp, to: Timestamp) {
        let leapt = to.as_micros().saturating_sub(from.as_micros());
        self.until = Timestamp::from_micros(self.until.as_micros().saturating_add(leapt)).unwrap_or(Timestamp::MAX);
    }
}
