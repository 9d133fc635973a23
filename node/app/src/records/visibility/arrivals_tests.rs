//! Whatever arrives from a partner reaches a person, as a task or as news, or there is a reason why it does not.

use comity_core::Tier;
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::testing::member;
use serde_json::{Value, json};

use super::*;
use crate::approvals::link_tests::table;
use crate::fresh;
use crate::recalls::take_back_tests::{node, shared, tasks};
use crate::tasks::TaskFilter;
use crate::test_node::{TestNode, operator, person, proposal};

/// The tasks and the news of a first arrival.
struct FirstArrival {
    document: Value,
    task: Option<&'static str>,
    news: Option<NewsKind>,
}

/// A record of DE's that concerns FR's listed proposal `ours`. `None` for a kind that never arrives as a copy.
fn first_arrival(kind: RecordKind, ours: RecordId, entry: &EntryId) -> Option<FirstArrival> {
    let theirs = comity_core::testing::proposal_id(member("DE"), 1);
    let our_request = RecordId::new(member("FR"), RecordKind::Opinion, [1; 10]);
    let today = comity_system::now().to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
    let (document, task, news) = match kind {
        RecordKind::Proposal => {
            (serde_json::from_str(&proposal("Theirs")).unwrap(), Some("give_opinion"), Some(NewsKind::ProposalShared))
        }
        RecordKind::Incident => {
            (json!({"title": "An attack", "date": "2017", "place": "Tellban"}), None, Some(NewsKind::IncidentShared))
        }
        RecordKind::Evidence => (
            json!({"title": "An alibi", "material": "audio", "links": [entry]}),
            Some("read_evidence"),
            Some(NewsKind::EvidenceShared),
        ),
        RecordKind::Opinion => (
            json!({"about": ours, "stance": "question", "text": "Why?"}),
            Some("answer_question"),
            Some(NewsKind::Commented),
        ),
        // The three kinds of request are tasks, which stay until they are answered.
        RecordKind::Request => (json!({"about": ours, "to": "CA", "purpose": "A trial"}), Some("answer_release"), None),
        RecordKind::DelistingRequest => {
            (json!({"about": ours, "entry": entry, "received": today, "due": today}), Some("answer_delisting"), None)
        }
        RecordKind::Inquiry => (
            json!({"case": "7/27", "subjects": ["A pilot"], "wanted": "All.", "use": "lead", "due": today}),
            Some("answer_inquiry"),
            None,
        ),
        RecordKind::Grant => (
            json!({"about": theirs, "to": "CA", "decision": "granted", "purpose": "A trial"}),
            None,
            Some(NewsKind::ReleaseGranted),
        ),
        // Its task needs FR's request on an entry of DE's, which the tests of federations have.
        RecordKind::DelistingRefusal => {
            (json!({"about": theirs, "request": our_request, "reason": "No."}), None, Some(NewsKind::DelistingRefused))
        }
        RecordKind::InquiryReply => (
            json!({"about": our_request, "about_version": "ab".repeat(16), "declined": true}),
            None,
            Some(NewsKind::InquiryReplied),
        ),
        // A recall comes by a call of its own. It is the last change of each other kind below.
        RecordKind::Recall => return None,
    };
    Some(FirstArrival { document, task, news })
}

fn marked(mut document: Value, tier: Tier) -> String {
    document["marking"] = json!({"tier": tier, "releasable_to": ["FR"]});
    document.to_string()
}

async fn events(node: &TestNode, person: &SpiffeId) -> Vec<NewsEvent> {
    node.records.visibility.arrivals(person, comity_system::now()).await.unwrap().0
}

/// The words of an operator's tasks, and the kinds of their news.
async fn told(node: &TestNode) -> (Vec<String>, Vec<NewsKind>) {
    let tasks = node.tasks.list(&operator(), &TaskFilter::default(), None, 10).await.unwrap().tasks;
    let news = events(node, &operator()).await.into_iter().map(|event| event.kind);
    (tasks.iter().map(|task| task.kind.word()).collect(), news.collect())
}

