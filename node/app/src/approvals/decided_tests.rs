//! What an approval shows after its decision, and on its further pages.

use comity_core::approvals::action::LogAction;
use comity_core::audit::access::AccessedResource;
use comity_core::testing::{member, proposal_id};
use serde_json::json;

use super::*;
use crate::action::ApprovalRequest;
use crate::approvals::details::ApprovalDetails;
use crate::approvals::link_tests::table;
use crate::approvals::marking_tests::ask;
use crate::approvals::view::BatchDecision;
use crate::test_node::{TestNode, approver, operator, person, policy, policy_officer, proposal};

async fn approved(node: &TestNode, asked: Result<ApprovalRequest, AppError>) -> String {
    node.approve_with(&ask(node, asked).await, BatchDecision::default()).await.unwrap().approval.id
}

async fn page(node: &TestNode, id: &str, page: usize) -> Result<ApprovalDetails, AppError> {
    node.approvals.approval_details(&approver(), &node.approvals.approval(&approver(), id).await?, page).await
}

#[tokio::test]
async fn a_share_and_a_policy_show_the_texts_that_were_approved() {
    let (node, de) = (TestNode::new().await, member("DE"));
    let texts = [policy("DE", &["discover"]), policy("DE", &["discover", "read"]), String::new()];
    let apply = async |at: usize, replaces| {
        approved(&node, node.policies.request_policy(&policy_officer(), de, texts[at].clone(), replaces).await).await
    };
    let (first, draft) = (apply(0, None).await, node.draft().await);
    let share =
        approved(&node, node.records.sharing.request_share(&operator(), vec![(draft.id, None)], vec![de], None).await)
            .await;
    let before = page(&node, &share, 1).await.unwrap();
    assert_eq!((before.is_superseded, before.details.reaches.len()), (false, 1));
    node.edit(draft.id, &proposal("Written later")).await;
    let after = page(&node, &share, 1).await.unwrap();
    assert_eq!((after.is_superseded, after.details.reaches.len()), (true, 0));
    assert_eq!(
        (after.details.records, after.documents),
        (before.details.records, vec![AccessedResource::record(draft.id, Some(draft.version)).by("read_sources")])
    );
    let mut listed = node.approvals.approvals(&approver(), true, None, "", 1).await.unwrap().0.remove(0);
    assert_eq!(listed.act.subject, "A title");
    assert_eq!(listed.named_records(), [AccessedResource::record(draft.id, Some(draft.version)).by("title")]);
    listed.remove_names();
    assert!(listed.named_records().is_empty() && !format!("{listed:?}").contains("A title"));

    for (at, id) in [first, apply(1, None).await, apply(2, Some(2)).await].iter().enumerate() {
        let change = page(&node, id, 1).await.unwrap().details.change.unwrap();
        assert_eq!(
            (change.before, change.after),
            (at.checked_sub(1).map(|at| json!(texts[at])), Some(json!(texts[at])))
        );
    }
}

#[tokio::test]
async fn an_amendment_keeps_the_text_that_it_replaced_also_if_an_older_version_stored_it() {
    let node = TestNode::new().await;
    let entry = table(&node, node.draft().await.id, None).await;
    let mut drafts = Vec::new();
    for name in ["SECOND", "THIRD"] {
        let id = node.draft().await.id;
        node.edit(id, &proposal("A title").replace("DOE", name)).await;
        table(&node, id, Some(entry.clone())).await;
        drafts.push(id.to_string());
    }
    for (draft, expected) in drafts.iter().zip([["DOE, Ada", "SECOND, Ada"], ["SECOND, Ada", "THIRD, Ada"]]) {
        let mut view = node.approvals.approvals(&approver(), true, Some(draft), "", 1).await.unwrap().0.remove(0);
        for kept in [Some(view.approval.entry_text.unwrap()), None] {
            view.approval.entry_text = kept;
            let change = node.approvals.approval_details(&approver(), &view, 1).await.unwrap().details.change.unwrap();
            let names = <[_; 2]>::from(change.public_parts()).map(|it| it.unwrap().subject.primary_name().to_owned());
            assert_eq!(names, expected);
        }
    }
}

#[tokio::test]
async fn a_replaced_copy_is_said_to_be_gone() {
    let (node, record) = (TestNode::new().await, proposal_id(member("DE"), 1));
    let receive = async |title| node.receive(record, Some(&proposal(title).replace(r#""DE""#, r#""FR""#))).await;
    receive("First").await;
    let id = approved(&node, node.recalls.request_retention(&operator(), record, Some("An order".into())).await).await;
    assert_eq!(page(&node, &id, 1).await.unwrap().details.records.len(), 1);
    receive("Second").await;
    let later = page(&node, &id, 1).await.unwrap();
    assert_eq!((later.details.records, later.documents, later.gone), (vec![], vec![], vec![record]));
}

#[tokio::test]
async fn the_pages_have_every_record_once_and_one_etag_that_covers_them_all() {
    let (node, mut records) = (TestNode::new().await, Vec::new());
    for _ in 0..21 {
        records.push((node.draft().await.id, None));
    }
    let id = ask(&node, node.records.sharing.request_share(&operator(), records, vec![member("DE")], None).await).await;
    let [first, second] = [page(&node, &id, 1).await.unwrap(), page(&node, &id, 2).await.unwrap()];
    assert_eq!((first.pages, &first.etag, second.details.reaches.len()), (2, &second.etag, 1));
    let shown = Vec::from_iter(
        first.documents.iter().chain(&second.documents).map(|it| it.resource.parse::<comity_core::RecordId>().unwrap()),
    );
    assert_eq!(shown, first.details.action.records());
    assert_eq!(page(&node, &id, 3).await.unwrap_err().reason(), Reason::FieldInvalid);
    node.edit(shown[20], &proposal("Written later")).await;
    assert_ne!(page(&node, &id, 1).await.unwrap().etag, first.etag);
}

#[tokio::test]
async fn the_declaration_of_a_loss_shows_its_two_people_what_returns() {
    let (node, admin, text) = (TestNode::new().await, person("admin", "ops-1"), policy("DE", &["discover"]));
    approved(&node, node.policies.request_policy(&policy_officer(), member("DE"), text.clone(), None).await).await;
    let action = LogAction::DeclareLoss { lost: Vec::new(), reason: "The disk failed.".into() };
    let id = ask(&node, Ok(ApprovalRequest::new(&admin, action, String::new(), None))).await;
    let policies = json!([{"partners": ["DE"], "text": text}]);
    let returning = json!({"clearances": {"default": {"tier": "restricted"}}, "policies": policies, "records": 0});
    for (reader, expected) in [(admin, Some(&returning)), (approver(), Some(&returning)), (operator(), None)] {
        let view = node.approvals.approval(&reader, &id).await.unwrap();
        let change = node.approvals.approval_details(&reader, &view, 1).await.unwrap().details.change;
        assert_eq!(change.and_then(|change| change.after).as_ref(), expected);
    }
}
