use comity_core::RecordId;
use comity_core::canonical::Hex32;
use comity_core::list::Choice;
use comity_core::testing::{command_id, member};

use super::*;
use crate::test_node::{TestNode, approver, operator, person};

/// Asks that a new draft be shared with DE. Returns the record and the id of the approval.
async fn waiting_share(node: &TestNode) -> (RecordId, String) {
    let record = node.draft().await.id;
    let asked = node.records.ask_share(&operator(), vec![(record, None)], vec![member("DE")], None).await.unwrap();
    (record, node.approvals.ask(asked).await.unwrap().approval.id)
}

#[tokio::test]
async fn nobody_approves_their_own_request_even_in_another_role() {
    let node = TestNode::new().await;
    let (record, id) = waiting_share(&node).await;
    let author = person("approver", operator().name());
    let refused = node.approvals.decide(&author, &id, Decided::Yes(None)).await;
    assert!(matches!(refused, Err(AppError::Forbidden { reason: "SAME_PERSON", .. })), "{refused:?}");
    assert!(node.stored(record).await.shares.is_empty());

    let done = node.approvals.decide(&approver(), &id, Decided::Yes(None)).await.unwrap();
    assert_eq!(done.approval.state, ApprovalState::Done);
    assert!(node.stored(record).await.shares.contains_key(&member("DE")));
}

#[tokio::test]
async fn a_refused_request_cannot_be_approved_later() {
    let node = TestNode::new().await;
    let (record, id) = waiting_share(&node).await;
    node.approvals.decide(&approver(), &id, Decided::No("too early".to_owned())).await.unwrap();
    let late = node.approvals.decide(&person("approver", "desk-3"), &id, Decided::Yes(None)).await;
    assert!(matches!(late, Err(AppError::Conflict { reason: "APPROVAL_DECIDED", .. })), "{late:?}");
    assert!(node.stored(record).await.shares.is_empty());
}

#[tokio::test]
async fn only_the_author_withdraws_a_request() {
    let node = TestNode::new().await;
    let (_, id) = waiting_share(&node).await;
    let refused = node.approvals.withdraw(&person("operator", "desk-3"), &id).await;
    assert!(matches!(refused, Err(AppError::Forbidden { reason: "NOT_THE_AUTHOR", .. })), "{refused:?}");
    let withdrawn = node.approvals.withdraw(&operator(), &id).await.unwrap();
    assert_eq!(withdrawn.approval.state, ApprovalState::Refused);
}

#[test]
fn only_a_refused_vote_is_explained_as_one_that_does_not_count() {
    let (ballot, command_id) = (Hex32([1; 32]), command_id(1));
    let refused = || AppError::Refused(Refusal::NothingToReplace(command_id));
    let vote = CommandAction::Vote { ballot, choice: Choice::Yes, reason: None, replaces: None, command_id };
    let explained = explain_lost_vote(&vote.into(), refused());
    assert!(matches!(explained, AppError::Precondition { reason: "NOTHING_TO_REPLACE", .. }), "{explained:?}");
    assert!(explained.to_string().starts_with("the vote does not count"), "{explained}");
    let other = explain_lost_vote(&CommandAction::LiftHold { ballot, command_id }.into(), refused());
    assert!(matches!(other, AppError::Refused(_)), "{other:?}");
}