#[tokio::test]
async fn every_kind_of_record_and_every_change_of_it_is_a_task_or_news() {
    for kind in RecordKind::ALL {
        let node = node().await;
        let ours = shared(&node, "restricted").await;
        let entry = table(&node, ours, None).await;
        node.tasks.tick(&operator(), Tick::NoMeasure, [entry.to_string()].into(), false).await.unwrap();
        let Some(FirstArrival { document, task, news }) = first_arrival(kind, ours, &entry) else { continue };
        let id = fresh::record(member("DE"), kind).unwrap();
        let document = marked(document, Tier::Restricted);
        let tasks = Vec::from_iter(task.map(str::to_owned));

        node.receive(id, Some(&document)).await;
        assert_eq!(told(&node).await, (tasks.clone(), Vec::from_iter(news)), "{kind} arrives");
        node.receive(id, Some(&document)).await;
        assert_eq!(told(&node).await, (tasks, vec![NewsKind::Corrected]), "{kind} is corrected");
        node.receive(id, None).await;
        assert_eq!(told(&node).await, (vec![], vec![NewsKind::Unavailable]), "{kind} is retracted");
        let recall = fresh::record(member("DE"), RecordKind::Recall).unwrap();
        node.recalls.answer(member("DE"), recall, id, vec![1], None).await.unwrap();
        let recalled = (vec!["destroy_printouts".to_owned()], vec![NewsKind::Recalled]);
        assert_eq!(told(&node).await, recalled, "{kind} is recalled");
    }
}

#[tokio::test]
async fn a_change_of_links_alone_is_no_news_and_only_a_link_to_an_own_case_gives_a_task() {
    let node = node().await;
    let ours = shared(&node, "restricted").await;
    let id = fresh::record(member("DE"), RecordKind::Evidence).unwrap();
    let evidence =
        |link: RecordId| marked(json!({"title": "A", "material": "audio", "links": [link]}), Tier::Restricted);
    let version = fresh::version().unwrap();
    node.receive_version(id, version, Some(&evidence(comity_core::testing::proposal_id(member("DE"), 1)))).await;
    let before = events(&node, &operator()).await;
    assert_eq!(tasks(&node, &operator(), "read_evidence").await, []);

    node.receive_version(id, version, Some(&evidence(ours))).await;
    assert_eq!(events(&node, &operator()).await, before);
    let task = [TaskKind::ReadEvidence { record: id }];
    assert_eq!(tasks(&node, &operator(), "read_evidence").await, task);

    let shown = node.tasks.list(&operator(), &TaskFilter::default(), None, 10).await.unwrap().tasks.remove(0).tick_id;
    let tick = async || node.tasks.tick(&operator(), Tick::EvidenceRead, [shown.clone()].into(), false).await;
    tick().await.unwrap();
    assert_eq!(tasks(&node, &operator(), "read_evidence").await, []);
    node.receive(id, Some(&evidence(ours))).await;
    assert_eq!(tasks(&node, &operator(), "read_evidence").await, task, "a new version gives the task again");
    assert!(tick().await.is_err(), "a tick does not cover a version that came after its task was shown");
}

#[tokio::test]
async fn a_version_that_a_reader_is_not_cleared_for_tells_them_no_more_than_a_retraction() {
    let node = node().await;
    let low = person("operator", "low");
    let id = fresh::record(member("DE"), RecordKind::Incident).unwrap();
    let receive = async |tier| {
        let incident = marked(json!({"title": "An attack", "date": "2017", "place": "Tellban"}), tier);
        node.receive(id, Some(&incident)).await;
        events(&node, &low).await
    };
    assert_eq!(receive(Tier::Secret).await, []);
    let first = receive(Tier::Restricted).await.remove(0);
    assert_eq!((first.kind, first.first_received), (NewsKind::IncidentShared, None));
    let corrected = receive(Tier::Restricted).await.remove(0);
    assert_eq!((corrected.kind, corrected.first_received), (NewsKind::Corrected, Some(first.time)));
    assert_eq!(node.records.visibility.first_received(&low, id).await.unwrap(), Some(first.time));

    let gone = receive(Tier::Secret).await;
    assert_eq!(Vec::from_iter(gone.iter().map(|event| event.kind)), [NewsKind::Unavailable]);
    assert_eq!(receive(Tier::Secret).await, gone);
    node.receive(id, None).await;
    assert_eq!(events(&node, &low).await, gone);
}
