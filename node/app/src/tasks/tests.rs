use comity_core::approvals::outcome::Outcome;
use comity_core::list::{Choice, EntryId};
use comity_core::members::calendar::days_after;
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::testing::{member, proposal_id};
use comity_core::{RecordId, RecordKind, Timestamp};
use comity_store::notes::{NoteKind, StoredNote};
use serde_json::json;

use super::*;
use crate::approvals::link_tests::{merge, table};
use crate::approvals::marking_tests::request_batch;
use crate::approvals::view::ApproverDecision;
use crate::ballots::undoing_tests::delist;
use crate::delistings::{DelistingOutcome, NewDelistingRequest};
use crate::official_lists::ImportOptions;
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
    node.approve(node.ballots.requests.request_tabling(&operator(), id, None, None).await.unwrap()).await;
    node.records.reader.ballot_of(id).unwrap().to_string()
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
    let ask = async || {
        node.approvals.ask(node.ballots.requests.request_tabling(&author, id, None, None).await.unwrap()).await
    };
    let approval = ask().await.unwrap().approval.id;
    assert_eq!([tasks(&node, &author).await, tasks(&node, &approver()).await], [vec![], vec!["approve 1"]]);
    assert!(tasks(&node, &person("approver", author.name())).await.is_empty(), "it is their own request");
    assert_eq!(keys(&node, &approver()).await, [format!("approval/{approval}")]);
    node.approvals.decide(&approver(), &approval, ApproverDecision::No(String::new())).await.unwrap();
    assert_eq!([tasks(&node, &author).await, tasks(&node, &approver()).await], [vec!["finish_draft 1"], vec![]]);

    node.approvals.decide(&approver(), &ask().await.unwrap().approval.id, ApproverDecision::Yes(None)).await.unwrap();
    let ballot = node.records.reader.ballot_of(id).unwrap().to_string();
    assert_eq!(keys(&node, &author).await, [format!("ballot/{ballot}")]);
    let about = |id: String| TaskFilter { about: [id].into(), ..TaskFilter::default() };
    assert_eq!(page(&node, &author, about(id.to_string())).await.tasks[0].names, ["DOE, Ada"]);
    assert!(page(&node, &author, about("CW-2026-0009".into())).await.tasks.is_empty());
    node.approve(node.ballots.requests.request_vote(&author, &ballot, Choice::Yes, None, false).await.unwrap()).await;
    assert_eq!(tasks(&node, &author).await, ["attach_measure 1"]);
}

#[tokio::test]
async fn a_drafted_amendment_is_no_task_once_its_entry_has_left_the_list() {
    let node = TestNode::with_rules(4).await;
    for ground in ["mistaken_identity", "death"] {
        let entry = table(&node, node.draft().await.id, None).await;
        node.records.editor.create_amendment(&operator(), proposal("More").as_bytes(), None, &entry).await.unwrap();
        assert_eq!(tasks(&node, &operator()).await, ["attach_measure 1", "finish_draft 1"]);
        delist(&node, &entry, ground).await;
        assert_eq!(tasks(&node, &operator()).await, [""; 0], "{ground}");
    }
}

