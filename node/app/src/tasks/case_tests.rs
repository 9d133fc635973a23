//! What is open on a case, and the one deadline of an action.

use comity_core::list::EntryId;
use comity_core::messages::task::Deadline;
use comity_core::testing::member;
use comity_core::{RecordId, RecordKind};
use jiff::civil::Date;
use serde_json::json;

use super::*;
use crate::approvals::link_tests::table;
use crate::delistings::DelistingOutcome;
use crate::recalls::take_back_tests::request_policy;
use crate::test_node::{TestNode, approver, operator, person, policy_officer, proposal};

/// The words of the person's own tasks, and of those of colleagues.
async fn open(node: &TestNode, person: &SpiffeId, case: CaseId) -> [Vec<String>; 2] {
    let filter = TaskFilter { case: Some(case), ..TaskFilter::default() };
    let page = node.tasks.list(person, &filter, None, 100).await.unwrap();
    [page.tasks, page.others].map(|tasks| tasks.iter().map(|task| task.kind.word()).collect())
}

async fn listed(node: &TestNode) -> (RecordId, EntryId) {
    node.approve(request_policy(node, "DE", &["discover", "read"]).await).await;
    let proposal = node.draft().await.id;
    let entry = table(node, proposal, None).await;
    node.tasks.tick(&operator(), Tick::NoMeasure, [entry.to_string()].into(), false).await.unwrap();
    (proposal, entry)
}

async fn receive(node: &TestNode, kind: RecordKind, number: u8, mut document: serde_json::Value) -> RecordId {
    let id = RecordId::new(member("DE"), kind.base(), [number; 10]);
    document["marking"] = json!({"tier": "official", "releasable_to": ["FR"]});
    node.receive(id, Some(&document.to_string())).await;
    id
}

fn in_days(days: u32) -> Date {
    let then = comity_core::members::calendar::days_after(comity_system::now(), days);
    then.to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC).date()
}

#[tokio::test]
async fn an_amendment_and_its_questions_are_open_on_the_entry_until_it_is_tabled() {
    let node = TestNode::with_rules(3).await;
    let (_, entry) = listed(&node).await;
    let draft =
        node.records.editor.create_amendment(&operator(), proposal("More").as_bytes(), None, &entry).await.unwrap().id;
    node.draft().await;
    for case in [CaseId::Entry(entry.clone()), CaseId::Proposal(draft)] {
        assert_eq!(open(&node, &operator(), case.clone()).await, [vec!["finish_draft"], vec![]]);
        assert_eq!(open(&node, &approver(), case).await, [vec![], vec!["finish_draft"]]);
    }

    let case = || CaseId::Entry(entry.clone());
    node.approve(
        node.records.sharing.request_share(&operator(), vec![(draft, None)], vec![member("DE")], None).await.unwrap(),
    )
    .await;
    receive(&node, RecordKind::Opinion, 1, json!({"about": draft, "stance": "question", "text": "Why?"})).await;
    assert_eq!(open(&node, &operator(), case()).await, [["answer_question"], ["finish_draft"]]);
    assert_eq!(open(&node, &approver(), case()).await, [vec![], vec!["answer_question", "finish_draft"]]);

    let tabling = node.ballots.requests.request_tabling(&operator(), draft, None, Some(entry.clone())).await.unwrap();
    node.approvals.ask(tabling).await.unwrap();
    assert_eq!(open(&node, &operator(), case()).await, [["answer_question"], ["approve"]]);
}

#[tokio::test]
async fn a_case_gets_no_all_clear_while_a_task_is_about_evidence_whose_links_are_gone() {
    let node = TestNode::with_rules(3).await;
    let (proposal, entry) = listed(&node).await;
    let incomplete = async || {
        let filter = TaskFilter { case: Some(CaseId::Entry(entry.clone())), ..TaskFilter::default() };
        node.tasks.list(&operator(), &filter, None, 100).await.unwrap().incomplete
    };
    let recall = async |record: RecordId, number: u8| {
        let recall = RecordId::new(member("DE"), RecordKind::Recall, [number; 10]);
        node.recalls.answer(member("DE"), recall, record, vec![1], None).await.unwrap();
        recall
    };
    let evidence = json!({"title": "A tape", "material": "audio", "links": [proposal]});
    let evidence = receive(&node, RecordKind::Evidence, 1, evidence).await;
    let other_case = comity_core::testing::proposal_id(member("DE"), 2);
    node.receive(other_case, None).await;
    recall(other_case, 2).await;
    assert_eq!(incomplete().await, []);

    let recalled = recall(evidence, 1).await;
    assert_eq!(incomplete().await, [Incomplete::CaseUnknown]);
    let newer_case = TaskFilter { case: Some(CaseId::Proposal(node.draft().await.id)), ..TaskFilter::default() };
    assert_eq!(node.tasks.list(&operator(), &newer_case, None, 100).await.unwrap().incomplete, []);

    node.tasks.tick(&operator(), Tick::PrintoutsDestroyed, [recalled.to_string()].into(), false).await.unwrap();
    assert_eq!(incomplete().await, []);
}

