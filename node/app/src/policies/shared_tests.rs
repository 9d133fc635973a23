use std::collections::BTreeSet;

use comity_core::approvals::action::Action;
use comity_core::members::party_group::{GroupName, PartyOrGroup};
use comity_core::messages::reason::Reason;
use comity_core::messages::warning::Warning;
use comity_core::testing::member;

use crate::action::ApprovalRequest;
use crate::approvals::view::ApproverDecision;
use crate::error::AppError;
use crate::test_node::{TestNode, approver, operator, person, policy, policy_officer};

const READ: &str = r#"@id("all") permit(principal, action in [Action::"discover", Action::"read"], resource);"#;
const DISCOVER: &str = r#"@id("all") permit(principal, action == Action::"discover", resource);"#;

fn eu() -> GroupName {
    "eu".parse().unwrap()
}

async fn ask(node: &TestNode, parties: &str, text: &str) -> Result<ApprovalRequest, AppError> {
    let named: Vec<PartyOrGroup> = parties.split(',').map(|word| word.parse().unwrap()).collect();
    node.policies.request_policies(&policy_officer(), &named, text.to_owned()).await
}

async fn apply_alone(node: &TestNode, party: &str, actions: &[&str]) {
    let asked = node.policies.request_policy(&policy_officer(), member(party), policy(party, actions), None).await;
    node.approve(asked.unwrap()).await;
}

async fn set_eu(node: &TestNode, members: &str) {
    node.policies.set_group(eu(), members.split(',').map(member).collect()).await.unwrap();
}

/// Such as `CA 1, DE 2`.
async fn versions(node: &TestNode) -> String {
    let all = node.policies.policies().await.unwrap();
    all.iter().map(|it| format!("{} {}", it.applied.party, it.applied.ordinal)).collect::<Vec<_>>().join(", ")
}

async fn is_asked_about_ca(node: &TestNode) -> bool {
    let warnings = node.policies.group_warnings().await.unwrap();
    assert!(warnings.iter().all(|it| *it == Warning::PolicyUndecided { group: eu(), parties: vec![member("CA")] }));
    !warnings.is_empty()
}

#[tokio::test]
async fn one_approval_replaces_each_policy_and_names_what_each_partner_gains_or_loses() {
    let node = TestNode::new().await;
    apply_alone(&node, "DE", &["discover", "read"]).await;
    let (record, both) = (node.draft().await.id, vec![member("CA"), member("DE")]);
    node.approve(node.records.sharing.request_share(&operator(), vec![(record, None)], both, None).await.unwrap())
        .await;
    node.exchange.next_page(member("DE"), 0).await.unwrap();
    let asked = ask(&node, "DE,CA,DE", DISCOVER).await.unwrap();
    assert_eq!(asked.summary, "apply one policy for 2 partners: CA, DE");
    let waiting = node.approvals.ask(asked.clone()).await.unwrap();
    let details = node.approvals.approval_details(&approver(), &waiting, 1).await.unwrap().details;
    let (previews, gained) = (details.policies, details.gained.unwrap());
    let records: Vec<_> = gained.records.into_iter().map(|it| (it.record, it.parties)).collect();
    assert_eq!((records, gained.has_more), (vec![(record, vec![member("CA")])], false));
    let shown: Vec<_> = previews.iter().map(|it| (it.party.as_str(), it.replaces, it.gained, it.lost)).collect();
    assert_eq!(shown, [("CA", 0, 1, 0), ("DE", 1, 0, 1)]);
    node.approve(asked).await;
    assert_eq!(versions(&node).await, "CA 1, DE 2");
    assert_eq!(std::fs::read_to_string(node.folder.path().join("policies/CA.cedar")).unwrap(), DISCOVER);
    node.policies.check_policy_files().await.unwrap();
}

#[tokio::test]
async fn if_one_policy_has_changed_since_none_is_applied() {
    let node = TestNode::new().await;
    let late = node.approvals.ask(ask(&node, "CA,DE", READ).await.unwrap()).await.unwrap();
    apply_alone(&node, "DE", &["discover"]).await;
    let late = node.approvals.approval(&approver(), &late.approval.id).await.unwrap();
    let details = node.approvals.approval_details(&approver(), &late, 1).await.unwrap().details;
    assert_eq!(details.changed_since, ["policy/DE"]);
    let refused = node.approve_with(&late.approval.id, Default::default()).await;
    assert!(matches!(refused, Err(AppError::Conflict { reason: Reason::VersionChanged, .. })), "{refused:?}");
    assert_eq!(versions(&node).await, "DE 1");
}

