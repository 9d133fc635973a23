//! With pinned keys, an administrator's second certificate in somebody's name opens nothing, on either port.

use std::fs;
use std::process::Command;

use comity_cli::{Exit, NODE_PROCESS};
use comity_core::Role::{self, Admin, Approver, Auditor, Operator, Policy};
use comity_core::testing::member;
use comity_identity::Authority;
use comity_proto::v1;
use comity_testkit::wait_until;
use comity_tests::federation::{certificate, dial};
use comity_tests::node_console::{ConsoleClient, enable};
use serde_json::json;

use crate::console::visitor::Visitor;
use crate::support::{PATIENCE, Setup, is_console_at_nodes, program};

pub const PEOPLE: [(Role, &str); 5] =
    [(Operator, "desk-1"), (Approver, "desk-2"), (Policy, "legal-1"), (Auditor, "audit-1"), (Admin, "ops-1")];

pub async fn key_of(setup: &Setup, role: Role, name: &str) -> String {
    let file = certificate(&setup.federation, "FR", role, name).with_extension("pem");
    let shown = setup.ok("FR", Admin, &["pki", "show", file.to_str().unwrap()]).await;
    shown["certificates"][0]["key"].as_str().unwrap().to_owned()
}

/// Requests that these people's present keys be the only ones.
async fn request(setup: &Setup, people: &[(Role, &str)]) -> String {
    let mut keys = json!({});
    for (role, name) in people {
        keys[name] = json!({ role.as_str(): [key_of(setup, *role, name).await] });
    }
    let file = setup.file("pins.json", &json!({ "enforced": true, "keys": keys }).to_string());
    setup.ok("FR", Policy, &["policy", "pins", "--apply", &file]).await["id"].as_str().unwrap().to_owned()
}

/// Runs `work` while a person's context has a certificate that the administrator has issued for another key.
async fn as_forger(setup: &Setup, role: Role, name: &str, work: impl AsyncFnOnce()) {
    let files = ["pem", "key"].map(|it| certificate(&setup.federation, "FR", role, name).with_extension(it));
    let (own, folder) = (files.clone().map(|it| fs::read(it).unwrap()), &setup.federation.host("FR").unwrap().folder);
    let forged =
        Authority::load(folder).unwrap().issue(role, name, comity_system::now(), comity_identity::pki::days(1));
    forged.unwrap().save(folder, true).unwrap();
    work().await;
    files.iter().zip(own).for_each(|(file, bytes)| fs::write(file, bytes).unwrap());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn pinned_keys_keep_a_second_certificate_out_and_only_a_warning_gets_round_them() {
    let mut setup = Setup::laid_out(&["FR", "DE", "CA"], "quorum(2/3)");
    let fr = setup.federation.host("FR").unwrap().clone();
    if !is_console_at_nodes() {
        enable(&fr, "").unwrap();
    }
    setup.federation.start(PATIENCE).await.unwrap();
    let visitor = Visitor::at(&setup).await;
    let proposal = setup.draft("FR", &["DE"]).await;
    let earlier = setup.ok("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;

    let page = format!("/approvals/{}", request(&setup, &PEOPLE).await);
    visitor.act_as("fr-approver-desk-2");
    let shown = visitor.get(&page).text;
    assert!(shown.contains("Key of desk-1 as desk officer") && shown.contains("only the listed keys"), "{shown}");
    visitor.send(&page, "approve=yes");
    assert_eq!(setup.ok("FR", Auditor, &["policy", "pins"]).await["enforced"], true);
    let approve = ["approve", "yes", earlier["id"].as_str().unwrap()];
    setup.refused(Exit::Conflict, "FR", Approver, &approve, &["AUTHOR_NOT_PINNED"]).await;

    // Neither a restart nor the loss of the file switches it off.
    setup.federation.kill(0);
    fs::remove_file(fr.folder.join("data/pins")).unwrap();
    setup.federation.spawn(0).unwrap();
    setup.federation.wait_serving(0, PATIENCE).await.unwrap();
    let share = setup.ok("FR", Operator, &["proposal", "share", &proposal, "--with", "DE"]).await;
    let approve = ["approve", "yes", share["id"].as_str().unwrap()];
    as_forger(&setup, Approver, "desk-2", async || {
        let key = key_of(&setup, Approver, "desk-2").await;
        setup.refused(Exit::RoleMayNot, "FR", Approver, &approve, &["KEY_NOT_PINNED", &key]).await;
        let browser = ConsoleClient::new(&fr, Some(&certificate(&setup.federation, "FR", Approver, "desk-2"))).unwrap();
        let (status, text) = browser.get("/approvals").await.unwrap();
        assert!(status == 403 && text.contains(&key), "{status} {text}");
        assert!(browser.get("/").await.unwrap().1.contains(&key));
        setup.ok("FR", Approver, &["pki", "revocations"]).await;
        let queued = &setup.ok("FR", Approver, &["node", "status"]).await["peers"][0]["queued"];
        assert!(queued.as_u64().is_none(), "{queued}");
    })
    .await;
    setup.ok("FR", Approver, &approve).await;

    Box::pin(a_stream_ends_with_its_pin(&setup)).await;

    let unpin = Command::new(program()).args([NODE_PROCESS, "unpin", "--config"]).arg(fr.config()).output().unwrap();
    assert!(unpin.status.success(), "{unpin:?}");
    visitor.act_as("fr-operator-desk-1");
    let is_warned = || visitor.get("/").text.contains("Key pinning was switched off");
    wait_until("the warning", async || is_warned().then_some(())).await;
    as_forger(&setup, Auditor, "audit-1", async || {
        setup.refused(Exit::RoleMayNot, "FR", Auditor, &["policy", "pins", "--confirm"], &["KEY_TOO_NEW"]).await;
    })
    .await;
    visitor.act_as("fr-auditor-audit-1");
    assert!(is_warned() && visitor.get("/").text.contains("href=\"/staff/keys\""));
    assert!(visitor.get("/audit/record?record=pins").text.contains("pinning switched off"));
    visitor.send("/staff/keys", "");
    assert!(!is_warned());
    setup.ok("FR", Auditor, &["audit", "verify"]).await;
}

async fn a_stream_ends_with_its_pin(setup: &Setup) {
    let (port, auditor) = (&setup.federation.host("FR").unwrap().operator, PEOPLE[3]);
    let files = certificate(&setup.federation, "FR", auditor.0, auditor.1);
    let channel = dial(&setup.federation, port, member("FR"), &files).await.unwrap();
    let watch = v1::WatchAccessRecordsRequest { follow: true, ..Default::default() };
    let mut client = v1::audit_service_client::AuditServiceClient::new(channel);
    let mut leaves = client.watch_access_records(watch).await.unwrap().into_inner();
    setup.approve("FR", &request(setup, &PEOPLE[..3]).await).await;
    let read_all = async {
        while leaves.message().await?.is_some() {}
        Ok::<_, tonic::Status>(())
    };
    let end = tokio::time::timeout(PATIENCE, read_all).await.unwrap().unwrap_err();
    assert!(end.message().contains("not pinned"), "{end:?}");
    setup.approve("FR", &request(setup, &PEOPLE).await).await;
}
