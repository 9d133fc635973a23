//! A request whose author has lost the right to make it, or that was made against an older policy.

use comity_core::Timestamp;
use comity_core::approvals::action::{Action, PolicyAction};
use comity_core::messages::reason::Reason;
use comity_core::testing::member;
use comity_store::approvals::{Approval, ApprovalState};

use super::events::Event;
use super::table;
use crate::action::{ApprovalRequest, Author, RevocationTest};
use crate::approvals::view::{ApprovalView, BatchDecision};
use crate::test_node::{TestNode, approver, operator, policy, policy_officer};

/// The chain "stolen" was revoked at this time.
struct RevokedAt(Timestamp);

impl RevocationTest for RevokedAt {
    fn is_revoked(&self, chain: &str) -> bool {
        chain == "stolen"
    }

    fn has_revoked_since(&self, time: Timestamp) -> bool {
        self.0 >= time
    }
}

async fn request_share(node: &TestNode, chain: &str) -> ApprovalView {
    let record = node.draft().await.id;
    let asked =
        node.records.sharing.request_share(&operator(), vec![(record, None)], vec![member("DE")], None).await.unwrap();
    node.approvals.request_by(&Author { id: operator(), chain: chain.to_owned() }, asked).await.unwrap()
}

/// The page, the list and the decision must name the same cause.
pub(super) async fn assert_lapsed(node: &TestNode, id: &str, reason: Reason) {
    let page = node.approvals.approval(&approver(), id).await.unwrap();
    assert_eq!((page.approval.state, page.lapse), (ApprovalState::Pending, Some(reason)));
    let undecided = node.approvals.undecided(&approver(), comity_system::now(), &|_| true).await.unwrap();
    assert_eq!(undecided.iter().find(|listed| listed.approval.id == id).unwrap().lapse, Some(reason));
    assert_eq!(node.approve_with(id, BatchDecision::default()).await.unwrap_err().reason(), reason);
}

async fn lapse_of(node: &TestNode, approval: &Approval, action: &Action) -> Option<Reason> {
    let basis = node.records.visibility.basis_of(approval, action).await.unwrap();
    node.approvals.lapse(&approver(), approval, action, &basis).await.unwrap()
}

#[tokio::test]
async fn a_request_lapses_with_its_own_certificate_and_not_with_another_of_the_same_person() {
    let node = table::node().await;
    let stolen = request_share(&node, "stolen").await;
    let renewed = request_share(&node, "renewed").await;
    node.approvals.judge_authors_by(Box::new(RevokedAt(comity_system::now())));

    assert_lapsed(&node, &stolen.approval.id, Reason::AuthorRevoked).await;
    assert!(node.stored(stolen.action.records()[0]).await.shares.is_empty());
    node.approve_with(&renewed.approval.id, BatchDecision::default()).await.unwrap();
}

#[tokio::test]
async fn a_request_without_a_chain_lapses_if_anything_was_revoked_since() {
    let node = table::node().await;
    let earlier = request_share(&node, "").await;
    node.approvals.judge_authors_by(Box::new(RevokedAt(comity_system::now())));
    let later = request_share(&node, "").await;
    for (view, expected) in [(earlier, Some(Reason::AuthorRevoked)), (later, None)] {
        let of_last_release = Approval { author_chain: None, ..view.approval };
        assert_eq!(lapse_of(&node, &of_last_release, &view.action).await, expected);
    }
}

#[tokio::test]
async fn a_request_that_may_have_taken_effect_outlasts_its_certificate() {
    let node = table::node().await;
    let asked = node.ballots.requests.request_tabling(&operator(), node.draft().await.id, None, None).await.unwrap();
    let author = Author { id: operator(), chain: "stolen".to_owned() };
    let id = node.approvals.request_by(&author, asked).await.unwrap().approval.id;
    node.ballots.submitter.quorum.lose();
    node.approve_with(&id, BatchDecision::default()).await.unwrap_err();
    node.approvals.judge_authors_by(Box::new(RevokedAt(comity_system::now())));
    assert_eq!(node.approvals.approval(&approver(), &id).await.unwrap().lapse, None);
}

#[tokio::test]
async fn a_request_lapses_when_its_author_is_no_longer_cleared_for_it() {
    let node = table::node().await;
    let request = request_share(&node, "").await;
    Event::LowerClearance.happen_to_all(&node).await;
    assert_lapsed(&node, &request.approval.id, Reason::AuthorNotCleared).await;
}

async fn ask_policy_without_version(node: &TestNode, actions: &[&str]) -> ApprovalRequest {
    node.policies.request_policy(&policy_officer(), member("DE"), policy("DE", actions), None).await.unwrap()
}

#[tokio::test]
async fn a_policy_lapses_with_a_newer_one_although_its_author_has_named_no_version() {
    let node = table::node().await;
    let wide = ask_policy_without_version(&node, &["discover", "read", "read_sources"]).await;
    let mut of_last_release = wide.clone();
    let Action::Policy(PolicyAction::Policy { replaces, .. }) = &mut of_last_release.action else { panic!() };
    *replaces = None;
    let mut waiting = Vec::new();
    for asked in [wide, of_last_release] {
        waiting.push(node.approvals.request_by(&policy_officer().into(), asked).await.unwrap().approval.id);
    }
    node.approve(ask_policy_without_version(&node, &["discover"]).await).await;
    for id in waiting {
        assert_lapsed(&node, &id, Reason::VersionChanged).await;
    }
}

#[tokio::test]
async fn a_table_of_people_lapses_with_a_newer_one_although_its_author_has_named_no_version() {
    let node = table::node().await;
    let table = br#"{"default": {"tier": "secret"}, "people": {"new": {"tier": "official"}}}"#;
    let asked = node.policies.request_table_of_people(&policy_officer(), table, None).await.unwrap();
    let id = node.approvals.request_by(&policy_officer().into(), asked).await.unwrap().approval.id;
    Event::LowerClearance.happen_to_all(&node).await;
    assert_lapsed(&node, &id, Reason::VersionChanged).await;
}
