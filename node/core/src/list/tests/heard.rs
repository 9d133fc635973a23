//! Silence under version 2 of the rules compared with version 1: a member whose node was not heard does not consent.
//!
//! Ballots are tabled on Monday, 2026-11-23, at 9:00, under `period=3,notice=1`: the time to acknowledge ends on 11-24, the period on
//! 11-26, both at 17:00.

use super::{au, ca, de, fr};
use crate::list::{
    BallotId, BallotState, Choice, Clock, Ground, Measure, Motion, Procedure, Refusal, Rejection, SilenceState,
};
use crate::members::rule::{BallotKind, Rules};
use crate::testing::{Federation, History, Say, measure};
use crate::values::timestamp::Timestamp;

const RULE: &str = "no_objection(period=3,notice=1,presence=3/4)";
const MINUTE: i64 = 60_000_000;

fn federation(version: u32, rule: &str) -> History {
    History::new(Federation::with(4, |document| {
        document.rules_version = version;
        document.rules = Rules { list: rule.parse().unwrap(), ..Rules::uniform("quorum(2/3)".parse().unwrap()) };
    }))
}

fn at(text: &str) -> Timestamp {
    text.parse().unwrap()
}

/// A ballot of FR that every member has acknowledged.
fn noticed(history: &mut History) -> BallotId {
    let ballot = history.table(fr());
    for member in [de(), ca(), au()] {
        history.say(member, Say::Acknowledge(ballot));
    }
    ballot
}

fn silence(history: &History, ballot: BallotId) -> &SilenceState {
    history.ballot(ballot).silence().unwrap()
}

fn is_adopted(history: &History, ballot: BallotId) -> bool {
    matches!(history.ballot(ballot).state, BallotState::Adopted(_))
}

#[test]
fn a_heard_member_consents_by_silence() {
    for version in [1, 2] {
        let mut history = federation(version, RULE);
        let ballot = noticed(&mut history);
        history.live(&[fr(), de(), ca(), au()], "2026-11-26T16:59:00Z");
        assert!(history.ballot(ballot).is_open());
        history.live(&[fr(), de(), ca(), au()], "2026-11-26T17:00:00Z");
        assert!(is_adopted(&history, ballot), "version {version}");
    }
}

#[test]
fn the_period_is_extended_for_an_unheard_member_which_is_absent_then() {
    for (version, presence) in [(1, "3/4"), (2, "3/4"), (2, "1/1")] {
        let mut history = federation(version, &format!("no_objection(period=3,notice=1,presence={presence})"));
        let ballot = noticed(&mut history);
        history.live(&[fr(), de(), ca()], "2026-11-26T17:00:00Z");
        if version == 1 {
            assert!(is_adopted(&history, ballot), "what version 1 says stays as it was");
            continue;
        }
        assert_eq!(history.ballot(ballot).due(), Some(at("2026-11-27T17:00:00Z")));
        assert!(silence(&history, ballot).unheard.iter().eq([&au()]));
        history.live(&[fr(), de(), ca()], "2026-12-01T16:59:00Z");
        assert!(history.ballot(ballot).is_open());
        history.live(&[fr(), de(), ca()], "2026-12-01T17:00:00Z");
        if presence == "1/1" {
            assert_eq!(history.ballot(ballot).state, BallotState::Rejected(Rejection::Absence));
        } else {
            assert!(is_adopted(&history, ballot) && !silence(&history, ballot).acknowledged.contains_key(&au()));
        }
    }
}

#[test]
fn a_member_that_comes_back_during_the_extension_can_object() {
    let everybody = [fr(), de(), ca(), au()];
    for objects in [false, true] {
        let mut history = federation(2, RULE);
        let ballot = noticed(&mut history);
        history.live(&everybody[..3], "2026-11-26T20:00:00Z");
        history.live(&everybody, "2026-11-27T16:59:00Z");
        if objects {
            history.say(au(), Say::Object(ballot));
            assert_eq!(history.ballot(ballot).state, BallotState::Rejected(Rejection::Objection(au())));
            continue;
        }
        // Its node was not heard for three hours of that day, so it has all of the next.
        history.live(&everybody, "2026-11-30T16:59:00Z");
        assert!(history.ballot(ballot).is_open());
        history.live(&everybody, "2026-11-30T17:00:00Z");
        assert!(is_adopted(&history, ballot) && silence(&history, ballot).acknowledged.contains_key(&au()));
    }
}

#[test]
fn a_member_that_voted_or_tabled_need_not_be_heard() {
    let mut history = federation(2, RULE);
    let ballot = history.table(fr());
    history.vote(au(), ballot, Choice::Yes);
    history.say(de(), Say::Acknowledge(ballot));
    history.say(ca(), Say::Acknowledge(ballot));
    // FR's node still attests, but times that are long past.
    history.live(&[de(), ca()], "2026-11-23T10:00:00Z");
    let mut now = history.state.list_time();
    for hour in 1..=80 {
        now = Timestamp::from_micros(at("2026-11-23T09:00:00Z").as_micros() + hour * 60 * MINUTE).unwrap();
        for member in [de(), ca(), fr()] {
            let serial = history.serial();
            let _ = history.apply(&history.federation.attest(member, now, serial));
        }
    }
    assert!(now > at("2026-11-26T16:00:00Z"));
    assert!(is_adopted(&history, ballot));
}

