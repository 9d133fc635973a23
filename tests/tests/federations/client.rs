//! The client as a library for other programs: contexts, a connection, typed answers, and refusals with their reasons.

use comity_client::answer::{Ballot, BallotFilter, BallotState, Policy, WrongBallot};
use comity_client::{
    CallError, CallSettings, Context, ContextsFile, Freshness, Node, NotConnected, StatusCode, Unreachable,
    UnreachableCause,
};
use comity_core::Role::Operator;
use comity_core::list::{BallotId, BallotOutcome, Choice};
use comity_core::messages::reason::Reason;

use crate::support::{PATIENCE, Setup};

fn context(setup: &Setup, member: &str) -> Context {
    let contexts = ContextsFile::read(&setup.federation.contexts()).unwrap();
    contexts.choose(Some(&setup.context(member, Operator))).unwrap().1
}

async fn connect(context: &Context) -> Result<Node, NotConnected> {
    Node::connect(
        context,
        CallSettings { timeout: PATIENCE, stale_ok: false, long_calls_ok: false },
        Freshness::default(),
    )
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_program_reads_a_ballot_that_matches_its_id() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let proposal = setup.draft("FR", &[]).await;
    let id = setup.table("FR", &proposal).await;
    setup.vote("FR", &id).await;
    setup.ballot("DE", &id, |ballot| ballot["votes"].as_array().is_some_and(|votes| votes.len() == 1)).await;

    let node = connect(&context(&setup, "DE")).await.unwrap();
    assert_eq!((node.member().as_str(), node.caller().name()), ("DE", "desk-1"));
    let id: BallotId = id.parse().unwrap();
    let ballot = Ballot::get(&node, id).await.unwrap();
    assert_eq!((ballot.id, ballot.state, ballot.count(Choice::Yes)), (id, BallotState::Open, 1));
    assert_eq!(ballot.silent().collect::<Vec<_>>(), [node.member()]);
    let tabled = ballot.tabled(&node).unwrap();
    assert!(ballot.table_time.is_some() && tabled.proposal().is_some_and(|found| found.to_string() == proposal));

    let mut other_proposer = ballot.clone();
    other_proposer.proposer = node.member();
    assert!(matches!(other_proposer.tabled(&node), Err(WrongBallot::OtherThing { .. })));
    let mut other_id = ballot;
    other_id.id = "0".repeat(64).parse().unwrap();
    assert!(matches!(other_id.tabled(&node), Err(WrongBallot::Tabled(_))));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_program_finds_the_ballot_on_a_proposal_and_reads_its_outcome_as_a_code() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let proposal = setup.draft("FR", &[]).await;
    let id = setup.table("FR", &proposal).await;
    setup.vote("FR", &id).await;
    setup.vote("DE", &id).await;
    setup.ballot("DE", &id, |ballot| ballot["state"] == "adopted").await;

    let node = connect(&context(&setup, "DE")).await.unwrap();
    let on = |proposal: &str| BallotFilter { proposals: vec![proposal.parse().unwrap()], ..BallotFilter::default() };
    let (ballots, _) = Ballot::list(&node, &on(&proposal), 10).await.unwrap();
    let [adopted] = ballots.as_slice() else { panic!("expected one ballot: {ballots:?}") };
    let entry = adopted.entry.clone().unwrap();
    assert_eq!(adopted.outcome.clone().unwrap().code, Some(BallotOutcome::AdoptedAs { entry }));

    let not_tabled = setup.draft("FR", &[]).await;
    assert!(Ballot::list(&node, &on(&not_tabled), 10).await.unwrap().0.is_empty());
}

#[tokio::test(flavor = "multi_thread")]
async fn a_program_can_distinguish_a_refusal_from_an_unreachable_node() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let french = context(&setup, "FR");
    let node = connect(&french).await.unwrap();
    let error = Policy::in_force(&node).await.unwrap_err();
    let CallError::Refused(refusal) = error else { panic!("not a refusal: {error}") };
    assert_eq!((refusal.code, refusal.reason), (StatusCode::PermissionDenied, Some(Reason::RoleNotAllowed)));

    // This is another member's port. Its node is not accepted as the member's own.
    let elsewhere = Context { endpoint: context(&setup, "DE").endpoint, ..french.clone() };
    let Err(NotConnected::Unreachable(Unreachable { cause, .. })) = connect(&elsewhere).await else {
        panic!("DE's node was taken for FR's")
    };
    assert_eq!(cause, UnreachableCause::Untrusted);

    let nowhere = Context { endpoint: "no address".into(), ..french };
    assert!(matches!(connect(&nowhere).await, Err(NotConnected::Endpoint { .. })));
}
