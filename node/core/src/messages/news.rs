//! News: what partners have sent, and what the states have decided.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::cmp::Reverse;
use std::collections::BTreeMap;

use crate::list::{
    Ballot, BallotId, BallotState, Delisting, EntryId, EntryStatus, ListState, Motion, Rejection, adoption_time,
    entry_of_ballot,
};
use crate::members::member::MemberId;
use crate::records::record::RecordId;
use crate::values::timestamp::Timestamp;

/// For how long an event is news.
pub const NEWS_DAYS: i64 = 14;
/// How much longer a ballot is news, because it may have closed that long after the last time that is known of it.
const BALLOT_OPEN_DAYS: i64 = 60;
pub const DAY_MICROS: i64 = 24 * 3600 * 1_000_000;
/// A node makes list time current before a command if it is older than this.
pub const LIST_TIME_LAG_S: i64 = 300;
/// The longest time between two events on one line.
const GAP_MAX_MICROS: i64 = 15 * 60 * 1_000_000;
/// Up to this many like events keep a line each.
const SEPARATE_MAX: usize = 3;

crate::values::code::codes! {
    #[derive(Copy, PartialOrd, Ord)]
    pub enum NewsKind {
        ProposalShared = "PROPOSAL_SHARED",
        IncidentShared = "INCIDENT_SHARED",
        EvidenceShared = "EVIDENCE_SHARED",
        CoveringNote = "COVERING_NOTE",
        /// A partner's question or opinion on a proposal of this member.
        Commented = "COMMENTED",
        /// The originator of a proposal answered.
        Answered = "ANSWERED",
        DelistingRefused = "DELISTING_REFUSED",
        InquiryReplied = "INQUIRY_REPLIED",
        ReleaseGranted = "RELEASE_GRANTED",
        ReleaseRefused = "RELEASE_REFUSED",
        /// A received record has a new version.
        Corrected = "CORRECTED",
        /// A received record was retracted, or replaced by a version that the reader is not cleared for.
        Unavailable = "UNAVAILABLE",
        Recalled = "RECALLED",
        Listed = "LISTED",
        Delisted = "DELISTED",
        Annulled = "ANNULLED",
        /// A ballot other than a listing or a delisting.
        Adopted = "ADOPTED",
        Rejected = "REJECTED",
        /// A ballot.
        Withdrawn = "WITHDRAWN",
        /// A ballot was adopted or rejected before this member answered.
        Unanswered = "UNANSWERED",
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct NewsEvent {
    pub kind: NewsKind,
    /// The member that sent it or tabled it.
    pub member: Option<MemberId>,
    /// When it happened or, for a ballot, when that was tabled.
    pub time: Timestamp,
    /// It did not happen before this. Events are ordered by it.
    pub earliest: Timestamp,
    /// For a correction: when the first version came that the reader is cleared for.
    pub first_received: Option<Timestamp>,
    pub record: Option<RecordId>,
    pub entry: Option<EntryId>,
    pub ballot: Option<(BallotId, &'static str)>,
}

impl NewsEvent {
    pub const fn new(kind: NewsKind, member: Option<MemberId>, time: Timestamp) -> Self {
        Self { kind, member, time, earliest: time, first_received: None, record: None, entry: None, ballot: None }
    }
}

/// What the states have decided lately, as news for the member `own`, in no order.
pub fn decisions(list: &ListState, own: MemberId, now: Timestamp) -> Vec<NewsEvent> {
    let is_within = |at: Timestamp, days: i64| now.as_micros().saturating_sub(at.as_micros()) <= days * DAY_MICROS;
    let mut events = Vec::new();
    for entry in list.entries.values() {
        let mut add = |kind, member, at| {
            if is_within(at, NEWS_DAYS) {
                events.push(NewsEvent { entry: Some(entry.id.clone()), ..NewsEvent::new(kind, member, at) });
            }
        };
        // Of two events at one list time, the later one comes first.
        if let EntryStatus::Delisted { ground, at } = entry.status {
            let at = Delisting::of(list, &entry.id).map_or(at, |last| last.at);
            add(if ground.annuls() { NewsKind::Annulled } else { NewsKind::Delisted }, None, at);
        }
        add(NewsKind::Listed, Some(entry.proposer), entry.listed_at);
    }
    let mut times = None;
    for ballot in list.ballots.values() {
        let outcome = match (&ballot.state, &ballot.motion) {
            (BallotState::Open, _) | (BallotState::Adopted(_), Motion::List { .. } | Motion::Delist { .. }) => None,
            (BallotState::Adopted(_), _) => Some(NewsKind::Adopted),
            (BallotState::Rejected(_), _) => Some(NewsKind::Rejected),
            (BallotState::Withdrawn, _) => Some(NewsKind::Withdrawn),
        };
        for kind in outcome.into_iter().chain(was_decided_without(ballot, own).then_some(NewsKind::Unanswered)) {
            let (earliest, days) = match adoption_time(list, ballot) {
                Some(at) => (at, NEWS_DAYS),
                None => {
                    let times: &Vec<_> = times.get_or_insert_with(|| known_times(list));
                    (last_known_time(ballot, times), NEWS_DAYS + BALLOT_OPEN_DAYS)
                }
            };
            if is_within(earliest, days) {
                events.push(NewsEvent {
                    earliest,
                    record: ballot.proposal(),
                    entry: entry_of_ballot(ballot).cloned(),
                    ballot: Some((ballot.id, ballot.motion.shown_kind())),
                    ..NewsEvent::new(kind, Some(ballot.proposer), ballot.tabled_at)
                });
            }
        }
    }
    events
}

/// Under the silence procedure, an acknowledgement is an answer.
fn was_decided_without(ballot: &Ballot, member: MemberId) -> bool {
    let has_answered = ballot.has_spoken(member)
        || ballot.state == BallotState::Rejected(Rejection::Objection(member))
        || ballot.silence().is_some_and(|it| it.acknowledged.contains_key(&member) || it.holds.contains_key(&member));
    let is_decided = matches!(ballot.state, BallotState::Adopted(_) | BallotState::Rejected(_));
    is_decided && ballot.electorate.contains(&member) && !has_answered
}

/// The last list time that is known to lie before a ballot's last vote.
fn last_known_time(ballot: &Ballot, times: &[(u64, Timestamp)]) -> Timestamp {
    let last_leaf = ballot.votes.values().map(|vote| vote.leaf).max().unwrap_or(ballot.leaf);
    let before = times.partition_point(|(leaf, _)| *leaf <= last_leaf).checked_sub(1);
    before.and_then(|place| times.get(place)).map_or(ballot.tabled_at, |(_, at)| *at)
}

/// Whether something that happened by a node's clock may have come before a command of this list time, which lags.
pub fn may_precede(by_clock: Timestamp, list_time: Timestamp) -> bool {
    by_clock.as_seconds().saturating_sub(list_time.as_seconds()) <= LIST_TIME_LAG_S
}

/// Orders the arrival of a proposal before its first ballot, unless it certainly came later.
pub fn put_before_ballots(arrivals: &mut [NewsEvent], list: &ListState) {
    let mut tabled = BTreeMap::new();
    for (proposal, at) in list.ballots.values().filter_map(|ballot| Some((ballot.proposal()?, ballot.tabled_at))) {
        tabled.entry(proposal).and_modify(|first: &mut Timestamp| *first = at.min(*first)).or_insert(at);
    }
    for event in arrivals.iter_mut().filter(|event| event.kind == NewsKind::ProposalShared) {
        let tabled = event.record.and_then(|id| tabled.get(&id)).filter(|at| may_precede(event.time, **at));
        let before = tabled.and_then(|at| Timestamp::from_micros(at.as_micros() - 1));
        event.earliest = before.map_or(event.earliest, |before| before.min(event.earliest));
    }
}

/// The leaves of the command log whose list time is known, in order.
fn known_times(list: &ListState) -> Vec<(u64, Timestamp)> {
    let tablings = list.ballots.values().map(|ballot| (ballot.leaf, ballot.tabled_at));
    let listings = list.entries.values().map(|entry| (entry.command_leaf, entry.listed_at));
    let mut times: Vec<_> = tablings.chain(listings).collect();
    times.sort_unstable();
    times
}

/// The first `limit` lines, the newest first: each with its newest event, and the number of events that it stands for.
pub fn lines(mut events: Vec<NewsEvent>, is_grouped: bool, limit: usize) -> Vec<(NewsEvent, usize)> {
    events.sort_by_key(|event| Reverse(event.earliest));
    // For each event the number of its run, and for each run its length.
    let (mut runs, mut lengths) = (Vec::with_capacity(events.len()), Vec::<usize>::new());
    let mut last = BTreeMap::<_, (usize, i64)>::new();
    for event in &events {
        let (key, at) = ((event.kind, event.member), event.earliest.as_micros());
        let open = last.get(&key).filter(|(_, later)| is_grouped && later.saturating_sub(at) <= GAP_MAX_MICROS);
        let run = open.map_or(lengths.len(), |(run, _)| *run);
        match lengths.get_mut(run) {
            Some(length) => *length += 1,
            None => lengths.push(1),
        }
        last.insert(key, (run, at));
        runs.push(run);
    }
    let line = |(event, run): (NewsEvent, usize)| match lengths.get_mut(run)? {
        0 => None,
        1..=SEPARATE_MAX => Some((event, 1)),
        length => Some((event, std::mem::take(length))),
    };
    events.into_iter().zip(runs).filter_map(line).take(limit).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_arrival_after_the_lag_of_list_time_is_certainly_later() {
        let at = |minute: i64| Timestamp::from_micros(minute * 60_000_000).unwrap();
        assert_eq!([9, 15, 16].map(|minute| may_precede(at(minute), at(10))), [true, true, false]);
    }

    #[test]
    fn many_like_events_at_once_are_one_line() {
        let event = |kind, member: &str, minute: i64| {
            NewsEvent::new(kind, member.parse().ok(), Timestamp::from_micros(minute * 60_000_000).unwrap())
        };
        let mut events: Vec<_> = (0..400).map(|n| event(NewsKind::Listed, "FR", 100 + n / 10)).collect();
        events.extend([event(NewsKind::Listed, "DE", 120), event(NewsKind::Listed, "DE", 121)]);
        events.extend([event(NewsKind::Listed, "FR", 84), event(NewsKind::Rejected, "FR", 110)]);
        let counts = |is_grouped, limit| -> Vec<usize> {
            lines(events.clone(), is_grouped, limit).into_iter().map(|(_, count)| count).collect()
        };
        assert_eq!(counts(true, 10), [400, 1, 1, 1, 1]);
        assert_eq!(counts(true, 2), [400, 1]);
        assert_eq!(counts(false, 1_000), [1; 404]);
    }
}
