//! A request beside a waiting one with the same key.

use comity_core::approvals::action::CommandAction;
use comity_core::list::{BallotId, Choice};
use comity_core::messages::reason::Reason;
use comity_core::{RecordId, SpiffeId};
use serde_json::json;

use super::rows::{self, Row, Scene};
use super::table;
use crate::action::ApprovalRequest;
use crate::approvals::view::BatchDecision;
use crate::ballots::batches::batch_requests::ProposalToTable;
use crate::error::AppError;
use crate::fresh;
use crate::test_node::{TestNode, approver, operator, person, policy_officer, proposal};

async fn request(node: &TestNode, asked: Result<ApprovalRequest, AppError>) -> Result<String, AppError> {
    let asked = asked?;
    Ok(node.approvals.request_by(&asked.author.clone().into(), asked).await?.approval.id)
}

async fn request_vote(node: &TestNode, ballot: BallotId, choice: Choice) -> Result<String, AppError> {
    request(node, node.ballots.requests.request_vote(&operator(), &ballot.to_string(), choice, None, false).await).await
}

async fn request_tabling(node: &TestNode, author: &SpiffeId, record: RecordId) -> Result<String, AppError> {
    request(node, node.ballots.requests.request_tabling(author, record, None, None).await).await
}

/// The request that is in the way.
fn blocker(refused: Result<String, AppError>) -> String {
    match refused {
        Err(AppError::OtherApproval { reason: Reason::RequestWaits, approval, .. }) => approval,
        other => panic!("{other:?}"),
    }
}

#[tokio::test]
async fn the_opposite_vote_is_refused_until_the_first_is_withdrawn() {
    let node = table::node().await;
    let ballot = Scene::of(&node, Row::Vote).await.ballot.unwrap();
    let yes = request_vote(&node, ballot, Choice::Yes).await.unwrap();
    assert_eq!(blocker(request_vote(&node, ballot, Choice::No).await), yes);
    node.approvals.withdraw(&operator(), &yes).await.unwrap();
    request_vote(&node, ballot, Choice::No).await.unwrap();
}

#[tokio::test]
async fn of_two_requests_at_the_same_moment_only_one_waits() {
    let node = table::node().await;
    let ballot = Scene::of(&node, Row::Vote).await.ballot.unwrap();
    let (yes, no) = tokio::join!(request_vote(&node, ballot, Choice::Yes), request_vote(&node, ballot, Choice::No));
    assert_ne!(yes.is_ok(), no.is_ok());
}

#[tokio::test]
async fn a_waiting_vote_blocks_no_hold_and_no_objection() {
    let node = table::node().await;
    let ballot = Scene::of(&node, Row::Vote).await.ballot.unwrap();
    request_vote(&node, ballot, Choice::Yes).await.unwrap();
    let hold = CommandAction::Hold { ballot, reason: "Why.".into(), command_id: fresh::command_id().unwrap() };
    let objection = CommandAction::Object { ballot, reason: "Why.".into(), command_id: fresh::command_id().unwrap() };
    for command in [hold, objection] {
        request(&node, Ok(ApprovalRequest::new(&operator(), command, String::new(), None))).await.unwrap();
    }
}

#[tokio::test]
async fn a_lapsed_request_blocks_nothing() {
    let node = table::node().await;
    let record = node.draft().await.id;
    request_tabling(&node, &operator(), record).await.unwrap();
    node.edit(record, &proposal("Another title")).await;
    request_tabling(&node, &operator(), record).await.unwrap();
}

#[tokio::test]
async fn a_batch_leaves_out_what_waits_and_its_items_block_a_single_request() {
    let node = table::node().await;
    let waiting = rows::draft(&node).await;
    let free = rows::draft(&node).await;
    let single = request_tabling(&node, &operator(), waiting).await.unwrap();

    let proposals = [waiting, free].map(|id| ProposalToTable { id, expected: None, amends: None });
    let asked = node.ballots.batches.request_tablings(&operator(), proposals.into()).await.unwrap();
    let (batch, left_out) = node.approvals.set_once(&operator().into(), None, asked).await.unwrap();
    let batch = batch.unwrap();
    assert_eq!(batch.action.records(), [free]);
    assert_eq!(left_out.iter().map(|left| left.id.clone()).collect::<Vec<_>>(), [waiting.to_string()]);
    assert!(format!("{left_out:?}").contains(&single), "{left_out:?}");
    assert_eq!(blocker(request_tabling(&node, &operator(), free).await), batch.approval.id);
}

#[tokio::test]
async fn a_hidden_request_blocks_nothing_and_lapses_when_the_other_is_carried_out() {
    let node = table::node().await;
    let people = json!({"default": {"tier": "secret"}, "people": {"trainee": {"tier": "confidential"}}}).to_string();
    node.approve(node.policies.request_table_of_people(&policy_officer(), people.as_bytes(), None).await.unwrap())
        .await;
    let open = rows::draft(&node).await;
    let secret = node.draft().await.id;
    node.edit(secret, &proposal("A title").replace("confidential", "secret")).await;
    let proposals = [open, secret].map(|id| ProposalToTable { id, expected: None, amends: None });
    let batch = node.ballots.batches.request_tablings(&operator(), proposals.into()).await.unwrap().asked.unwrap();
    let batch = request(&node, Ok(batch)).await.unwrap();

    let single = request_tabling(&node, &person("operator", "trainee"), open).await.unwrap();
    node.approve_with(&batch, BatchDecision::default()).await.unwrap();
    assert!(node.approvals.approval(&approver(), &single).await.unwrap().lapse.is_some());
}