#[tokio::test]
async fn a_client_that_cannot_show_the_preview_cannot_approve() {
    let node = TestNode::new().await;
    let id = node.approvals.ask(ask(&node, "CA,DE", READ).await.unwrap()).await.unwrap().approval.id;
    let refused = node.approvals.decide(&approver(), &id, ApproverDecision::Yes(None)).await;
    assert!(matches!(refused, Err(AppError::Precondition { reason: Reason::ApprovalIsASet, .. })), "{refused:?}");
    assert_eq!(versions(&node).await, "");
    node.approve_with(&id, Default::default()).await.unwrap();
    assert_eq!(versions(&node).await, "CA 1, DE 1");
}

#[tokio::test]
async fn carrying_it_out_again_makes_no_new_version_and_writes_missing_copies() {
    let node = TestNode::new().await;
    let Action::Policy(action) = ask(&node, "CA,DE", READ).await.unwrap().action else { panic!("not a policy") };
    let first =
        node.policies.commit(crate::plan::PlanContext::Request(&policy_officer()), &action, &approver()).await.unwrap();
    let copy = node.folder.path().join("policies/DE.cedar");
    std::fs::remove_file(&copy).unwrap();
    let again = node
        .policies
        .commit(crate::plan::PlanContext::Request(&policy_officer()), &action, &person("approver", "desk-3"))
        .await
        .unwrap();
    assert_eq!((again, versions(&node).await.as_str(), copy.exists()), (first, "CA 1, DE 1", true));
}

#[tokio::test]
async fn a_request_says_what_is_wrong_with_its_parties_or_its_text() {
    let node = TestNode::new().await;
    let of_germany = policy("DE", &["discover"]);
    for (parties, text, expected) in [
        ("CA,DE", of_germany.as_str(), "write only `principal`"),
        ("DE,FR", READ, "FR is not a partner"),
        ("DE,@eu", READ, "@eu is not a group"),
        // DE and CA are recipients here.
        ("@all", READ, "@all has no active partner"),
    ] {
        let refused = ask(&node, parties, text).await.unwrap_err().to_string();
        assert!(refused.contains(expected), "{refused}");
    }
    assert!(node.policies.set_group(GroupName::all(), BTreeSet::from([member("DE")])).await.is_err());
    assert!(node.policies.set_group(eu(), BTreeSet::new()).await.is_err());
    assert!(matches!(node.policies.delete_group(eu()).await, Err(AppError::NotFound("group"))));
}

#[tokio::test]
async fn a_party_that_joins_a_group_gets_nothing_until_two_people_decide() {
    let node = TestNode::new().await;
    set_eu(&node, "DE,FR,JP").await;
    let asked = ask(&node, "@eu", READ).await.unwrap();
    // The group was expanded at the request.
    set_eu(&node, "CA,DE,FR").await;
    node.approve(asked).await;
    assert_eq!((versions(&node).await.as_str(), is_asked_about_ca(&node).await), ("DE 1", true));
    assert!(node.policies.request_extension(&policy_officer(), eu(), &[member("DE")]).await.is_err());
    apply_alone(&node, "DE", &["discover"]).await;
    let extension = node.policies.request_extension(&policy_officer(), eu(), &[]).await.unwrap();
    assert!(is_asked_about_ca(&node).await);
    node.approve(extension).await;
    assert_eq!((versions(&node).await.as_str(), is_asked_about_ca(&node).await), ("CA 1, DE 2", false));
    assert_eq!(node.policies.policy(member("CA")).await.unwrap().applied.text, READ);
}

#[tokio::test]
async fn the_question_ends_with_a_refusal_a_policy_of_its_own_or_the_group() {
    let node = TestNode::new().await;
    set_eu(&node, "DE").await;
    node.approve(ask(&node, "@eu", READ).await.unwrap()).await;
    let joins = async || {
        set_eu(&node, "DE").await;
        set_eu(&node, "CA,DE").await;
        assert!(is_asked_about_ca(&node).await);
    };
    joins().await;
    node.policies.decline_group_policy(&eu(), &[member("CA")]).await.unwrap();
    assert_eq!((versions(&node).await.as_str(), is_asked_about_ca(&node).await), ("DE 1", false));
    joins().await;
    apply_alone(&node, "CA", &["discover"]).await;
    assert!(!is_asked_about_ca(&node).await);
    joins().await;
    node.policies.delete_group(eu()).await.unwrap();
    assert_eq!((versions(&node).await.as_str(), is_asked_about_ca(&node).await), ("CA 1, DE 1", false));
}
