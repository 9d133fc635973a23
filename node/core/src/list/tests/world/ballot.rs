//! A ballot of the simple implementation, and its periods.

use std::collections::BTreeSet;

use crate::list::{BallotId, Choice, Motion, Vote};
use crate::members::calendar::months_after;
use crate::members::member::MemberId;
use crate::members::rule::{Rule, Silence};
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

/// How a ballot ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum End {
    Adopted,
    Votes,
    Objection,
    Absence,
    Kept,
    NobodyAgreed,
    Moot,
    Withdrawn,
}

#[derive(Debug, Clone)]
pub(crate) enum How {
    Consents(Rule),
    Silence(Silence),
    /// The end of the period, by how many days it can still be extended, and whether the entry's proposer tabled the ballot.
    Reverse {
        until: Timestamp,
        more: u32,
        own: bool,
    },
}

/// What changes the period of a ballot by silence, in order.
#[derive(Debug, Clone, Copy)]
pub(crate) enum PeriodChange {
    /// The period begins again.
    Restart,
    /// A hold is placed and there was none.
    Pause,
    /// The last hold has ended.
    Resume,
    /// List time leapt from here to the instant of this change.
    Leap(Timestamp),
    /// One more day, because a member was not heard.
    OneMoreDay,
}

#[derive(Debug, Clone)]
pub(crate) struct Hold {
    pub(crate) member: MemberId,
    pub(crate) until: Timestamp,
    pub(crate) consents: Vec<MemberId>,
    pub(crate) extended: bool,
    pub(crate) ended: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct Ballot {
    pub(crate) id: BallotId,
    pub(crate) proposer: MemberId,
    pub(crate) motion: Motion,
    pub(crate) text: Hex32,
    pub(crate) electorate: BTreeSet<MemberId>,
    pub(crate) how: How,
    pub(crate) tabled: Timestamp,
    /// Every vote that was accepted, in order. The last one of each member counts.
    pub(crate) votes: Vec<Vote>,
    pub(crate) equivocations: usize,
    pub(crate) present: BTreeSet<MemberId>,
    pub(crate) holds: Vec<Hold>,
    pub(crate) period_changes: Vec<(Timestamp, PeriodChange)>,
    pub(crate) notice_over: bool,
    pub(crate) version: u32,
    /// The leaps of list time before the time to acknowledge ended.
    pub(crate) leaps: Vec<(Timestamp, Timestamp)>,
    pub(crate) end: Option<End>,
}

pub(crate) const DAY: i64 = 86_400_000_000;

pub(crate) fn day(at: Timestamp) -> i64 {
    at.as_micros().div_euclid(DAY)
}

/// 1 January 1970 was a Thursday.
pub(crate) fn is_working(day: i64, rule: &Silence) -> bool {
    let date = close(day, 0).to_string();
    let off = rule.days_off.to_string();
    !matches!(day.rem_euclid(7), 2 | 3) && !off.split('+').any(|off| !off.is_empty() && date.starts_with(off))
}

pub(crate) fn nth_working_day(after: i64, n: u32, rule: &Silence) -> i64 {
    (after + 1..).filter(|day| is_working(*day, rule)).nth(n as usize - 1).unwrap()
}

/// The end of a period after a leap: when as many working days have ended after the leap as were left at its beginning, but not later than
/// for a new period.
pub(crate) fn after_leap(from: Timestamp, until: Timestamp, to: Timestamp, all_days: u32, rule: &Silence) -> Timestamp {
    let closes = |after: Timestamp| {
        let days = (day(after)..).filter(|day| is_working(*day, rule)).map(|day| close(day, rule.closing_hour));
        days.filter(move |close| *close > after)
    };
    let left = closes(from).take_while(|close| *close <= until).count();
    let anew = close(nth_working_day(day(to), all_days, rule), rule.closing_hour);
    closes(to).nth(left - 1).unwrap().min(anew)
}

pub(crate) const HOUR: i64 = 3_600_000_000;

pub(crate) fn hours_between(one: Timestamp, other: Timestamp) -> f64 {
    (other.as_micros() - one.as_micros()) as f64 / HOUR as f64
}

pub(crate) fn close(day: i64, hour: u32) -> Timestamp {
    Timestamp::from_micros(day * DAY + i64::from(hour) * 3_600_000_000).unwrap()
}

pub(crate) fn at_least(count: usize, of: usize, numerator: u32, denominator: u32) -> bool {
    count as u64 * u64::from(denominator) >= of as u64 * u64::from(numerator)
}

impl Ballot {
    pub(crate) fn is_open(&self) -> bool {
        self.end.is_none()
    }

