//! An administrator issues a second certificate in an approver's name. The access log tells the two apart.

use std::fs;

use comity_cli::Exit;
use comity_core::Role::{Admin, Approver, Auditor, Operator};
use comity_tests::federation::certificate;
use serde_json::{Value, json};

use crate::support::Setup;

fn resources(leaf: &Value) -> Vec<&str> {
    leaf["touched"].as_array().unwrap().iter().map(|it| it["resource"].as_str().unwrap()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_certificate_in_a_name_shows_in_the_log_and_its_first_holder_is_told() {
    let setup = Setup::start(&["FR", "DE"], "quorum(2/2)").await;
    let keys = setup.federation.folder.display().to_string();
    let pki = |arguments: &[&'static str]| [&["pki"], arguments, &["--member", "FR", "--dir", &keys]].concat();
    let files = ["pem", "key"].map(|it| certificate(&setup.federation, "FR", Approver, "desk-2").with_extension(it));
    let inspect = async || {
        let shown = setup.ok("FR", Admin, &["pki", "show", files[0].to_str().unwrap()]).await;
        shown["certificates"][0]["key"].as_str().unwrap().to_owned()
    };
    let tasks = async |role| setup.ok("FR", role, &["tasks", "--kind", "report_key"]).await["tasks"].clone();
    let older_keys = async || {
        let found = setup.ok("FR", Auditor, &["audit", "anomalies"]).await;
        let findings = found["findings"].as_array().unwrap().iter().filter(|it| it["rule"] == "older_key");
        (Vec::from_iter(findings.map(|it| it["sentence"].to_string())), found["new_keys"].to_string())
    };
    let (own_key, own_files) = (inspect().await, files.clone().map(|file| fs::read(file).unwrap()));
    assert_eq!(tasks(Approver).await, json!([]));

    setup.ok("FR", Admin, &pki(&["issue", "--role", "approver", "--name", "desk-2", "--force", "--yes"])).await;
    let (second_key, proposal) = (inspect().await, setup.draft("FR", &["DE"]).await);
    setup.approved("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    // The newest first.
    let by_second = setup.ok("FR", Auditor, &["audit", "log", "--record", &format!("key/{second_key}")]).await;
    let mut actions = Vec::from_iter(by_second["records"].as_array().unwrap().iter().map(|it| &it["action"]));
    actions.dedup();
    assert_eq!(
        actions,
        ["ApprovalService/DecideApproval", "begin ApprovalService/DecideApproval", "connection operator"]
    );
    let (findings, new_keys) = older_keys().await;
    assert!(findings.is_empty() && new_keys.contains(&second_key), "{findings:?} {new_keys}");

    files.iter().zip(&own_files).for_each(|(file, bytes)| fs::write(file, bytes).unwrap());
    let told = tasks(Approver).await;
    assert_eq!(told.as_array().unwrap().len(), 1, "{told}");
    assert_eq!(tasks(Operator).await, json!([]), "nobody else is told");
    let (findings, _) = older_keys().await;
    assert!(matches!(&findings[..], [only] if only.contains(&own_key) && only.contains(&second_key)), "{findings:?}");

    // A revoked certificate is named, but not as the caller.
    setup.ok("FR", Admin, &pki(&["revoke", "--name", "desk-2", "--yes"])).await;
    setup.refused(Exit::NotAuthenticated, "FR", Approver, &["approve", "list"], &["revoked"]).await;
    let (auditor, refusals) = (setup.context("FR", Auditor), ["audit", "log", "--action", "handshake operator"]);
    let log = setup.runner.until("the refusal", &auditor, &refusals, |log| !log["records"][0].is_null()).await;
    let (leaf, id) = (&log["records"][0], "spiffe://fr.comity.example/approver/desk-2");
    assert_eq!((&leaf["who"], &resources(leaf)[..2]), (&json!(""), &[id, &format!("key/{own_key}")][..]));
}