#[tokio::test]
async fn what_is_hidden_adds_ends_and_counts_no_task_and_shown_titles_are_logged() {
    let (node, low) = (TestNode::new().await, person("operator", "low"));
    let people = json!({"default": {"tier": "secret"}, "people": {"low": {"tier": "restricted"}}}).to_string();
    node.approve(node.policies.request_table_of_people(&policy_officer(), people.as_bytes(), None).await.unwrap())
        .await;
    let open = proposal("Open").replace("confidential", "restricted");
    let open = node.records.editor.create_record(&low, RecordKind::Proposal, open.as_bytes(), None).await.unwrap().id;
    let before = page(&node, &low, TaskFilter::default()).await;
    assert_eq!(before.tasks[0].touched, [comity_core::audit::access::AccessedResource::record(open, None).by("title")]);

    let mut hidden = Vec::new();
    for _ in 0..12 {
        hidden.push(node.draft().await.id);
    }
    recalled(&node, 1, "confidential").await;
    let both = vec![(open, None), (hidden[0], None)];
    let share = node.records.sharing.request_share(&operator(), both, vec![member("DE")], None).await.unwrap();
    node.approvals.ask(share).await.unwrap();
    assert_eq!(format!("{:?}", page(&node, &low, TaskFilter::default()).await), format!("{before:?}"));
    assert!(!is_notified(&node, &low).await);

    assert_eq!(tasks(&node, &operator()).await, ["destroy_printouts 1", "finish_draft 11"]);
    let drafts = page(&node, &operator(), TaskFilter::default()).await.tasks.remove(1);
    assert_eq!((drafts.names.len(), drafts.touched.len()), (3, 3));
    let each = TaskFilter { kind: Some("finish_draft".into()), ..TaskFilter::default() };
    assert_eq!(page(&node, &operator(), each.clone()).await.tasks.len(), 11);

    node.records
        .editor
        .create_record(
            &low,
            RecordKind::Proposal,
            proposal("Other").replace("confidential", "restricted").as_bytes(),
            None,
        )
        .await
        .unwrap();
    for _ in 0..4 {
        node.draft().await;
    }
    let joined = page(&node, &operator(), TaskFilter::default()).await.tasks.remove(1);
    let separate = page(&node, &operator(), each).await.tasks;
    assert_eq!([joined.count, separate.len()], [16, 16]);
    assert_eq!(joined.touched, separate[..3].iter().flat_map(|task| task.touched.clone()).collect::<Vec<_>>());
}

#[tokio::test]
async fn a_source_that_fails_is_named_and_neither_stops_nor_repeats_notifications() {
    let (node, author) = (TestNode::new().await, operator());
    let note = StoredNote {
        position: 0,
        kind: NoteKind::StillNamed,
        matter: "still_named".into(),
        document: b"damaged".to_vec(),
        author: author.clone(),
        at: comity_system::now(),
    };
    node.store.notes().add(vec![note], None).await.unwrap();
    let empty = page(&node, &author, TaskFilter::default()).await;
    assert_eq!((empty.tasks.len(), empty.incomplete), (0, vec![Incomplete::Failed { part: TaskSource::Annulments }]));

    let ballot = tabled(&node).await;
    assert!(is_notified(&node, &author).await);
    assert!(!is_notified(&node, &author).await);
    let vote = node.ballots.requests.request_vote(&author, &ballot, Choice::Yes, None, false).await.unwrap();
    let vote = node.approvals.ask(vote).await.unwrap().approval.id;
    assert!(!is_notified(&node, &author).await);
    node.approvals.withdraw(&author, &vote).await.unwrap();
    assert!(is_notified(&node, &author).await, "a task of another source has ended and come back");
    let recall = recalled(&node, 1, "restricted").await;
    assert!(is_notified(&node, &author).await);
    assert!(keys(&node, &author).await.contains(&format!("record/{recall}")));
}

/// Lists a new subject, with a measure of this member that ends on a day, if one is given.
async fn listed(node: &TestNode, name: &str, until: Option<&str>) -> EntryId {
    let mut text: serde_json::Value = serde_json::from_str(&proposal(name).replace("DOE, Ada", name)).unwrap();
    text["subject"]["source_records"] = json!([{"list": "fr", "id": name}]);
    let (author, text) = (operator(), text.to_string());
    let draft = node.records.editor.create_record(&author, RecordKind::Proposal, text.as_bytes(), None).await.unwrap();
    let entry = table(node, draft.id, None).await;
    attach(node, &entry, name, until).await;
    entry
}

async fn attach(node: &TestNode, entry: &EntryId, id: &str, until: Option<&str>) {
    let mut measure =
        json!({"id": id, "programme": "CW", "legal_act": "Act 7", "imposes": ["asset_freeze"], "from": "2020"});
    if let Some(until) = until {
        measure["until"] = until.into();
    }
    let measure = serde_json::from_value(measure).unwrap();
    node.approve(node.ballots.requests.request_measure_attachment(&operator(), entry.clone(), measure).await.unwrap())
        .await;
}

