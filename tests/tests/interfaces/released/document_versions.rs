//! A new node, CA, has a record that the released node of FR cannot read, or only just can.

use comity_cli::Exit;
use comity_core::Role::{self, Approver, Operator};
use comity_proto::v1;
use comity_tests::staff::Staff;
use serde_json::{Value, json};

use crate::released::both_versions::{Programs, exchange, restart, todays};
use crate::released::{Release, live_releases};
use crate::support::Setup;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs xz, outside test data"]
async fn a_released_partner_gets_everything_else_and_the_newer_record_after_its_upgrade() {
    for release in live_releases(Release::is_before_third) {
        let old = Programs::unpack(&release);
        let mut setup = old.federation(release.rules_version()).await;
        let entry = setup.listed("FR", &["FR", "CA", "AU"], "QASRELI, Bahur").await;
        setup.agreed("CA").await;
        let proposal = exchange(&setup, "FR", "CA").await;
        let withdrawn = exchange(&setup, "CA", "FR").await;
        version_is_known(&setup, "CA", "FR", 1).await;

        let held_back = share_unreadable(&setup, &proposal, &entry).await;
        let as_opinion = register(&setup, &entry).await;
        setup.ok("CA", Operator, &["proposal", "withdraw", &withdrawn, "--yes"]).await;
        let later = setup.draft("CA", &["FR"]).await;
        setup.approved("CA", Operator, &["proposal", "share", &later, "--with", "FR"]).await;
        received_at_fr(&setup, "proposal", &[&later]).await;
        received_at_fr(&setup, "opinion", &[&as_opinion]).await;
        setup.refused(Exit::NotFound, "FR", Operator, &["opinion", "show", &held_back], &[]).await;

        let host = setup.host_of("FR");
        setup.federation.set_program(host, todays());
        restart(&mut setup, "FR").await;
        version_is_known(&setup, "CA", "FR", 4).await;
        version_is_known(&setup, "FR", "CA", 4).await;
        let as_request = register(&setup, &entry).await;
        // The first request is not sent again in the new form.
        received_at_fr(&setup, "opinion", &[&as_opinion, &held_back, &as_request]).await;
        for (id, kind) in
            [(&as_opinion, "opinion"), (&held_back, "delisting_request"), (&as_request, "delisting_request")]
        {
            assert_eq!(setup.ok("FR", Operator, &["opinion", "show", id]).await["kind"], kind);
            assert_eq!(old.run(&setup, "FR", Operator, &["opinion", "show", id])["id"], id.as_str());
        }
        assert_eq!(old.run(&setup, "FR", Operator, &["opinion", "list"])["records"].as_array().unwrap().len(), 3);

        if release.read("commands.tsv").contains("comity delisting refuse") {
            for request in [&as_opinion, &as_request] {
                let asked =
                    old.run(&setup, "FR", Operator, &["delisting", "refuse", request, "--because", "It stays."]);
                old.run(&setup, "FR", Approver, &["approve", "yes", asked["id"].as_str().unwrap()]);
            }
            let are_refused = |listed: &Value| (0..2_usize).all(|n| listed["requests"][n]["state"] == "refused");
            setup
                .runner
                .until("both refusals", &setup.context("CA", Operator), &["delisting", "list"], are_refused)
                .await;
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "thorough; needs xz, outside test data"]
async fn a_request_for_assistance_waits_for_the_upgrade_of_a_node_that_reads_version_two() {
    let release = Release::named("b081b2f0");
    let old = Programs::unpack(&release);
    let mut setup = old.federation(release.rules_version()).await;
    let earlier = exchange(&setup, "CA", "FR").await;
    let file = setup.file("request.yaml", &setup.read("CA", Operator, &["inquiry", "add", "--example"]).await);
    let id = setup.ok("CA", Operator, &["inquiry", "add", "-f", &file]).await["id"].as_str().unwrap().to_owned();
    setup.approved("CA", Operator, &["inquiry", "share", &id, "--with", "FR"]).await;
    let later = setup.draft("CA", &["FR"]).await;
    setup.approved("CA", Operator, &["proposal", "share", &later, "--with", "FR"]).await;
    received_at_fr(&setup, "proposal", &[&earlier, &later]).await;
    assert_eq!(setup.ok("FR", Operator, &["opinion", "list"]).await["records"], json!([]));
    assert_eq!(setup.ok("CA", Operator, &["inquiry", "list"]).await["inquiries"][0]["asked"]["FR"], "not_sent");

    let host = setup.host_of("FR");
    setup.federation.set_program(host, todays());
    restart(&mut setup, "FR").await;
    received_at_fr(&setup, "opinion", &[&id]).await;
    assert_eq!(old.run(&setup, "FR", Operator, &["opinion", "show", &id])["id"], id.as_str());
    let asked = setup.ok("FR", Operator, &["inquiry", "decline", &id]).await;
    assert_eq!(old.run(&setup, "FR", Approver, &["approve", "list"])["approvals"][0]["id"], asked["id"]);
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "thorough; needs xz, outside test data"]
async fn requests_for_assistance_and_replies_pass_both_ways_with_a_node_that_reads_version_three() {
    let release = Release::named("22a40dc0");
    let old = Programs::unpack(&release);
    let setup = old.federation(release.rules_version()).await;
    let example = setup.read("CA", Operator, &["inquiry", "add", "--example"]).await;
    let file = setup.file("request.yaml", &example.replace("[FR, DE]", "[FR, CA]"));
    exchange(&setup, "CA", "FR").await;
    exchange(&setup, "FR", "CA").await;
    for (asker, asked) in [("CA", "FR"), ("FR", "CA")] {
        let id = setup.ok(asker, Operator, &["inquiry", "add", "-f", &file]).await["id"].as_str().unwrap().to_owned();
        setup.approved(asker, Operator, &["inquiry", "share", &id, "--with", asked]).await;
        setup.runner.until("the request", &setup.context(asked, Operator), &["opinion", "show", &id], |_| true).await;
        setup.approved(asked, Operator, &["inquiry", "decline", &id]).await;
        let is_declined =
            |listed: &Value| listed["inquiries"].as_array().unwrap().iter().any(|it| it["asked"][asked] == "declined");
        setup.runner.until("the reply", &setup.context(asker, Operator), &["inquiry", "list"], is_declined).await;
    }
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "thorough; needs xz, outside test data"]
async fn a_proposal_with_an_event_waits_for_the_upgrade_of_a_node_that_reads_version_three() {
    let release = Release::named("22a40dc0");
    let old = Programs::unpack(&release);
    let mut setup = old.federation(release.rules_version()).await;
    let earlier = exchange(&setup, "CA", "FR").await;
    let mut document = setup.ok("CA", Operator, &["proposal", "show", &earlier]).await["document"].take();
    document["events"] = json!([{ "kind": "warrant", "date": "2023-11-14" }]);
    let file = setup.file("case.json", &document.to_string());
    let drafted = setup.ok("CA", Operator, &["proposal", "draft", "-f", &file]).await;
    assert!(drafted["cautions"].to_string().contains("cannot be tabled until"), "{drafted}");
    let (id, later) = (drafted["id"].as_str().unwrap().to_owned(), setup.draft("CA", &["FR"]).await);
    setup.approved("CA", Operator, &["proposal", "share", &id, &later, "--with", "FR"]).await;
    received_at_fr(&setup, "proposal", &[&earlier, &later]).await;
    setup.refused(Exit::Conflict, "CA", Operator, &["proposal", "table", &id], &["version 4 of the rules"]).await;

    let host = setup.host_of("FR");
    setup.federation.set_program(host, todays());
    restart(&mut setup, "FR").await;
    received_at_fr(&setup, "proposal", &[&earlier, &later, &id]).await;
    assert!(setup.read("FR", Operator, &["proposal", "show", &id]).await.contains("2023-11-14: warrant"));
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs xz, outside test data"]
async fn proposals_with_events_pass_both_ways_with_a_node_that_reads_version_four_and_are_listed() {
    for release in live_releases(|release| release.rules_version() >= 4) {
        exchange_and_list_proposals_with_events(&release).await;
    }
}

async fn exchange_and_list_proposals_with_events(release: &Release) {
    let old = Programs::unpack(release);
    let setup = old.federation(release.rules_version()).await;
    for (author, partner) in [("CA", "FR"), ("FR", "CA")] {
        let earlier = exchange(&setup, author, partner).await;
        let mut document = setup.ok(author, Operator, &["proposal", "show", &earlier]).await["document"].take();
        document["subject"]["names"] = json!([{ "full": format!("ORLANTE, of {author}"), "kind": "primary" }]);
        document["events"] = json!([{ "kind": "warrant", "date": "2023-11-14" }]);
        let file = setup.file("case.json", &document.to_string());
        let drafted = setup.ok(author, Operator, &["proposal", "draft", "-f", &file]).await;
        let id = drafted["id"].as_str().unwrap();
        setup.approved(author, Operator, &["proposal", "share", id, "--with", partner]).await;
        let has_event = |shown: &Value| shown.to_string().contains("2023-11-14");
        setup.runner.until("the event", &setup.context(partner, Operator), &["proposal", "show", id], has_event).await;

        let ballot = setup.table(author, id).await;
        for voter in ["FR", "DE", "CA"] {
            setup.vote(voter, &ballot).await;
        }
        setup.ballot(partner, &ballot, |ballot| ballot["state"] == "adopted").await;
    }
    for member in ["DE", "AU"] {
        setup.verified(member).await;
    }
}

/// Shares a request in the new form with FR. The preview says why FR does not get it.
async fn share_unreadable(setup: &Setup, proposal: &str, entry: &str) -> String {
    let copy = setup.ok("CA", Operator, &["proposal", "show", proposal]).await;
    let mut marking = copy["views"][0]["document"]["marking"].clone();
    marking["releasable_to"] = json!(["FR"]);
    let request =
        json!({ "marking": marking, "about": proposal, "entry": entry, "received": "2026-01-12", "due": "2036-04-12" });
    let staff = Staff::of(&setup.federation, "CA".parse().unwrap()).unwrap();
    let id = staff.draft(v1::RecordKind::DelistingRequest, &request.to_string()).await.unwrap().id;
    let records = vec![v1::RecordVersion { id: id.clone(), etag: String::new() }];
    let share = v1::ShareRecordsRequest { records, parties: vec!["FR".to_owned()], ..Default::default() };
    let reached = staff.records().preview_share(share).await.unwrap().into_inner().reached.remove(0);
    let codes: Vec<&str> = reached.missing_codes.iter().map(|code| code.code.as_str()).collect();
    assert_eq!((reached.sees.as_str(), codes), ("", vec!["DOCUMENT_VERSION"]));
    staff.share(&[id.parse().unwrap()], "FR".parse().unwrap()).await.unwrap();
    assert!(staff.get(id.parse().unwrap()).await.unwrap().shares[0].held_back);
    id
}

/// CA registers a request for delisting and sends it to FR.
async fn register(setup: &Setup, entry: &str) -> String {
    let register = ["delisting", "register", entry, "--received", "2026-01-12", "--due", "2036-04-12"];
    setup.approved("CA", Operator, &register).await["resource"].as_str().unwrap().to_owned()
}

/// Waits until FR has exactly these of CA's records of a kind.
async fn received_at_fr(setup: &Setup, kind: &str, ids: &[&String]) {
    let has_exactly = |listed: &Value| {
        let records = listed["records"].as_array().unwrap().iter().filter(|record| record["originator"] == "CA");
        let found: Vec<&Value> = records.map(|record| &record["id"]).collect();
        found.len() == ids.len() && ids.iter().all(|id| found.contains(&&json!(id)))
    };
    setup.runner.until("the records at FR", &setup.context("FR", Operator), &[kind, "list"], has_exactly).await;
}

async fn version_is_known(setup: &Setup, at: &str, partner: &str, version: u32) {
    let names_it = |status: &Value| {
        let mut peers = status["peers"].as_array().into_iter().flatten();
        peers.any(|peer| peer["member"] == partner && peer["document_version"] == version)
    };
    setup.runner.until("the partner's version", &setup.context(at, Role::Admin), &["node", "status"], names_it).await;
}
