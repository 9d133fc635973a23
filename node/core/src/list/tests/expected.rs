//! Cases for version 2 of the rules. The expected results were written from `docs/reference/versions.md#versions-of-the-rules` and `docs/explanation/ballots.md`, not from the code.
//!
//! Ballots are tabled on Monday, 2026-11-23, at 9:00, under `period=3,notice=1`: the time to acknowledge ends on 11-24, the period on
//! 11-26, both at 17:00.

use super::{au, ca, de, fr};
use crate::list::{BallotId, BallotState, Choice, Clock, EntryId, Ground, Motion, Refusal, Rejection, SilenceState};
use crate::members::member::MemberId;
use crate::members::rule::Rules;
use crate::testing::{Federation, History, MemberKeys, Say, measure};
use crate::values::timestamp::Timestamp;

const RULE: &str = "no_objection(period=3,notice=1,presence=3/4)";

/// FR, DE, CA and AU, or the first `count` of them. `rule` is for listings. Other ballots need two thirds, and reverse silence lasts three
/// days.
fn federation(version: u32, count: usize, rule: &str) -> History {
    History::new(Federation::with(count, |document| {
        let rule = rule.parse().unwrap();
        let others = Rules::uniform("quorum(2/3)".parse().unwrap());
        document.rules = Rules { list: rule, delist: rule, suspend: rule, reverse_silence_days: 3, ..others };
        document.rules_version = version;
    }))
}

fn everybody() -> [MemberId; 4] {
    [fr(), de(), ca(), au()]
}

fn at(text: &str) -> Timestamp {
    text.parse().unwrap()
}

fn take_notice(history: &mut History, ballot: BallotId, members: &[MemberId]) {
    for member in members {
        history.say(*member, Say::Acknowledge(ballot));
    }
}

/// A ballot of FR that every member has acknowledged.
fn noticed(history: &mut History) -> BallotId {
    let ballot = history.table(fr());
    take_notice(history, ballot, &[de(), ca(), au()]);
    ballot
}

fn silence(history: &History, ballot: BallotId) -> &SilenceState {
    history.ballot(ballot).silence().unwrap()
}

fn is_adopted(history: &History, ballot: BallotId) -> bool {
    matches!(history.ballot(ballot).state, BallotState::Adopted(_))
}

/// The members that consented to an adopted ballot, by a vote or by silence.
fn consented(history: &History, ballot: BallotId) -> Vec<MemberId> {
    assert!(is_adopted(history, ballot), "{}", history.ballot(ballot).state);
    silence(history, ballot).acknowledged.keys().copied().collect()
}

fn attest(history: &mut History, member: MemberId, time: &str) -> Result<(), Refusal> {
    let serial = history.serial();
    let submission = history.federation.attest(member, at(time), serial);
    history.apply(&submission).map(drop)
}

fn listed(history: &mut History, member: MemberId) -> EntryId {
    let ballot = history.table(member);
    let electorate = history.federation.voters();
    take_notice(history, ballot, &electorate.iter().copied().filter(|voter| *voter != member).collect::<Vec<_>>());
    let before = history.state.entry_count();
    while history.state.entry_count() == before {
        let hour_later = Timestamp::from_micros(history.state.list_time().as_micros() + 3_600_000_000).unwrap();
        history.live(&electorate, &hour_later.to_string());
    }
    history.state.entries_after(None).last().unwrap().id.clone()
}

