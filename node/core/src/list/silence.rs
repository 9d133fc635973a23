//! The silence procedure of one ballot: it is adopted if no member objects in time.
//!
//! The period begins anew with each acknowledgement. A member that has not acknowledged in time is absent and is not counted. If too few
//! are present, nothing is adopted: a member that cannot be reached never consents. A hold stops the period. When the last hold ends, it
//! goes on with the working days that were left.
//!
//! From version 2 of the rules on, a member's silence counts only if its node was heard ([`crate::list::heard`]). Exactly:
//!
//! - At the end of the last working day of the period, if there is no hold, a member is **unheard** if it acknowledged, neither tabled the
//!   ballot nor voted on it, and its node was not heard throughout the day before.
//! - If a member is unheard, the period is extended by one working day, and the same is checked at the end of that. In total it is extended
//!   by at most as many working days as the rule's period has, whichever members are unheard.
//! - After that, unheard members are absent, and the members that are present are counted again: the ballot is adopted, or rejected because
//!   too few are present.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use crate::list::verdict::{Rejection, Verdict};
use crate::members::calendar::{
    close_of_working_day, closes_between, months_after, nth_close_after, working_days_between,
};
use crate::members::member::MemberId;
use crate::members::rule::Silence;
use crate::values::canonical::Hex32;
use crate::values::fault::{self, Fault};
use crate::values::timestamp::Timestamp;

/// A member's acknowledgement of a ballot.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Acknowledged {
    /// In list time.
    pub at: Timestamp,
    /// The command's leaf in the command log.
    pub leaf: u64,
    /// The hash that publications use for the command.
    pub public_hash: Hex32,
}

/// Why a hold has ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum HoldEnd {
    /// Its member lifted it.
    Lifted,
    /// Its time ran out.
    Lapsed,
    /// Its member was suspended or expelled.
    Suspended,
}

impl std::fmt::Display for HoldEnd {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.pad(match self {
            Self::Lifted => "lifted",
            Self::Lapsed => "lapsed",
            Self::Suspended => "ended by suspension",
        })
    }
}

/// A member's hold on a ballot. Each member can place one.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Hold {
    /// The reason, for the other members.
    pub reason: String,
    /// In list time.
    pub placed_at: Timestamp,
    /// When it ends by itself, in list time.
    pub until: Timestamp,
    /// The members that agreed to extend it.
    pub extension_by: BTreeSet<MemberId>,
    /// Whether it was extended. It can be extended once.
    pub extended: bool,
    /// Why it has ended, if it has.
    pub ended: Option<HoldEnd>,
}

impl Hold {
    /// Extends the hold, once, if more than half of the other members have agreed.
    fn extend(&mut self, holder: MemberId, months: u32, electorate: &BTreeSet<MemberId>) -> bool {
        let others = electorate.iter().filter(|member| **member != holder).count();
        let consents = self.extension_by.iter().filter(|member| electorate.contains(member)).count();
        let extends = !self.extended && consents * 2 > others;
        if extends {
            self.extended = true;
            self.until = months_after(self.until, months);
        }
        extends
    }
}

/// Whether the period is running.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case", deny_unknown_fields)]
pub enum Clock {
    /// The period is running.
    Running {
        /// The end of the period, in list time.
        until: Timestamp,
    },
    /// A hold has stopped the period.
    Held {
        /// The working days that were left then.
        days_left: u32,
    },
}

/// The state of a ballot that is decided by silence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SilenceState {
    /// The rule when the ballot was tabled.
    pub rule: Silence,
    /// The members that have acknowledged the ballot.
    pub acknowledged: BTreeMap<MemberId, Acknowledged>,
    /// The last instant for an acknowledgement, in list time.
    pub notice_until: Timestamp,
    /// Whether that instant has passed.
    pub notice_over: bool,
    pub clock: Clock,
    /// The hold of each member that placed one, ended ones included.
    pub holds: BTreeMap<MemberId, Hold>,
    /// The reason of the member that objected.
    pub objection: Option<String>,
    /// The members that had acknowledged and were unheard when the period last ended.
    pub unheard: BTreeSet<MemberId>,
    /// By how many working days the period was extended for unheard members.
    pub waited_days: u32,
}

