use comity_core::Tier;
use comity_core::sharing::recall::Answer;
use comity_core::testing::{member, proposal_id};
use comity_store::audit::access_log::AccessFilter;
use comity_store::recalls::PartyAnswer;
use comity_testkit::wait_until;

use super::*;
use crate::test_node::{TestNode, operator};

#[test]
fn a_party_is_unreachable_only_if_it_has_not_fetched_the_recall_in_time() {
    let at = |seconds: i64| Timestamp::from_micros(seconds * 1_000_000).unwrap();
    let party =
        |code, fetched, answer| PartyAnswer { party: member(code), fetched, answer, envelope: None, answered: None };
    let recall = StoredRecall {
        recall: RecordId::new(member("FR"), RecordKind::Recall, [7; 10]),
        record: proposal_id(member("FR"), 1),
        reason: "a mistake".to_owned(),
        marking: Marking::originator_only(Tier::Secret),
        author: "spiffe://fr.comity.example/operator/desk-1".parse().unwrap(),
        started: at(100),
        parties: vec![
            party("DE", None, None),
            party("CA", Some(at(101)), None),
            party("AU", Some(at(101)), Some(Answer::Retained)),
        ],
    };
    let view = RecallView { marking: recall.marking.clone(), recall, answers: Vec::new(), dossiers: Vec::new() };
    let after = |seconds: i64| [0, 1, 2].map(|party| view.standing(party, at(100 + seconds)));
    assert_eq!(after(UNREACHABLE_AFTER_SECONDS - 1), ["not_reached_yet", "told", "retained"]);
    assert_eq!(after(UNREACHABLE_AFTER_SECONDS), ["unreachable", "told", "retained"]);
}

/// A node that has carried out a recall by DE, and has not answered it.
async fn node_with_a_recall() -> (TestNode, RecordId) {
    let (node, de) = (TestNode::new().await, member("DE"));
    let recall = RecordId::new(de, RecordKind::Recall, [7; 10]);
    node.recalls.answer(de, recall, proposal_id(de, 1), vec![1], None).await.unwrap();
    (node, recall)
}

async fn listed(node: &TestNode) -> Vec<&'static str> {
    node.recalls.recalls_received(&operator(), None, 10).await.unwrap().iter().map(ReceivedRecall::standing).collect()
}

/// What the access log says about DE, oldest first.
async fn recorded(node: &TestNode) -> Vec<String> {
    let filter = AccessFilter { member: Some(member("DE")), ..AccessFilter::default() };
    let (found, _) = node.access_log.access_records(&filter, None, 10).await.unwrap();
    found.into_iter().rev().flat_map(|(_, record)| record.touched).filter_map(|touched| touched.view).collect()
}

#[tokio::test]
async fn a_deletion_is_listed_and_recorded_before_it_is_answered() {
    let (node, _) = node_with_a_recall().await;
    assert_eq!(listed(&node).await, ["deleted"]);
    assert_eq!(recorded(&node).await, ["deleted"]);
    assert_eq!(node.recalls.answers_due(member("DE")).await.unwrap(), []);
    wait_until("no reader", async || node.recalls.answer_destroyed().await.unwrap()).await;
    assert_eq!(listed(&node).await, ["destroyed"]);
    assert_eq!(recorded(&node).await, ["deleted", "destroyed"]);
}

#[tokio::test]
async fn cannot_comply_takes_the_place_of_an_answer_that_is_not_signed_yet() {
    let (node, recall) = node_with_a_recall().await;
    answer_cannot_comply(&node, recall).await;
    wait_until("no reader", async || node.recalls.answer_destroyed().await.unwrap()).await;
    let due = node.recalls.answers_due(member("DE")).await.unwrap();
    assert_eq!(due.iter().map(ReceivedRecall::standing).collect::<Vec<_>>(), ["cannot_comply"]);
}

async fn answer_cannot_comply(node: &TestNode, recall: RecordId) {
    let because = Some("A court has a printout.".to_owned());
    node.approve(node.recalls.request_cannot_comply_answer(&operator(), recall, because).await.unwrap()).await;
}

#[tokio::test]
async fn only_cannot_comply_is_replaced_by_destroyed() {
    let (node, recall) = node_with_a_recall().await;
    let refused = node.recalls.request_cannot_comply_answer(&operator(), recall, None).await.unwrap_err();
    assert!(refused.to_string().contains("own answer stands"), "{refused}");

    answer_cannot_comply(&node, recall).await;
    node.approve(node.recalls.request_cannot_comply_answer(&operator(), recall, None).await.unwrap()).await;
    wait_until("no reader", async || node.recalls.answer_destroyed().await.unwrap()).await;
    let due = node.recalls.answers_due(member("DE")).await.unwrap();
    assert_eq!(due.iter().map(ReceivedRecall::standing).collect::<Vec<_>>(), ["destroyed"]);
    assert_eq!(answer_statement(&due[0].reply).unwrap().because, None);
}
