use comity_core::approvals::approval::CautionCode;
use comity_core::audit::access::Outcome;
use comity_core::list::Ground;
use comity_core::records::document::DocumentVersion;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::sharing::view::{Change, PageItem, ViewName};
use comity_core::testing::member;
use comity_core::values::canonical;
use comity_core::{RecordId, RecordKind};
use comity_store::audit::access_log::AccessFilter;
use serde_json::json;

use crate::approvals::link_tests::table;
use crate::ballots::undoing_tests::delist;
use crate::delistings::DelistingOutcome;
use crate::tasks::TaskFilter;
use crate::test_node::{TestNode, operator, policy, policy_officer, proposal};

async fn allow(node: &TestNode, party: &str, actions: &[&str]) {
    let asked =
        node.policies.request_policy(&policy_officer(), member(party), policy(party, actions), None).await.unwrap();
    node.approve(asked).await;
}

/// A new proposal that is shared with DE and CA.
async fn shared(node: &TestNode) -> RecordId {
    let (id, parties) = (node.draft().await.id, vec![member("DE"), member("CA")]);
    node.approve(node.records.sharing.request_share(&operator(), vec![(id, None)], parties, None).await.unwrap()).await;
    id
}

/// The number, the record and the views of each item of a party's first page. A retraction has no views.
async fn first_page(node: &TestNode, party: &str) -> Vec<(u64, RecordId, Vec<ViewName>)> {
    let Some(page) = node.exchange.next_page(member(party), 0).await.unwrap() else { return Vec::new() };
    let items = page.items.iter().map(|sealed| {
        let item: PageItem = canonical::from_slice(&sealed.bytes).unwrap();
        let views = match item.change {
            Change::Upsert(documents) => documents.iter().map(|document| document.view).collect(),
            Change::Retract => Vec::new(),
        };
        (item.number, item.record, views)
    });
    items.collect()
}

#[tokio::test]
async fn a_page_has_only_shared_records_and_only_the_views_that_the_policy_allows() {
    let node = TestNode::new().await;
    allow(&node, "DE", &["discover", "read"]).await;
    allow(&node, "CA", &["discover"]).await;
    node.draft().await;
    let id = shared(&node).await;
    assert_eq!(first_page(&node, "DE").await, [(1, id, vec![ViewName::Discover, ViewName::Read])]);
    assert_eq!(first_page(&node, "CA").await, [(1, id, vec![ViewName::Discover])]);
}

#[tokio::test]
async fn after_an_annulment_earlier_shares_give_no_more_and_the_originator_is_asked_to_recall() {
    let (node, author, parties) = (TestNode::with_rules(3).await, operator(), vec![member("DE"), member("CA")]);
    let share =
        async |id, parties| node.records.sharing.request_share(&author, vec![(id, None)], parties, None).await.unwrap();
    allow(&node, "DE", &["discover"]).await;
    let proposal = shared(&node).await;
    let marking = json!({"tier": "confidential", "releasable_to": parties});
    let tape = json!({
        "title": "Tape", "marking": marking, "material": "audio", "sha256": "07".repeat(32), "links": [proposal],
    });
    let evidence =
        node.records.editor.create_record(&author, RecordKind::Evidence, tape.to_string().as_bytes(), None).await;
    let evidence = evidence.unwrap().id;
    node.approve(share(evidence, parties).await).await;
    let entry = table(&node, proposal, None).await;
    let had = first_page(&node, "DE").await;
    assert_eq!((had.len(), first_page(&node, "CA").await.len()), (2, 0));
    delist(&node, &entry, "mistaken_identity").await;

    let wider = policy("CA", &["discover", "read"]);
    assert_eq!(
        node.policies.simulate_policy(&policy_officer(), member("CA"), &wider).await.unwrap().unwrap().gained,
        0
    );
    for party in ["DE", "CA"] {
        allow(&node, party, &["discover", "read"]).await;
    }
    assert!(node.exchange.next_page(member("DE"), 2).await.unwrap().is_none());
    assert_eq!(first_page(&node, "CA").await, []);
    let retracted = Vec::from_iter(had.into_iter().map(|(number, record, _)| (number, record, vec![])));
    assert_eq!(first_page(&node, "DE").await, retracted, "a partner that has lost them does not get them again");

    let to_recall = async || {
        let filter = TaskFilter { kind: Some("recall_annulled".into()), ..TaskFilter::default() };
        let tasks = node.tasks.list(&author, &filter, None, 10).await.unwrap().tasks;
        Vec::from_iter(tasks.into_iter().map(|task| task.about))
    };
    assert_eq!(to_recall().await, [evidence.to_string(), proposal.to_string()]);
    node.approve(node.recalls.request_recall(&author, proposal, "Another man.".into()).await.unwrap()).await;
    assert_eq!(to_recall().await, [evidence.to_string()]);

    let again = node.approvals.ask(share(evidence, vec![member("CA")]).await).await.unwrap();
    assert_eq!(again.warnings.cautions, [CautionCode::DelistedBefore { entry, ground: Ground::MistakenIdentity }]);
    node.approve_with(&again.approval.id, Default::default()).await.unwrap();
    assert_eq!(first_page(&node, "CA").await, [(1, evidence, vec![ViewName::Discover, ViewName::Read])]);
}

