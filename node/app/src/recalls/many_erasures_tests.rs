use comity_core::RecordKind;
use comity_core::approvals::outcome::Outcome;
use comity_core::audit::access::RECORD_ERASED;
use comity_core::messages::task::{TaskKind, Tick};
use comity_core::records::document::GrantDecision;
use comity_core::testing::member;
use comity_core::values::code::Code as _;
use comity_store::audit::access_log::AccessFilter;

use super::*;
use crate::ApproverDecision;
use crate::onward::NewGrant;
use crate::recalls::take_back_tests::{Partner, node, shared, tasks};
use crate::test_node::{TestNode, approver, operator, proposal};

const REASON: &str = "File 27/3.";

async fn ask(node: &TestNode, records: &[RecordId]) -> Result<String, AppError> {
    let asked = node.recalls.request_erasures(&operator(), &records.iter().copied().collect(), REASON.into()).await?;
    Ok(node.approvals.ask(asked).await?.approval.id)
}

/// Returns the records that are erased, that wait, and that are stopped.
async fn approve(node: &TestNode, id: &str) -> [Vec<RecordId>; 3] {
    let done = node.approvals.decide(&approver(), id, ApproverDecision::Yes(None)).await.unwrap();
    let outcome = done.approval.outcome.and_then(|outcome| Outcome::from_raw(&outcome.code?));
    let Some(Outcome::ErasuresBegun { erased, waiting, stopped, .. }) = outcome else { panic!("{outcome:?}") };
    [erased, waiting, stopped]
}

/// A record that DE alone has fetched.
async fn with_germany(node: &TestNode) -> RecordId {
    let record = shared(node, "restricted").await;
    Partner::of(node, "DE").fetch().await;
    record
}

async fn answer(node: &TestNode, record: RecordId, answer: Answer) {
    let recall = node.store.recalls().get(record).await.unwrap().unwrap().recall;
    let noted = node.store.recalls().answered(member("DE"), recall, answer, Vec::new(), comity_system::now());
    noted.await.unwrap();
    node.recalls.continue_erasures().await.unwrap();
}

#[tokio::test]
async fn a_draft_goes_at_once_and_a_shared_record_when_its_partner_has_destroyed_it() {
    let node = node().await;
    let draft = node.draft().await.id;
    let record = with_germany(&node).await;
    let id = ask(&node, &[draft, record]).await.unwrap();
    let view = node.approvals.approval(&approver(), &id).await.unwrap();
    let planned = node.approvals.approval_details(&approver(), &view, 1).await.unwrap().details.erasures;
    let asked = BTreeMap::from_iter(planned.into_iter().map(|it| (it.record, it.parties)));
    assert_eq!(asked, [(draft, vec![]), (record, vec![member("DE")])].into());

    assert_eq!(approve(&node, &id).await, [vec![draft], vec![record], vec![]]);
    answer(&node, record, Answer::Destroyed).await;
    assert!(node.recalls.is_erased(record).await.unwrap());
    let payload = node.store.approvals().get(&id).await.unwrap().unwrap().payload;
    assert!(String::from_utf8(payload).unwrap().contains(REASON));
}

#[tokio::test]
async fn the_access_log_names_the_records_before_they_are_erased() {
    let node = node().await;
    let leaves_about = async |record: RecordId| {
        let filter = AccessFilter { resource: Some(record.to_string()), ..AccessFilter::default() };
        let (newest_first, _) = node.access_log.access_records(&filter, None, 10).await.unwrap();
        Vec::from_iter(newest_first.into_iter().rev().map(|(_, leaf)| leaf))
    };
    let drafts = [node.draft().await.id, node.draft().await.id];
    approve(&node, &ask(&node, &drafts).await.unwrap()).await;
    let [begin, end] = leaves_about(drafts[1]).await.try_into().unwrap();
    assert_eq!((begin.begun_call(), end.action.as_str()), (Some(RECORD_ERASED), RECORD_ERASED));
    assert!(begin.request_id.is_some() && begin.request_id == end.request_id);
    assert_eq!(end.touched.len(), 2);

    // The store fails for a record that it lacks, which stops the erasure where a crash could.
    let unknown = crate::fresh::record(member("FR"), RecordKind::Proposal).unwrap();
    let records = vec![(node.recalls.with_ballots(unknown), crate::fresh::version().unwrap())];
    node.recalls.erase_and_log(records, &approver()).await.unwrap_err();
    let [unfinished] = leaves_about(unknown).await.try_into().unwrap();
    assert_eq!(unfinished.begun_call(), Some(RECORD_ERASED));
    assert_ne!(unfinished.request_id, begin.request_id);
}

