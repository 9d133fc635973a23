use comity_core::values::code::Code as _;
use v1::BallotState::{Adopted, Open, Rejected, Withdrawn};

use super::*;
use crate::answer::record::tests::{PROPOSAL, proposal};

const ENTRY: &str = "CW-2026-0001";

fn record(state: RecordState) -> Record {
    Record::read(v1::Record { state: v1::RecordState::from(state).into(), ..proposal() }).unwrap()
}

fn ballot_id(number: u8) -> BallotId {
    format!("{number:064}").parse().unwrap()
}

/// A ballot on the proposal.
fn ballot(number: u8, state: v1::BallotState) -> v1::Ballot {
    v1::Ballot {
        id: ballot_id(number).to_string(),
        proposal: PROPOSAL.to_owned(),
        proposer: "FR".to_owned(),
        state: state.into(),
        kind: "list".to_owned(),
        rule: "quorum(2/3)".to_owned(),
        entry: if state == Adopted { ENTRY.to_owned() } else { String::new() },
        ..Default::default()
    }
}

fn page(ballots: Vec<v1::Ballot>, next_page_token: &str) -> v1::ListBallotsResponse {
    v1::ListBallotsResponse { ballots, next_page_token: next_page_token.to_owned() }
}

/// `ballots` are all that the node has, the newest first.
fn status(state: RecordState, ballots: Vec<v1::Ballot>) -> ProposalStatus {
    let records = [record(state)];
    let mut search = BallotSearch::new(&records, true);
    search.add(page(ballots, "")).unwrap();
    ProposalStatus::derive(&records[0], search.found.get(&records[0].id))
}

#[test]
fn a_proposal_that_is_not_tabled_has_the_state_of_its_record_and_needs_no_call() {
    for (state, expected) in [
        (RecordState::Draft, ProposalStatus::Draft),
        (RecordState::Shared, ProposalStatus::Shared),
        (RecordState::Withdrawn, ProposalStatus::Withdrawn),
        (RecordState::Recalled, ProposalStatus::Recalled),
        (RecordState::Unknown, ProposalStatus::Unknown),
    ] {
        assert_eq!(status(state, vec![ballot(1, Adopted)]), expected);
        assert_eq!(BallotSearch::new(&[record(state)], true).request(), None);
    }
}

#[test]
fn an_own_proposal_and_a_partners_follow_their_ballot() {
    let (id, entry) = (ballot_id(1), ENTRY.parse::<EntryId>().unwrap());
    for state in [RecordState::Tabled, RecordState::Received] {
        assert_eq!(status(state, vec![ballot(1, Open)]), ProposalStatus::Tabled { ballot: id, amends: None });
        assert_eq!(
            status(state, vec![ballot(1, Adopted)]),
            ProposalStatus::Adopted { ballot: id, entry: entry.clone(), is_amendment: false }
        );
        assert_eq!(status(state, vec![ballot(1, Withdrawn)]), ProposalStatus::BallotWithdrawn { ballot: id });
    }
    assert_eq!(status(RecordState::Received, vec![]), ProposalStatus::Received);
    assert_eq!(status(RecordState::Tabled, vec![]), ProposalStatus::NotAdopted);
}

#[test]
fn a_rejected_or_lapsed_proposal_has_the_reason_of_its_ballot() {
    let objected = BallotOutcome::Objected { member: "DE".parse().unwrap() };
    for outcome in [objected, BallotOutcome::RejectedByVotes, BallotOutcome::TooFewPresent] {
        let raw = outcome.to_raw();
        let outcome_code = Some(v1::Code { code: raw.code, arguments: raw.arguments });
        let rejected = v1::Ballot { outcome: outcome.to_string(), outcome_code, ..ballot(1, Rejected) };
        let reason = Coded { english: outcome.to_string(), code: Some(outcome) };
        assert_eq!(
            status(RecordState::Tabled, vec![rejected]),
            ProposalStatus::Rejected { ballot: ballot_id(1), reason }
        );
    }
}

#[test]
fn a_proposal_that_is_tabled_again_follows_its_latest_ballot() {
    let status = status(RecordState::Tabled, vec![ballot(2, Open), ballot(1, Rejected)]);
    assert_eq!(status, ProposalStatus::Tabled { ballot: ballot_id(2), amends: None });
}

#[test]
fn an_amendment_names_its_entry() {
    let amendment = |state| vec![v1::Ballot { kind: "amend".to_owned(), entry: ENTRY.to_owned(), ..ballot(1, state) }];
    let (ballot, entry) = (ballot_id(1), ENTRY.parse::<EntryId>().unwrap());
    let open = ProposalStatus::Tabled { ballot, amends: Some(entry.clone()) };
    assert_eq!(status(RecordState::Tabled, amendment(Open)), open);
    let adopted = ProposalStatus::Adopted { ballot, entry, is_amendment: true };
    assert_eq!(status(RecordState::Tabled, amendment(Adopted)), adopted);
}

#[test]
fn a_recipients_node_is_not_asked_for_ballots() {
    assert_eq!(BallotSearch::new(&[record(RecordState::Received)], false).request(), None);
}

#[test]
fn pages_of_ballots_are_searched_until_all_are_found() {
    let mut search = BallotSearch::new(&[record(RecordState::Tabled)], true);
    assert_eq!(search.request().unwrap().proposals, [PROPOSAL]);
    let other = |proposal: &str| v1::Ballot { proposal: proposal.to_owned(), ..ballot(2, Adopted) };
    search.add(page(vec![other("DE-P-8K3M9QXT2V4N6R7W"), other("")], "7")).unwrap();
    assert_eq!((search.found.len(), search.request().unwrap().page_token.as_str()), (0, "7"));
    search.add(page(vec![ballot(1, Rejected)], "3")).unwrap();
    assert_eq!((search.found.len(), search.request()), (1, None));
}

#[test]
fn four_hundred_proposals_take_two_calls() {
    let numbered = |number: usize| format!("FR-P-{number:016}");
    let records: Vec<Record> = (0..400)
        .map(|number| {
            Record::read(v1::Record { id: numbered(number), state: v1::RecordState::Tabled.into(), ..proposal() })
                .unwrap()
        })
        .collect();
    let mut search = BallotSearch::new(&records, true);
    for (numbers, filtered) in [(0..200, 0), (200..400, 200)] {
        assert_eq!(search.request().unwrap().proposals.len(), filtered);
        let ballots = numbers.map(|number| v1::Ballot { proposal: numbered(number), ..ballot(1, Adopted) });
        search.add(page(ballots.collect(), "more")).unwrap();
    }
    assert_eq!((search.found.len(), search.request()), (400, None));
}
