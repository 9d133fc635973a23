//! A minority of nodes can read and says how old its data is, but cannot write. A retry never does anything twice.

use std::time::Duration;

use crate::support::{PATIENCE, Setup};
use comity_cli::Exit;
use comity_core::Role::{Approver, Operator};
use comity_testkit::wait_until;
use comity_tests::connection::leader;
use serde_json::Value;

const MEMBERS: [&str; 4] = ["FR", "DE", "CA", "AU"];

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_minority_reads_what_it_knew_and_writes_nothing() {
    let mut setup = Setup::start(&MEMBERS, "quorum(3/4)").await;
    let entry = setup.listed("FR", &["FR", "DE", "CA"], "DOE, Ada").await;
    let adopted = setup.ok("FR", Operator, &["ballot", "list"]).await["ballots"][0]["proposal"].clone();
    let proposal = setup.draft_of("FR", "ROE, Rita", "The case for publication.").await;
    let asked = setup.ok("FR", Operator, &["proposal", "table", &proposal]).await;
    for host in 2..4 {
        setup.federation.kill(host);
    }
    // A leader that is cut off needs some time to notice it.
    let show = ["list", "show", &entry];
    wait_until("two of four to refuse a read", async || setup.run("FR", Operator, &show).await.exit != Exit::Ok).await;
    let words = ["NO_QUORUM", "--stale-ok", "comity node status"];
    setup.refused(Exit::NoQuorum, "FR", Operator, &show, &words).await;
    let stale = setup.run("FR", Operator, &["--stale-ok", "list", "show", &entry]).await;
    assert_eq!(stale.exit, Exit::Ok, "{}", stale.err);
    assert!(stale.out.contains("DOE, Ada") && stale.err.contains("as this node knew it "), "{}", stale.err);
    // A member's own records need no quorum, and neither does their status.
    for command in [&["proposal", "list"][..], &["proposal", "show", adopted.as_str().unwrap()]] {
        let page = setup.read("FR", Operator, command).await;
        assert!(page.contains(&format!("adopted as {entry}")), "{page}");
    }
    // The data of leader and follower ages equally. Contact between only these two does not make it current.
    for member in ["FR", "DE"] {
        wait_until(&format!("the data of {member} to be 5 s old"), async || {
            let told = setup.run(member, Operator, &["--stale-ok", "list", "show", &entry]).await.err;
            let age = told.split_once("as this node knew it ").and_then(|(_, rest)| rest.split_once(" s ago"));
            if age.is_some_and(|(age, _)| age.parse::<u64>().unwrap() >= 5) { Ok(()) } else { Err(told) }
        })
        .await;
    }
    let id = asked["id"].as_str().unwrap();
    setup.refused(Exit::NoQuorum, "FR", Approver, &["approve", "yes", id], &["NO_QUORUM"]).await;

    // With a quorum again, the approval is still waiting, and is carried out once.
    for host in 2..4 {
        setup.federation.spawn(host).unwrap();
    }
    setup.federation.wait_serving(2, PATIENCE).await.unwrap();
    let approver = setup.context("FR", Approver);
    wait_until("the approval", async || {
        let answer = setup.runner.run(&approver, &["approve", "yes", id]).await;
        // "Already": the first attempt was committed after all, once there was a quorum again.
        if matches!(answer.exit, Exit::Ok | Exit::Conflict) { Ok(()) } else { Err(answer.err) }
    })
    .await;
    assert_eq!(ballots_of(&setup, "DE", &proposal).await, 1);
    for command in [&show[..], &["proposal", "list"]] {
        let fresh = setup.run("FR", Operator, command).await;
        assert!(fresh.exit == Exit::Ok && !fresh.err.contains("as this node knew it"), "{}", fresh.err);
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_leader_causes_a_short_delay_and_nothing_is_done_twice() {
    let mut setup = Setup::start(&MEMBERS, "quorum(4/4)").await;
    for round in 0..3 {
        let proposal = setup.draft_of("FR", &format!("DOE, Ada {round}"), "The case for publication.").await;
        let asked = setup.ok("FR", Operator, &["proposal", "table", &proposal]).await;
        let id = asked["id"].as_str().unwrap();
        let led = leader(&setup.federation).await.unwrap();
        let host = setup.host_of(led.as_str());
        setup.ok("FR", Approver, &["approve", "show", id]).await;
        let approve = ["approve", "yes", id];
        if led.as_str() == "FR" {
            // The caller's own node is the leader. It hands over the leadership, and is back before the call.
            setup.federation.stop(host, Duration::from_secs(15)).await;
        } else {
            setup.federation.kill(host);
        }
        setup.federation.spawn(host).unwrap();
        if led.as_str() == "FR" {
            setup.federation.wait_serving(host, PATIENCE).await.unwrap();
        }
        // One attempt is enough: the node finds the next leader itself.
        let answer = setup.run("FR", Approver, &approve).await;
        assert_eq!(answer.exit, Exit::Ok, "led by {led}: {}", answer.err);
        setup.federation.wait_serving(host, PATIENCE).await.unwrap();
        assert_eq!(ballots_of(&setup, "DE", &proposal).await, 1);
    }
}

/// How many ballots there are on a proposal, at a member's node.
async fn ballots_of(setup: &Setup, member: &str, proposal: &str) -> usize {
    let all = setup.ok(member, Operator, &["ballot", "list"]).await;
    all["ballots"].as_array().unwrap().iter().filter(|b: &&Value| b["proposal"] == proposal).count()
}