#[tokio::test]
async fn an_annulment_also_pauses_an_amendment_that_was_only_drafted() {
    let node = TestNode::with_rules(3).await;
    allow(&node, "DE", &["discover"]).await;
    let entry = table(&node, node.draft().await.id, None).await;
    let draft =
        node.records.editor.create_amendment(&operator(), proposal("More").as_bytes(), None, &entry).await.unwrap().id;
    let share = async |party| {
        node.records.sharing.request_share(&operator(), vec![(draft, None)], vec![member(party)], None).await
    };
    node.approve(share("DE").await.unwrap()).await;
    assert_eq!(first_page(&node, "DE").await, [(1, draft, vec![ViewName::Discover])]);
    delist(&node, &entry, "mistaken_identity").await;

    allow(&node, "DE", &["discover", "read"]).await;
    assert!(node.exchange.next_page(member("DE"), 1).await.unwrap().is_none());
    let filter = TaskFilter { kind: Some("recall_annulled".into()), ..TaskFilter::default() };
    let tasks = node.tasks.list(&operator(), &filter, None, 10).await.unwrap().tasks;
    assert_eq!(Vec::from_iter(tasks.into_iter().map(|task| task.about)), [draft.to_string()]);
    let again = node.approvals.ask(share("CA").await.unwrap()).await.unwrap();
    assert!(again.warnings.cautions.contains(&CautionCode::DelistedBefore { entry, ground: Ground::MistakenIdentity }));
}

#[tokio::test]
async fn the_evidence_for_a_drafted_amendment_stays_paused_when_that_is_erased() {
    let node = TestNode::with_rules(3).await;
    allow(&node, "DE", &["discover"]).await;
    let listing = node.draft().await.id;
    let entry = table(&node, listing, None).await;
    let draft =
        node.records.editor.create_amendment(&operator(), proposal("More").as_bytes(), None, &entry).await.unwrap().id;
    let marking = json!({"tier": "confidential", "releasable_to": ["DE"]});
    let tape = json!({"title": "Tape", "marking": marking, "material": "audio", "links": [draft]}).to_string();
    let tape =
        node.records.editor.create_record(&operator(), RecordKind::Evidence, tape.as_bytes(), None).await.unwrap().id;
    node.approve(
        node.records.sharing.request_share(&operator(), vec![(tape, None)], vec![member("DE")], None).await.unwrap(),
    )
    .await;
    assert_eq!(first_page(&node, "DE").await, [(1, tape, vec![ViewName::Discover])]);
    delist(&node, &entry, "mistaken_identity").await;
    let case = node.recalls.ids_that_lose_their_name(&operator(), draft).await.unwrap();
    assert!(case.contains(&listing.to_string()), "{case:?}");
    node.erase(draft).await;

    allow(&node, "DE", &["discover", "read"]).await;
    assert!(node.exchange.next_page(member("DE"), 1).await.unwrap().is_none());
    let filter = TaskFilter { kind: Some("recall_annulled".into()), ..TaskFilter::default() };
    let tasks = node.tasks.list(&operator(), &filter, None, 10).await.unwrap().tasks;
    assert_eq!(Vec::from_iter(tasks.into_iter().map(|task| task.about)), [tape.to_string()]);
}

