//! The client as a library for other programs: contexts, a connection, typed answers, and refusals with their reasons.

use comity_client::answer::{Ballot, WrongBallot};
use comity_client::{
    CallError, Calling, Context, ContextsFile, Freshness, Node, NotConnected, Unreachable, UnreachableCause,
};
use comity_core::Role::Operator;
use comity_proto::v1;
use tonic::Code;

use crate::support::{PATIENCE, Setup};

fn context(setup: &Setup, member: &str) -> Context {
    let contexts = ContextsFile::read(&setup.federation.contexts()).unwrap();
    contexts.choose(Some(&setup.context(member, Operator))).unwrap().1
}

async fn connect(context: &Context) -> Result<Node, NotConnected> {
    Node::connect(context, Calling { timeout: PATIENCE, stale_ok: false }, Freshness::default()).await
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
    let request = v1::GetBallotRequest { id: id.clone() };
    let answer = node.ballots().get_ballot(request).await.unwrap().into_inner();
    let (ballot, tabled) = Ballot::read(&node, answer.clone()).unwrap();
    assert_eq!((ballot.id.as_str(), ballot.state.as_str(), ballot.count("yes")), (id.as_str(), "open", 1));
    assert_eq!(ballot.silent().collect::<Vec<_>>(), ["DE"]);
    assert!(ballot.table_time.is_some() && tabled.proposal().is_some_and(|found| found.to_string() == proposal));

    let retold = v1::Ballot { proposer: "DE".into(), ..answer.clone() };
    assert!(matches!(Ballot::read(&node, retold), Err(WrongBallot::OtherThing { .. })));
    let other_id = v1::Ballot { id: "0".repeat(64), ..answer };
    assert!(matches!(Ballot::read(&node, other_id), Err(WrongBallot::Tabled(_))));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_program_can_distinguish_a_refusal_from_an_unreachable_node() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let french = context(&setup, "FR");
    let node = connect(&french).await.unwrap();
    let status = node.audit().list_access_records(v1::ListAccessRecordsRequest::default()).await.unwrap_err();
    let CallError::Refused(refusal) = CallError::from(status) else { panic!("the node was reached") };
    assert_eq!((refusal.code, refusal.reason.as_str()), (Code::PermissionDenied, "ROLE_NOT_ALLOWED"));

    // This is another member's port. Its node is not accepted as the member's own.
    let elsewhere = Context { endpoint: context(&setup, "DE").endpoint, ..french.clone() };
    let Err(NotConnected::Unreachable(Unreachable { cause, .. })) = connect(&elsewhere).await else {
        panic!("DE's node was taken for FR's")
    };
    assert_eq!(cause, UnreachableCause::Untrusted);

    let nowhere = Context { endpoint: "no address".into(), ..french };
    assert!(matches!(connect(&nowhere).await, Err(NotConnected::Endpoint { .. })));
}
