//! One policy, one marking and one share for a group of partners, and a state that joins the group later.

use comity_cli::Exit;
use comity_core::Role::{Admin, Approver, Operator, Policy};
use serde_json::json;

use crate::support::{Setup, flat};

const POLICY: &str = r#"@id("shared") permit(principal, action in [Action::"discover", Action::"read"], resource);"#;

#[tokio::test(flavor = "multi_thread")]
async fn a_group_is_expanded_at_the_request_and_a_new_member_needs_a_decision() {
    let setup = Setup::start_with_recipients(&["FR", "DE", "CA"], &["OPCW"], "quorum(2/3)").await;
    let file = setup.file("shared.cedar", POLICY);
    setup
        .refused(Exit::NotFound, "FR", Policy, &["policy", "apply", "--party", "@eu", &file], &["@eu is not a group"])
        .await;
    setup.refused(Exit::RoleMayNot, "FR", Operator, &["policy", "group", "set", "eu", "DE"], &[]).await;
    setup.ok("FR", Policy, &["policy", "group", "set", "eu", "DE,FR"]).await;
    let asked = setup.ok("FR", Policy, &["policy", "apply", "--party", "@eu", &file]).await;
    let id = asked["id"].as_str().unwrap();
    let shown = setup.run("FR", Approver, &["approve", "show", id]).await.out;
    assert!(flat(&shown).contains("DE: first policy"), "{shown}");
    setup.approve("FR", id).await;

    let example = setup.run("FR", Operator, &["incident", "add", "--example"]).await.out;
    let incident = setup.file("incident.yaml", &example.replace("[DE, CA]", "[@all]"));
    let incident = setup.ok("FR", Operator, &["incident", "add", "-f", &incident]).await;
    assert!(incident["banner"].as_str().unwrap().ends_with("REL TO CA, DE"), "{incident}");
    let id = incident["id"].as_str().unwrap();
    setup.approved("FR", Operator, &["incident", "share", id, "--with", "@all"]).await;

    let group = setup.ok("FR", Policy, &["policy", "group", "set", "eu", "CA,DE,FR"]).await;
    assert_eq!(group["undecided"], json!(["CA"]));
    let listed = setup.run("FR", Policy, &["policy", "list"]).await;
    assert!(
        listed.err.contains("policy group extend eu") && !listed.out.contains("CA "),
        "{}{}",
        listed.out,
        listed.err
    );
    let is_warned = async || setup.ok("FR", Admin, &["node", "status"]).await.to_string().contains("POLICY_UNDECIDED");
    assert!(is_warned().await);
    setup.approved("FR", Policy, &["policy", "group", "extend", "eu"]).await;
    assert!(!is_warned().await);
    let canada = setup.context("CA", Operator);
    setup.runner.until("the incident", &canada, &["incident", "list"], |list| list.to_string().contains(id)).await;
}