#[test]
fn an_outage_of_all_nodes_keeps_the_working_days_that_were_left() {
    // The begin and end of the leap, then the expected ends of the time to acknowledge and of the period. AU has not acknowledged.
    for (begin, end, notice, complete) in [
        // No working day ends during the leap.
        ("2026-11-23T10:00:00Z", "2026-11-23T13:00:00Z", "2026-11-24T17:00:00Z", "2026-11-26T17:00:00Z"),
        ("2026-11-23T18:00:00Z", "2026-11-24T08:00:00Z", "2026-11-24T17:00:00Z", "2026-11-26T17:00:00Z"),
        // Monday ends during the leap: both are a day later.
        ("2026-11-23T10:00:00Z", "2026-11-24T08:00:00Z", "2026-11-25T17:00:00Z", "2026-11-27T17:00:00Z"),
        // A week: both are a week later, whether the last day has ended or not.
        ("2026-11-23T10:00:00Z", "2026-11-30T10:00:00Z", "2026-12-01T17:00:00Z", "2026-12-03T17:00:00Z"),
        ("2026-11-23T10:00:00Z", "2026-11-30T18:00:00Z", "2026-12-01T17:00:00Z", "2026-12-03T17:00:00Z"),
        // Until a Saturday: one day was left to acknowledge, and three of the period.
        ("2026-11-23T18:00:00Z", "2026-11-28T12:00:00Z", "2026-11-30T17:00:00Z", "2026-12-02T17:00:00Z"),
    ] {
        let mut history = federation(2, 4, RULE);
        let ballot = history.table(fr());
        take_notice(&mut history, ballot, &[de(), ca()]);
        history.live(&everybody(), begin);
        history.until(end);
        let silence = silence(&history, ballot);
        assert_eq!(silence.notice_until, at(notice), "{begin} to {end}");
        assert_eq!(silence.clock, Clock::Running { until: at(complete) }, "{begin} to {end}");
    }
}

#[test]
fn no_outage_makes_a_period_shorter() {
    for begin in [0, 1, 9, 23, 31, 50, 72] {
        for hours in [3, 14, 20, 70, 170] {
            let mut history = federation(2, 4, RULE);
            let ballot = history.table(fr());
            take_notice(&mut history, ballot, &[de(), ca()]);
            let later = |hours: i64| {
                Timestamp::from_micros(at("2026-11-23T09:00:00Z").as_micros() + hours * 3_600_000_000).unwrap()
            };
            history.live(&everybody(), &later(begin).to_string());
            let Some(due) = history.ballot(ballot).due() else { continue };
            history.until(&later(begin + hours).to_string());
            let now = history.ballot(ballot).due();
            assert!(now.is_some_and(|now| now >= due), "{begin} {hours}: {due} became {now:?}");
        }
    }
}

#[test]
fn a_gap_counts_only_if_it_is_longer_than_two_hours() {
    let others = [fr(), de(), ca()];
    for (last_sign, consents) in [("2026-11-26T15:00:00Z", true), ("2026-11-26T14:59:00Z", false)] {
        let mut history = federation(2, 4, RULE);
        let ballot = noticed(&mut history);
        history.live(&everybody(), last_sign);
        history.live(&others, "2026-11-26T17:00:00Z");
        assert_eq!(is_adopted(&history, ballot), consents, "{last_sign}");
    }
}

#[test]
fn a_member_that_was_away_counts_as_heard_after_a_day() {
    for (back, consents) in [("2026-11-25T17:00:00Z", true), ("2026-11-25T19:00:00Z", false)] {
        let mut history = federation(2, 4, RULE);
        let ballot = noticed(&mut history);
        history.live(&[fr(), de(), ca()], back);
        history.live(&everybody(), "2026-11-26T17:00:00Z");
        assert_eq!(is_adopted(&history, ballot), consents, "back at {back}");
        history.live(&everybody(), "2026-11-27T17:00:00Z");
        assert_eq!(consented(&history, ballot), [au(), ca(), de(), fr()]);
    }
}

#[test]
fn extra_days_are_working_days() {
    let mut history = federation(2, 4, "no_objection(period=3,notice=1,presence=3/4,off=2026-11-27)");
    let ballot = noticed(&mut history);
    history.live(&[fr(), de(), ca()], "2026-11-24T17:00:00Z");
    for due in ["2026-11-26T17:00:00Z", "2026-11-30T17:00:00Z", "2026-12-01T17:00:00Z", "2026-12-02T17:00:00Z"] {
        assert_eq!(history.ballot(ballot).due(), Some(at(due)));
        history.live(&[fr(), de(), ca()], due);
    }
    assert_eq!(consented(&history, ballot), [ca(), de(), fr()], "three days were waited, as many as the period has");
}

