//! A ballot in the model. It keeps every vote in order and counts days one by one.

use std::collections::BTreeSet;

use comity_core::list::{BallotId, BallotState, Choice, Command, Motion, Rejection, Vote};
use comity_core::members::calendar::months_after;
use comity_core::members::rule::{Rule, Silence};
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Timestamp};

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

impl End {
    /// Converts a node's state. `None` while the ballot is open.
    pub(crate) fn of(state: &BallotState) -> Option<Self> {
        Some(match state {
            BallotState::Open => return None,
            BallotState::Adopted(_) => Self::Adopted,
            BallotState::Rejected(Rejection::Votes) => Self::Votes,
            BallotState::Rejected(Rejection::Objection(_)) => Self::Objection,
            BallotState::Rejected(Rejection::Absence) => Self::Absence,
            BallotState::Rejected(Rejection::Kept) => Self::Kept,
            BallotState::Rejected(Rejection::NobodyAgreed) => Self::NobodyAgreed,
            BallotState::Rejected(Rejection::Moot(_)) => Self::Moot,
            BallotState::Withdrawn => Self::Withdrawn,
        })
    }
}

#[derive(Debug, Clone)]
pub(crate) enum DecidedBy {
    Consents(Rule),
    Silence(Silence),
    /// Reverse silence: when the period ends, by how many days it can still be extended, and whether the entry's
    /// proposer tabled it.
    Reverse {
        until: Timestamp,
        more: u32,
        own: bool,
    },
}

/// An event that changes a ballot's period of silence.
#[derive(Debug, Clone, Copy)]
pub(super) enum Mark {
    /// The period starts again.
    Restart,
    /// A hold began while there was no other.
    Stop,
    /// The last hold ended.
    Resume,
    /// List time leapt from this time to the time of the mark.
    Leap(Timestamp),
    /// One more day, because a member's node was not heard.
    ExtraDay,
}

#[derive(Debug, Clone)]
pub(super) struct Hold {
    pub(super) member: MemberId,
    pub(super) until: Timestamp,
    pub(super) consents: Vec<MemberId>,
    pub(super) extended: bool,
    pub(super) ended: bool,
}

#[derive(Debug, Clone)]
pub(crate) struct Ballot {
    pub(crate) id: BallotId,
    pub(crate) proposer: MemberId,
    pub(super) motion: Motion,
    pub(crate) text: Hex32,
    pub(crate) electorate: BTreeSet<MemberId>,
    pub(crate) decided_by: DecidedBy,
    pub(super) tabled: Timestamp,
    /// Every vote that counted, in order, with its public leaf hash. Each member's last vote is its current one.
    pub(super) votes: Vec<(Vote, Hex32)>,
    /// The members that acknowledged, each with the public leaf hash of its command.
    pub(crate) present: Vec<(MemberId, Hex32)>,
    pub(super) holds: Vec<Hold>,
    pub(super) marks: Vec<(Timestamp, Mark)>,
    pub(super) notice_over: bool,
    /// The rules version at tabling.
    pub(super) version: u32,
    /// The start and end of each leap of list time during the time to acknowledge.
    pub(super) leaps: Vec<(Timestamp, Timestamp)>,
    /// How it ended, and at which leaf.
    pub(crate) end: Option<(End, u64)>,
}

const DAY_MICROS: i64 = 86_400_000_000;

fn day(at: Timestamp) -> i64 {
    at.as_micros().div_euclid(DAY_MICROS)
}

/// Day zero of the epoch was a Thursday.
fn is_working(day: i64) -> bool {
    !matches!(day.rem_euclid(7), 2 | 3)
}

fn nth_working_day(after: i64, n: u32) -> i64 {
    (after + 1..).filter(|day| is_working(*day)).nth(n as usize - 1).expect("days go on")
}

fn close(day: i64, hour: u32) -> Timestamp {
    Timestamp::from_micros(day * DAY_MICROS + i64::from(hour) * 3_600_000_000).expect("an instant")
}

/// The new deadline after list time leapt from `from` to `to`. As many working days close after `to` as were left
/// between `from` and `until`, but it is never later than `all_days` working days after `to`.
fn after_leap(from: Timestamp, until: Timestamp, to: Timestamp, all_days: u32, rule: &Silence) -> Timestamp {
    let closes = |after: Timestamp| {
        let days = (day(after)..).filter(|day| is_working(*day)).map(|day| close(day, rule.closing_hour));
        days.filter(move |close| *close > after)
    };
    let left = closes(from).take_while(|close| *close <= until).count();
    let anew = close(nth_working_day(day(to), all_days), rule.closing_hour);
    closes(to).nth(left - 1).expect("days go on").min(anew)
}

pub(super) fn at_least(count: usize, of: usize, numerator: u32, denominator: u32) -> bool {
    count as u64 * u64::from(denominator) >= of as u64 * u64::from(numerator)
}

impl Ballot {
    pub(crate) fn is_open(&self) -> bool {
        self.end.is_none()
    }

