mod authors;
mod cases;
mod events;
mod failed_writes;
mod keys;
mod late_commits;
mod refusals_to_delist;
mod rows;
mod second_requests;
mod table;

use comity_core::RecordId;
use comity_core::approvals::action::CommandAction;
use comity_core::approvals::approval::Details;
use comity_core::approvals::outcome::Outcome;
use comity_core::list::{Choice, Refusal};
use comity_core::messages::reason::Reason;
use comity_core::testing::{command_id, member};
use comity_core::values::canonical::{self, Hex32};
use comity_core::values::code::Code as _;
use comity_store::approvals::ApprovalState;

use super::*;
use crate::approvals::view::ApproverDecision;
use crate::test_node::{TestNode, approver, operator, person};

/// Asks that a new draft be shared with DE. Returns the record and the id of the approval.
async fn waiting_share(node: &TestNode) -> (RecordId, String) {
    let record = node.draft().await.id;
    let asked =
        node.records.sharing.request_share(&operator(), vec![(record, None)], vec![member("DE")], None).await.unwrap();
    (record, node.approvals.ask(asked).await.unwrap().approval.id)
}

#[tokio::test]
async fn nobody_approves_their_own_request_even_in_another_role() {
    let node = TestNode::new().await;
    let (record, id) = waiting_share(&node).await;
    let author = person("approver", operator().name());
    let refused = node.approvals.decide(&author, &id, ApproverDecision::Yes(None)).await;
    assert!(matches!(refused, Err(AppError::Forbidden { reason: Reason::SamePerson, .. })), "{refused:?}");
    assert!(node.stored(record).await.shares.is_empty());

    let done = node.approvals.decide(&approver(), &id, ApproverDecision::Yes(None)).await.unwrap();
    assert_eq!(done.approval.state, ApprovalState::Done);
    let outcome = Outcome::from_raw(&done.approval.outcome.unwrap().code.unwrap());
    assert!(
        matches!(outcome, Some(Outcome::Shared { record: Some(shared), count: 1, .. }) if shared == record),
        "{outcome:?}"
    );
    assert!(node.stored(record).await.shares.contains_key(&member("DE")));
}

#[tokio::test]
async fn a_refused_request_cannot_be_approved_later() {
    let node = TestNode::new().await;
    let (record, id) = waiting_share(&node).await;
    node.approvals.decide(&approver(), &id, ApproverDecision::No("too early".to_owned())).await.unwrap();
    let late = node.approvals.decide(&person("approver", "desk-3"), &id, ApproverDecision::Yes(None)).await;
    assert!(matches!(late, Err(AppError::Conflict { reason: Reason::ApprovalDecided, .. })), "{late:?}");
    assert!(node.stored(record).await.shares.is_empty());
}

#[tokio::test]
async fn only_the_author_withdraws_a_request() {
    let node = TestNode::new().await;
    let (_, id) = waiting_share(&node).await;
    let refused = node.approvals.withdraw(&person("operator", "desk-3"), &id).await;
    assert!(matches!(refused, Err(AppError::Forbidden { reason: Reason::NotTheAuthor, .. })), "{refused:?}");
    let withdrawn = node.approvals.withdraw(&operator(), &id).await.unwrap();
    assert_eq!(withdrawn.approval.state, ApprovalState::Refused);
    assert_eq!(withdrawn.approval.outcome.unwrap().code, Some(Outcome::Withdrawn.to_raw()));
}

#[tokio::test]
async fn a_client_reads_the_details_as_the_node_wrote_them() {
    let node = TestNode::new().await;
    let (record, id) = waiting_share(&node).await;
    let waiting = node.approvals.approval(&approver(), &id).await.unwrap();
    let written = node.approvals.approval_details(&approver(), &waiting, 1).await.unwrap();
    let read = Details::from_json(&canonical::to_vec(&written.details)).unwrap();
    assert_eq!(read.etag(), written.etag);
    assert_eq!((read.records[0].id, read.reaches[0].party), (record, member("DE")));
    assert_eq!(read.records[0].own_document(), Some(node.stored(record).await.document));
}

#[test]
fn only_a_refused_vote_is_explained_as_one_that_does_not_count() {
    let (ballot, command_id) = (Hex32([1; 32]), command_id(1));
    let refused = || AppError::Refused(Refusal::NothingToReplace(command_id));
    let vote = CommandAction::Vote { ballot, choice: Choice::Yes, reason: None, replaces: None, command_id };
    let explained = attempt::explain_failure(&vote.into(), refused());
    assert!(matches!(explained, AppError::Precondition { reason: Reason::NothingToReplace, .. }), "{explained:?}");
    assert!(explained.to_string().starts_with("the vote does not count"), "{explained}");
    let other = attempt::explain_failure(&CommandAction::LiftHold { ballot, command_id }.into(), refused());
    assert!(matches!(other, AppError::Refused(_)), "{other:?}");
}