#[test]
fn an_outage_of_all_nodes_on_the_last_day_extends_the_period() {
    let mut history = federation(2, 4, RULE);
    let ballot = noticed(&mut history);
    history.live(&everybody(), "2026-11-26T10:00:00Z");
    history.until("2026-11-26T13:00:00Z");
    history.live(&everybody(), "2026-11-26T17:00:00Z");
    assert_eq!(
        history.ballot(ballot).due(),
        Some(at("2026-11-27T17:00:00Z")),
        "nobody was heard from 10 to 13 o'clock"
    );
    history.live(&everybody(), "2026-11-27T17:00:00Z");
    assert_eq!(consented(&history, ballot), [au(), ca(), de(), fr()]);
}

#[test]
fn a_hold_of_an_absent_member_ends_and_is_no_consent() {
    let mut history = federation(2, 4, "no_objection(period=3,notice=1,presence=3/4,hold=1)");
    let ballot = noticed(&mut history);
    history.say(au(), Say::Hold(ballot));
    let others = [fr(), de(), ca()];
    // A Wednesday. Three working days were left.
    history.live(&others, "2026-12-23T09:00:00Z");
    assert_eq!(silence(&history, ballot).clock, Clock::Running { until: at("2026-12-28T17:00:00Z") });
    history.live(&others, "2026-12-31T16:59:00Z");
    assert!(history.ballot(ballot).is_open());
    history.live(&others, "2026-12-31T17:00:00Z");
    assert_eq!(consented(&history, ballot), [ca(), de(), fr()]);
}

#[test]
fn a_suspended_member_does_not_extend_the_period() {
    let mut history = federation(2, 4, RULE);
    let ballot = noticed(&mut history);
    history.live(&[fr(), de(), ca()], "2026-11-26T17:00:00Z");
    assert!(silence(&history, ballot).unheard.iter().eq([&au()]));
    // Expelled by two thirds, because a suspension is decided by silence here.
    history.decide(fr(), Motion::Expel { target: au() });
    history.live(&[fr(), de(), ca()], "2026-11-27T17:00:00Z");
    assert_eq!(consented(&history, ballot), [ca(), de(), fr()]);
}

#[test]
fn a_member_with_a_new_node_key_counts_as_heard_after_a_day() {
    let mut history = federation(2, 4, RULE);
    let ballot = noticed(&mut history);
    history.live(&everybody(), "2026-11-26T12:00:00Z");
    history.say(au(), Say::Revoke(false, true));
    history.live(&[fr(), de(), ca()], "2026-11-26T17:00:00Z");
    assert!(silence(&history, ballot).unheard.iter().eq([&au()]), "what a revoked key signed counts no more");
    let new = MemberKeys::of(50);
    let rotate = Say::Rotate(None, Some(crate::signatures::dsse::PublicKey(new.node.verifying_key())));
    let command = rotate.command(history.federation.genesis.federation(), crate::testing::command_id(1), au());
    let mut envelope = command.sign(&history.federation.keys(au()).decision);
    envelope.add_signature(&new.node);
    let envelope = envelope.to_bytes();
    history.accept(&crate::list::Submission { envelope, public_text: None });
    history.federation.keys.get_mut(&au()).unwrap().node = new.node;
    history.live(&everybody(), "2026-11-27T17:00:00Z");
    assert_eq!(consented(&history, ballot), [au(), ca(), de(), fr()]);
}

