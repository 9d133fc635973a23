//! When a node attests.
//!
//! Nodes attest together, in a wave: one begins, and each whose own attestation is minutes older answers. So list time becomes current
//! whenever one node needs that, and one round of cosigning covers all attestations.
//!
//! INVARIANT: a wave ends. Each attestation is considered once, and an answer repeats the time that it answers, so it gives no node a new
//! reason. Only where clocks differ is the answer the node's own time.

use std::collections::BTreeMap;

use comity_core::list::{Attestation, ListState};
use comity_core::{MemberId, Timestamp};

/// List time is current up to this age. It is also the interval while list time matters at any moment.
pub(super) const CURRENT_S: i64 = comity_core::messages::news::LIST_TIME_LAG_S;
/// An attestation is answered if it is this much newer than the node's own. A node can attest once a minute, so its last wave has always
/// left list time current, or it can begin a new one.
const ANSWER_AFTER_S: i64 = CURRENT_S - 60;
/// An older time is not repeated: it comes from a slow clock, or this node is catching up.
const REPEATED_MAX_S: i64 = 60;
/// How long a node waits after a deadline, for commands that were submitted just before it.
const AFTER_DEADLINE_S: i64 = 30;
/// Silence is consent only if the node was heard throughout the day before a deadline, with gaps of at most two hours. Signs of life are
/// dated in list time, so it must be current for that long.
const BEFORE_DEADLINE_S: i64 = 26 * 3_600;

/// What a node remembers between two looks at the list.
pub(super) struct Schedule {
    member: MemberId,
    interval_s: i64,
    /// The last attested time of each other member.
    seen: BTreeMap<MemberId, Timestamp>,
    /// The newest of these times, but no later than this node's clock when it saw it.
    newest: Option<Timestamp>,
    /// This node's clock when it last tried to attest. `None` at the start.
    tried: Option<Timestamp>,
}

impl Schedule {
    pub(super) fn new(member: MemberId, interval_s: i64) -> Self {
        Self { member, interval_s, seen: BTreeMap::new(), newest: None, tried: None }
    }

    /// The time to attest, if there is a reason.
    pub(super) fn due(&mut self, list: &ListState, now: Timestamp) -> Option<Timestamp> {
        self.note_others(list, now);
        let (Some(own), Some(tried)) = (list.attested(self.member), self.tried) else { return Some(now) };
        let age_s = seconds_between(own.time, now);
        let is_passed = |deadline: Timestamp| own.time < deadline && seconds_between(deadline, now) >= AFTER_DEADLINE_S;
        let was_ahead = age_s < 0 && seconds_between(tried, now).abs() >= CURRENT_S;
        let was_upgraded = own.supports != ListState::SUPPORTED_RULES;
        if age_s >= self.interval_s(list, now)
            || list.next_deadline().is_some_and(is_passed)
            || was_ahead
            || was_upgraded
        {
            return Some(now);
        }
        let newest = self.newest.filter(|newest| seconds_between(own.time, *newest) >= ANSWER_AFTER_S)?;
        Some(if seconds_between(newest, now) <= REPEATED_MAX_S { newest } else { now })
    }

    /// Notes that the time from [`Self::due`] was attested, or that the rules do not allow it yet.
    pub(super) fn note_tried(&mut self, now: Timestamp) {
        self.tried = Some(now);
    }

    fn note_others(&mut self, list: &ListState, now: Timestamp) {
        // This node's clock may have been set back.
        self.newest = self.newest.filter(|newest| *newest <= now);
        for (member, attested) in others(list, self.member) {
            let is_new = self.seen.insert(member, attested.time) != Some(attested.time);
            if is_new {
                self.newest = self.newest.max(Some(attested.time.min(now)));
            }
        }
    }

    fn interval_s(&self, list: &ListState, now: Timestamp) -> i64 {
        let is_near = list.next_deadline().is_some_and(|deadline| seconds_between(now, deadline) <= BEFORE_DEADLINE_S);
        if is_near { self.interval_s.min(CURRENT_S) } else { self.interval_s }
    }
}

/// The last attestation of each other voting member.
fn others(list: &ListState, own: MemberId) -> impl Iterator<Item = (MemberId, Attestation)> {
    let members = list.roster().voters().keys().copied().filter(move |member| *member != own);
    members.filter_map(|member| Some((member, list.attested(member)?)))
}

pub(super) fn seconds_between(earlier: Timestamp, later: Timestamp) -> i64 {
    later.as_seconds().saturating_sub(earlier.as_seconds())
}

#[cfg(test)]
#[path = "schedule_tests.rs"]
mod tests;
