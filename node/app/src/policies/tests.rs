use comity_core::messages::reason::Reason;
use comity_core::testing::member;

use crate::approvals::view::ApproverDecision;
use crate::error::AppError;
use crate::test_node::{TestNode, approver, operator, person, policy, policy_officer};

#[tokio::test]
async fn a_policy_is_in_force_and_in_its_file_only_after_its_approval() {
    let (node, de) = (TestNode::new().await, member("DE"));
    let (text, file) = (policy("DE", &["discover"]), node.folder.path().join("policies/DE.cedar"));
    let asked = node.policies.request_policy(&policy_officer(), de, text.clone(), None).await.unwrap();
    assert!(matches!(node.policies.policy(de).await, Err(AppError::NotFound("policy"))));
    assert!(!file.exists());
    node.approve(asked).await;
    assert_eq!(node.policies.policy(de).await.unwrap().ids, ["shared"]);
    assert_eq!(std::fs::read_to_string(file).unwrap(), text);
}

#[tokio::test]
async fn a_policy_must_be_valid_and_for_a_partner() {
    let node = TestNode::new().await;
    for (party, text, field) in [("DE", "permit(".to_owned(), "text"), ("JP", policy("JP", &["discover"]), "party")] {
        let refused = node.policies.request_policy(&policy_officer(), member(party), text, None).await.unwrap_err();
        assert!(refused.to_string().starts_with(&format!("{field}: ")), "{refused}");
    }
}

#[tokio::test]
async fn approved_clearances_decide_who_sees_a_record() {
    let node = TestNode::new().await;
    let id = node.draft().await.id;
    let people = br#"{"default":{"tier":"official"},"people":{"desk-7":{"tier":"secret"}}}"#;
    node.approve(node.policies.request_table_of_people(&policy_officer(), people, None).await.unwrap()).await;
    node.records.reader.record(&person("operator", "desk-7"), id).await.unwrap();
    let hidden = node.records.reader.record(&operator(), id).await;
    assert!(matches!(hidden, Err(AppError::NotFound("proposal"))), "{hidden:?}");
}

#[tokio::test]
async fn every_wrong_file_is_named_and_a_missing_one_is_written_all_the_same() {
    let node = TestNode::new().await;
    let file = |name: &str| node.folder.path().join("policies").join(name);
    for party in ["DE", "CA"] {
        let asked =
            node.policies.request_policy(&policy_officer(), member(party), policy(party, &["read"]), None).await;
        node.approve(asked.unwrap()).await;
    }
    std::fs::write(file("notes.txt"), "not a policy").unwrap();
    node.policies.check_policy_files().await.unwrap();
    std::fs::remove_file(file("CA.cedar")).unwrap();
    for name in ["DE.cedar", "JP.cedar", "old copy.cedar"] {
        std::fs::write(file(name), b"permit(\xff").unwrap();
    }
    let said = node.policies.check_policy_files().await.unwrap_err().to_string();
    for part in ["DE.cedar: is not the policy that was approved", "JP.cedar: nobody approved", "copy.cedar: expected"] {
        assert!(said.contains(part), "{said}");
    }
    assert_eq!(std::fs::read_to_string(file("CA.cedar")).unwrap(), policy("CA", &["read"]));
}

#[tokio::test]
async fn a_change_of_an_older_version_is_refused_when_it_is_asked_for_and_when_it_is_approved() {
    let (node, officer) = (TestNode::new().await, policy_officer());
    let ask = async |is_people: bool, is_first: bool, replaces: u64| {
        if is_people {
            let people = format!(r#"{{"default":{{"tier":"{}"}}}}"#, if is_first { "official" } else { "secret" });
            return node.policies.request_table_of_people(&officer, people.as_bytes(), Some(replaces)).await;
        }
        let text = policy("DE", if is_first { &["discover"] } else { &["read"] });
        node.policies.request_policy(&officer, member("DE"), text, Some(replaces)).await
    };
    for is_people in [false, true] {
        let late = node.approvals.ask(ask(is_people, false, 0).await.unwrap()).await.unwrap();
        node.approve(ask(is_people, true, 0).await.unwrap()).await;
        let refused = ask(is_people, false, 0).await;
        assert!(matches!(refused, Err(AppError::Conflict { reason: Reason::VersionChanged, .. })), "{refused:?}");
        let late = node.approvals.approval(&approver(), &late.approval.id).await.unwrap();
        let details = node.approvals.approval_details(&approver(), &late, 1).await.unwrap();
        assert!(!details.details.changed_since.is_empty());
        let refused = node.approvals.decide(&approver(), &late.approval.id, ApproverDecision::Yes(None)).await;
        assert!(matches!(refused, Err(AppError::Conflict { reason: Reason::VersionChanged, .. })), "{refused:?}");
        node.approve(ask(is_people, false, 1).await.unwrap()).await;
    }
}
