//! A request for delisting gets one answer.

use comity_core::list::EntryId;
use comity_core::messages::news::NewsKind;
use comity_core::messages::reason::Reason;
use comity_core::testing::member;
use comity_core::{RecordId, RecordKind};
use comity_store::records::{NewShare, StoredShare};
use serde_json::json;

use super::authors::assert_lapsed;
use super::rows::{self, adopt, approved, request_motion};
use super::table;
use crate::action::ApprovalRequest;
use crate::approvals::view::BatchDecision;
use crate::delistings::{DelistingOutcome, DelistingState, DelistingView};
use crate::fresh;
use crate::test_node::{TestNode, approver, operator};

/// An entry, and DE's request for its delisting.
struct Case {
    node: TestNode,
    entry: EntryId,
    request: RecordId,
}

impl Case {
    async fn new() -> Self {
        let node = table::node().await;
        let entry = rows::listed(&node).await;
        let request = node.receive_delisting_request(&entry).await;
        Self { node, entry, request }
    }

    async fn refusal(&self, reason: &str) -> ApprovalRequest {
        match self.node.delistings.refuse_delisting(&operator(), self.request, reason.to_owned()).await.unwrap() {
            DelistingOutcome::Waits { asked, .. } => *asked,
            DelistingOutcome::Done(_) => panic!("it needs no approval"),
        }
    }

    async fn view_of(&self, request: RecordId) -> DelistingView {
        let requests = self.node.delistings.delisting_requests(&operator()).await.unwrap();
        requests.into_iter().find(|view| view.id == request).unwrap()
    }
}

#[tokio::test]
async fn a_second_refusal_is_refused_and_the_first_names_its_entry_and_is_found_by_its_request() {
    let case = Case::new().await;
    let approvals = &case.node.approvals;
    let first = approvals.request_by(&operator().into(), case.refusal("It stais.").await).await.unwrap();
    assert_eq!(first.act.entry.as_ref(), Some(&case.entry));
    let second = approvals.request_by(&operator().into(), case.refusal("It stays.").await).await;
    assert_eq!(second.unwrap_err().reason(), Reason::RequestWaits);
    assert!(approvals.refuses(&operator(), &first.action, &case.request.to_string()).await.unwrap());
}

#[tokio::test]
async fn of_two_waiting_refusals_one_lapses_when_the_other_is_sent() {
    let case = Case::new().await;
    let first = case.node.approvals.ask(case.refusal("It stais.").await).await.unwrap().approval.id;
    let second = case.node.approvals.ask(case.refusal("It stays.").await).await.unwrap().approval.id;
    case.node.approve_with(&second, BatchDecision::default()).await.unwrap();
    assert_lapsed(&case.node, &first, Reason::AlreadyAnswered).await;
    assert_eq!(case.view_of(case.request).await.state, DelistingState::Refused("It stays.".to_owned()));
}

#[tokio::test]
async fn of_refusals_that_were_all_sent_the_one_with_the_smallest_id_counts() {
    let case = Case::new().await;
    let mut records = Vec::new();
    for number in 0..8 {
        records.extend(case.refusal(&format!("Reason {number}.")).await.action.versions());
    }
    let smallest = records.iter().map(|(id, _)| *id).min();
    let share =
        NewShare { records, parties: [member("DE")].into(), terms: StoredShare::PLAIN, at: comity_system::now() };
    case.node.store.records().share(share).await.unwrap();
    assert_eq!(case.view_of(case.request).await.refusal, smallest);
}

#[tokio::test]
async fn two_refusals_of_one_request_are_one_piece_of_news() {
    let node = table::node().await;
    let marking = json!({"tier": "official", "releasable_to": ["FR"]});
    let about = fresh::record(member("DE"), RecordKind::Proposal).unwrap();
    let request = fresh::record(member("FR"), RecordKind::DelistingRequest).unwrap();
    let refusal = json!({"marking": marking, "about": about, "request": request, "reason": "It stays."}).to_string();
    for _ in 0..2 {
        node.receive(fresh::record(member("DE"), RecordKind::DelistingRefusal).unwrap(), Some(&refusal)).await;
    }
    let (events, _) = node.records.visibility.arrivals(&operator(), comity_system::now()).await.unwrap();
    assert_eq!(events.iter().map(|event| event.kind).collect::<Vec<_>>(), [NewsKind::DelistingRefused]);
}

#[tokio::test]
async fn a_refusal_waits_while_a_delisting_is_tabled_and_lapses_when_the_entry_has_left_the_list() {
    for is_adopted in [false, true] {
        let case = Case::new().await;
        let id = case.node.approvals.ask(case.refusal("It stays.").await).await.unwrap().approval.id;
        let ground = if is_adopted { "death" } else { "mistaken_identity" };
        let motion = request_motion(&case.node, json!({"delist": {"entry": case.entry, "ground": ground}})).await;
        if is_adopted {
            adopt(&case.node, motion).await.unwrap();
            assert_lapsed(&case.node, &id, Reason::NotListed).await;
        } else {
            approved(&case.node, motion).await.unwrap();
            assert!(case.node.approvals.approval(&approver(), &id).await.unwrap().lapse.is_none());
            let refused = case.node.approve_with(&id, BatchDecision::default()).await.err().unwrap();
            assert_eq!(refused.reason(), Reason::DelistingTabled);
        }
    }
}
