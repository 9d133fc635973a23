//! Raises the rules while some nodes and people have the last release.

use comity_cli::Exit;
use comity_core::Role::Operator;
use serde_json::Value;

use crate::console::visitor::Visitor;
use crate::released::both_versions::{Programs, decide};
use crate::support::Setup;

const VOTERS: [&str; 3] = ["FR", "CA", "AU"];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs xz, outside test data"]
async fn both_versions_raise_the_rules_finish_an_open_ballot_and_annul_a_former_entry() {
    let old = Programs::unpack();
    let setup = old.federation(3).await;
    let entry = setup.listed("FR", &VOTERS, "ORLANTE, Mira").await;
    carried(&setup, &["list", "delist", &entry, "--ground", "other", "--statement", "ORLANTE left."]).await;
    let annul = ["list", "delist", &entry, "--ground", "court_annulment", "--statement", "A court has decided."];
    setup.refused(Exit::Conflict, "CA", Operator, &annul, &["raised the rules to version 4"]).await;
    let proposal = setup.draft_of("CA", "Tabled under version 3", "The case for publication.").await;
    let open = setup.table("CA", &proposal).await;

    until_all_have_attested(&setup).await;
    // A script for 0.8.0 may still name the recipients that it leaves behind.
    carried(&setup, &["member", "raise-version", "4", "--statement", "All can.", "--leave-behind", "OPCW"]).await;
    for voter in VOTERS {
        setup.vote(voter, &open).await;
    }
    assert_eq!(setup.ballot("CA", &open, |ballot| ballot["state"] == "adopted").await["rules_version"], 3);
    decide(&setup, "DE", "Listed under version 4").await;
    assert_eq!(setup.agreed("DE").await["rules_version"], 4);

    carried(&setup, &annul).await;
    let shown = setup.ok("CA", Operator, &["list", "show", &entry]).await;
    assert_eq!([&shown["first_ground"], &shown["ground"]], ["other", "court_annulment"]);
    let visitor = Visitor::at(&setup).await;
    visitor.act_as("ca-operator-desk-1");
    let page = visitor.get(&format!("/cases/{entry}")).text;
    let (_, since_delisting) = page.split_once("Removed from the agreed list").unwrap();
    assert!(!since_delisting.split_once("Listing annulled").unwrap().0.contains("court"), "{page}");

    setup.verified("CA").await;
    let export = setup.export("CA", "after.json", &["--commands"]).await;
    assert!(!std::fs::read_to_string(&export).unwrap().contains("ORLANTE"));
    let genesis = setup.file_at("genesis.json").display().to_string();
    old.run(&setup, "CA", Operator, &["list", "verify", &export, "--genesis", &genesis]);
}

async fn until_all_have_attested(setup: &Setup) {
    let all_attested = |answer: &Value| {
        let members = answer["members"].as_array().unwrap();
        members.iter().all(|member| member["supports_rules"] != 0)
    };
    let operator = setup.context("CA", Operator);
    setup.runner.until("everybody's attestation", &operator, &["member", "list"], all_attested).await;
}

/// A motion of CA is adopted by the votes of both versions.
async fn carried(setup: &Setup, arguments: &[&str]) {
    let open = |listed: &Value| -> Vec<String> {
        listed["ballots"].as_array().unwrap().iter().map(|b| b["id"].as_str().unwrap().to_owned()).collect()
    };
    let before = open(&setup.ok("CA", Operator, &["ballot", "list", "--open"]).await);
    setup.approved("CA", Operator, arguments).await;
    let now = open(&setup.ok("CA", Operator, &["ballot", "list", "--open"]).await);
    let ballot = now.iter().find(|id| !before.contains(id)).unwrap();
    for voter in VOTERS {
        setup.vote(voter, ballot).await;
    }
    for member in VOTERS {
        setup.ballot(member, ballot, |ballot| ballot["state"] == "adopted").await;
    }
}
