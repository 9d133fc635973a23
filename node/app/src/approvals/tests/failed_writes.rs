//! Fails each write of an approval in turn, for every kind of action. The node finds a true state without a restart.

use comity_core::approvals::action_name::ActionName;
use comity_store::approvals::{Approval, ApprovalState};
use comity_store::database::write_faults::WriteFault;
use comity_testkit::wait_until;

use super::events::APPROVER_KEY;
use super::rows::{self, Row, Scene};
use super::{table, waiting_share};
use crate::approvals::view::{ApproverDecision, BatchDecision};
use crate::error::AppError;
use crate::recalls::take_back_tests::Partner;
use crate::test_node::{TestNode, approver};

async fn approve(node: &TestNode, id: &str) -> Result<(), AppError> {
    let decided = ApproverDecision::YesToSet(BatchDecision::default());
    node.approvals.decide_as_seen((&approver(), APPROVER_KEY), id, decided, None).await.map(drop)
}

async fn once_ended(node: &TestNode, id: &str) -> Approval {
    wait_until("the approval to end", async || {
        node.store.approvals().get(id).await.unwrap().filter(|approval| approval.state != ApprovalState::Running)
    })
    .await
}

/// What an approver is shown of the things that an approval is about, and whether the members' log has it.
async fn facts(node: &TestNode, id: &str) -> (String, bool) {
    let view = node.approvals.approval(&approver(), id).await.unwrap();
    let mut is_in_log = false;
    for command in view.action.commands() {
        is_in_log |= node.ballots.planner.accepted(command).await.unwrap().is_some();
    }
    (node.approvals.approval_details(&approver(), &view, 1).await.unwrap().etag, is_in_log)
}

/// Returns whether the approval had so many writes.
async fn with_fault(node: &TestNode, row: Row, good_writes: usize, fault: WriteFault) -> bool {
    let case = format!("{row:?}, {fault:?} after {good_writes} writes");
    let scene = Scene::of(node, row).await;
    Partner::of(node, "DE").fetch().await;
    let id = node.approvals.ask(rows::ask(node, row, &scene).await.unwrap()).await.unwrap().approval.id;
    let before = facts(node, &id).await;
    node.store.write_faults().set(std::iter::repeat_n(WriteFault::None, good_writes).chain([fault]));
    let answer = approve(node, &id).await;
    let has_happened = node.store.write_faults().set([]) == 0;

    let ended = once_ended(node, &id).await;
    let denies_effect = matches!(&answer, Err(error) if !matches!(error, AppError::Unsettled(_)));
    if ended.state == ApprovalState::Pending && ended.outcome.is_none() {
        assert_eq!(facts(node, &id).await, before, "{case}: it has had an effect, and does not say so");
    } else {
        assert!(!denies_effect, "{case}: the error denies an effect: {answer:?}");
    }
    node.approvals.settle_all().await.unwrap();
    if once_ended(node, &id).await.state == ApprovalState::Pending {
        approve(node, &id).await.unwrap_or_else(|error| panic!("{case}: {error}"));
    }
    assert_eq!(once_ended(node, &id).await.state, ApprovalState::Done, "{case}");
    has_happened
}

async fn each_write_fails_in_turn(fault: WriteFault) {
    let shared = table::node().await;
    for row in ActionName::ALL.iter().flat_map(|name| rows::rows_of(*name)) {
        let mut good_writes = 0;
        loop {
            let has_happened = match row {
                Row::Stale(_) => break,
                // These change who may act, or cannot be requested twice.
                Row::People | Row::Pins | Row::Policy | Row::Policies | Row::Contact => {
                    Box::pin(with_fault(&table::node().await, row, good_writes, fault)).await
                }
                _ => Box::pin(with_fault(&shared, row, good_writes, fault)).await,
            };
            if !has_happened {
                assert!(good_writes >= 2, "{row:?} has no claim and no ending");
                break;
            }
            good_writes += 1;
        }
    }
}

#[tokio::test]
async fn whichever_write_is_lost_the_approval_ends_in_a_true_state() {
    each_write_fails_in_turn(WriteFault::Lost).await;
}

#[tokio::test]
async fn whichever_write_is_not_acknowledged_the_approval_ends_in_a_true_state() {
    each_write_fails_in_turn(WriteFault::Unacknowledged).await;
}

#[tokio::test]
async fn an_approval_whose_end_cannot_be_stored_is_done_once_there_is_room() {
    let node = TestNode::new().await;
    let (record, id) = waiting_share(&node).await;
    // The claim and the share succeed.
    node.store.write_faults().set([[WriteFault::None; 2], [WriteFault::Lost; 2]].concat());
    assert!(matches!(approve(&node, &id).await, Err(AppError::Unsettled(_))));
    assert_eq!(once_ended(&node, &id).await.state, ApprovalState::Done);
    assert_eq!(node.stored(record).await.shares.len(), 1);
}
