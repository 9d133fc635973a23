use comity_core::testing::member;

use crate::error::AppError;
use crate::test_node::{TestNode, operator, person, policy, policy_officer};

#[tokio::test]
async fn a_policy_is_in_force_and_in_its_file_only_after_its_approval() {
    let (node, de) = (TestNode::new().await, member("DE"));
    let (text, file) = (policy("DE", &["discover"]), node.folder.path().join("policies/DE.cedar"));
    let asked = node.policies.ask_policy(&policy_officer(), de, text.clone()).await.unwrap();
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
        let refused = node.policies.ask_policy(&policy_officer(), member(party), text).await.unwrap_err();
        assert!(refused.to_string().starts_with(&format!("{field}: ")), "{refused}");
    }
}

#[tokio::test]
async fn approved_clearances_decide_who_sees_a_record() {
    let node = TestNode::new().await;
    let id = node.draft().await.id;
    let people = br#"{"default":{"tier":"official"},"people":{"desk-7":{"tier":"secret"}}}"#;
    node.approve(node.policies.ask_people(&policy_officer(), people).await.unwrap()).await;
    node.records.record(&person("operator", "desk-7"), id).await.unwrap();
    let hidden = node.records.record(&operator(), id).await;
    assert!(matches!(hidden, Err(AppError::NotFound("proposal"))), "{hidden:?}");
}