#[tokio::test]
async fn no_hidden_link_is_followed() {
    let node = TestNode::with_rules(3).await;
    let low = person("approver", "low");
    let people = json!({"default": {"tier": "secret"}, "people": {"low": {"tier": "restricted"}}}).to_string();
    node.approve(node.policies.request_table_of_people(&policy_officer(), people.as_bytes(), None).await.unwrap())
        .await;
    let (hidden, entry) = listed(&node).await;
    let marking = json!({"tier": "restricted", "releasable_to": ["DE"]});
    let evidence = json!({"title": "A tape", "marking": marking, "material": "audio", "links": [hidden]}).to_string();
    let evidence =
        node.records.editor.create_record(&operator(), RecordKind::Evidence, evidence.as_bytes(), None).await;
    let share = node
        .records
        .sharing
        .request_share(&operator(), vec![(evidence.unwrap().id, None)], vec![member("DE")], None)
        .await;
    node.approvals.ask(share.unwrap()).await.unwrap();
    let draft =
        node.records.editor.create_amendment(&operator(), proposal("More").as_bytes(), None, &entry).await.unwrap().id;
    node.approvals.ask(node.ballots.requests.request_review(&operator(), entry.clone()).await.unwrap()).await.unwrap();

    assert_eq!(node.tasks.list(&low, &TaskFilter::default(), None, 100).await.unwrap().tasks.len(), 2);
    assert_eq!(
        open(&node, &approver(), CaseId::Entry(entry.clone())).await,
        [vec!["approve"; 2], vec!["finish_draft"]]
    );
    assert_eq!(open(&node, &low, CaseId::Entry(entry)).await, [vec!["approve"], vec![]]);
    assert_eq!(open(&node, &low, CaseId::Proposal(draft)).await, [[""; 0]; 2]);
}

#[tokio::test]
async fn whatever_answers_a_request_is_open_on_its_entry_and_due_with_it() {
    let node = TestNode::with_rules(3).await;
    let (proposal, entry) = listed(&node).await;
    let request = json!({"about": proposal, "entry": entry, "received": "2020-01-01", "due": in_days(2), "note": ""});
    let request = receive(&node, RecordKind::DelistingRequest, 1, request).await;
    let inquiry = json!({"case": "1/26", "entries": [entry], "wanted": "Tapes.", "use": "lead", "due": in_days(3)});
    let inquiry = receive(&node, RecordKind::Inquiry, 2, inquiry).await;
    let case = CaseId::Entry(entry.clone());
    assert_eq!(open(&node, &operator(), case.clone()).await, [vec!["answer_delisting", "answer_inquiry"], vec![]]);

    let refusal = node.delistings.refuse_delisting(&operator(), request, "It stays.".into()).await.unwrap();
    let DelistingOutcome::Waits { asked: refusal, .. } = refusal else { panic!("{refusal:?}") };
    let motion = json!({"delist": {"entry": entry, "ground": "death"}}).to_string();
    let delisting = node.ballots.requests.request_motion(&operator(), motion.as_bytes(), "Dead.".into()).await.unwrap();
    let reply = node.inquiries.request_reply(&operator(), (inquiry, None), Vec::new()).await.unwrap();
    let mut expected = Vec::new();
    for (asked, days) in [(*refusal, 2), (delisting, 2), (reply, 3)] {
        let view = node.approvals.ask(asked).await.unwrap();
        assert_eq!(view.due, Some(Deadline::Day(in_days(days))), "{}", view.approval.summary);
        expected.push(view.due);
    }
    let review =
        node.approvals.ask(node.ballots.requests.request_review(&operator(), entry).await.unwrap()).await.unwrap();
    expected.push(Some(Deadline::At(review.approval.expires)));

    let filter = TaskFilter { case: Some(case), ..TaskFilter::default() };
    let tasks = node.tasks.list(&approver(), &filter, None, 100).await.unwrap().tasks;
    assert_eq!(Vec::from_iter(tasks.iter().map(|task| task.due)), expected);
}
