//! Reports of readers on three nodes, compared with the test's own tally.

use base64::Engine as _;
use comity_cli::Exit;
use comity_core::Role::{Admin, Auditor, Operator, Policy};
use comity_testkit::wait_until;
use serde_json::{Value, json};

use crate::console::states::{allow_reading, approve, assert_shows};
use crate::console::visitor::{Answer, Visitor, keys};
use crate::support::{PATIENCE, Setup};

const SETTINGS: &str = "[access_log]\ncheckpoint_interval_s = 1\narchive_after_days = 0\n";
const WITH_SOURCES: &str = r#"@id("all") permit (principal, action, resource);"#;
const RECALL_REASON: &str = "a canary sings";

/// Shares a new proposal, and waits for its copies without reading them.
async fn shared(setup: &Setup, parties: &[&str]) -> String {
    let record = setup.draft("FR", parties).await;
    setup.approved("FR", Operator, &["proposal", "share", &record, "--with", &parties.join(",")]).await;
    for party in parties {
        let has_come = async || setup.run(party, Auditor, &["audit", "readers", &record]).await.exit == Exit::Ok;
        wait_until("a cosigned copy", has_come).await;
    }
    record
}

async fn wait_for_cosignatures(setup: &Setup, member: &str) {
    setup.witnessed(member, setup.log_size(member).await).await;
}

/// The number, name, extent and export of each reader in a party's report, as the originator is shown them.
fn readers(who_saw: &Value, party: &str) -> Value {
    let readers = who_saw["partner_readers"][party][0]["readers"].as_array().unwrap_or_else(|| panic!("{who_saw}"));
    readers.iter().map(|it| json!([it["number"], it["name"], it["saw"], it["has_exported"]])).collect()
}

/// Sends the form of a page as a browser does that has a file to send.
fn upload(visitor: &Visitor, page: &str, file: &str) -> Answer {
    let hidden = keys(&visitor.get(page).text, page);
    let fields = hidden.split('&').filter_map(|field| field.split_once('=')).chain([("reports", file)]);
    let part = |(name, value)| format!("--EDGE\r\nContent-Disposition: form-data; name=\"{name}\"\r\n\r\n{value}\r\n");
    let form = String::from_iter(fields.map(part)) + "--EDGE--\r\n";
    visitor.ask_with("POST", page, "multipart/form-data; boundary=EDGE", &form)
}