/// A refusal to delist that is shared with DE. It needs the second version.
async fn shared_refusal(node: &TestNode) -> RecordId {
    let entry = table(node, node.draft().await.id, None).await;
    let request = node.receive_delisting_request(&entry).await;
    let refused = node.delistings.refuse_delisting(&operator(), request, "No.".into()).await.unwrap();
    let DelistingOutcome::Waits { asked, .. } = refused else { panic!("it needs no approval") };
    let id = asked.action.records()[0];
    node.approve(*asked).await;
    id
}

#[tokio::test]
async fn what_a_partner_cannot_read_gets_no_number_until_its_upgrade() {
    let (node, de) = (TestNode::new().await, member("DE"));
    allow(&node, "DE", &["discover"]).await;
    node.exchange.note_document_version(de, DocumentVersion::FIRST).await.unwrap();
    let (newer, readable) = (shared_refusal(&node).await, shared(&node).await);
    let preview =
        node.records.sharing.preview_share(&operator(), vec![(newer, None)], vec![de], None).await.unwrap().reached;
    let (needed, supported) = (DocumentVersion::SECOND, DocumentVersion::FIRST);
    assert_eq!(
        preview,
        [ReleasePreview::new(de, newer, None, &[Obstacle::DocumentVersion { party: de, needed, supported }])]
    );
    assert_eq!(first_page(&node, "DE").await, [(1, readable, vec![ViewName::Discover])]);
    node.exchange.record_refusals(de).await.unwrap();
    assert!(node.exchange.next_page(de, 1).await.unwrap().is_none());

    node.exchange.note_document_version(de, needed).await.unwrap();
    assert_eq!(node.exchange.next_page(de, 1).await.unwrap().unwrap().sent.last_number, 2);
    assert_eq!(first_page(&node, "DE").await[1], (2, newer, vec![ViewName::Discover]));
    // It goes back before it has stored the page.
    node.exchange.note_document_version(de, supported).await.unwrap();
    assert_eq!(first_page(&node, "DE").await[1], (2, newer, Vec::new()));
}

#[tokio::test]
async fn a_policy_for_opinions_decides_a_refusal_to_delist() {
    let (node, de) = (TestNode::new().await, member("DE"));
    node.exchange.note_document_version(de, DocumentVersion::CURRENT).await.unwrap();
    let id = shared_refusal(&node).await;
    for (operator_in_cedar, is_allowed) in [("==", true), ("!=", false)] {
        let text =
            format!(r#"permit(principal, action, resource) when {{ resource.kind {operator_in_cedar} "opinion" }};"#);
        node.approve(node.policies.request_policy(&policy_officer(), de, text, None).await.unwrap()).await;
        let preview =
            node.records.sharing.preview_share(&operator(), vec![(id, None)], vec![de], None).await.unwrap().reached;
        assert_eq!(preview[0].sees.is_some(), is_allowed);
    }
}

#[tokio::test]
async fn without_a_policy_nothing_is_released_and_the_refusal_is_recorded() {
    let node = TestNode::new().await;
    let id = shared(&node).await;
    assert!(first_page(&node, "DE").await.is_empty());
    node.exchange.record_refusals(member("DE")).await.unwrap();
    let filter = AccessFilter { member: Some(member("DE")), ..AccessFilter::default() };
    let (found, _) = node.access_log.access_records(&filter, None, 10).await.unwrap();
    let [(_, refusal)] = found.as_slice() else { panic!("{found:?}") };
    assert_eq!(refusal.outcome, Outcome::Denied);
    assert_eq!(refusal.touched[0].resource, id.to_string());
}

#[tokio::test]
async fn an_item_that_did_not_arrive_is_decided_again_and_keeps_its_number() {
    let node = TestNode::new().await;
    allow(&node, "DE", &["discover"]).await;
    let id = shared(&node).await;
    for _ in 0..2 {
        assert_eq!(first_page(&node, "DE").await, [(1, id, vec![ViewName::Discover])]);
    }
    node.records.editor.withdraw_record(&operator(), id, None).await.unwrap();
    assert_eq!(first_page(&node, "DE").await, [(1, id, Vec::<ViewName>::new())]);
}