/// The words of the operator's open items at another time.
async fn words_at(node: &TestNode, now: Timestamp) -> Vec<String> {
    let (person, about) = (operator(), BTreeSet::new());
    let asking = TaskQuery { now, ..node.tasks.asking(&person, &about) };
    let found = node.tasks.find(asking, &node.tasks.sources_of(Role::Operator)).await;
    found.items.iter().map(|item| item.kind.word()).collect()
}

async fn tick(node: &TestNode, person: &SpiffeId, tick: Tick, id: impl ToString) -> Result<Vec<String>, AppError> {
    node.tasks.tick(person, tick, [id.to_string()].into(), false).await
}

#[tokio::test]
async fn a_review_and_the_end_of_a_measure_are_tasks_30_days_before() {
    let (node, now) = (TestNode::with_rules(3).await, comity_system::now());
    let last_day = days_after(now, 60).to_string();
    let entry = listed(&node, "Orlo", last_day.get(..10)).await;
    for (days, expected) in [(29, 0), (31, 1), (62, 0)] {
        assert_eq!(words_at(&node, days_after(now, days)).await, vec!["measure_expires"; expected], "day {days}");
    }
    attach(&node, &entry, "renewed", None).await;
    assert!(words_at(&node, days_after(now, 31)).await.is_empty());

    let due = node.agreed_list.entry(&entry).await.unwrap().entry.review_due.as_micros();
    for (days, expected) in [(-31, 0), (-29, 1), (900, 1)] {
        let then = Timestamp::from_micros(due + days * 86_400_000_000).unwrap();
        assert_eq!(words_at(&node, then).await, vec!["review_entry"; expected], "day {days}");
    }
}

#[tokio::test]
async fn a_measure_on_a_former_entry_is_a_task_until_it_is_kept_and_after_an_annulment_until_it_ends() {
    let (node, colleague) = (TestNode::with_rules(3).await, person("operator", "desk-9"));
    let (dead, mistaken) = (listed(&node, "Orlo", None).await, listed(&node, "Vek", None).await);
    delist(&node, &dead, "death").await;
    delist(&node, &mistaken, "mistaken_identity").await;
    assert_eq!(words_at(&node, days_after(comity_system::now(), 3_650)).await, ["end_measure"; 2]);
    let names = page(&node, &operator(), TaskFilter::default()).await.tasks.into_iter().map(|task| task.names);
    assert_eq!(Vec::from_iter(names), [vec![], vec!["Orlo"]], "the annulled one is overdue, and has no name");

    assert!(matches!(tick(&node, &operator(), Tick::MeasureKept, &mistaken).await, Err(AppError::Invalid(_))));
    assert!(matches!(tick(&node, &approver(), Tick::MeasureKept, &dead).await, Err(AppError::NotFound("task"))));
    assert_eq!(tick(&node, &operator(), Tick::MeasureKept, &dead).await.unwrap(), [dead.to_string()]);
    assert!(tick(&node, &colleague, Tick::MeasureKept, &dead).await.unwrap().is_empty(), "it changes nothing");
    assert_eq!(keys(&node, &colleague).await, [format!("end/{mistaken}")]);
    let kept = page(&node, &colleague, TaskFilter { ticked: true, ..TaskFilter::default() }).await.tasks.remove(0);
    assert_eq!((kept.kind.word().as_str(), kept.ticked.unwrap().by), (Tick::MeasureKept.task_word(), operator()));
    let id: comity_core::list::MeasureId = "Vek".parse().unwrap();
    let day = "2021".parse().unwrap();
    let author = operator();
    let later =
        node.ballots.requests.request_measure_end(&author, mistaken.clone(), id.clone(), "2098".parse().unwrap());
    assert!(later.await.unwrap_err().to_string().contains("has not come yet"));
    node.approve(node.ballots.requests.request_measure_end(&operator(), mistaken, id, day).await.unwrap()).await;
    assert!(tasks(&node, &colleague).await.is_empty());
}