#[test]
fn a_node_can_correct_a_clock_that_was_far_ahead() {
    for version in [1, 2] {
        let mut history = federation(version, 4, RULE);
        let ballot = noticed(&mut history);
        attest(&mut history, au(), "2027-06-01T00:00:00Z").unwrap();
        history.live(&[fr(), de(), ca()], "2026-11-23T10:00:00Z");
        let corrected = attest(&mut history, au(), "2026-11-23T10:00:00Z");
        if version == 1 {
            assert!(matches!(corrected, Err(Refusal::TooSoon { .. })), "{corrected:?}");
            continue;
        }
        corrected.unwrap();
        let again = attest(&mut history, au(), "2026-11-23T09:59:00Z");
        assert!(matches!(again, Err(Refusal::TooSoon { .. })), "nobody goes back whose clock was right: {again:?}");
        assert_eq!(history.state.list_time(), at("2026-11-23T10:00:00Z"));
        history.live(&everybody(), "2026-11-26T17:00:00Z");
        assert_eq!(consented(&history, ballot), [au(), ca(), de(), fr()]);
    }
}

#[test]
fn ballots_due_at_the_same_instant_are_decided_in_the_order_of_tabling() {
    for suspension_first in [false, true] {
        let mut history = federation(2, 4, RULE);
        let suspend = |history: &mut History| {
            let ballot = history.motion(de(), Motion::Suspend { target: au() });
            take_notice(history, ballot, &[fr(), ca()]);
            ballot
        };
        let before = suspension_first.then(|| suspend(&mut history));
        let ballot = noticed(&mut history);
        let suspension = before.unwrap_or_else(|| suspend(&mut history));
        history.live(&everybody(), "2026-11-26T16:00:00Z");
        history.until("2026-11-26T17:00:00Z");
        assert!(is_adopted(&history, suspension));
        assert_eq!(consented(&history, ballot).contains(&au()), !suspension_first);
    }
}

#[test]
fn in_small_federations_half_is_not_more_than_half() {
    for (count, ground, yes, ends) in [
        (1, Ground::Other, vec![fr()], true),
        (2, Ground::Other, vec![fr()], false),
        (2, Ground::Other, vec![fr(), de()], true),
        (2, Ground::MistakenIdentity, vec![fr()], false),
        (2, Ground::MistakenIdentity, vec![de()], true),
        (3, Ground::Other, vec![fr()], false),
        (3, Ground::Other, vec![fr(), ca()], true),
        (4, Ground::Other, vec![fr(), ca()], false),
    ] {
        let mut history = federation(2, count, "quorum(2/3)");
        let entry = history.list(fr());
        let ballot = history.motion(fr(), Motion::Delist { entry, ground });
        history.vote_all(&yes, ballot, Choice::Yes);
        assert_eq!(is_adopted(&history, ballot), ends, "{count} members, {ground}, {yes:?}");
    }
}

#[test]
fn if_one_of_two_members_is_cut_off_list_time_stops() {
    let mut history = federation(2, 2, "quorum(2/3)");
    let entry = history.list(fr());
    let ballot = history.motion(fr(), Motion::Delist { entry, ground: Ground::Other });
    history.live(&[fr(), de()], "2026-11-24T09:00:00Z");
    for day in 25..=30 {
        attest(&mut history, fr(), &format!("2026-11-{day}T09:00:00Z")).unwrap();
    }
    assert_eq!(history.state.list_time(), at("2026-11-24T09:00:00Z"));
    // DE is back after six days, which do not count. Two of three days are left.
    attest(&mut history, de(), "2026-11-30T09:00:00Z").unwrap();
    assert_eq!(history.ballot(ballot).due(), Some(at("2026-12-02T09:00:00Z")));
    history.live(&[fr(), de()], "2026-12-02T09:00:00Z");
    assert!(is_adopted(&history, ballot));
}

#[test]
fn an_entry_stays_if_one_of_three_votes_no_and_one_is_not_heard() {
    let mut history = federation(2, 3, "quorum(2/3)");
    let entry = history.list(fr());
    let ballot = history.motion(fr(), Motion::Delist { entry, ground: Ground::Other });
    history.vote(de(), ballot, Choice::No);
    history.live(&[fr(), de()], "2026-11-29T08:59:00Z");
    assert!(history.ballot(ballot).is_open(), "three days, and three more");
    history.live(&[fr(), de()], "2026-11-29T09:00:00Z");
    assert_eq!(history.ballot(ballot).state, BallotState::Rejected(Rejection::NobodyAgreed));
}