    /// Each member's current vote.
    pub(crate) fn standing(&self) -> Vec<&(Vote, Hex32)> {
        let last = |member: &MemberId| self.votes.iter().rfind(|(vote, _)| vote.member == *member);
        self.electorate.iter().filter_map(last).collect()
    }

    pub(super) fn vote_of(&self, member: MemberId) -> Option<&Vote> {
        self.standing().into_iter().map(|(vote, _)| vote).find(|vote| vote.member == member)
    }

    pub(super) fn count(&self, choice: Choice) -> usize {
        self.standing().iter().filter(|(vote, _)| vote.choice == choice).count()
    }

    pub(crate) fn is_present(&self, member: MemberId) -> bool {
        self.present.iter().any(|(known, _)| *known == member)
    }

    pub(super) fn notice_until(&self, rule: &Silence) -> Timestamp {
        let at_first = close(nth_working_day(day(self.tabled), rule.notice_days), rule.closing_hour);
        self.leaps.iter().fold(at_first, |until, (from, to)| after_leap(*from, until, *to, rule.notice_days, rule))
    }

    /// When the period of silence ends. `None` during a hold.
    pub(super) fn complete_at(&self, rule: &Silence) -> Option<Timestamp> {
        let (mut from, mut left, mut stopped) = (day(self.tabled), rule.period_days, false);
        for (at, mark) in &self.marks {
            match mark {
                Mark::Restart => (from, left) = (day(*at), rule.period_days),
                Mark::Stop => {
                    let ran = (from + 1..=day(*at)).filter(|day| is_working(*day)).count() as u32;
                    left = left.saturating_sub(ran).max(1);
                    stopped = true;
                }
                Mark::Resume => {
                    from = day(*at);
                    stopped = false;
                }
                Mark::Leap(_) if stopped => {}
                Mark::Leap(before) => {
                    let until = close(nth_working_day(from, left), rule.closing_hour);
                    let again = day(after_leap(*before, until, *at, rule.period_days, rule));
                    // The day to which time leapt may be one of the days that are left.
                    from = day(*at) - 1;
                    left = (from + 1..=again).filter(|day| is_working(*day)).count() as u32;
                }
                Mark::ExtraDay => (from, left) = (day(*at), 1),
            }
        }
        (!stopped).then(|| close(nth_working_day(from, left), rule.closing_hour))
    }

    pub(super) fn held(&self) -> bool {
        self.holds.iter().any(|hold| !hold.ended)
    }

    pub(super) fn acknowledge(&mut self, member: MemberId, public: Hex32, now: Timestamp) {
        if matches!(self.decided_by, DecidedBy::Silence(_)) && !self.notice_over && !self.is_present(member) {
            self.present.push((member, public));
            self.marks.push((now, Mark::Restart));
        }
    }

    pub(super) fn is_present_enough(&self, rule: &Silence) -> bool {
        let present = self.electorate.iter().filter(|member| self.is_present(**member)).count();
        present > 0 && at_least(present, self.electorate.len(), rule.presence.numerator, rule.presence.denominator)
    }

    pub(super) fn end_hold(&mut self, member: MemberId, at: Timestamp) {
        let was_held = self.held();
        self.holds.iter_mut().filter(|hold| hold.member == member).for_each(|hold| hold.ended = true);
        if was_held && !self.held() {
            self.marks.push((at, Mark::Resume));
        }
    }

    /// Extends each hold to which more than half of the other members have consented.
    pub(super) fn try_extend(&mut self, rule: &Silence) {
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

    /// The next deadline.
    pub(super) fn due(&self) -> Option<Timestamp> {
        if !self.is_open() {
            return None;
        }
        match &self.decided_by {
            DecidedBy::Consents(_) => None,
            DecidedBy::Reverse { until, .. } => Some(*until),
            DecidedBy::Silence(rule) => {
                let notice = (!self.notice_over).then(|| self.notice_until(rule));
                let lapse = self.holds.iter().filter(|hold| !hold.ended).map(|hold| hold.until).min();
                [notice, self.complete_at(rule), lapse].into_iter().flatten().min()
            }
        }
    }

    /// Whether the ballot accepts this command from a member of its electorate.
    pub(super) fn accepts(&self, by: MemberId, command: &Command) -> bool {
        if let Command::Vote(vote) = command {
            let standing = self.vote_of(by).map(|v| v.command_id);
            let replaced_before =
                self.votes.iter().any(|(v, _)| v.member == by && v.replaces.is_some() && v.replaces == vote.replaces);
            return standing == vote.replaces || replaced_before;
        }
        let DecidedBy::Silence(_) = self.decided_by else { return false };
        let of = |member: MemberId| self.holds.iter().find(|hold| hold.member == member);
        match command {
            Command::Acknowledge(_) => !self.notice_over && !self.is_present(by),
            Command::Hold(_) => of(by).is_none(),
            Command::LiftHold(_) => of(by).is_some_and(|hold| !hold.ended),
            Command::ExtendHold(c) => of(c.holder)
                .is_some_and(|hold| !hold.ended && !hold.extended && c.holder != by && !hold.consents.contains(&by)),
            Command::Object(_) => true,
            _ => false,
        }
    }
}
