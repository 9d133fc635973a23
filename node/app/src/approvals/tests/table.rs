//! Every kind of action against every kind of event between its request and its decision. In each cell, the page says
//! that nothing would be done exactly when approving fails. Otherwise the outcome is what the page showed.

use comity_core::SpiffeId;
use comity_core::approvals::action::Action;
use comity_core::approvals::action_name::ActionName;
use comity_core::approvals::approval::{CautionCode, Details};
use comity_core::approvals::outcome::Outcome;
use comity_core::list::Consequence;
use comity_core::sharing::release::{Party, PartyStatus};
use comity_core::testing::member;
use comity_core::values::code::Code as _;
use comity_store::approvals::ApprovalState;
use serde_json::json;

use super::events::{APPROVER_KEY, Event};
use super::rows::{self, Row, Scene};
use crate::approvals::batch_items::ItemQuery;
use crate::approvals::view::{ApproverDecision, BatchDecision};
use crate::recalls::take_back_tests::{Partner, request_policy};
use crate::rollback_check::serving_state::ServingState;
use crate::tasks::TaskFilter;
use crate::test_node::{TestNode, approver, person, policy_officer};

/// What an approver is shown.
#[derive(Debug)]
struct Page {
    is_futile: bool,
    is_task: bool,
    is_task_of_author: bool,
    details: Details,
    consequences: Vec<Consequence>,
    etag: String,
}

impl Page {
    async fn of(node: &TestNode, id: &str) -> Self {
        let view = node.approvals.approval(&approver(), id).await.unwrap();
        let shown = node.approvals.approval_details(&approver(), &view, 1).await.unwrap();
        let consequences = node.approvals.consequences(&view).await;
        let details = shown.details;
        // These are the signs that released clients look for.
        let mut is_futile = matches!(consequences.first(), Some(Consequence::Refused { .. }))
            || !details.changed_since.is_empty()
            || details.ballot_closed.is_some()
            || details.voted_since.is_some();
        if matches!(view.action, Action::Set(_)) {
            let query = ItemQuery { size: 10, ..ItemQuery::default() };
            let (items, _) = node.approvals.approval_items(&approver(), id, &query).await.unwrap();
            is_futile |= items.iter().all(|item| item.attention.iter().any(CautionCode::prevents));
        }
        let is_task = has_task(node, &approver(), "approve", id).await;
        let is_task_of_author = has_task(node, &view.approval.author, "withdraw_request", id).await;
        Self { is_futile, is_task, is_task_of_author, details, consequences, etag: shown.etag }
    }

    /// Whether each partner gets what the page said, and a ballot has ended if it said so.
    async fn has_come_true(&self, node: &TestNode) -> bool {
        for reached in &self.details.reaches {
            let party = Party { status: PartyStatus::Active, ..node.members.party(reached.party).unwrap() };
            let deliveries = node.policies.deliveries(&party, &[reached.record]).await.unwrap();
            if deliveries[0].2.view() != reached.sees {
                return false;
            }
        }
        let Some(ballot) = self.details.action.about().ballot else { return true };
        let is_open = node.agreed_list.consensus().read(|list| list.ballot(&ballot).unwrap().is_open());
        self.consequences.is_empty() || is_open != matches!(self.consequences[0], Consequence::EndsNow { .. })
    }
}

async fn has_task(node: &TestNode, person: &SpiffeId, word: &str, id: &str) -> bool {
    let filter = TaskFilter { kind: Some(word.into()), about: [id.to_owned()].into(), ..TaskFilter::default() };
    !node.tasks.list(person, &filter, None, 1).await.unwrap().tasks.is_empty()
}

/// Whether approving must succeed or fail, where the manual says so.
fn must_succeed(row: Row, event: Event) -> Option<bool> {
    match (row, event) {
        (Row::Stale(_), _) | (_, Event::Pinning) => Some(false),
        (_, Event::Nothing | Event::Crash) => Some(true),
        // A later decision wins over one that gives.
        (Row::Renewal | Row::Grant | Row::Consent | Row::Answer, Event::TakeBack | Event::OtherTerms) => Some(false),
        // A consent gives nobody access.
        (Row::Consent, Event::Expiry) => Some(false),
        (Row::Correction, Event::Edit | Event::Handover | Event::Twin | Event::LostVersion) => Some(false),
        (Row::Correction, Event::TakeBack | Event::Expiry | Event::NarrowerPolicies | Event::Suspension) => Some(true),
        (Row::Renewal, Event::Twin) => Some(true),
        (Row::Recall | Row::TakeBack, Event::OtherTerms | Event::TakeBack | Event::Edit) => Some(true),
        _ => None,
    }
}

/// Returns whether anything was done.
async fn approve(node: &TestNode, id: &str, etag: &str) -> bool {
    let decided = ApproverDecision::YesToSet(BatchDecision::default());
    let Ok(mut view) = node.approvals.decide_as_seen((&approver(), APPROVER_KEY), id, decided, Some(etag)).await else {
        return false;
    };
    while view.approval.state == ApprovalState::Running {
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
        view = node.approvals.approval(&approver(), id).await.unwrap();
    }
    let outcome = view.approval.outcome.and_then(|outcome| Outcome::from_raw(&outcome.code?));
    !matches!(outcome, Some(Outcome::SetCarriedOut { done: 0, .. }))
}

