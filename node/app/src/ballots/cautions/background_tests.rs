use comity_core::list::EntryId;
use comity_core::testing::member;
use serde_json::json;

use super::*;
use crate::approvals::link_tests::table;
use crate::delistings::DelistingOutcome;
use crate::fresh;
use crate::recalls::take_back_tests::{node, shared};
use crate::test_node::{TestNode, approver, operator, person};

async fn received(node: &TestNode, kind: RecordKind, tier: &str, mut document: serde_json::Value) -> RecordId {
    let id = fresh::record(member("DE"), kind).unwrap();
    document["marking"] = json!({"tier": tier, "releasable_to": ["FR"]});
    node.receive(id, Some(&document.to_string())).await;
    id
}

async fn evidence_from_germany(node: &TestNode, tier: &str, link: impl ToString) -> RecordId {
    let document = json!({"title": "An alibi", "material": "audio", "links": [link.to_string()]});
    received(node, RecordKind::Evidence, tier, document).await
}

async fn own_evidence(node: &TestNode, link: RecordId) -> RecordId {
    let document = json!({"title": "A tape", "marking": {"tier": "restricted"}, "material": "audio", "links": [link]});
    let document = document.to_string();
    node.records.editor.create_record(&operator(), RecordKind::Evidence, document.as_bytes(), None).await.unwrap().id
}

async fn background(node: &TestNode, reader: &SpiffeId, case: CaseId) -> Vec<(RecordId, BackgroundKind)> {
    let found = node.ballots.cautions.backgrounds(reader, &[vec![case]]).await.unwrap().remove(0);
    found.items.iter().map(|item| (item.record, item.kind)).collect()
}

async fn listed(node: &TestNode) -> (RecordId, EntryId) {
    let proposal = shared(node, "restricted").await;
    (proposal, table(node, proposal, None).await)
}

#[tokio::test]
async fn a_tabling_needs_attention_for_a_partners_evidence_and_an_open_question_and_not_for_own_evidence() {
    let node = node().await;
    let proposal = shared(&node, "restricted").await;
    let cautions = async || {
        let tabling = node.ballots.requests.request_tabling(&operator(), proposal, None, None).await.unwrap();
        node.approvals.ask(tabling).await.unwrap().warnings.cautions
    };
    let own = own_evidence(&node, proposal).await;
    own_evidence(&node, node.draft().await.id).await;
    let opinion = |stance| json!({"about": proposal, "stance": stance, "text": "Why?"});
    let support = received(&node, RecordKind::Opinion, "restricted", opinion("support")).await;
    assert_eq!(cautions().await, []);

    let alibi = evidence_from_germany(&node, "restricted", proposal).await;
    let question = received(&node, RecordKind::Opinion, "restricted", opinion("question")).await;
    assert_eq!(
        background(&node, &operator(), CaseId::Proposal(proposal)).await,
        [
            (alibi, BackgroundKind::NewEvidence),
            (own, BackgroundKind::Evidence),
            (question, BackgroundKind::OpenQuestion),
            (support, BackgroundKind::Opinion),
        ]
    );
    assert_eq!(cautions().await, [CautionCode::NewEvidence, CautionCode::OpenQuestion { askers: vec![member("DE")] }]);
}

#[tokio::test]
async fn support_is_called_earlier_after_an_edit() {
    let node = node().await;
    let proposal = shared(&node, "restricted").await;
    let opinion = json!({"about": proposal, "stance": "support"});
    let support = received(&node, RecordKind::Opinion, "restricted", opinion).await;
    node.edit(proposal, &crate::test_node::proposal("Another title")).await;
    let found = background(&node, &operator(), CaseId::Proposal(proposal)).await;
    assert_eq!(found, [(support, BackgroundKind::EarlierSupport)]);
}

#[tokio::test]
async fn a_refusal_to_delist_has_the_evidence_and_the_request_of_its_entry() {
    let node = node().await;
    let (_, entry) = listed(&node).await;
    let alibi = evidence_from_germany(&node, "restricted", &entry).await;
    let request = node.receive_delisting_request(&entry).await;
    assert_eq!(
        background(&node, &operator(), CaseId::Entry(entry)).await,
        [(alibi, BackgroundKind::NewEvidence), (request, BackgroundKind::DelistingRequest)]
    );
    let refusal = node.delistings.refuse_delisting(&operator(), request, "Nothing is new.".into()).await.unwrap();
    let DelistingOutcome::Waits { asked, .. } = refusal else { panic!("the refusal stays at home") };
    assert_eq!(node.approvals.ask(*asked).await.unwrap().warnings.cautions, [CautionCode::NewEvidence]);
}

#[tokio::test]
async fn nothing_that_is_hidden_from_a_reader_or_belongs_through_a_hidden_proposal_is_in_their_background() {
    let node = node().await;
    let proposal = shared(&node, "secret").await;
    let entry = table(&node, proposal, None).await;
    evidence_from_germany(&node, "secret", &entry).await;
    evidence_from_germany(&node, "restricted", proposal).await;
    let question = json!({"about": proposal, "stance": "question", "text": "Why?"});
    received(&node, RecordKind::Opinion, "restricted", question).await;
    let low = person("operator", "low");
    assert_eq!(background(&node, &operator(), CaseId::Entry(entry.clone())).await.len(), 3);
    assert_eq!(background(&node, &low, CaseId::Entry(entry)).await, []);
    assert_eq!(background(&node, &low, CaseId::Proposal(proposal)).await, []);
}

#[tokio::test]
async fn the_approver_of_a_reply_is_warned_of_a_question_that_has_come_since_it_was_written() {
    let node = node().await;
    let proposal = shared(&node, "restricted").await;
    let question = json!({"about": proposal, "stance": "question", "text": "Why?"});
    received(&node, RecordKind::Opinion, "restricted", question.clone()).await;
    let marking = json!({"tier": "restricted", "releasable_to": ["DE"]});
    let reply = json!({"marking": marking, "about": proposal, "stance": "support", "text": "So."}).to_string();
    let reply = node.records.editor.create_record(&operator(), RecordKind::Opinion, reply.as_bytes(), None).await;
    let records = vec![(reply.unwrap().id, None)];
    let asked = node.records.sharing.request_share(&operator(), records, vec![member("DE")], None).await.unwrap();
    let waiting = node.approvals.ask(asked).await.unwrap();
    assert_eq!(waiting.warnings.cautions, []);

    received(&node, RecordKind::Opinion, "restricted", question).await;
    let shown = node.approvals.approval(&approver(), &waiting.approval.id).await.unwrap();
    assert_eq!(shown.warnings.cautions, [CautionCode::QuestionSince { askers: vec![member("DE")] }]);
}

#[test]
fn a_long_background_keeps_what_is_open_and_then_the_newest() {
    let item = |(number, kind): (u8, BackgroundKind)| BackgroundItem {
        record: RecordId::new(member("DE"), RecordKind::Evidence, [number; 10]),
        version: VersionId::new([0; 16]),
        kind,
        title: None,
        marking: Marking::originator_only(comity_core::Tier::Official),
        time: Timestamp::from_micros(number.into()).unwrap(),
    };
    let kinds = [(3, BackgroundKind::Evidence), (2, BackgroundKind::Evidence), (1, BackgroundKind::OpenQuestion)];
    let mut background = Background { items: kinds.map(item).into() };
    assert_eq!(background.shorten(2), 1);
    assert_eq!(Vec::from_iter(background.items.iter().map(|item| item.time.as_micros())), [3, 1]);
}
