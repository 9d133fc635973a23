//! Following the public log, through restarts of the node and changes of the leader.

use std::fs;
use std::process::Stdio;

use crate::support::{PATIENCE, Setup};
use comity_core::Role::Operator;
use comity_testkit::wait_until;
use comity_tests::connection::leader;
use serde_json::Value;

const VOTERS: [&str; 2] = ["FR", "DE"];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_watch_shows_every_leaf_once_despite_restarts() {
    let mut setup = Setup::start(&["FR", "DE", "CA", "AU"], "quorum(1/2)").await;
    setup.listed("FR", &VOTERS, "DOE, Ada").await;
    let watch = ["list", "watch", "--agreed", "--limit", "6", "--reconnect-timeout-s", "60", "-o", "json"];
    let mut watch = setup.process("CA", Operator, &watch);
    let printed = setup.file_at("watch.out");
    let watch = watch.stdout(fs::File::create(&printed).unwrap()).stderr(Stdio::piped()).spawn().unwrap();
    wait_until("the first leaf", async || fs::read_to_string(&printed).unwrap().contains('\n')).await;
    setup.listed("DE", &VOTERS, "ROE, Rita").await;

    // The watched node is stopped during the watch, and restarted later.
    let ca = setup.host_of("CA");
    setup.federation.kill(ca);
    setup.listed("FR", &VOTERS, "POE, Paul").await;
    setup.federation.spawn(ca).unwrap();
    setup.federation.wait_serving(ca, PATIENCE).await.unwrap();
    setup.listed("DE", &VOTERS, "COE, Carl").await;

    // The leader is killed, too, unless it is one of the voters, which are needed for the ballot.
    let led = leader(&setup.federation).await.unwrap();
    if !VOTERS.contains(&led.as_str()) {
        let host = setup.host_of(led.as_str());
        setup.federation.kill(host);
        setup.listed("FR", &VOTERS, "NOE, Nora").await;
        setup.federation.spawn(host).unwrap();
        setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    } else {
        setup.listed("FR", &VOTERS, "NOE, Nora").await;
    }
    setup.listed("DE", &VOTERS, "LOE, Lars").await;

    let told = tokio::task::spawn_blocking(|| watch.wait_with_output()).await.unwrap().unwrap();
    let (out, err) = (fs::read_to_string(&printed).unwrap(), String::from_utf8(told.stderr).unwrap());
    assert!(told.status.success(), "{err}");
    let leaves: Vec<Value> = out.lines().map(|line| serde_json::from_str(line).unwrap()).collect();
    let numbers: Vec<u64> = leaves.iter().map(|leaf| leaf["leaf"].as_u64().unwrap()).collect();
    assert_eq!(numbers, [0, 1, 2, 3, 4, 5], "{err}");
    assert!(err.contains("connecting again from log entry "), "{err}");
    assert!(leaves.iter().all(|leaf| leaf["agreed"] == true));
    // Watch from a given leaf on, with output for people.
    let rest = setup.read("DE", Operator, &["list", "watch", "--from", "4", "--limit", "2"]).await;
    assert_eq!(rest.lines().count(), 2, "{rest}");
    assert!(rest.contains("CW-") && rest.contains("NOE, Nora") && rest.contains("LOE, Lars"), "{rest}");
}
