use comity_core::messages::reason::Reason;
use comity_core::records::document::{Document, GrantDecision, IntendedUse};
use comity_core::testing::member;
use comity_core::{RecordId, RecordKind, Timestamp};

use crate::action::ApprovalRequest;
use crate::approvals::view::{ApproverDecision, BatchDecision};
use crate::error::AppError;
use crate::onward::NewGrant;
use crate::test_node::{TestNode, approver, operator, policy, policy_officer, proposal};

#[tokio::test]
async fn an_edit_of_an_older_version_is_refused() {
    let (node, author) = (TestNode::new().await, operator());
    let first = node.draft().await;
    let (text, other_text) = (proposal("Second"), proposal("Third"));
    let second = node
        .records
        .editor
        .update_record(&author, first.id, first.version, text.as_bytes(), crate::IfShared::EndShares)
        .await
        .unwrap();
    let refused = node
        .records
        .editor
        .update_record(&author, first.id, first.version, other_text.as_bytes(), crate::IfShared::EndShares)
        .await;
    assert!(matches!(refused, Err(AppError::Conflict { reason: Reason::VersionChanged, .. })), "{refused:?}");
    assert_eq!(node.stored(first.id).await.document.to_json(), second.document_json().unwrap());
}

#[tokio::test]
async fn a_request_id_makes_only_one_draft() {
    let (node, author) = (TestNode::new().await, operator());
    let (text, other_text) = (proposal("First"), proposal("Another"));
    let (kind, request) = (RecordKind::Proposal, || Some("request-1".to_owned()));
    let first = node.records.editor.create_record(&author, kind, text.as_bytes(), request()).await.unwrap();
    let again = node.records.editor.create_record(&author, kind, text.as_bytes(), request()).await.unwrap();
    assert_eq!(again.id, first.id);
    let refused = node.records.editor.create_record(&author, kind, other_text.as_bytes(), request()).await;
    assert!(matches!(refused, Err(AppError::Conflict { reason: Reason::RequestIdReused, .. })), "{refused:?}");
}

