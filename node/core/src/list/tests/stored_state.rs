//! Stored states, and replay protection without old ids.

use super::{de, fr};
use crate::list::state::StatePosition;
use crate::list::{AttestTime, Ballot, Choice, Command, InvalidState, ListState, Refusal, SEGMENT_COMMANDS};
use crate::members::calendar::days_after;
use crate::testing::{Federation, History, Snapshot};
use crate::values::canonical::Hex32;
use crate::values::timestamp::Timestamp;

fn under(version: u32) -> History {
    History::new(Federation::with(4, |document| document.rules_version = version))
}

/// Adds leaves until the segment lacks this many.
pub(super) fn fill(state: &mut ListState, lacking: u64) {
    while !(state.commands.size() + lacking).is_multiple_of(SEGMENT_COMMANDS) {
        state.commands.append(Hex32([7; 32]));
    }
}

/// All nodes attest a time, and that they support version 3 of the rules.
fn attest(history: &mut History, time: Timestamp) {
    for member in history.federation.voters() {
        let serial = history.serial();
        let Command::AttestTime(newest) = history.federation.attest_command(member, time, serial) else { panic!() };
        let attestation = history.federation.sign(&Command::AttestTime(AttestTime { supports: 3, ..newest }), None);
        history.accept(&attestation);
    }
}

fn pass(history: &mut History, days: u32) {
    attest(history, days_after(history.state.list_time(), days));
}

/// The state after any history reads back whole. Under version 3, no command of that history takes effect again after the ids of all are
/// as old as they can be.
pub(super) fn check_restored(history: &History) {
    let mut state = history.state.clone();
    fill(&mut state, 0);
    let bytes = state.to_state_bytes().unwrap();
    let mut restored = ListState::from_state_bytes(&bytes, state.genesis()).unwrap();
    assert!(restored.to_state_bytes().unwrap() == bytes);
    assert_eq!((&restored.matters, &restored.open_amendments), (&state.matters, &state.open_amendments));
    assert!(restored.roster.voters_history().eq(state.roster.voters_history()));
    assert!(restored.roster.keyring.node_keys_of(fr()).eq(state.roster.keyring.node_keys_of(fr())));
    let mut with_index = restored.clone();
    with_index.recall_ids(state.ids_below(u64::MAX));
    assert_eq!(Snapshot::from(&with_index), Snapshot::from(&state));

    restored.rules_version = 3;
    restored.list_time = days_after(restored.list_time, 366);
    restored.ids.forget(restored.list_time, |id| restored.ballots.get(&id).is_some_and(Ballot::is_open));
    for submission in &history.accepted {
        assert!(restored.apply(submission).ok().is_none_or(|accepted| accepted.repeated));
    }
}

#[test]
fn the_digest_of_a_state_is_the_same_in_every_version() {
    let mut history = under(3);
    history.list(fr());
    let open = history.table(de());
    history.vote(fr(), open, Choice::No);
    pass(&mut history, 1);
    assert_eq!(history.state.to_state_bytes(), None);
    fill(&mut history.state, 0);
    let digest = Hex32(crate::sha256(&history.state.to_state_bytes().unwrap()));
    assert_eq!(digest.to_string(), "45a0accddaa47d1487a416cf132f07e7777b252fcf67be06bc48b5cfe306b8b6");
}

#[test]
fn the_example_of_the_manual_has_the_bytes_of_a_state() {
    let mut history = History::new(Federation::with(1, |document| document.rules_version = 4));
    history.list(fr());
    let mut state = history.state;
    fill(&mut state, 0);
    state.last_state = Some(StatePosition { commands: SEGMENT_COMMANDS, list_time: state.list_time });
    let bytes = String::from_utf8(state.to_state_bytes().unwrap()).unwrap();
    let (_, section) =
        include_str!("../../../../../docs/spec/proof.md").split_once("### The bytes of a state").unwrap();
    let (described, example) = section.split_once("```text\n").unwrap();
    assert_eq!(example.split("```").next().unwrap().replace('\n', ""), bytes);
    assert!(described.contains(&Hex32(crate::sha256(bytes.as_bytes())).to_string()));
}

#[test]
fn a_state_does_not_depend_on_which_ids_are_in_an_index() {
    let mut history = under(2);
    history.list(fr());
    pass(&mut history, 40);
    fill(&mut history.state, 0);
    let mut indexed = history.state.clone();
    let index = indexed.ids_below(u64::MAX);
    indexed.drop_ids_below(u64::MAX);
    assert_eq!(indexed.to_state_bytes(), history.state.to_state_bytes());

    let vote = &history.accepted[1];
    assert!(matches!(indexed.apply(vote), Err(Refusal::BallotClosed { .. })));
    indexed.recall_ids(index);
    assert!(indexed.apply(vote).unwrap().repeated);
}

#[test]
fn a_cut_or_foreign_state_is_refused() {
    let state = under(3).state;
    let bytes = state.to_state_bytes().unwrap();
    let cut = ListState::from_state_bytes(&bytes[..bytes.len() - 1], state.genesis());
    assert!(matches!(cut, Err(InvalidState::Json(_))));
    let foreign = ListState::from_state_bytes(&bytes, under(2).state.genesis());
    assert!(matches!(foreign, Err(InvalidState::OtherFederation { .. })));
}

#[test]
fn a_state_is_due_at_the_end_of_a_segment_at_most_once_an_hour() {
    let mut history = under(1);
    let mut due = Vec::new();
    for minutes in [1, 30, 30, 59] {
        fill(&mut history.state, 4);
        assert!(!history.state.is_state_due());
        let time = Timestamp::from_micros(history.state.list_time().as_micros() + minutes * 60_000_000).unwrap();
        attest(&mut history, time);
        due.push(history.state.is_state_due());
    }
    assert_eq!(due, [true, false, true, false]);
}

#[test]
fn idle_time_adds_no_ids_under_version_three() {
    let known = |version, days| {
        let mut history = under(version);
        (0..days).for_each(|_| pass(&mut history, 1));
        history.snapshot().accepted_ids.len()
    };
    assert_eq!((known(3, 3), known(3, 40), known(2, 40)), (8, 8, 160));
}

#[test]
fn an_old_attestation_is_refused_only_under_version_three() {
    for version in [2, 3] {
        let mut history = under(version);
        pass(&mut history, 1);
        pass(&mut history, 2);
        // As after a suspension, which forgets the member's last attestation.
        history.state.attested.clear();
        let again = history.state.apply(&history.accepted[0]);
        match version {
            2 => assert!(again.unwrap().repeated),
            _ => assert!(matches!(again, Err(Refusal::AttestationExpired { .. }))),
        }
    }
}

#[test]
fn a_vote_is_remembered_as_long_as_its_ballot_is_open() {
    let mut history = under(3);
    let ballot = history.table(fr());
    history.vote(de(), ballot, Choice::Yes);
    let (tabling, vote) = (history.accepted[0].clone(), history.accepted[1].clone());
    pass(&mut history, 100);
    assert!(history.accept(&vote).repeated);
    assert_eq!(history.refuse(&tabling), Refusal::AlreadyTabled(ballot));
    let serial = history.serial();
    let withdrawal = history.federation.sign(&history.federation.withdraw_command(fr(), ballot, serial), None);
    history.accept(&withdrawal);
    pass(&mut history, 31);
    assert!(matches!(history.refuse(&vote), Refusal::BallotClosed { .. }));
    assert_eq!(history.refuse(&tabling), Refusal::TextReused);
}