    pub(crate) fn standing(&self) -> Vec<&Vote> {
        let last = |member: &MemberId| self.votes.iter().rfind(|vote| vote.member == *member);
        self.electorate.iter().filter_map(last).collect()
    }

    pub(crate) fn count(&self, choice: Choice) -> usize {
        self.standing().iter().filter(|vote| vote.choice == choice).count()
    }

    pub(crate) fn notice_until(&self, rule: &Silence) -> Timestamp {
        let at_first = close(nth_working_day(day(self.tabled), rule.notice_days, rule), rule.closing_hour);
        self.leaps.iter().fold(at_first, |until, (from, to)| after_leap(*from, until, *to, rule.notice_days, rule))
    }

    /// The end of the period, if there is no hold.
    pub(crate) fn complete_at(&self, rule: &Silence) -> Option<Timestamp> {
        let (mut from, mut left, mut stopped) = (day(self.tabled), rule.period_days, false);
        for (at, change) in &self.period_changes {
            match change {
                PeriodChange::Restart => (from, left) = (day(*at), rule.period_days),
                PeriodChange::Pause => {
                    let ran = (from + 1..=day(*at)).filter(|day| is_working(*day, rule)).count() as u32;
                    left = left.saturating_sub(ran).max(1);
                    stopped = true;
                }
                PeriodChange::Resume => {
                    from = day(*at);
                    stopped = false;
                }
                PeriodChange::Leap(_) if stopped => {}
                PeriodChange::Leap(before) => {
                    let until = close(nth_working_day(from, left, rule), rule.closing_hour);
                    let again = day(after_leap(*before, until, *at, rule.period_days, rule));
                    // The day on which the leap ended may be one of them.
                    from = day(*at) - 1;
                    left = (from + 1..=again).filter(|day| is_working(*day, rule)).count() as u32;
                }
                PeriodChange::OneMoreDay => (from, left) = (day(*at), 1),
            }
        }
        (!stopped).then(|| close(nth_working_day(from, left, rule), rule.closing_hour))
    }

    pub(crate) fn is_held(&self) -> bool {
        self.holds.iter().any(|hold| !hold.ended)
    }

    pub(crate) fn acknowledge(&mut self, member: MemberId, now: Timestamp) {
        if matches!(self.how, How::Silence(_)) && !self.notice_over && self.present.insert(member) {
            self.period_changes.push((now, PeriodChange::Restart));
        }
    }

    pub(crate) fn is_present_enough(&self, rule: &Silence) -> bool {
        let present = self.electorate.intersection(&self.present).count();
        present > 0 && at_least(present, self.electorate.len(), rule.presence.numerator, rule.presence.denominator)
    }

    pub(crate) fn end_hold(&mut self, member: MemberId, at: Timestamp) {
        let was_held = self.is_held();
        self.holds.iter_mut().filter(|hold| hold.member == member).for_each(|hold| hold.ended = true);
        if was_held && !self.is_held() {
            self.period_changes.push((at, PeriodChange::Resume));
        }
    }

    /// Extends a hold if more than half of the other members agree.
    pub(crate) fn try_extend(&mut self, rule: &Silence) {
        let electorate = self.electorate.clone();
        for hold in self.holds.iter_mut().filter(|hold| !hold.ended && !hold.extended) {
            let others = electorate.iter().filter(|member| **member != hold.member).count();
            let consents = hold.consents.iter().filter(|member| electorate.contains(member)).count();
            if consents * 2 > others {
                hold.extended = true;
                hold.until = months_after(hold.until, rule.extension_months);
            }
        }
    }

    /// The next instant at which time alone changes the ballot.
    pub(crate) fn due(&self) -> Option<Timestamp> {
        if !self.is_open() {
            return None;
        }
        match &self.how {
            How::Consents(_) => None,
            How::Reverse { until, .. } => Some(*until),
            How::Silence(rule) => {
                let notice = (!self.notice_over).then(|| self.notice_until(rule));
                let lapse = self.holds.iter().filter(|hold| !hold.ended).map(|hold| hold.until).min();
                [notice, self.complete_at(rule), lapse].into_iter().flatten().min()
            }
        }
    }
}
