use comity_core::list::Choice;
use comity_core::testing::{member, proposal_id};
use comity_core::{RecordId, RecordKind};
use comity_store::judgements::Judgement;
use serde_json::json;

use super::*;
use crate::approvals::view::Decided;
use crate::test_node::{TestNode, approver, operator, person, policy_officer, proposal};

async fn page(node: &TestNode, person: &SpiffeId, filter: TaskFilter) -> TaskPage {
    node.tasks.list(person, &TaskFilter { waits: true, ..filter }, None, 200).await.unwrap()
}

/// The word and the count of each task.
async fn tasks(node: &TestNode, person: &SpiffeId) -> Vec<String> {
    let page = page(node, person, TaskFilter::default()).await;
    assert_eq!(page.incomplete, []);
    page.tasks.iter().map(|task| format!("{} {}", task.kind.word(), task.count)).collect()
}

/// Whether the person is notified now.
async fn is_notified(node: &TestNode, person: &SpiffeId) -> bool {
    let Some(reminder) = node.reminders.due(std::slice::from_ref(person)).await.unwrap().pop() else { return false };
    node.reminders.note_told(reminder).await.unwrap();
    true
}

async fn keys(node: &TestNode, person: &SpiffeId) -> Vec<String> {
    node.tasks.to_notify(person, COMPARISON_WAIT).await.items.into_iter().flat_map(|item| item.keys).collect()
}

/// Tables a new proposal, and returns its ballot.
async fn tabled(node: &TestNode) -> String {
    let id = node.draft().await.id;
    node.approve(node.ballots.ask_table(&operator(), id, None, None).await.unwrap()).await;
    node.records.ballot_of(id).unwrap().to_string()
}

/// Lets DE recall a record that this node had with this tier.
async fn recalled(node: &TestNode, number: u8, tier: &str) -> RecordId {
    let de = member("DE");
    let (record, recall) = (proposal_id(de, number.into()), RecordId::new(de, RecordKind::Recall, [number; 10]));
    node.receive(record, Some(&proposal("Theirs").replace("confidential", tier).replace(r#""DE""#, r#""FR""#))).await;
    node.recalls.answer(de, recall, record, vec![1], None).await.unwrap();
    recall
}

#[tokio::test]
async fn a_task_passes_from_author_to_approver_and_returns_after_a_refusal() {
    let (node, author) = (TestNode::new().await, operator());
    let id = node.draft().await.id;
    assert_eq!(tasks(&node, &author).await, ["finish_draft 1"]);
    assert!(!is_notified(&node, &author).await);
    let ask = async || node.approvals.ask(node.ballots.ask_table(&author, id, None, None).await.unwrap()).await;
    let approval = ask().await.unwrap().approval.id;
    assert_eq!([tasks(&node, &author).await, tasks(&node, &approver()).await], [vec![], vec!["approve 1"]]);
    assert!(tasks(&node, &person("approver", author.name())).await.is_empty(), "it is their own request");
    assert_eq!(keys(&node, &approver()).await, [format!("approval/{approval}")]);
    node.approvals.decide(&approver(), &approval, Decided::No(String::new())).await.unwrap();
    assert_eq!([tasks(&node, &author).await, tasks(&node, &approver()).await], [vec!["finish_draft 1"], vec![]]);

    node.approvals.decide(&approver(), &ask().await.unwrap().approval.id, Decided::Yes(None)).await.unwrap();
    let ballot = node.records.ballot_of(id).unwrap().to_string();
    assert_eq!(keys(&node, &author).await, [format!("ballot/{ballot}")]);
    let about = |id: String| TaskFilter { about: [id].into(), ..TaskFilter::default() };
    assert_eq!(page(&node, &author, about(id.to_string())).await.tasks[0].names, ["DOE, Ada"]);
    assert!(page(&node, &author, about("CW-2026-0009".into())).await.tasks.is_empty());
    node.approve(node.ballots.ask_vote(&author, &ballot, Choice::Yes, None, false).await.unwrap()).await;
    assert!(tasks(&node, &author).await.is_empty());
}

#[tokio::test]
async fn what_is_hidden_adds_ends_and_counts_no_task_and_shown_titles_are_logged() {
    let (node, low) = (TestNode::new().await, person("operator", "low"));
    let people = json!({"default": {"tier": "secret"}, "people": {"low": {"tier": "restricted"}}}).to_string();
    node.approve(node.policies.ask_people(&policy_officer(), people.as_bytes(), None).await.unwrap()).await;
    let open = proposal("Open").replace("confidential", "restricted");
    let open = node.records.create_record(&low, RecordKind::Proposal, open.as_bytes(), None).await.unwrap().row.id;
    let before = page(&node, &low, TaskFilter::default()).await;
    assert_eq!(before.tasks[0].touched, [comity_core::access::Touched::record(open, None).by("title")]);

    let mut hidden = Vec::new();
    for _ in 0..12 {
        hidden.push(node.draft().await.id);
    }
    recalled(&node, 1, "confidential").await;
    let both = vec![(open, None), (hidden[0], None)];
    let share = node.records.ask_share(&operator(), both, vec![member("DE")], None).await.unwrap();
    node.approvals.ask(share).await.unwrap();
    assert_eq!(format!("{:?}", page(&node, &low, TaskFilter::default()).await), format!("{before:?}"));
    assert!(!is_notified(&node, &low).await);

    assert_eq!(tasks(&node, &operator()).await, ["destroy_printouts 1", "finish_draft 11"]);
    let drafts = page(&node, &operator(), TaskFilter::default()).await.tasks.remove(1);
    assert_eq!((drafts.names.len(), drafts.touched.len()), (3, 3));
    let each = TaskFilter { kind: Some("finish_draft".into()), ..TaskFilter::default() };
    assert_eq!(page(&node, &operator(), each).await.tasks.len(), 11);
}

#[tokio::test]
async fn a_source_that_fails_is_named_and_neither_stops_nor_repeats_notifications() {
    let (node, author) = (TestNode::new().await, operator());
    let note = Judgement {
        position: 0,
        kind: "still_named",
        matter: "still_named".into(),
        document: b"damaged".to_vec(),
        author: author.clone(),
        at: comity_system::now(),
    };
    node.store.judgements().add(vec![note], None).await.unwrap();
    let empty = page(&node, &author, TaskFilter::default()).await;
    assert_eq!((empty.tasks.len(), empty.incomplete), (0, vec![Incomplete::Failed { part: TaskSource::Annulments }]));

    let ballot = tabled(&node).await;
    assert!(is_notified(&node, &author).await);
    // An item that an incomplete list lacks is not forgotten, and so not notified again.
    let vote = node.ballots.ask_vote(&author, &ballot, Choice::Yes, None, false).await.unwrap();
    let vote = node.approvals.ask(vote).await.unwrap().approval.id;
    assert!(!is_notified(&node, &author).await);
    node.approvals.withdraw(&author, &vote).await.unwrap();
    assert!(!is_notified(&node, &author).await);
    let recall = recalled(&node, 1, "restricted").await;
    assert!(is_notified(&node, &author).await);
    assert!(keys(&node, &author).await.contains(&format!("record/{recall}")));
}
