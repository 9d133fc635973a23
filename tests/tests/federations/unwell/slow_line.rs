//! Entries, snapshots and pages pass the slowest supported line, with the default timing.
//!
//! Each test tells how long that took, beside the time that the line needs for the bytes that it carried.
#![allow(clippy::print_stderr, reason = "tells how long things took")]

use std::time::{Duration, Instant};

use comity_core::Role::{Approver, Operator};
use comity_core::Tier;
use comity_demo::net::Net;
use comity_tests::initial_data::InitialData;
use serde_json::json;

use super::{net_of, table_many, until};
use crate::support::{PATIENCE, Setup};

const FR: usize = 0;
const BYTES_PER_SECOND: u32 = 32_000;
const ROUND_TRIP: Duration = Duration::from_millis(400);
/// About what each test sends.
const BYTES: usize = 600_000;

/// Runs DE and CA. France's node has run, and is stopped.
async fn without_france(settings: &str) -> (Setup, Net) {
    let mut setup = Setup::laid_out_with(&["FR", "DE", "CA"], "quorum(2/3)", settings);
    let net = net_of(&setup).await;
    setup.federation.start(PATIENCE).await.unwrap();
    setup.federation.stop(FR, PATIENCE).await;
    (setup, net)
}

/// Starts France's node behind the slow line, and waits until a command lists so many items under `key`.
async fn catch_up(setup: &mut Setup, net: &Net, arguments: &[&str], key: &str, count: usize) {
    net.limit_bandwidth_to(FR, Some(BYTES_PER_SECOND));
    net.set_round_trip(FR, 1, ROUND_TRIP);
    net.set_round_trip(FR, 2, ROUND_TRIP);
    let began = Instant::now();
    setup.federation.spawn(FR).unwrap();
    until(setup, "FR", arguments, |answer| answer[key].as_array().is_some_and(|all| all.len() == count)).await;
    let carried = net.carried_to(FR);
    let needed = Duration::from_secs(carried as u64) / BYTES_PER_SECOND;
    eprintln!("{key}: {:.1?} from the start; the line carried {carried} bytes in {needed:.1?}", began.elapsed());
    assert!(carried < 2 * BYTES, "much was sent twice: {carried}");
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn entries_and_snapshots_arrive() {
    let purging = "[consensus]\nsnapshot_every_entries = 100\nkeep_entries = 1\n";
    let cases = [("", 100), (purging, 200)];
    futures::future::join_all(cases.map(|(settings, count)| async move {
        let (mut setup, net) = without_france(settings).await;
        table_many(&setup, count, BYTES / count).await;
        let open = ["ballot", "list", "--open", "--limit", "1000"];
        until(&setup, "DE", &open, |answer| answer["ballots"].as_array().unwrap().len() == count).await;
        catch_up(&mut setup, &net, &open, "ballots", count).await;
    }))
    .await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn pages_of_records_arrive() {
    const RECORDS: usize = 150;
    let (mut setup, net) = without_france("").await;
    setup.federation.stop(1, PATIENCE).await;
    let shared = InitialData {
        member: "DE".parse().unwrap(),
        records: RECORDS,
        bytes: BYTES / RECORDS - 1_000,
        tier: Tier::Restricted,
        parties: vec!["FR".parse().unwrap()],
        policy: "permit (principal, action, resource);",
    };
    shared.put(&setup.federation).await.unwrap();
    setup.federation.spawn(1).unwrap();
    setup.federation.wait_serving(1, PATIENCE).await.unwrap();
    catch_up(&mut setup, &net, &["incident", "list", "--limit", "1000"], "records", RECORDS).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_large_text_is_decided_although_the_quorum_needs_the_slow_line() {
    let mut setup = Setup::laid_out(&["FR", "DE"], "unanimity");
    let net = net_of(&setup).await;
    setup.federation.start(PATIENCE).await.unwrap();
    let text = "An invented case. ".repeat(1_050).trim().to_owned();
    let languages = ["ar", "de", "es", "fr", "it", "ja", "nl", "pl", "pt", "ru"];
    let draft = json!({
        "title": "ROE, Rita",
        "marking": { "tier": "official" },
        "subject": { "kind": "person", "names": [{ "full": "ROE, Rita", "kind": "primary" }] },
        "statement_of_case": text,
        "language": "en",
        "translations": languages.map(|language| json!({ "language": language, "statement_of_case": text })),
        "involvement": ["produces"],
    });
    let path = setup.file("large.json", &draft.to_string());
    let drafted = setup.ok("DE", Operator, &["proposal", "draft", "-f", &path]).await;
    let asked = setup.ok("DE", Operator, &["proposal", "table", drafted["id"].as_str().unwrap()]).await;
    net.set_round_trips(ROUND_TRIP);
    for node in [FR, 1] {
        net.limit_bandwidth_to(node, Some(BYTES_PER_SECOND));
    }

    // The approver may stop waiting before it is decided.
    setup.run("DE", Approver, &["approve", "yes", asked["id"].as_str().unwrap()]).await;

    until(&setup, "FR", &["ballot", "list", "--open"], |answer| answer["ballots"][0].is_object()).await;
}
