//! If a node's clock is far from the others', it warns of that, and so do they.

use std::time::Duration;

use crate::support::clock::Clock;
use crate::support::{Setup, program};
use comity_core::list::ListState;
use comity_core::{Role, Timestamp};
use comity_testkit::wait_until;
use comity_tests::commands::attest_support;
use serde_json::Value;
use tonic::transport::Endpoint;
use tonic_health::pb::HealthCheckRequest;
use tonic_health::pb::health_check_response::ServingStatus;
use tonic_health::pb::health_client::HealthClient;

async fn is_healthy(setup: &Setup, member: &str, part: &str) -> Option<bool> {
    let address = format!("http://{}", setup.federation.host(member).unwrap().health);
    let channel = Endpoint::from_shared(address).unwrap().connect().await.ok()?;
    let answer = HealthClient::new(channel).check(HealthCheckRequest { service: part.to_owned() }).await.ok()?;
    Some(answer.into_inner().status() == ServingStatus::Serving)
}

/// Waits until a member's node warns of this, and returns what it says.
async fn warning(setup: &Setup, member: &str, reason: &str) -> String {
    wait_until(&format!("{reason} at {member}"), async || {
        let context = setup.context(member, Role::Admin);
        let status = setup.runner.json(&context, &["node", "status"]).await.unwrap_or_default();
        let warnings = status["warnings"].as_array().cloned().unwrap_or_default();
        let found = warnings.iter().find(|warning| warning["reason"] == reason);
        found.map(|found| found["message"].as_str().unwrap().to_owned()).ok_or(warnings)
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs faketime"]
async fn all_nodes_warn_of_a_clock_that_is_a_day_ahead() {
    let tomorrow = jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24);
    let clock = Clock::at(tomorrow);
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    for member in ["FR", "DE"] {
        assert_eq!(is_healthy(&setup, member, "").await, Some(true), "{member}");
    }
    let host = setup.host_of("FR");
    setup.federation.stop(host, Duration::from_secs(15)).await;
    setup.federation.set_program(host, clock.node(&program()));
    setup.federation.spawn(host).unwrap();
    // The wrong clock causes warnings, but the node is not cut off.
    let own = warning(&setup, "FR", "CLOCK_WRONG").await;
    assert!(own.contains("this node's clock is 24 h ahead of those of most other members' nodes"), "{own}");
    let others = warning(&setup, "DE", "PARTNER_CLOCK_WRONG").await;
    assert!(others.contains("the clock of FR's node is 24 h ahead of"), "{others}");
    for (member, part, healthy) in [
        ("FR", "clock", false),
        ("FR", "", false),
        ("DE", "partners-clocks", false),
        ("DE", "clock", true),
        ("DE", "", true),
    ] {
        let what = format!("the health of `{part}` at {member} to be {healthy}");
        wait_until(&what, async || is_healthy(&setup, member, part).await == Some(healthy)).await;
    }
    let status = setup.ok("DE", Role::Admin, &["node", "status"]).await;
    let peers = status["peers"].as_array().unwrap();
    assert!(peers.iter().all(|peer| peer["round_trip_ms"].is_u64() && peer["line"] == "answered"), "{peers:?}");
    let ahead = |member: &str| -> Option<i64> {
        let peer: &Value = peers.iter().find(|peer| peer["member"] == member)?;
        peer["clock_ahead_seconds"].as_i64()
    };
    assert!(ahead("FR").unwrap() > 86_000 && ahead("CA").unwrap().abs() < 5, "{peers:?}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_majority_that_pushes_list_time_ahead_is_reported_by_the_others() {
    let setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let tomorrow = Timestamp::from_jiff(jiff::Timestamp::now() + jiff::SignedDuration::from_hours(24));
    // The first liar's honest node can correct its lie before the second one comes.
    wait_until("both lies in a row", async || {
        for liar in ["FR", "DE"] {
            let host = setup.federation.host(liar).unwrap();
            attest_support(&setup.federation, host, ListState::SUPPORTED_RULES, tomorrow).await.unwrap();
        }
        let status = setup.runner.json(&setup.context("CA", Role::Admin), &["node", "status"]).await;
        status.is_ok_and(|status| status["warnings"].to_string().contains("LIST_TIME_AHEAD"))
    })
    .await;
    let said = warning(&setup, "CA", "LIST_TIME_AHEAD").await;
    assert!(said.starts_with("confirmed time is 24 h ahead of this node's clock"), "{said}");
}
