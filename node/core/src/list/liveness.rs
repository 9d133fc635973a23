//! Which members' nodes were heard. From version 2 of the rules on, silence is no consent of a member whose node could not have spoken.
//!
//! The exact rules, in list time. The list time of a command is that after the command was applied:
//!
//! - **A sign of life** of a node is an `attest-time` command that its node key signed. It does not count if the time in it is more than
//!   two hours away from list time: somebody may have kept it back.
//! - A node was **heard throughout** the day before an instant if none of those 24 hours is in a gap of more than two hours between signs
//!   of life. After keys were revoked, or keys or the node were lost, earlier signs do not count. Nor do signs from before a suspension. If
//!   a member changes its node key itself, earlier signs count.
//! - List time **leaps** if one command moves it by more than two hours: no member could speak in that time. So periods end later. As many
//!   working days are left after the leap as were left before it, but never more than in a period that begins at the end of the leap. The
//!   same holds for the time to acknowledge. Periods in calendar days end later by the length of the leap. A hold that would have ended
//!   during the leap ends with it.
//! - A node whose clock was wrong can attest an earlier instant than its last one, if that was more than an hour ahead of list time.

use serde::{Deserialize, Serialize};

use crate::values::timestamp::Timestamp;

/// The longest gap between signs of life, and the longest step of list time that is no leap, in microseconds: two hours.
const GAP_MAX_MICROS: i64 = 2 * 3_600 * 1_000_000;
const DAY_MICROS: i64 = 24 * 3_600 * 1_000_000;

/// A period in which a node was heard without a gap of more than two hours, in list time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct LivenessPeriod {
    /// The first sign of life in it.
    pub since: Timestamp,
    /// The last sign of life in it.
    pub last: Timestamp,
}

/// The last attestation of a member's node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Attestation {
    /// The instant that had passed, as the node said.
    pub time: Timestamp,
    /// The highest version of the rules that the node supports.
    pub supports: u32,
    /// The period in which the node was heard without a gap, up to its last sign of life.
    pub heard: Option<LivenessPeriod>,
}

fn micros_between(one: Timestamp, other: Timestamp) -> i64 {
    other.as_micros().saturating_sub(one.as_micros())
}

/// Whether list time leaps: one command moves it so far that no member could speak in between.
pub(crate) fn leaps(from: Timestamp, to: Timestamp) -> bool {
    micros_between(from, to) > GAP_MAX_MICROS
}

impl Attestation {
    /// Records this attestation as a sign of life at the list time `now`.
    pub(crate) fn note_heard(&mut self, now: Timestamp) {
        if micros_between(self.time, now).saturating_abs() > GAP_MAX_MICROS {
            return;
        }
        let since = match self.heard {
            Some(heard) if micros_between(heard.last, now) <= GAP_MAX_MICROS => heard.since,
            _ => now,
        };
        self.heard = Some(LivenessPeriod { since, last: now });
    }

    /// Whether the node was heard throughout the day before `end`. Ask this when `end` is reached, before later signs of life are recorded.
    pub(crate) fn heard_throughout_day_before(&self, end: Timestamp) -> bool {
        self.heard.is_some_and(|heard| {
            micros_between(heard.last, end) <= GAP_MAX_MICROS
                && micros_between(heard.since, end) >= DAY_MICROS - GAP_MAX_MICROS
        })
    }

    /// Whether the node was heard in the two hours before `now`.
    pub(crate) fn heard_lately(&self, now: Timestamp) -> bool {
        self.heard.is_some_and(|heard| micros_between(heard.last, now) <= GAP_MAX_MICROS)
    }
}