#[tokio::test]
async fn a_request_for_delisting_follows_a_merger() {
    let node = TestNode::with_rules(3).await;
    let goes = listed(&node, "Orlo", None).await;
    let stays = listed(&node, "Vek", None).await;
    let day = "2026-01-12".parse().unwrap();
    let new =
        NewDelistingRequest { entry: goes.clone(), received: day, due: day, note: String::new(), from: String::new() };
    node.delistings.register_delisting(&operator(), new).await.unwrap();
    merge(&node, &goes, &stays).await;

    let request = node.delistings.delisting_requests(&operator()).await.unwrap().remove(0);
    assert_eq!(request.entry, stays);
    assert_eq!(keys(&node, &operator()).await, [format!("delisting/{}", request.id)]);
    node.delistings.refuse_delisting(&operator(), request.id, "It stays.".into()).await.unwrap();
}

fn days_ago(days: i32) -> jiff::civil::Date {
    let today = comity_system::now().to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC).date();
    today.saturating_sub(jiff::Span::new().days(days))
}

#[tokio::test]
async fn a_delisting_is_told_to_its_applicant_and_leaves_an_earlier_refusal_as_it_was() {
    let node = TestNode::with_rules(3).await;
    let entry = listed(&node, "Orlo", None).await;
    for day in [60, 30].map(days_ago) {
        let entry = entry.clone();
        let new = NewDelistingRequest { entry, received: day, due: day, note: String::new(), from: String::new() };
        node.delistings.register_delisting(&operator(), new).await.unwrap();
    }
    let requests = node.delistings.delisting_requests(&operator()).await.unwrap();
    node.delistings.refuse_delisting(&operator(), requests[0].id, "It stays.".into()).await.unwrap();
    delist(&node, &entry, "death").await;

    let filter = TaskFilter { kind: Some("tell_applicant".into()), ..TaskFilter::default() };
    let tasks = page(&node, &operator(), filter).await.tasks;
    let refused = TaskKind::TellDelisted { request: requests[0].id, entry: entry.clone(), listed_as: None };
    let granted = TaskKind::TellDelisted { request: requests[1].id, entry, listed_as: None };
    assert_eq!(Vec::from_iter(tasks.into_iter().map(|task| task.kind)), [refused, granted]);
    assert!(node.delistings.delisting_requests(&operator()).await.unwrap()[0].refused.is_some());
}

#[tokio::test]
async fn an_applicant_hears_of_a_new_entry_also_after_an_annulment() {
    for ground in ["criteria_no_longer_met", "court_annulment"] {
        let node = TestNode::with_rules(3).await;
        let entry = listed(&node, "Orlo", None).await;
        let day = days_ago(60);
        let (note, from) = Default::default();
        let new = NewDelistingRequest { entry: entry.clone(), received: day, due: day, note, from };
        node.delistings.register_delisting(&operator(), new).await.unwrap();
        delist(&node, &entry, ground).await;
        let again = listed(&node, "ORLO", None).await;

        let filter = TaskFilter { kind: Some("tell_applicant".into()), ..TaskFilter::default() };
        let task = page(&node, &operator(), filter).await.tasks.remove(0).kind.to_string();
        assert!(task.ends_with(&format!("whether {again} is about them")), "{ground}: {task}");
    }
}

