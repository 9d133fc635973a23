use comity_core::values::code::Code as _;

use super::*;

fn at(text: &str) -> Option<prost_types::Timestamp> {
    Some(crate::wire::to_wire(text.parse().unwrap()))
}

fn open() -> v1::Ballot {
    v1::Ballot {
        id: "a".repeat(64),
        kind: "delist".into(),
        state: v1::BallotState::Open.into(),
        proposer: "FR".into(),
        electorate: ["FR", "DE", "CA", "AU"].map(String::from).to_vec(),
        ..v1::Ballot::default()
    }
}

fn rejected() -> v1::Ballot {
    v1::Ballot { state: v1::BallotState::Rejected.into(), outcome: "in English".into(), ..open() }
}

fn vote(member: &str, choice: v1::Choice) -> v1::MemberVote {
    let command_id = CommandId::new([1; 16]).to_string();
    v1::MemberVote { member: member.into(), choice: choice.into(), command_id, reason: String::new() }
}

fn notice(member: &str) -> v1::Notice {
    v1::Notice { member: member.into(), time: at("2026-11-24T10:00:00Z") }
}

fn next(ballot: &v1::Ballot) -> String {
    Ballot::read(ballot.clone()).unwrap().next
}

fn silent(silence: v1::Silence) -> String {
    next(&v1::Ballot { silence: Some(silence), ..open() })
}

fn outcome_code(ballot: v1::Ballot) -> Option<BallotOutcome> {
    Ballot::read(ballot).unwrap().outcome.unwrap().code
}

#[test]
fn the_code_of_the_node_counts_and_an_unknown_code_leaves_the_english_text() {
    let with = |code: &str| v1::Ballot {
        outcome_code: Some(v1::Code { code: code.into(), ..Default::default() }),
        needed: 3,
        ..rejected()
    };
    assert_eq!(outcome_code(with(BallotOutcome::EntryKept.code())), Some(BallotOutcome::EntryKept));
    let newer = Ballot::read(with("FROM_A_NEWER_NODE")).unwrap();
    assert_eq!(newer.outcome, Some(Coded { code: None, english: "in English".into() }));
    assert_eq!(serde_json::to_value(&newer).unwrap()["outcome"], "in English");
}

#[test]
fn every_kind_of_the_core_is_known_and_a_newer_kind_does_not_fail() {
    let known: Vec<&str> = BallotKind::ALL.iter().map(|kind| kind.as_str()).collect();
    assert_eq!(
        known,
        [&comity_core::members::rule::BallotKind::ALL.map(|kind| kind.as_str())[..], &["erase_texts"]].concat()
    );
    assert_eq!(Ballot::read(v1::Ballot { kind: "newer".into(), ..open() }).unwrap().kind, BallotKind::Unknown);
}

#[test]
fn an_unreadable_id_is_an_invalid_answer() {
    let error = Ballot::read(v1::Ballot { id: "a6".into(), ..open() }).unwrap_err();
    assert_eq!(error, CallError::InvalidAnswer { field: "id" });
}

#[test]
fn the_end_of_silence_and_its_obstacles_are_named() {
    let mut silence = v1::Silence {
        acknowledged: vec![notice("FR"), notice("DE")],
        notice_until: at("2026-12-01T17:00:00Z"),
        notice_over: false,
        absent: vec!["CA".into()],
        presence_needed: 3,
        complete_time: at("2026-12-08T17:00:00Z"),
        days_left: 0,
        holds: Vec::new(),
        objection: String::new(),
    };
    let next_step = silent(silence.clone());
    assert!(next_step.starts_with("1 more must acknowledge notice by "), "{next_step}");
    assert!(next_step.contains("silence is complete on Tue 8 Dec 2026"), "{next_step}");

    silence.presence_needed = 2;
    let next_step = silent(silence.clone());
    assert!(next_step.starts_with("CA can acknowledge notice until Tue 1 Dec 2026"), "{next_step}");

    silence.notice_over = true;
    let next_step = silent(silence.clone());
    assert!(
        next_step.starts_with("silence is complete on ") && next_step.ends_with("unless somebody holds or objects")
    );

    silence.holds.push(v1::Hold { member: "DE".into(), until: at("2027-05-24T10:00:00Z"), ..v1::Hold::default() });
    (silence.complete_time, silence.days_left) = (None, 9);
    let next_step = silent(silence.clone());
    assert!(next_step.starts_with("held by DE until Mon 24 May 2027"), "{next_step}");
    assert!(next_step.ends_with("silence then lasts another 9 working days"), "{next_step}");
}

#[test]
fn unheard_members_that_delay_silence_are_named() {
    let silence = v1::Silence { notice_over: true, complete_time: at("2026-12-08T17:00:00Z"), ..Default::default() };
    let ballot = v1::Ballot { silence: Some(silence), unheard: vec!["AU".into(), "CA".into()], ..open() };
    let next_step = next(&ballot);
    assert!(next_step.ends_with("; AU, CA are not heard of: silence waits, and then counts without"), "{next_step}");
}

#[test]
fn the_missing_votes_and_the_votes_to_keep_are_named() {
    let mut ballot =
        v1::Ballot { needed: 3, votes: vec![vote("FR", v1::Choice::Yes), vote("DE", v1::Choice::No)], ..open() };
    assert_eq!(next(&ballot), "2 more yes adopt it; waits for CA, AU; no date is set");
    (ballot.needed, ballot.reverse_silence_until) = (0, at("2027-01-23T10:00:00Z"));
    let next_step = next(&ballot);
    assert!(next_step.contains("on Sat 23 Jan 2027") && next_step.ends_with("1 of 3 so far"), "{next_step}");
    (ballot.early_yes_missing, ballot.unheard) = (2, vec!["AU".into()]);
    let next_step = next(&ballot);
    assert!(
        next_step.contains("or at once with 2 more yes") && next_step.ends_with("not counted as agreeing: AU"),
        "{next_step}"
    );
    ballot.state = v1::BallotState::Rejected.into();
    ballot.outcome = "rejected: all others voted to keep the entry".into();
    assert_eq!(next(&ballot), "nothing: rejected: all others voted to keep the entry");
}
