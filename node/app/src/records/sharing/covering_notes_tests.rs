//! A covering note has the marking of all that is shared, and goes where its proposal goes.

use comity_core::Tier;
use comity_core::sharing::no_access::NoAccess;
use comity_core::testing::member;

use super::*;
use crate::recalls::take_back_tests::{Partner, decide_on_germany, node, request_policy, request_taking_back, share};
use crate::test_node::{TestNode, operator, policy_officer, proposal};

async fn draft(node: &TestNode, tier: &str) -> RecordId {
    let document = proposal("A title").replace("confidential", tier);
    node.records.editor.create_record(&operator(), RecordKind::Proposal, document.as_bytes(), None).await.unwrap().id
}

async fn request(node: &TestNode, ids: &[RecordId], reply_by: &str) -> Result<ApprovalRequest, AppError> {
    let records = ids.iter().map(|id| (*id, None)).collect();
    let note = CoveringNote::new(reply_by.parse().ok(), "Six subjects.");
    node.records.sharing.request_share_with_note(&operator(), records, vec![member("DE")], None, note).await
}

async fn cause(node: &TestNode, record: RecordId) -> Option<NoAccess> {
    node.policies.causes(&operator(), member("DE"), &[record]).await.unwrap().remove(&record)
}

#[tokio::test]
async fn each_proposal_gets_a_note_with_the_marking_of_all() {
    let node = node().await;
    let proposals = [draft(&node, "official").await, draft(&node, "restricted").await];
    assert!(request(&node, &proposals, "2020-01-01").await.is_err());
    assert_eq!(node.store.records().about(proposals[0]).await.unwrap().len(), 0, "a refused request stores no note");

    node.approve(request(&node, &proposals, "2099-01-01").await.unwrap()).await;
    for proposal in proposals {
        let [note] = <[StoredRecord; 1]>::try_from(node.store.records().about(proposal).await.unwrap()).unwrap();
        assert_eq!(note.document.marking().tier, Tier::Restricted);
        assert_eq!(note.document.accompanied(note.id), Some(proposal));
        assert_eq!(cause(&node, note.id).await, None);
    }
}

#[tokio::test]
async fn a_note_goes_to_a_partner_only_while_its_proposal_does() {
    let node = node().await;
    let only_opinions = r#"@id("opinions") permit (principal == Party::"DE", action, resource)
        when { resource.kind == "opinion" };"#;
    let asked = node.policies.request_policy(&policy_officer(), member("DE"), only_opinions.to_owned(), None).await;
    node.approve(asked.unwrap()).await;
    let proposal = draft(&node, "official").await;
    node.approve(request(&node, &[proposal], "2099-01-01").await.unwrap()).await;
    let note = node.store.records().about(proposal).await.unwrap().remove(0).id;
    assert_eq!(cause(&node, note).await, Some(NoAccess::WithoutProposal));

    node.approve(request_policy(&node, "DE", &["discover"]).await).await;
    assert_eq!(cause(&node, note).await, Some(NoAccess::WithoutProposal));
    node.approve(request_policy(&node, "DE", &["discover", "read"]).await).await;
    assert_eq!(cause(&node, note).await, None);
    node.edit(proposal, &crate::test_node::proposal("Another title")).await;
    assert_eq!(cause(&node, note).await, Some(NoAccess::WithoutProposal));
}

/// Shares two proposals with one note, which Germany fetches. Returns each proposal with its copy of the note.
async fn two_with_note(node: &TestNode, germany: &mut Partner<'_>) -> [(RecordId, RecordId); 2] {
    let proposals = [draft(node, "official").await, draft(node, "official").await];
    node.approve(request(node, &proposals, "2099-01-01").await.unwrap()).await;
    assert_eq!(germany.fetch().await.len(), 4);
    let with_note = async |proposal| (proposal, node.store.records().about(proposal).await.unwrap().remove(0).id);
    [with_note(proposals[0]).await, with_note(proposals[1]).await]
}

async fn recall(node: &TestNode, record: RecordId) {
    node.approve(node.recalls.request_recall(&operator(), record, "A source.".into()).await.unwrap()).await;
}

#[tokio::test]
async fn all_copies_of_a_note_are_taken_back_together_and_another_note_stays() {
    let node = node().await;
    let germany = &mut Partner::of(&node, "DE");
    let [(_, withdrawn), (_, copy_of_withdrawn)] = two_with_note(&node, germany).await;
    let [(_, recalled), (_, copy_of_recalled)] = two_with_note(&node, germany).await;
    node.records.editor.withdraw_record(&operator(), withdrawn, None).await.unwrap();
    assert_eq!(germany.fetch().await, [(withdrawn, false), (copy_of_withdrawn, false)].into());
    recall(&node, recalled).await;
    assert_eq!(germany.fetch().await, [(recalled, false), (copy_of_recalled, false)].into());
}

#[tokio::test]
async fn a_note_does_not_return_with_a_later_share_of_its_proposal() {
    let node = node().await;
    let germany = &mut Partner::of(&node, "DE");
    let [(taken_back, _), (edited, _)] = two_with_note(&node, germany).await;
    node.approve(request_taking_back(&node, &[taken_back]).await.unwrap()).await;
    node.edit(edited, &proposal("Another title")).await;
    assert_eq!(germany.fetch().await.len(), 4);
    share(&node, taken_back).await;
    share(&node, edited).await;
    assert_eq!(germany.fetch().await, [(taken_back, true), (edited, true)].into());
}

#[tokio::test]
async fn a_note_stays_when_the_share_of_its_proposal_gets_another_end() {
    let node = node().await;
    let [(proposal, note), _] = two_with_note(&node, &mut Partner::of(&node, "DE")).await;
    let until = "2099-06-01T00:00:00Z".parse().ok();
    let asked =
        node.records.sharing.request_share(&operator(), vec![(proposal, None)], vec![member("DE")], until).await;
    node.approve(asked.unwrap()).await;
    assert_eq!(cause(&node, note).await, None);
}

#[tokio::test]
async fn a_suspended_partner_loses_a_note_with_its_proposal() {
    let node = node().await;
    let germany = &mut Partner::of(&node, "DE");
    let [(taken_back, first_note), (recalled, second_note)] = two_with_note(&node, germany).await;
    decide_on_germany(&node, "suspend").await;
    node.approve(request_taking_back(&node, &[taken_back]).await.unwrap()).await;
    assert_eq!(germany.fetch().await, [(taken_back, false), (first_note, false)].into());
    recall(&node, recalled).await;
    assert_eq!(germany.fetch().await, [(recalled, false), (second_note, false)].into());
}