/// Nothing in a report, or in the leaves of its proof, tells of roles, calls, markings or other records.
async fn assert_has_nothing_else(setup: &Setup, file: &str, other: &str) {
    let file: Value = std::fs::read_to_string(file).unwrap().parse().unwrap();
    let proof = base64::prelude::BASE64_STANDARD.decode(file["proof"].as_str().unwrap()).unwrap();
    let all = format!("{} {}", file["report"], String::from_utf8_lossy(&proof)).to_lowercase();
    let ballot_or_marking = ["ballot", "confidential", "quiet title", RECALL_REASON];
    for canary in ["desk-2", "audit-1", "operator", "approver", "service/", other].iter().chain(&ballot_or_marking) {
        assert!(!all.contains(&canary.to_lowercase()), "{canary} in {all}");
    }
    let path = setup.file_at("proof.bundle");
    std::fs::write(&path, proof).unwrap();
    let leaves = setup.ok("DE", Auditor, &["audit", "verify", path.to_str().unwrap()]).await;
    assert_eq!(leaves["leaves"], 1, "{leaves}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn an_originator_learns_who_read_its_record_at_each_partner_and_nothing_else() {
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", SETTINGS);
    setup.federation.start(PATIENCE).await.unwrap();
    setup.approved("FR", Policy, &["policy", "apply", "--party", "DE", &setup.file("de.cedar", WITH_SOURCES)]).await;
    allow_reading(&setup, "FR", "CA").await;
    let record = shared(&setup, &["DE", "CA"]).await;
    let other = shared(&setup, &["DE"]).await;
    let visitor = Visitor::at(&setup).await;

    // Germany's first reader sees only the title, and is then only in an archive.
    visitor.act_as("de-approver-desk-2");
    assert_shows(&visitor, "/proposals", &record);
    wait_for_cosignatures(&setup, "DE").await;
    wait_for_cosignatures(&setup, "DE").await;
    let archived = setup.ok("DE", Admin, &["node", "archive", "--before", "0s"]).await;
    assert!(!archived["segments"].as_array().unwrap().is_empty(), "{archived}");
    setup.ok("DE", Operator, &["proposal", "show", &record]).await;
    let fed = setup.run("DE", Operator, &["changes", "--cursor", setup.file_at("cursor").to_str().unwrap()]).await;
    assert!(fed.out.contains(&record), "{}", fed.err);
    visitor.act_as("ca-operator-desk-1");
    assert_shows(&visitor, &format!("/proposals/{record}"), "The case for publication.");
    setup.approved("FR", Operator, &["recall", "start", &record, "--reason", RECALL_REASON, "--yes"]).await;
    for party in ["DE", "CA"] {
        let is_destroyed = |status: Value| {
            status["parties"].as_array().unwrap().iter().any(|it| it["party"] == party && it["standing"] == "destroyed")
        };
        wait_until("an answer", async || is_destroyed(setup.ok("FR", Operator, &["recall", "status", &record]).await))
            .await;
        wait_for_cosignatures(&setup, party).await;
    }

    let german = setup.file_at("de.json").display().to_string();
    let made = setup.ok("DE", Auditor, &["audit", "readers", &record, "-O", &german, "--name", "desk-1"]).await;
    assert_eq!(made["people"], json!(["desk-2", "desk-1"]));
    assert_has_nothing_else(&setup, &german, &other).await;
    let page = format!("/audit/readers/{record}");
    visitor.act_as("ca-auditor-audit-1");
    let canadian_text = visitor.send(&page, "").text;
    let canadian = setup.file("ca.json", &canadian_text);

    let since_now = ["audit", "who-saw", &record, "--since", "0s", "--report", &german];
    let only_german = setup.ok("FR", Auditor, &since_now).await;
    assert_eq!(only_german["partner_readers"].get("CA"), Some(&Value::Null), "not reported, and not nobody");
    let both =
        setup.ok("FR", Auditor, &["audit", "who-saw", &record, "--report", &german, "--report", &canadian]).await;
    assert_eq!(readers(&both, "DE"), json!([[1, null, "title", false], [2, "desk-1", "sources", true]]));
    assert_eq!(readers(&both, "CA"), json!([[1, null, "text", false]]));
    visitor.act_as("fr-auditor-audit-1");
    let shown = upload(&visitor, &page, &canadian_text).text;
    assert!(["by the word of Canada", "its text", "not reported"].iter().all(|it| shown.contains(it)), "{shown}");

    let changed = canadian_text.replace(r#""saw": "text""#, r#""saw": "title""#);
    assert!(upload(&visitor, &page, &changed).text.contains("This report was changed"));
    let as_german = canadian_text.replace(r#""party": "CA""#, r#""party": "DE""#);
    for (asked, file, why) in [
        (&record, setup.file("changed.json", &changed), "it was changed"),
        (&other, german.clone(), "another record"),
        (&record, setup.file("as-german.json", &as_german), "from the log of CA"),
    ] {
        setup
            .refused(Exit::VerificationFailed, "FR", Auditor, &["audit", "who-saw", asked, "--report", &file], &[why])
            .await;
    }
    setup.refused(Exit::NotFound, "CA", Auditor, &["audit", "readers", &other], &["does not know"]).await;
    setup.refused(Exit::NotFound, "FR", Auditor, &["audit", "person", "operator/desk-99"], &["does not know"]).await;
    assert_shows(&visitor, "/audit/record?record=FR-P-0000000000000000", "The log does not know this");

    // Copies that remained can be declared destroyed later.
    visitor.act_as("ca-operator-desk-1");
    let recall = format!("/recalls/{record}");
    visitor.send(&recall, "because=A+court+has+a+printout.");
    approve(&setup, "CA").await;
    assert_shows(&visitor, &recall, "A court has a printout.");
    let has = async |words| setup.ok("FR", Operator, &["recall", "status", &record]).await.to_string().contains(words);
    wait_until("the answer", async || has("cannot_comply").await).await;
    let asked = visitor.send(&recall, "").text;
    assert!(asked.contains(&format!("remaining copies of {record} are destroyed")), "{asked}");
    approve(&setup, "CA").await;
    wait_until("the new answer", async || !has("cannot_comply").await).await;
}