#[test]
fn a_listing_is_its_proposers_own_mistake_only_if_it_proposed_all_merged_entries() {
    for (merged, into_at_once, ends) in
        [(vec![fr()], true, true), (vec![de()], true, false), (vec![fr(), de()], false, false)]
    {
        for before_the_motion in [true, false] {
            let mut history = federation(2, 4, "quorum(2/3)");
            let entry = history.list(fr());
            let others: Vec<EntryId> = merged.iter().map(|member| history.list(*member)).collect();
            // All into one entry, or each into the one before.
            let merge = |history: &mut History| {
                for (n, other) in others.iter().enumerate().rev() {
                    let into = if into_at_once || n == 0 { &entry } else { &others[n - 1] };
                    history.decide(ca(), Motion::Merge { entry: other.clone(), into: into.clone() });
                }
            };
            if before_the_motion {
                merge(&mut history);
            }
            let motion = Motion::Delist { entry: entry.clone(), ground: Ground::MistakenIdentity };
            let ballot = history.motion(fr(), motion);
            if !before_the_motion {
                merge(&mut history);
            }
            history.vote(ca(), ballot, Choice::Yes);
            assert_eq!(is_adopted(&history, ballot), ends, "{merged:?}, merged first: {before_the_motion}");
            if !ends {
                history.vote_all(&[de(), au()], ballot, Choice::Yes);
                assert!(is_adopted(&history, ballot), "three of four are more than half");
            }
        }
    }
}

#[test]
fn a_delisting_ends_at_once_when_every_member_votes_yes() {
    for version in [1, 2] {
        let mut history = federation(version, 4, RULE);
        let entry = listed(&mut history, fr());
        // DE did not propose the entry, so its delisting is decided by the rule.
        let motion = Motion::Delist { entry, ground: Ground::MistakenIdentity };
        let ballot = history.motion(de(), motion);
        history.vote_all(&[fr(), de(), ca()], ballot, Choice::Yes);
        assert!(history.ballot(ballot).is_open(), "AU can still object");
        history.say(ca(), Say::Hold(ballot));
        history.vote(au(), ballot, Choice::Yes);
        assert!(history.ballot(ballot).is_open(), "CA holds");
        let mut lapses = history.clone();
        history.say(ca(), Say::Lift(ballot));
        assert_eq!(is_adopted(&history, ballot), version == 2);
        let until = silence(&lapses, ballot).holds[&ca()].until;
        lapses.pass_time(until);
        assert_eq!(is_adopted(&lapses, ballot), version == 2, "the hold has lapsed");
    }
}

#[test]
fn a_measure_can_end_before_it_begins() {
    let mut history = federation(2, 4, "quorum(2/3)");
    let entry = history.list(fr());
    for (id, from, is_taken) in [("A", "2027-06-01", true), ("B", "2026-11-22", false), ("C", "2026-11-01", true)] {
        let mut measure = measure(id);
        measure.from = from.parse().unwrap();
        history.say(de(), Say::Attach(entry.clone(), measure));
        // It is said to have ended on 2026-11-20.
        let end = Say::End(entry.clone(), id.into());
        if is_taken {
            history.say(de(), end);
        } else {
            assert!(matches!(history.refuse_to(de(), end), Refusal::Field { .. }));
        }
    }
}

#[test]
fn the_latest_possible_time_crashes_no_node() {
    let mut history = federation(2, 4, "no_objection(period=250,notice=250,presence=3/4,hold=24)");
    let held = noticed(&mut history);
    history.say(au(), Say::Hold(held));
    noticed(&mut history);
    for last in [Timestamp::from_micros(Timestamp::MAX.as_micros() - 60_000_000).unwrap(), Timestamp::MAX] {
        history.pass_time(last);
    }
    assert_eq!(history.state.list_time(), Timestamp::MAX);
    noticed(&mut history);
}