impl SilenceState {
    /// The state when the ballot is tabled. The proposer counts as having acknowledged it.
    pub(crate) fn tabled(rule: Silence, proposer: MemberId, tabled: Acknowledged) -> Self {
        let mut silence = Self {
            rule,
            acknowledged: BTreeMap::new(),
            notice_until: close_of_working_day(tabled.at, rule.notice_days, rule.closing_hour, &rule.days_off),
            notice_over: false,
            clock: Clock::Held { days_left: rule.period_days },
            holds: BTreeMap::new(),
            objection: None,
            unheard: BTreeSet::new(),
            waited_days: 0,
        };
        silence.clock = silence.running(tabled.at, rule.period_days);
        silence.acknowledged.insert(proposer, tabled);
        silence
    }

    fn close(&self, from: Timestamp, days: u32) -> Timestamp {
        close_of_working_day(from, days, self.rule.closing_hour, &self.rule.days_off)
    }

    fn running(&self, from: Timestamp, days: u32) -> Clock {
        Clock::Running { until: self.close(from, days) }
    }

    /// Records an acknowledgement and begins the period anew. Does nothing if the time for it is over, or the member has acknowledged
    /// before.
    pub(crate) fn acknowledge(&mut self, member: MemberId, acknowledged: Acknowledged) -> bool {
        if self.notice_over || self.acknowledged.contains_key(&member) {
            return false;
        }
        self.acknowledged.insert(member, acknowledged);
        self.clock = match self.clock {
            Clock::Running { .. } => self.running(acknowledged.at, self.rule.period_days),
            Clock::Held { .. } => Clock::Held { days_left: self.rule.period_days },
        };
        true
    }

    /// The holds that have not ended.
    pub fn standing_holds(&self) -> impl Iterator<Item = (MemberId, &Hold)> {
        self.holds.iter().filter(|(_, hold)| hold.ended.is_none()).map(|(member, hold)| (*member, hold))
    }

    pub(crate) fn hold(&mut self, member: MemberId, reason: String, at: Timestamp) {
        if let Clock::Running { until } = self.clock
            && !fault::is(Fault::HoldsHoldNothing)
        {
            // At least one, so that the ballot is never adopted at the moment when the hold ends.
            self.clock = Clock::Held { days_left: working_days_between(at, until, &self.rule.days_off).max(1) };
        }
        let until = months_after(at, self.rule.hold_months);
        let hold = Hold { reason, placed_at: at, until, extension_by: BTreeSet::new(), extended: false, ended: None };
        self.holds.insert(member, hold);
    }

    /// Records that a member agrees to extend a hold, and extends it once more than half of the other members have agreed.
    pub(crate) fn extend(&mut self, holder: MemberId, by: MemberId, electorate: &BTreeSet<MemberId>) -> bool {
        let Some(hold) = self.holds.get_mut(&holder) else { return false };
        hold.extension_by.insert(by);
        hold.extend(holder, self.rule.extension_months, electorate)
    }

    /// Ends a hold. If it was the last one, the period goes on.
    pub(crate) fn end_hold(&mut self, member: MemberId, end: HoldEnd, at: Timestamp) -> bool {
        match self.holds.get_mut(&member) {
            Some(hold) if hold.ended.is_none() => hold.ended = Some(end),
            _ => return false,
        }
        if let Clock::Held { days_left } = self.clock
            && self.standing_holds().next().is_none()
        {
            self.clock = self.running(at, days_left);
        }
        true
    }

    /// Removes a member that was suspended or expelled. `electorate` has the members that are left.
    pub(crate) fn remove_member(&mut self, member: MemberId, at: Timestamp, electorate: &BTreeSet<MemberId>) {
        self.acknowledged.remove(&member);
        self.end_hold(member, HoldEnd::Suspended, at);
        // With fewer members left, more than half of the others may have agreed by now.
        let months = self.rule.extension_months;
        for (holder, hold) in self.holds.iter_mut().filter(|(_, hold)| hold.ended.is_none()) {
            hold.extend(*holder, months, electorate);
        }
    }

