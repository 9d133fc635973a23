//! An auditor's report has the counts of the exported log, is signed off, and a follower of the log loses nothing.

use std::collections::BTreeMap;
use std::fs;
use std::path::Path;

use comity_cli::Exit;
use comity_client::bundle::{self, Trust};
use comity_core::Role::{Auditor, Operator};
use comity_core::audit::access::{AccessRecord, AccessedResource, LogRoster, Outcome};
use comity_core::values::canonical::Hex32;
use comity_testkit::wait_until;
use serde_json::{Value, json};

use crate::restored::{copied, put_back, shared, start};
use crate::support::Setup;

/// The records of the whole log, from a bundle.
async fn exported(setup: &Setup, member: &str) -> Vec<AccessRecord> {
    let file = setup.file_at("whole.bundle");
    setup.ok(member, Auditor, &["audit", "export", "-O", file.to_str().unwrap(), "--force"]).await;
    let genesis = &setup.federation.genesis;
    let (trust, mut records) =
        (Trust { federation: genesis.federation(), roster: LogRoster::of_genesis(genesis) }, vec![]);
    bundle::verify(&file, &trust, Vec::new(), |leaf| records.push(leaf.read().unwrap())).unwrap();
    records
}

/// The sums of a report's figures, by section and kind.
fn sums(report: &Value) -> BTreeMap<String, u64> {
    let mut sums = BTreeMap::new();
    for figure in report["figures"].as_array().unwrap() {
        let key = format!("{} {}", figure["section"].as_str().unwrap(), figure["kind"].as_str().unwrap());
        *sums.entry(key.trim_end().to_owned()).or_default() += figure["count"].as_u64().unwrap();
    }
    sums
}

/// The same, counted from the records as `docs/reference/access-log.md` describes it.
fn counted(records: &[AccessRecord]) -> BTreeMap<String, u64> {
    let mut sums = BTreeMap::new();
    let is_policy_or_table = |it: &AccessedResource| it.resource == "policy/DE" || it.resource == "people";
    for record in records {
        let mut add = |key: String| *sums.entry(key).or_default() += record.count;
        let (action, views) = (record.action.as_str(), record.touched.iter().filter_map(|it| it.view.as_deref()));
        let is_routine = ["NodeService/GetNodeStatus", "ListService/GetListStatus"];
        let is_person = record.who.as_ref().is_some_and(|who| !who.to_string().contains("/node/"));
        if is_person
            && action.contains("Service/")
            && !action.contains(' ')
            && !is_routine.iter().any(|it| action.starts_with(it))
        {
            add("weeks".to_owned());
        }
        match (record.outcome, action) {
            // The only such leaf is of the recalled record.
            (Outcome::Denied, "release") => {}
            (Outcome::Denied, _) => add(format!("refusals {}", record.reason.as_ref().unwrap())),
            (Outcome::Failed, _) => {}
            (_, "PeerService/Exchange page" | "table before the members") => {
                views.for_each(|view| add(format!("sent {view}")));
            }
            (_, "DossierService/ExportDossier") => {
                add("dossiers written".to_owned());
                views.for_each(|view| add(format!("dossiers {view}")));
            }
            // There is one recall, and whoever gets it destroys its copy.
            (_, "RecallService/StartRecall") => add("recalls_made requested".to_owned()),
            (_, "PeerService/AnswerRecall") => {
                ["recall", "destroyed"].into_iter().for_each(|kind| add(format!("recalls_made {kind}")));
            }
            (_, "AuditService/ExportAccessLog") => add("exports log_exports".to_owned()),
            (_, "recall") => {
                views.for_each(|view| add(format!("recalls_received {}", view.replace("deleted", "recall"))))
            }
            (_, "ApprovalService/DecideApproval") if record.touched.iter().any(is_policy_or_table) => {
                add(format!("changes {action}"));
                views.filter(|view| *view == "clearance_raised").for_each(|view| add(format!("changes {view}")));
            }
            _ => {}
        }
    }
    sums
}

