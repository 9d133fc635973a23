use comity_core::RecordKind;
use comity_core::list::{Choice, Refusal};
use comity_core::messages::reason::Reason;

use crate::approvals::view::ApproverDecision;
use crate::error::AppError;
use crate::test_node::{TestNode, approver, operator, proposal};

#[tokio::test]
async fn a_proposal_is_tabled_once_and_listed_by_an_approved_vote() {
    let (node, author) = (TestNode::new().await, operator());
    let id = node.draft().await.id;
    node.approve(node.ballots.requests.request_tabling(&author, id, None, None).await.unwrap()).await;
    let again = node.ballots.requests.request_tabling(&author, id, None, None).await;
    assert!(matches!(again, Err(AppError::Refused(Refusal::AlreadyTabled(_)))), "{again:?}");

    let ballot = node.records.reader.ballot_of(id).unwrap().to_string();
    let vote = node.ballots.requests.request_vote(&author, &ballot, Choice::Yes, None, false).await.unwrap();
    assert!(node.agreed_list.entries(None, false, 10).await.unwrap().is_empty());
    node.approve(vote).await;
    assert_eq!(node.agreed_list.entries(None, false, 10).await.unwrap().len(), 1);

    let late = node.ballots.requests.request_vote(&author, &ballot, Choice::No, None, true).await;
    assert!(matches!(late, Err(AppError::Refused(Refusal::BallotClosed { .. }))), "{late:?}");
}

#[tokio::test]
async fn a_proposal_that_was_edited_after_the_request_is_not_tabled() {
    let (node, author) = (TestNode::new().await, operator());
    let draft = node.draft().await;
    let asked = node.ballots.requests.request_tabling(&author, draft.id, None, None).await.unwrap();
    let approval = node.approvals.ask(asked).await.unwrap().approval.id;
    node.records
        .editor
        .update_record(&author, draft.id, draft.version, proposal("Edited").as_bytes(), crate::IfShared::EndShares)
        .await
        .unwrap();
    let refused = node.approvals.decide(&approver(), &approval, ApproverDecision::Yes(None)).await;
    assert!(matches!(refused, Err(AppError::Conflict { reason: Reason::VersionChanged, .. })), "{refused:?}");
    assert!(node.ballots.reader.ballots(false, None, 10).await.unwrap().is_empty());
}

#[tokio::test]
async fn a_proposal_without_a_chemical_weapons_case_cannot_be_tabled() {
    let (node, author) = (TestNode::new().await, operator());
    let text = proposal("No case").replace(r#","involvement":["uses"]"#, "");
    let id = node.records.editor.create_record(&author, RecordKind::Proposal, text.as_bytes(), None).await.unwrap().id;
    let refused = node.ballots.requests.request_tabling(&author, id, None, None).await.unwrap_err();
    assert!(refused.to_string().contains("no chemical-weapons case"), "{refused}");
}