#[tokio::test]
async fn a_record_that_changes_or_that_a_partner_keeps_is_a_task_and_is_never_erased_later() {
    let node = node().await;
    let edited = node.draft().await.id;
    let kept = with_germany(&node).await;
    let id = ask(&node, &[edited, kept]).await.unwrap();
    node.edit(edited, &proposal("Another")).await;
    assert_eq!(approve(&node, &id).await, [vec![], vec![kept], vec![edited]]);
    answer(&node, kept, Answer::Retained).await;
    answer(&node, kept, Answer::Destroyed).await;
    assert!(!node.recalls.is_erased(kept).await.unwrap());

    node.tasks.tick(&operator(), Tick::NotErased, [edited.to_string()].into(), false).await.unwrap();
    let task = TaskKind::FinishErasure { record: kept, is_stopped: true };
    assert_eq!(tasks(&node, &operator(), "finish_erasure").await, [task]);
    node.erase(kept).await;
    assert_eq!(tasks(&node, &operator(), "finish_erasure").await, []);
}

#[tokio::test]
async fn another_obstacle_refuses_the_request_but_being_part_of_a_chosen_record_does_not() {
    let node = node().await;
    let record = node.draft().await.id;
    let purpose = Some("an inquiry".to_owned());
    let decision = GrantDecision::Granted;
    let grant = NewGrant { about: record, to: Some(member("DE")), purpose, intended_use: None, until: None, decision };
    node.approve(node.onward.request_grant(&operator(), grant).await.unwrap()).await;
    let grant = node.stored(record).await.shares[&member("DE")].onward.as_ref().unwrap().grant;
    let other = node.draft().await.id;

    let refusal = ask(&node, &[grant, other]).await.unwrap_err();
    assert!(
        refusal.reason() == Reason::NotErasable && refusal.to_string().contains(&format!("{grant}: ")),
        "{refusal}"
    );
    let [erased, ..] = approve(&node, &ask(&node, &[grant, record]).await.unwrap()).await;
    assert_eq!(BTreeSet::from_iter(erased), [grant, record].into());
}

#[tokio::test]
async fn a_chosen_recall_goes_with_its_record_and_leaves_no_task() {
    let node = node().await;
    let record = with_germany(&node).await;
    node.approve(node.recalls.request_recall(&operator(), record, "A namesake.".into()).await.unwrap()).await;
    let recall = node.store.recalls().get(record).await.unwrap().unwrap().recall;
    let draft = node.draft().await.id;
    let id = ask(&node, &[record, recall, draft]).await.unwrap();
    assert_eq!(approve(&node, &id).await, [vec![draft], vec![record], vec![]]);
    answer(&node, record, Answer::Destroyed).await;
    assert!(node.recalls.is_erased(record).await.unwrap());
    assert!(node.recalls.unfinished_erasures().await.unwrap().is_empty());
}

#[tokio::test]
async fn an_approved_erasure_of_which_only_the_file_of_erasures_knows_is_a_task() {
    let node = node().await;
    let record = node.draft().await.id;
    node.store.eraser().note_approved(&[record], fresh::salt().unwrap()).await.unwrap();
    let task = TaskKind::FinishErasure { record, is_stopped: true };
    assert_eq!(tasks(&node, &operator(), "finish_erasure").await, [task]);
    assert!(!node.recalls.is_erased(record).await.unwrap());

    approve(&node, &ask(&node, &[record]).await.unwrap()).await;
    assert!(node.recalls.unfinished_erasures().await.unwrap().is_empty());
}