async fn report(setup: &Setup, member: &str, file: &Path, options: &[&str]) -> Value {
    let command = [&["audit", "report", "-O", file.to_str().unwrap(), "--force"], options].concat();
    setup.runner.until("a proven report", &setup.context(member, Auditor), &command, |_| true).await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_report_has_the_counts_of_the_bundle_and_the_next_one_begins_at_its_sign_off() {
    let (mut setup, staff) = start().await;
    let ids = shared(&staff, 3).await;
    crate::restored::until_held(&setup, &crate::restored::names(&[&ids])).await;
    setup.approved("FR", Operator, &["recall", "start", &ids[0].to_string(), "--reason", "Wrong.", "--yes"]).await;
    let entry = setup.listed("FR", &["FR", "DE"], "DOE, Ada").await;
    let marking = json!({ "tier": "restricted", "handling": "free" });
    let about = json!({ "title": "A", "marking": marking, "material": "document", "links": [entry] });
    let (material, about) = (setup.file("material.txt", "A"), setup.file("evidence.json", &about.to_string()));
    setup.ok("FR", Operator, &["evidence", "add", &material, "-f", &about]).await;
    let make = ["dossier", "make", &entry, "--for", "The Court", "--case", "17/26", "--use", "lead"];
    let approval = setup.approved("FR", Operator, &make).await;
    setup.agreed("FR").await;
    let folder = setup.file_at("dossier");
    setup.ok("FR", Operator, &["dossier", "write", approval["id"].as_str().unwrap(), folder.to_str().unwrap()]).await;
    setup.refused(Exit::RoleMayNot, "FR", Operator, &["audit", "report"], &[]).await;

    let file = setup.file_at("report.json");
    let answered = async || sums(&report(&setup, "FR", &file, &[]).await).contains_key("recalls_made destroyed");
    wait_until("the answer to the recall", async || answered().await.then_some(())).await;
    let mut first = Value::Null;
    for (member, expected) in [
        ("DE", &["recalls_received recall", "recalls_received destroyed"][..]),
        ("FR", &["sent read", "sent public_part", "dossiers read", "recalls_made recall", "refusals ROLE_NOT_ALLOWED"]),
    ] {
        first = report(&setup, member, &file, &[]).await;
        let mut records = exported(&setup, member).await;
        records.truncate(usize::try_from(first["log"]["size"].as_u64().unwrap()).unwrap());
        records.retain(|record| record.at <= first["until"].as_str().unwrap().parse().unwrap());
        assert_eq!(sums(&first), counted(&records));
        assert!(expected.iter().all(|key| sums(&first).contains_key(*key)), "{first}");
    }
    let dossier = first["figures"].as_array().unwrap().iter().find(|it| it["kind"] == "written").unwrap();
    assert_eq!((&dossier["subject"], &dossier["object"]), (&json!("The Court"), &json!(entry)));

    let sign_off = ["audit", "sign-off", file.to_str().unwrap()];
    setup.refused(Exit::Conflict, "DE", Auditor, &sign_off, &["another log"]).await;
    let signed = setup.ok("FR", Auditor, &sign_off).await;
    assert_eq!(signed["report_sha256"], Hex32(comity_core::sha256(&fs::read(&file).unwrap())).to_string());
    let backup = copied(&mut setup, 0, "backup").await;
    setup.witnessed("FR", setup.log_size("FR").await).await;
    put_back(&mut setup, &[(0, &backup)]).await;
    let next = report(&setup, "FR", &file, &[]).await;
    assert_eq!((&next["previous"], &next["losses"][0]["reason"]), (&signed, &json!("the disk failed")));
    let time = |text: &Value| text.as_str().unwrap().parse::<comity_core::Timestamp>().unwrap();
    assert!(time(&next["since"]) > time(&first["until"]), "{next}");
    assert!(!sums(&next).contains_key("dossiers written"), "{next}");
    report(&setup, "FR", &file, &["--since", "0s"]).await;
    setup.refused(Exit::Error, "FR", Auditor, &sign_off, &["the last review ends"]).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_cursor_goes_on_after_its_own_restart_and_after_a_restore() {
    let (mut setup, _) = start().await;
    let cursor = setup.file_at("cursor");
    let leaf = |line: &Value| (line["leaf"].as_u64().unwrap(), line["time"].as_str().unwrap().to_owned());
    let follow = async |setup: &Setup, member, leaves: u64| {
        let limit = leaves.to_string();
        let command =
            ["audit", "log", "--follow", "--cursor", cursor.to_str().unwrap(), "--limit", &limit, "-o", "json"];
        let said = setup.run(member, Auditor, &command).await;
        (Vec::from_iter(said.out.lines().map(|line| leaf(&serde_json::from_str(line).unwrap()))), said.err)
    };
    let whole = async |setup: &Setup| {
        let log = setup.ok("FR", Auditor, &["audit", "log", "--oldest-first", "--limit", "10000"]).await;
        Vec::from_iter(log["records"].as_array().unwrap().iter().map(leaf))
    };
    let backup = copied(&mut setup, 0, "backup").await;
    for _ in 0..5 {
        setup.ok("FR", Operator, &["proposal", "list"]).await;
    }
    let before = whole(&setup).await;
    let mut shown = follow(&setup, "FR", 3).await.0;
    shown.extend(follow(&setup, "FR", before.len() as u64 - 3).await.0);
    assert_eq!(shown, before);
    assert!(follow(&setup, "DE", 1).await.1.contains("another member's log"));

    setup.witnessed("FR", before.len() as u64).await;
    put_back(&mut setup, &[(0, &backup)]).await;
    // The restored log grows beyond the cursor, so its length shows nothing.
    while whole(&setup).await.len() <= before.len() {}
    let new = Vec::from_iter(whole(&setup).await.into_iter().filter(|leaf| !before.contains(leaf)));
    assert!(new[0].0 < before.len() as u64, "numbers repeat");
    let (after, notes) = follow(&setup, "FR", new.len() as u64).await;
    assert!(after == new && notes.contains("numbers repeat"), "{after:?} {new:?} {notes}");
}
