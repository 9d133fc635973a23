//! Sets of tablings and votes when things change between the request and the approval, and when the node is killed.

use std::collections::BTreeSet;
use std::process::Stdio;
use std::time::Duration;

use comity_cli::Exit;
use comity_core::Role::{Approver, Operator, Policy};
use comity_core::testing::is_thorough;
use comity_demo::net::Net;
use comity_testkit::wait_until;
use comity_tests::drafts::draft_many;
use comity_tests::reader::Reader;
use comity_tests::staff::Staff;
use serde_json::{Value, json};

use crate::support::{PATIENCE, Setup};

const MEMBERS: [&str; 2] = ["FR", "DE"];

async fn drafts(setup: &Setup, count: usize) -> Vec<String> {
    draft_many(&Staff::of(&setup.federation, "FR".parse().unwrap()).unwrap(), count).await.unwrap()
}

fn id(approval: &Value) -> &str {
    approval["id"].as_str().unwrap()
}

/// Approves a set of which an item cannot be done. Returns the state of each item, by its number.
async fn approve_in_part(setup: &Setup, member: &str, approval: &Value, options: &[&str]) -> Vec<Value> {
    let approve = [&["approve", "yes", id(approval), "-o", "json"][..], options].concat();
    let answer = setup.run(member, Approver, &approve).await;
    assert_eq!(answer.exit, Exit::Error, "{}{}", answer.out, answer.err);
    let result: Value = serde_json::from_str(&answer.out).unwrap();
    result["items"].as_array().unwrap().iter().map(|item| item["state"].clone()).collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_item_that_cannot_be_done_any_more_stops_no_other() {
    let setup = Setup::start(&MEMBERS, "quorum(2/2)").await;
    let too_many: String = (0..1_001).map(|number| format!("FR-P-{number:016}\n")).collect();
    let table = ["proposal", "table", "-f", &setup.file("too-many.txt", &too_many)];
    setup.refused(Exit::Error, "FR", Operator, &table, &["1001 proposals", "at most 1000"]).await;

    // The first draft is named twice, the second is edited after the request, and the third is struck.
    let ids = drafts(&setup, 4).await;
    let requested = setup.ok("FR", Operator, &["proposal", "table", &ids[0], &ids[1], &ids[0], &ids[2], &ids[3]]).await;
    assert_eq!(requested["set"]["items"], 4, "{requested}");
    setup.complete("FR", &ids[1]).await;
    let states = approve_in_part(&setup, "FR", &requested, &["--strike", &ids[2]]).await;
    assert_eq!(states, ["done", "not_done", "struck", "done"]);

    // A motion is left out of the votes. Of the two listings, the first is withdrawn after the request.
    let mut ballots = Vec::new();
    for proposal in [&ids[0], &ids[3]] {
        let shown = setup.ok("FR", Operator, &["proposal", "show", proposal]).await;
        ballots.push(shown["ballot"].as_str().unwrap().to_owned());
    }
    setup.approved("FR", Operator, &["member", "change-rule", "list", "unanimity", "--statement", "As agreed."]).await;
    let all = setup.ok("DE", Operator, &["ballot", "vote", "--all-open", "yes"]).await;
    assert_eq!((&all["set"]["items"], &all["left_out"][0]["reason"]), (&json!(2), &json!("NOT_A_LISTING")), "{all}");
    // The same votes are requested again only once the first request is withdrawn.
    let again = ["ballot", "vote", &ballots[0], &ballots[1], &ballots[1][..12], "yes"];
    setup.refused(Exit::Conflict, "DE", Operator, &again, &["everything was left out"]).await;
    setup.ok("DE", Operator, &["approve", "withdraw", id(&all)]).await;
    let votes = setup.ok("DE", Operator, &again).await;
    setup.approved("FR", Operator, &["ballot", "withdraw", &ballots[0], "--yes"]).await;
    assert_eq!(approve_in_part(&setup, "DE", &votes, &[]).await, ["not_done", "done"]);
    setup.ballot("FR", &ballots[1], |ballot| ballot["votes"].as_array().unwrap().len() == 1).await;

    // An approver who is not cleared for one item cannot see or approve the set, not even by striking that item.
    let secret = setup.draft("FR", &[]).await;
    let requested = setup.ok("FR", Operator, &["proposal", "table", &ids[2], &secret]).await;
    let people = setup.file("people.yaml", "default: {tier: secret}\npeople:\n  desk-2: {tier: official}\n");
    setup.approved("FR", Policy, &["policy", "people", "--apply", &people]).await;
    assert_eq!(setup.ok("FR", Approver, &["approve", "list"]).await["approvals"], json!([]));
    setup.refused(Exit::NotFound, "FR", Approver, &["approve", "show", id(&requested)], &[]).await;
    setup.refused(Exit::NotFound, "FR", Approver, &["approve", "yes", id(&requested), "--strike", "2"], &[]).await;
    let done = setup.approved("FR", Operator, &["proposal", "table", "--all-drafts", "--except", &secret]).await;
    assert_eq!(done["set"]["done"], 1, "the edited draft, and not the struck one: {done}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn after_a_kill_in_the_middle_of_a_set_the_rest_is_done_once() {
    let count = if is_thorough() { 400 } else { 200 };
    let mut setup = Setup::laid_out(&MEMBERS, "quorum(2/2)");
    let net = Net::lay(&setup.federation).await.unwrap();
    setup.federation.start(PATIENCE).await.unwrap();
    let ids = drafts(&setup, count).await;
    let requested = setup.ok("FR", Operator, &["proposal", "table", "--all-drafts"]).await;
    let approve = ["approve", "yes", id(&requested)];

    // Over a slow connection the rest takes long enough to be interrupted.
    let france = Reader::at(&setup.federation, setup.federation.host("FR").unwrap()).unwrap();
    let some = france.status().await.unwrap().commands + count as u64 / 8;
    net.set_round_trips(Duration::from_millis(400));
    let mut approver =
        setup.process("FR", Approver, &approve).stdout(Stdio::null()).stderr(Stdio::null()).spawn().unwrap();
    wait_until("a part of the set", async || france.known_status().await.is_ok_and(|status| status.commands >= some))
        .await;
    let host = setup.host_of("FR");
    setup.federation.kill(host);
    approver.kill().unwrap();
    approver.wait().unwrap();
    net.set_round_trips(Duration::ZERO);
    setup.federation.start(PATIENCE).await.unwrap();

    let context = setup.context("FR", Approver);
    setup.runner.until("a quorum", &context, &["list", "status"], |_| true).await;
    let interrupted = setup.ok("FR", Approver, &["approve", "show", id(&requested), "--page", "1"]).await;
    assert_eq!(interrupted["state"], "pending", "{}", interrupted["set"]);
    let done = setup.ok("FR", Approver, &approve).await;
    assert_eq!((&done["state"], &done["set"]["done"]), (&json!("done"), &json!(count)), "{}", done["set"]);

    let listed = setup.ok("DE", Operator, &["ballot", "list", "--limit", "1000"]).await;
    let ballots: BTreeSet<&str> = listed["ballots"].as_array().unwrap().iter().map(id).collect();
    let tabled = setup.ok("FR", Operator, &["proposal", "list", "--status", "tabled", "--limit", "1000"]).await;
    let tabled = tabled["records"].as_array().unwrap();
    assert_eq!(tabled.iter().map(id).collect::<BTreeSet<_>>(), ids.iter().map(String::as_str).collect());
    assert_eq!(tabled.iter().map(|record| record["ballot"].as_str().unwrap()).collect::<BTreeSet<_>>(), ballots);
    assert_eq!(ballots.len(), count);
}
