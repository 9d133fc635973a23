use comity_core::RecordKind;
use comity_core::testing::member;

use crate::error::AppError;
use crate::test_node::{TestNode, operator, proposal};

#[tokio::test]
async fn an_edit_of_an_older_version_is_refused() {
    let (node, author) = (TestNode::new().await, operator());
    let first = node.draft().await;
    let (text, other_text) = (proposal("Second"), proposal("Third"));
    let second = node.records.update_record(&author, first.id, first.version, text.as_bytes()).await.unwrap();
    let refused = node.records.update_record(&author, first.id, first.version, other_text.as_bytes()).await;
    assert!(matches!(refused, Err(AppError::Conflict { reason: "VERSION_CHANGED", .. })), "{refused:?}");
    assert_eq!(node.stored(first.id).await.document, second.row.document);
}

#[tokio::test]
async fn a_request_id_makes_only_one_draft() {
    let (node, author) = (TestNode::new().await, operator());
    let (text, other_text) = (proposal("First"), proposal("Another"));
    let (kind, request) = (RecordKind::Proposal, || Some("request-1".to_owned()));
    let first = node.records.create_record(&author, kind, text.as_bytes(), request()).await.unwrap();
    let again = node.records.create_record(&author, kind, text.as_bytes(), request()).await.unwrap();
    assert_eq!(again.row.id, first.row.id);
    let refused = node.records.create_record(&author, kind, other_text.as_bytes(), request()).await;
    assert!(matches!(refused, Err(AppError::Conflict { reason: "REQUEST_ID_REUSED", .. })), "{refused:?}");
}

#[tokio::test]
async fn a_record_is_shared_only_with_parties_that_its_marking_names() {
    let (node, author) = (TestNode::new().await, operator());
    let text = proposal("For DE").replace(r#"["DE","CA"]"#, r#"["DE"]"#);
    let id = node.records.create_record(&author, RecordKind::Proposal, text.as_bytes(), None).await.unwrap().row.id;
    node.records.ask_share(&author, vec![(id, None)], vec![member("DE")], None).await.unwrap();
    let refused = node.records.ask_share(&author, vec![(id, None)], vec![member("CA")], None).await.unwrap_err();
    assert!(refused.to_string().contains("does not name CA"), "{refused}");
}

#[tokio::test]
async fn grants_and_recalls_cannot_be_drafted() {
    let node = TestNode::new().await;
    for kind in [RecordKind::Grant, RecordKind::Recall] {
        let refused = node.records.create_record(&operator(), kind, b"{}", None).await.unwrap_err();
        assert!(refused.to_string().contains("is made by its own command"), "{refused}");
    }
}