    /// The members of the electorate that have acknowledged the ballot.
    pub fn present<'a>(&'a self, electorate: &'a BTreeSet<MemberId>) -> impl Iterator<Item = MemberId> + 'a {
        electorate.iter().copied().filter(|member| self.acknowledged.contains_key(member))
    }

    /// How many members must have acknowledged it, so that it can be adopted.
    pub fn presence_needed(&self, electorate: &BTreeSet<MemberId>) -> usize {
        self.rule.presence.of(electorate.len()).max(1)
    }

    pub(crate) fn is_quorate(&self, electorate: &BTreeSet<MemberId>) -> bool {
        fault::is(Fault::CountTheAbsent) || self.present(electorate).count() >= self.presence_needed(electorate)
    }

    /// The next instant at which time alone changes the ballot.
    pub(crate) fn due(&self) -> Option<Timestamp> {
        let notice = (!self.notice_over).then_some(self.notice_until);
        let clock = match self.clock {
            Clock::Running { until } => Some(until),
            Clock::Held { .. } => self.standing_holds().map(|(_, hold)| hold.until).min(),
        };
        [notice, clock].into_iter().flatten().min()
    }

    /// Moves the end of the period after a leap of list time: the working days that would have ended during the leap are counted after it,
    /// but never more days than a new period has.
    pub(crate) fn leap(&mut self, from: Timestamp, to: Timestamp) {
        let Silence { closing_hour, days_off, notice_days, period_days, .. } = self.rule;
        let put_off = |until: Timestamp, all_days: u32| {
            let left = closes_between(from, until, closing_hour, &days_off);
            let anew = close_of_working_day(to, all_days, closing_hour, &days_off);
            nth_close_after(to, left, closing_hour, &days_off).min(anew)
        };
        if !self.notice_over {
            self.notice_until = put_off(self.notice_until, notice_days);
        }
        if let Clock::Running { until } = &mut self.clock {
            *until = put_off(*until, period_days);
        }
        for hold in self.holds.values_mut().filter(|hold| hold.ended.is_none()) {
            hold.until = hold.until.max(to);
        }
    }

    /// Decides the ballot at the end of the period, when there is no hold. `consents` says whether a member's silence counts as consent.
    fn end(&mut self, at: Timestamp, electorate: &BTreeSet<MemberId>, consents: impl Fn(MemberId) -> bool) -> Verdict {
        self.unheard = self.present(electorate).filter(|member| !consents(*member)).collect();
        if !self.unheard.is_empty() && self.waited_days < self.rule.period_days {
            self.waited_days += 1;
            self.clock = self.running(at, 1);
            return Verdict::Undecided;
        }
        let Self { acknowledged, unheard, .. } = self;
        acknowledged.retain(|member, _| !unheard.contains(member));
        // INVARIANT: silence counts only for members that have acknowledged the ballot, and only if enough of them have.
        if self.is_quorate(electorate) { Verdict::Adopted } else { Verdict::Rejected(Rejection::Absence) }
    }

    /// Applies the passing of time up to `now`, one change after the other.
    pub(crate) fn advance(
        &mut self,
        now: Timestamp,
        electorate: &BTreeSet<MemberId>,
        consents: impl Fn(MemberId) -> bool,
    ) -> Verdict {
        while let Some(at) = self.due().filter(|at| *at <= now) {
            if !self.notice_over && self.notice_until == at {
                self.notice_over = true;
                if !self.is_quorate(electorate) {
                    return Verdict::Rejected(Rejection::Absence);
                }
                continue;
            }
            match self.clock {
                Clock::Held { .. } => {
                    let lapsed: Vec<MemberId> =
                        self.standing_holds().filter(|(_, hold)| hold.until <= at).map(|(member, _)| member).collect();
                    for member in lapsed {
                        self.end_hold(member, HoldEnd::Lapsed, at);
                    }
                }
                Clock::Running { .. } => match self.end(at, electorate, &consents) {
                    Verdict::Undecided => {}
                    verdict => return verdict,
                },
            }
        }
        Verdict::Undecided
    }
}