#[tokio::test]
async fn a_record_is_shared_only_with_parties_that_its_marking_names() {
    let (node, author) = (TestNode::new().await, operator());
    let text = proposal("For DE").replace(r#"["DE","CA"]"#, r#"["DE"]"#);
    let id = node.records.editor.create_record(&author, RecordKind::Proposal, text.as_bytes(), None).await.unwrap().id;
    node.records.sharing.request_share(&author, vec![(id, None)], vec![member("DE")], None).await.unwrap();
    let refused =
        node.records.sharing.request_share(&author, vec![(id, None)], vec![member("CA")], None).await.unwrap_err();
    assert!(refused.to_string().contains("does not name CA"), "{refused}");
}

#[tokio::test]
async fn grants_and_recalls_cannot_be_drafted() {
    let node = TestNode::new().await;
    for kind in [RecordKind::Grant, RecordKind::Recall] {
        let refused = node.records.editor.create_record(&operator(), kind, b"{}", None).await.unwrap_err();
        assert!(refused.to_string().contains("is made by its own command"), "{refused}");
    }
}

/// A reference that may be shared with DE, and that the policies let DE and CA read.
async fn evidence(node: &TestNode, handling: &str) -> RecordId {
    for party in ["DE", "CA"] {
        let text = policy(party, &["discover", "read"]);
        node.approve(node.policies.request_policy(&policy_officer(), member(party), text, None).await.unwrap()).await;
    }
    let marking = format!(r#"{{"tier":"restricted","releasable_to":["DE"],"handling":"{handling}"}}"#);
    let text = format!(r#"{{"title":"A tape","marking":{marking},"material":"audio"}}"#);
    node.records.editor.create_record(&operator(), RecordKind::Evidence, text.as_bytes(), None).await.unwrap().id
}

async fn share_with_de(node: &TestNode, id: RecordId, until: Option<Timestamp>) -> ApprovalRequest {
    node.records.sharing.request_share(&operator(), vec![(id, None)], vec![member("DE")], until).await.unwrap()
}

async fn grant_to_ca(
    node: &TestNode,
    id: RecordId,
    intended_use: Option<IntendedUse>,
) -> Result<ApprovalRequest, AppError> {
    let (to, purpose) = (Some(member("CA")), Some("a trial".to_owned()));
    let new = NewGrant { about: id, to, purpose, intended_use, until: None, decision: GrantDecision::Granted };
    node.onward.request_grant(&operator(), new).await
}

async fn hand_over(node: &TestNode, id: RecordId, to: &str) -> Option<ApprovalRequest> {
    let event = format!(r#"{{"from":"Somebody","to":"{to}","at":"2020-01-01T00:00:00Z","hash_checked":false}}"#);
    node.records.sharing.add_custody_event(&operator(), id, event.as_bytes()).await.unwrap()
}

async fn receivers(node: &TestNode, id: RecordId) -> Vec<String> {
    let Document::Evidence(evidence) = node.stored(id).await.document else { panic!("another kind") };
    evidence.custody.into_iter().map(|event| event.to).collect()
}

#[tokio::test]
async fn a_handover_of_a_shared_reference_waits_for_approval_and_keeps_the_shares_with_their_terms() {
    let node = TestNode::new().await;
    let id = evidence(&node, "free").await;
    assert!(hand_over(&node, id, "The service").await.is_none(), "a draft needs no approval");
    node.approve(share_with_de(&node, id, Some("2999-01-01T00:00:00Z".parse().unwrap())).await).await;
    node.approve(grant_to_ca(&node, id, None).await.unwrap()).await;
    let before = node.stored(id).await;

    let first = hand_over(&node, id, "A courier").await.unwrap();
    let second = hand_over(&node, id, "The court").await.unwrap();
    assert_eq!(node.stored(id).await, before);
    node.approve(first.clone()).await;
    node.approve(second).await;
    // As after a crash between the action and the note that it is done.
    let again = node.approvals.ask(first).await.unwrap().approval.id;
    node.approve_with(&again, BatchDecision::default()).await.unwrap();

    assert_eq!(receivers(&node, id).await, ["The service", "A courier", "The court"]);
    let after = node.stored(id).await;
    assert_eq!((after.state, after.shares.len(), after.shares), (before.state, 2, before.shares));
}

#[tokio::test]
async fn a_handover_goes_to_no_party_that_its_author_did_not_know_of() {
    let node = TestNode::new().await;
    let id = evidence(&node, "free").await;
    node.approve(share_with_de(&node, id, None).await).await;
    let waiting = node.approvals.ask(hand_over(&node, id, "The court").await.unwrap()).await.unwrap();
    node.approve(grant_to_ca(&node, id, None).await.unwrap()).await;
    let refused = node.approvals.decide(&approver(), &waiting.approval.id, ApproverDecision::Yes(None)).await;
    assert!(matches!(refused, Err(AppError::Conflict { reason: Reason::VersionChanged, .. })), "{refused:?}");
    assert!(receivers(&node, id).await.is_empty());
}

#[tokio::test]
async fn only_a_record_marked_never_is_refused_for_proceedings_and_released_as_a_lead() {
    let node = TestNode::new().await;
    for handling in ["free", "with_consent", "never"] {
        let (id, is_never) = (evidence(&node, handling).await, handling == "never");
        let refused = grant_to_ca(&node, id, Some(IntendedUse::Proceedings)).await;
        assert_eq!(matches!(refused, Err(AppError::Precondition { reason: Reason::NeverInProceedings, .. })), is_never);
        for intended_use in [None, Some(IntendedUse::Lead)] {
            let waiting = node.approvals.ask(grant_to_ca(&node, id, intended_use).await.unwrap()).await.unwrap();
            assert_eq!(waiting.act.intended_use, intended_use.or(is_never.then_some(IntendedUse::Lead)));
        }
    }
}

#[tokio::test]
async fn a_share_that_ends_before_the_present_one_is_warned_of() {
    let node = TestNode::new().await;
    let id = evidence(&node, "free").await;
    let asked = async |year: u32| share_with_de(&node, id, format!("{year}-01-01T00:00:00Z").parse().ok()).await;
    node.approve(asked(2900).await).await;
    for (year, parties) in [(2800, vec![member("DE")]), (2999, vec![])] {
        let waiting = node.approvals.ask(asked(year).await).await.unwrap();
        assert_eq!(Vec::from_iter(waiting.warnings.lose_earlier), parties);
    }
}

#[tokio::test]
async fn a_grant_that_the_policy_stops_is_not_called_released() {
    let node = TestNode::new().await;
    let record = evidence(&node, "free").await;
    let waiting = node.approvals.ask(grant_to_ca(&node, record, None).await.unwrap()).await.unwrap();
    let nothing = r#"@id("none") forbid(principal, action, resource);"#.to_owned();
    node.approve(node.policies.request_policy(&policy_officer(), member("CA"), nothing, None).await.unwrap()).await;
    let done = node.approve_with(&waiting.approval.id, BatchDecision::default()).await.unwrap();
    let outcome = done.approval.outcome.unwrap().english;
    assert!(outcome.ends_with(&format!("CA gets nothing of {record} now: no policy for it allows that")), "{outcome}");
}
