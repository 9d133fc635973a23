use comity_core::RecordKind;
use comity_core::messages::reason::Reason;
use comity_core::testing::member;

use super::*;
use crate::test_node::{TestNode, approver, operator, person, policy_officer, proposal};

pub(super) fn encode(record: ShownRecord) -> Vec<u8> {
    format!("{record:?}").into_bytes()
}

fn in_words(batch: &FeedBatch) -> Vec<String> {
    let words = batch.changes.iter().map(|change| match change {
        FeedChange::Created(record) => format!("created {}", record.id),
        FeedChange::Changed(record) => format!("changed {}", record.id),
        FeedChange::Gone(id, reason) => format!("{reason:?} {id}"),
    });
    words.collect()
}

/// What the operator is told after a cursor, which then moves on.
async fn news(node: &TestNode, cursor: &mut String) -> Vec<String> {
    let batch = node.record_feed(&operator(), cursor, encode).await.unwrap().batch().await.unwrap();
    assert!(batch.is_current);
    cursor.clone_from(&batch.cursor);
    in_words(&batch)
}

async fn clear_only_senior_for_secrets(node: &TestNode) -> SpiffeId {
    let people = br#"{"default":{"tier":"confidential"},"people":{"senior":{"tier":"secret"}}}"#;
    node.approve(node.policies.request_table_of_people(&policy_officer(), people, None).await.unwrap()).await;
    person("operator", "senior")
}

#[tokio::test]
async fn every_cursor_gives_exactly_the_difference_to_what_it_was_shown() {
    let node = TestNode::new().await;
    let mut cursor = String::new();
    assert!(news(&node, &mut cursor).await.is_empty());
    let mut of_empty = cursor.clone();
    let own = node.draft().await.id;
    let copy = RecordId::new(member("DE"), RecordKind::Proposal, [1; 10]);
    node.receive(copy, Some(&proposal("Theirs").replace("DE", "FR"))).await;
    assert_eq!(news(&node, &mut cursor).await, [format!("created {own}"), format!("created {copy}")]);
    let mut of_both = cursor.clone();
    for n in 0..7 {
        node.edit(own, &proposal(&format!("Text {n}"))).await;
        assert_eq!(news(&node, &mut cursor).await, [format!("changed {own}")]);
    }
    node.receive(copy, None).await;
    assert_eq!(news(&node, &mut cursor).await, [format!("NotStated {copy}")]);
    assert_eq!(news(&node, &mut of_both).await, [format!("NotStated {copy}"), format!("changed {own}")]);
    assert_eq!(news(&node, &mut of_empty).await, [format!("created {own}")]);

    node.records.editor.withdraw_record(&operator(), own, None).await.unwrap();
    assert_eq!(news(&node, &mut cursor).await, [format!("Withdrawn {own}")]);
    node.erase(own).await;
    assert!(news(&node, &mut cursor).await.is_empty());
    assert_eq!(news(&node, &mut of_both).await, [format!("Erased {own}")]);
}

#[tokio::test]
async fn a_hidden_record_moves_no_cursor_and_a_raised_one_goes_without_a_reason() {
    let node = TestNode::new().await;
    let senior = clear_only_senior_for_secrets(&node).await;
    let row = node.draft().await;
    let mut cursor = String::new();
    news(&node, &mut cursor).await;
    let before = cursor.clone();
    let secret = proposal("Hidden").replace("confidential", "secret");
    node.records.editor.create_record(&senior, RecordKind::Proposal, secret.as_bytes(), None).await.unwrap();
    assert!(news(&node, &mut cursor).await.is_empty());
    assert_eq!(cursor, before);

    node.records
        .editor
        .update_record(&senior, row.id, row.version, secret.as_bytes(), crate::IfShared::EndShares)
        .await
        .unwrap();
    node.records.editor.withdraw_record(&senior, row.id, None).await.unwrap();
    assert_eq!(news(&node, &mut cursor).await, [format!("NotStated {}", row.id)]);
}

#[tokio::test]
async fn another_caller_a_restore_and_another_clearance_start_again() {
    let node = TestNode::new().await;
    let mut open = node.record_feed(&operator(), "", encode).await.unwrap();
    let cursor = open.batch().await.unwrap().cursor;
    assert_eq!(node.record_feed(&approver(), &cursor, encode).await.unwrap_err().reason(), Reason::StartAgain);
    let restored = Mirror::at(&node.records.reader, &operator(), "another log".to_owned(), &cursor).await;
    assert_eq!(restored.err().unwrap().reason(), Reason::StartAgain);
    clear_only_senior_for_secrets(&node).await;
    assert_eq!(node.record_feed(&operator(), &cursor, encode).await.unwrap_err().reason(), Reason::StartAgain);
    assert_eq!(open.wait().await.unwrap_err().reason(), Reason::StartAgain);
}

#[tokio::test]
async fn a_slow_follower_does_not_get_what_was_withdrawn_meanwhile() {
    let node = TestNode::new().await;
    let first = node.draft().await.id;
    let mut feed = node.record_feed(&operator(), "", encode).await.unwrap();
    node.records.editor.withdraw_record(&operator(), first, None).await.unwrap();
    assert!(feed.batch().await.unwrap().changes.is_empty());
    let second = node.draft().await.id;
    assert_eq!(in_words(&feed.wait().await.unwrap().unwrap()), [format!("created {second}")]);
}