#[test]
fn an_attestation_of_an_old_time_is_no_sign_of_life() {
    let mut history = federation(2, RULE);
    let ballot = noticed(&mut history);
    // AU's attestations are sent late: each is three hours old.
    for minutes in (60..=80 * 60).step_by(60) {
        let time = |minutes: i64| Timestamp::from_micros(at("2026-11-23T09:00:00Z").as_micros() + minutes * MINUTE);
        for (member, minutes) in [(fr(), minutes), (de(), minutes), (ca(), minutes), (au(), minutes - 180)] {
            let serial = history.serial();
            let submission = history.federation.attest(member, time(minutes).unwrap(), serial);
            history.accept(&submission);
        }
    }
    assert!(history.state.list_time() >= at("2026-11-26T17:00:00Z"));
    assert!(history.ballot(ballot).is_open() && silence(&history, ballot).unheard.iter().eq([&au()]));
}

#[test]
fn days_within_a_leap_of_list_time_do_not_count() {
    for version in [1, 2] {
        let mut history = federation(version, RULE);
        let everybody = [fr(), de(), ca(), au()];
        let ballot = noticed(&mut history);
        history.live(&everybody, "2026-11-24T18:00:00Z");
        // No node runs from Tuesday evening until the next Monday.
        history.until("2026-11-30T10:00:00Z");
        if version == 1 {
            assert!(is_adopted(&history, ballot));
            continue;
        }
        assert_eq!(history.ballot(ballot).due(), Some(at("2026-12-01T17:00:00Z")), "two working days were left");
        history.live(&everybody, "2026-12-01T17:00:00Z");
        assert!(is_adopted(&history, ballot));
    }
}

#[test]
fn a_leap_outside_working_hours_extends_nothing() {
    let mut history = federation(2, RULE);
    let ballot = noticed(&mut history);
    let due = history.ballot(ballot).due();
    history.until("2026-11-23T18:00:00Z");
    history.until("2026-11-24T08:00:00Z");
    assert_eq!(history.ballot(ballot).due(), due);
}

#[test]
fn a_member_without_a_decision_key_does_not_agree_to_a_delisting() {
    let mut history = federation(2, "quorum(2/3)");
    let everybody = [fr(), de(), ca(), au()];
    let listed = history.table(fr());
    for member in [fr(), de(), ca()] {
        history.vote(member, listed, Choice::Yes);
    }
    let entry = history.state.entries_after(None).next().unwrap().id.clone();
    let delisting = history.motion(fr(), Motion::Delist { entry, ground: Ground::Other });
    history.vote(de(), delisting, Choice::No);
    history.vote(ca(), delisting, Choice::No);
    history.say(au(), Say::Revoke(true, false));
    let due = history.ballot(delisting).due().unwrap();
    history.live(&everybody, &due.to_string());
    assert!(history.ballot(delisting).is_open());
}

#[test]
fn the_time_to_acknowledge_is_extended_by_a_leap() {
    let mut history = federation(2, RULE);
    let ballot = history.table(fr());
    history.until("2026-11-30T10:00:00Z");
    for member in [de(), ca(), au()] {
        history.say(member, Say::Acknowledge(ballot));
    }
    assert_eq!(silence(&history, ballot).notice_until, at("2026-12-01T17:00:00Z"));
    let mut history = federation(1, RULE);
    let ballot = history.table(fr());
    history.until("2026-11-30T10:00:00Z");
    assert_eq!(history.ballot(ballot).state, BallotState::Rejected(Rejection::Absence));
}

#[test]
fn a_hold_does_not_end_during_a_leap() {
    let mut history = federation(2, "no_objection(period=3,notice=1,presence=3/4,hold=1,extension=1)");
    let ballot = noticed(&mut history);
    history.say(au(), Say::Hold(ballot));
    history.until("2027-02-01T10:00:00Z");
    // The hold has ended, and the remaining days follow.
    assert_eq!(silence(&history, ballot).clock, Clock::Running { until: at("2027-02-04T17:00:00Z") });
}

#[test]
fn a_ballot_is_decided_by_the_rules_version_of_its_tabling() {
    let everybody = [fr(), de(), ca(), au()];
    let mut history = federation(1, RULE);
    history.live(&everybody, "2026-11-23T10:00:00Z");
    let old = noticed(&mut history);
    history.decide(fr(), Motion::RaiseVersion { version: 2 });
    let new = noticed(&mut history);
    assert_eq!((history.ballot(old).rules_version, history.ballot(new).rules_version), (1, 2));
    history.live(&everybody[..3], "2026-11-26T17:00:00Z");
    assert!(is_adopted(&history, old) && history.ballot(new).is_open());
}