#[tokio::test]
async fn printouts_and_applicants_wait_for_their_tick_and_an_upgrade_brings_back_none_that_had_ended() {
    let (node, author, now) = (TestNode::with_rules(3).await, operator(), comity_system::now());
    let (entry, day) = (listed(&node, "Orlo", None).await, "2026-01-12".parse().unwrap());
    let new = NewDelistingRequest { entry, received: day, due: day, note: String::new(), from: String::new() };
    let DelistingOutcome::Done(request) = node.delistings.register_delisting(&author, new).await.unwrap() else {
        panic!()
    };
    assert_eq!(keys(&node, &author).await, [format!("delisting/{request}")]);
    node.delistings.refuse_delisting(&author, request, "It stays.".into()).await.unwrap();
    let recall = recalled(&node, 1, "restricted").await;
    comity_testkit::wait_until("the answer", async || node.recalls.answer_destroyed().await.unwrap()).await;
    let both = [Tick::ApplicantTold, Tick::PrintoutsDestroyed].map(Tick::task_word);
    assert_eq!(words_at(&node, days_after(now, 100)).await, both);

    for (upgraded_after_days, expected) in [(15, 0), (13, 2)] {
        let since = days_after(now, upgraded_after_days).as_seconds().to_string();
        node.store.metadata().set("ticks_since", since).await.unwrap();
        assert_eq!(words_at(&node, days_after(now, 100)).await.len(), expected);
    }
    tick(&node, &author, Tick::ApplicantTold, request).await.unwrap();
    tick(&node, &author, Tick::PrintoutsDestroyed, recall).await.unwrap();
    assert!(tasks(&node, &author).await.is_empty());
    assert_eq!(tasks(&node, &person("operator", "desk-9")).await, ["destroy_printouts 1"]);
}

#[tokio::test]
async fn the_gaps_of_a_kind_are_one_task_and_each_new_one_is_notified() {
    let (node, author) = (TestNode::with_rules(3).await, operator());
    let import = async |names: &[&str]| {
        let documents = names.iter().map(|name| {
            let record = json!({"list": "fr", "id": name});
            let subject =
                json!({"kind": "person", "names": [{"full": name, "kind": "primary"}], "source_records": [record]});
            json!({"record": record, "subject": subject}).to_string().into_bytes()
        });
        let (list, member) = ("fr".parse().unwrap(), Some(member("FR")));
        let options =
            ImportOptions { list, member, programmes: Vec::new(), anyway: true, has_only_official_columns: true };
        let mut import = node.official_lists.begin_import(&author, options).await.unwrap();
        import.put(&Vec::from_iter(documents)).await.unwrap();
        import.finish(names.len() as u64, None, Default::default(), None).await.unwrap();
    };
    let names = ["Orlo", "Vek", "Tamsin"];
    for name in names {
        listed(&node, name, None).await;
    }
    import(&names).await;
    assert!(tasks(&node, &author).await.is_empty());
    import(&names[1..]).await;
    // The start page does not wait for the new index, and says so.
    let first = node.tasks.list(&author, &TaskFilter::default(), None, 200).await.unwrap();
    assert!(first.incomplete == [Incomplete::Comparing] || first.tasks.len() == 1, "{first:?}");
    assert_eq!([is_notified(&node, &author).await, is_notified(&node, &author).await], [true, false]);
    import(&names[2..]).await;
    assert!(is_notified(&node, &author).await);
    assert_eq!(tasks(&node, &author).await, ["delisted_at_source 2"]);
}

#[tokio::test]
async fn an_interrupted_set_is_a_task_after_its_approval_would_have_expired() {
    let node = TestNode::new().await;
    let id = request_batch(&node, &[node.draft().await.id, node.draft().await.id]).await;
    let (approvals, now, person, about) = (node.store.approvals(), comity_system::now(), approver(), BTreeSet::new());
    let words_next_year = async || {
        let asking = TaskQuery { now: days_after(now, 365), ..node.tasks.asking(&person, &about) };
        Vec::from_iter(node.tasks.find(asking, &[TaskSource::Approvals]).await.items.iter().map(|it| it.kind.word()))
    };
    assert!(words_next_year().await.is_empty());
    approvals.claim_set(&id, &person, BTreeSet::new(), now).await.unwrap();
    assert!(tasks(&node, &person).await.is_empty() && tasks(&node, &operator()).await.is_empty());
    approvals.put_back(&id, Some(Outcome::Submitted)).await.unwrap();
    assert_eq!(words_next_year().await, ["continue_set"]);
}
