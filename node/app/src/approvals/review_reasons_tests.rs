use comity_core::RecordId;
use comity_core::personal_data::holdings::Place;
use comity_names::NameSearch;
use serde_json::json;

use super::*;
use crate::approvals::link_tests::table;
use crate::approvals::view::{ApproverDecision, BatchDecision};
use crate::test_node::{TestNode, approver, operator, person, policy_officer, proposal};

const REASONS: &str = "The witness Quenzal Orrim has confirmed it.";

async fn listed(node: &TestNode, name: &str) -> EntryId {
    let text = proposal(name).replace("DOE, Ada", name);
    let draft =
        node.records.editor.create_record(&operator(), RecordKind::Proposal, text.as_bytes(), None).await.unwrap();
    table(node, draft.id, None).await
}

async fn evidence(node: &TestNode, entry: &EntryId, marking: serde_json::Value) -> RecordId {
    let document = json!({"marking": marking, "title": "A tape", "material": "audio", "links": [entry]}).to_string();
    node.records.editor.create_record(&operator(), RecordKind::Evidence, document.as_bytes(), None).await.unwrap().id
}

fn given(tier: Tier) -> Option<NewReviewReasons> {
    Some(NewReviewReasons { text: REASONS.to_owned(), tier, compartments: BTreeSet::new() })
}

/// Requests a review with reasons, and returns the id of the approval.
async fn ask(node: &TestNode, author: &SpiffeId, entry: &EntryId, tier: Tier) -> Result<String, AppError> {
    let asked = node.ballots.requests.request_review(author, entry.clone()).await?;
    Ok(node.approvals.ask(node.approvals.with_reasons(asked, given(tier)).await?).await?.approval.id)
}

async fn found_by_search(node: &TestNode, reader: &SpiffeId) -> Vec<(Place, String)> {
    let holdings = node.holdings(reader, NameSearch::new("Quenzal Orrim").unwrap()).await.unwrap();
    holdings.found.into_iter().map(|holding| (holding.place, holding.id)).collect()
}

#[tokio::test]
async fn reasons_are_marked_at_least_like_the_evidence_and_hidden_from_those_not_cleared() {
    let node = TestNode::with_rules(3).await;
    let low = person("operator", "low");
    let people = json!({
        "default": {"tier": "secret", "compartments": ["AMBER"]}, "people": {"low": {"tier": "secret"}},
    });
    node.approve(
        node.policies.request_table_of_people(&policy_officer(), people.to_string().as_bytes(), None).await.unwrap(),
    )
    .await;
    let entry = listed(&node, "ORLOVAN, Ivo").await;
    let open = evidence(&node, &entry, json!({"tier": "restricted"})).await;
    let secret = evidence(&node, &entry, json!({"tier": "secret", "compartments": ["AMBER"]})).await;

    assert!(matches!(ask(&node, &operator(), &entry, Tier::Confidential).await, Err(AppError::Invalid(_))));
    let id = ask(&node, &operator(), &entry, Tier::Secret).await.unwrap();
    let read = node.approvals.reasons_of_review(&approver(), &id).await.unwrap().unwrap();
    assert_eq!(read.reasons.text, REASONS);
    assert_eq!(read.reasons.marking.compartments.len(), 1);
    assert_eq!(read.reasons.entries[&entry].evidence, [open, secret].into());
    assert_eq!(found_by_search(&node, &operator()).await, [(Place::Approval, id.clone())]);
    assert!(node.approvals.reasons_of_entry(&operator(), &entry).await.unwrap().is_empty(), "it is not approved yet");
    node.approvals.decide(&approver(), &id, ApproverDecision::Yes(None)).await.unwrap();
    assert_eq!(node.approvals.reasons_of_entry(&operator(), &entry).await.unwrap().len(), 1);

    assert!(node.approvals.reasons_of_review(&low, &id).await.unwrap().is_none());
    assert!(node.approvals.reasons_of_entry(&low, &entry).await.unwrap().is_empty());
    assert_eq!(found_by_search(&node, &low).await, []);
    assert!(matches!(
        node.approvals.request_erasure_of_reasons(&low, &id, "Wrong.".into()).await,
        Err(AppError::NotFound(_))
    ));
    // Hidden evidence neither raises the least tier, nor is it named.
    let own = ask(&node, &low, &entry, Tier::Restricted).await.unwrap();
    let read = node.approvals.reasons_of_review(&operator(), &own).await.unwrap().unwrap();
    assert_eq!(read.reasons.entries[&entry].evidence, [open].into());

    let named = node.approvals.request_erasure_of_reasons(&operator(), &id, "Ivo Orlovan has asked.".into()).await;
    assert!(matches!(named, Err(AppError::Invalid(_))));
    let erasure = node.approvals.request_erasure_of_reasons(&operator(), &id, "Wrong.".into()).await.unwrap();
    let erasure = node.approvals.ask(erasure).await.unwrap().approval.id;
    assert!(matches!(node.approvals.approval(&low, &erasure).await, Err(AppError::NotFound(_))));
    node.approvals.decide(&approver(), &erasure, ApproverDecision::Yes(None)).await.unwrap();
    assert_eq!(found_by_search(&node, &operator()).await, [(Place::Approval, own)]);
    assert!(node.approvals.reasons_of_entry(&operator(), &entry).await.unwrap().is_empty());
}

#[tokio::test]
async fn a_batch_has_one_text_which_is_in_the_history_of_each_entry_that_was_not_struck() {
    let node = TestNode::with_rules(3).await;
    let kept = listed(&node, "Orlo").await;
    let struck = listed(&node, "Vek").await;
    let asked = node
        .ballots
        .batches
        .request_reviews(&operator(), vec![kept.clone(), struck.clone()])
        .await
        .unwrap()
        .asked
        .unwrap();
    let action = asked.action.clone();
    let asked = node.approvals.with_reasons(asked, given(Tier::Official)).await.unwrap();
    let view = node.approvals.ask(asked).await.unwrap();
    assert_eq!(view.action, action);
    node.approve_with(&view.approval.id, BatchDecision { struck: [2].into(), ..BatchDecision::default() })
        .await
        .unwrap();

    let history = node.approvals.reasons_of_entry(&operator(), &kept).await.unwrap();
    assert_eq!(Vec::from_iter(history[0].reasons.entries.keys()), [&kept]);
    assert!(history[0].replaced.is_empty());
    assert!(node.approvals.reasons_of_entry(&operator(), &struck).await.unwrap().is_empty());

    table(&node, node.draft().await.id, Some(kept.clone())).await;
    assert_eq!(node.approvals.reasons_of_entry(&operator(), &kept).await.unwrap()[0].replaced, [kept].into());
}