/// Carries an action out, and leaves its approval as the next start finds it.
async fn crash(node: &TestNode, id: &str) {
    let view = node.approvals.approval(&approver(), id).await.unwrap();
    node.store.approvals().claim(id, &approver(), comity_system::now()).await.unwrap();
    match &view.action {
        Action::Set(set) => node.ballots.batches.carry_out_batch(id, set, [].into()).await.unwrap(),
        _ => drop(node.approvals.carry_out(&view, &approver(), Vec::new()).await),
    }
    node.store.approvals().put_back(id, None).await.unwrap();
}

pub(super) async fn node() -> TestNode {
    let node = TestNode::with_rules(3).await;
    let people = json!({"default": {"tier": "secret"}}).to_string();
    node.approve(node.policies.request_table_of_people(&policy_officer(), people.as_bytes(), None).await.unwrap())
        .await;
    for party in ["DE", "CA"] {
        node.approve(request_policy(&node, party, &["discover", "read"]).await).await;
    }
    node
}

/// Runs one column, and fails with all its wrong cells.
async fn column(event: Event) {
    let node = node().await;
    let mut cells = Vec::new();
    for row in ActionName::ALL.iter().flat_map(|name| rows::rows_of(*name)) {
        cells.push((row, Scene::of(&node, row).await, String::new()));
    }
    Partner::of(&node, "DE").fetch().await;
    for (row, scene, id) in &mut cells {
        let asked = rows::ask(&node, *row, scene).await.unwrap_or_else(|error| panic!("{row:?}: {error}"));
        *id = node.approvals.ask(asked).await.unwrap().approval.id;
    }
    let mut has_happened = event.happen_to_all(&node).await || matches!(event, Event::Nothing | Event::Crash);
    let mut wrong = Vec::new();
    for (row, scene, id) in cells {
        if event == Event::Crash {
            crash(&node, &id).await;
        }
        has_happened |= event.happen_to(&node, row, &scene).await;
        let page = Page::of(&node, &id).await;
        let is_done = approve(&node, &id, &page.etag).await;
        if page.is_futile == is_done {
            wrong.push(format!("{row:?}: done is {is_done}, although futile is {}", page.is_futile));
        } else if must_succeed(row, event).is_some_and(|must| must != is_done) {
            wrong.push(format!("{row:?}: done is {is_done}, against the manual"));
        } else if is_done && !page.has_come_true(&node).await {
            wrong.push(format!("{row:?}: the outcome is not that of {page:?}"));
        } else if page.is_task != is_done {
            wrong.push(format!("{row:?}: done is {is_done}, although task is {}", page.is_task));
        } else if page.is_task_of_author == is_done && event != Event::LowerClearance {
            // An author who is no longer cleared for a request's subject gets no task that names it.
            wrong.push(format!("{row:?}: done is {is_done}, although its author's task is {}", page.is_task_of_author));
        }
    }
    assert!(has_happened, "{event:?} happened to no row");
    assert!(wrong.is_empty(), "after {event:?}:\n{}", wrong.join("\n"));
}

/// The table has no node that is behind, because the declaration of its loss would end all other rows.
#[tokio::test]
async fn a_loss_is_declared_once_although_a_crash_came_between() {
    let folder = tempfile::tempdir().unwrap();
    std::fs::write(folder.path().join(comity_store::RESTORED_FILE), "").unwrap();
    let node = TestNode::in_folder(folder, 1).await;
    for witness in ["DE", "CA"] {
        node.rollback_check.note_witness_heads(member(witness), Vec::new()).await.unwrap();
    }
    let asked =
        node.rollback_check.request_loss_declaration(&person("admin", "ops-1"), "The disk failed.".into()).await;
    let id = node.approvals.ask(asked.unwrap()).await.unwrap().approval.id;
    crash(&node, &id).await;

    let page = Page::of(&node, &id).await;
    assert!(!page.is_futile, "{page:?}");
    assert!(approve(&node, &id, &page.etag).await);
    assert_eq!(node.rollback_check.declared_losses().await.unwrap().len(), 1);
    assert_eq!(node.rollback_check.serving_state(), ServingState::Serving);
}

/// One test for each event. The match makes sure that none is left out.
macro_rules! columns {
    ($($name:ident: $event:ident,)*) => {
        const _: fn(Event) = |event| match event { $(Event::$event => {})* };
        $(
            #[tokio::test]
            async fn $name() {
                Box::pin(column(Event::$event)).await;
            }
        )*
    };
}

columns! {
    after_nothing: Nothing,
    after_a_crash: Crash,
    after_a_twin: Twin,
    after_an_edit: Edit,
    after_a_handover: Handover,
    after_a_withdrawal: Withdrawal,
    after_a_recall: Recall,
    after_a_taking_back: TakeBack,
    after_other_terms: OtherTerms,
    after_an_expiry: Expiry,
    after_a_lost_version: LostVersion,
    after_an_amendment: Amendment,
    after_a_delisting: Delisting,
    after_an_annulment: Annulment,
    after_a_merger: Merger,
    after_another_ballot: OtherBallot,
    after_a_vote: Vote,
    after_a_withdrawn_ballot: BallotWithdrawn,
    after_a_partners_edit: PartnerEdits,
    after_a_partners_retraction: PartnerRetracts,
    after_the_opposite_answer: OppositeAnswer,
    after_narrower_policies: NarrowerPolicies,
    after_a_suspension: Suspension,
    after_a_lower_clearance: LowerClearance,
    after_pinning: Pinning,
}