#[test]
fn an_unheard_member_does_not_agree_to_a_delisting() {
    let delisting = |version| {
        let mut history = federation(version, "quorum(2/3)");
        let entry = history.list(fr());
        let ballot = history.motion(fr(), Motion::Delist { entry, ground: Ground::Other });
        history.vote_all(&[de(), ca()], ballot, Choice::No);
        (history, ballot)
    };
    for version in [1, 2] {
        let (mut history, ballot) = delisting(version);
        history.live(&[fr(), de(), ca()], "2027-01-22T09:00:00Z");
        assert_eq!(is_adopted(&history, ballot), version == 1, "AU is cut off");
        if version == 2 {
            history.live(&[fr(), de(), ca()], "2027-03-23T09:00:00Z");
            assert_eq!(history.ballot(ballot).state, BallotState::Rejected(Rejection::NobodyAgreed));
        }
    }
    let (mut history, ballot) = delisting(2);
    history.live(&[fr(), de(), ca(), au()], "2027-01-22T09:00:00Z");
    assert!(is_adopted(&history, ballot), "AU could have kept the entry, and did not");
}

#[test]
fn votes_can_delist_a_mistake_at_once() {
    for (version, ground, yes, ends) in [
        (1, Ground::MistakenIdentity, vec![fr(), de(), ca(), au()], false),
        (2, Ground::Other, vec![fr(), de()], false),
        (2, Ground::Other, vec![fr(), de(), ca()], true),
        (2, Ground::MistakenIdentity, vec![fr()], false),
        (2, Ground::MistakenIdentity, vec![au()], true),
        (2, Ground::CourtAnnulment, vec![de()], true),
        (2, Ground::Death, vec![de()], false),
    ] {
        let mut history = federation(version, "quorum(2/3)");
        let entry = history.list(fr());
        let ballot = history.motion(fr(), Motion::Delist { entry, ground });
        assert!(matches!(history.ballot(ballot).procedure, Procedure::ReverseSilence(_)));
        history.vote_all(&yes, ballot, Choice::Yes);
        assert_eq!(is_adopted(&history, ballot), ends, "version {version}, {ground}, {yes:?}");
    }
}

#[test]
fn days_off_in_the_rule_are_not_working_days() {
    let mut history = federation(2, "no_objection(period=3,notice=1,presence=3/4,off=2026-11-24+2026-11-26)");
    let ballot = noticed(&mut history);
    assert_eq!(silence(&history, ballot).notice_until, at("2026-11-25T17:00:00Z"));
    assert_eq!(history.ballot(ballot).days_left_out(), ["2026-11-24", "2026-11-26"]);
    history.live(&[fr(), de(), ca(), au()], "2026-11-30T16:59:00Z");
    assert!(history.ballot(ballot).is_open());
}

#[test]
fn a_measure_that_can_never_be_in_force_is_refused_by_every_node() {
    let odd = |id: &str, change: fn(&mut Measure)| {
        let mut odd = measure(id);
        change(&mut odd);
        odd
    };
    for version in [1, 2] {
        let mut history = federation(version, "quorum(2/3)");
        let entry = history.list(fr());
        let odd = [
            odd("A", |measure| measure.imposes = vec!["asset_freez".parse().unwrap()]),
            odd("B", |measure| measure.until = Some("2026-10".parse().unwrap())),
        ];
        for measure in odd {
            let attach = Say::Attach(entry.clone(), measure);
            if version == 1 {
                history.say(de(), attach);
            } else {
                assert!(matches!(history.refuse_to(de(), attach), Refusal::Field { .. }));
            }
        }
        // It began on 2026-11-22, and is said to have ended on 2026-11-20.
        let mut later = measure("C");
        later.from = "2026-11-22".parse().unwrap();
        history.say(de(), Say::Attach(entry.clone(), later));
        let end = Say::End(entry.clone(), "C".into());
        if version == 1 {
            history.say(de(), end);
        } else {
            assert!(matches!(history.refuse_to(de(), end), Refusal::Field { .. }));
        }
    }
}

#[test]
fn commands_that_need_a_newer_version_are_refused() {
    let rule = "no_objection(off=2027-01-01)".parse().unwrap();
    let leaves_out = Motion::ChangeRule { kind: BallotKind::List, rule };
    let mut history = federation(1, RULE);
    let refusal = history.refuse_motion(fr(), leaves_out.clone());
    assert!(matches!(refusal, Refusal::RulesTooOld { needed: 2, in_force: 1, .. }), "{refusal}");
    // No node has attested yet that it supports another version.
    assert!(matches!(history.refuse_motion(fr(), Motion::RaiseVersion { version: 2 }), Refusal::RulesVersion { .. }));
    history.live(&[fr(), de(), ca(), au()], "2026-11-23T10:00:00Z");
    assert!(matches!(history.refuse_motion(fr(), Motion::RaiseVersion { version: 3 }), Refusal::RulesVersion { .. }));
    history.decide(fr(), Motion::RaiseVersion { version: 2 });
    history.decide(fr(), leaves_out);
    history.decide(fr(), Motion::RaiseVersion { version: 3 });
    assert!(history.state.ids_below(u64::MAX).is_empty());
    history.decide(fr(), Motion::RaiseVersion { version: 4 });
    assert!(matches!(history.refuse_motion(fr(), Motion::RaiseVersion { version: 5 }), Refusal::RulesVersion { .. }));
}
