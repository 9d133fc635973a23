//! The last release's node and today's lead each other, whichever versions of openraft they are built with.

use std::time::Duration;

use comity_core::Role::Admin;
use comity_demo::federation::NodeProgram;
use comity_testkit::wait_until;
use comity_tests::agreement;
use comity_tests::federation::plan;
use comity_tests::load::Load;
use comity_tests::seed::Seed;
use serde_json::Value;

use crate::released::both_versions::{STOP, released_program, todays};
use crate::support::{PATIENCE, Setup};

const OLD: &str = "FR";
const NEW: &str = "CA";
const MEMBERS: [&str; 3] = [OLD, NEW, "AU"];
const SNAPSHOT_ENTRIES: u64 = 100;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow; needs xz, outside test data"]
async fn each_version_sends_the_other_a_snapshot_and_hands_leadership_over_to_it() {
    let mut plan = plan(&MEMBERS, "quorum(2/3)").unwrap();
    plan.settings.push_str(&format!("[consensus]\nsnapshot_every_entries = {SNAPSHOT_ENTRIES}\nkeep_entries = 0\n"));
    let mut setup = Setup::run_by(&plan, todays());
    let old = NodeProgram { program: released_program("comity-node"), arguments: Vec::new() };
    setup.federation.set_program(setup.host_of(OLD), old);
    setup.federation.start(PATIENCE).await.unwrap();

    let seed = Seed::take();
    let load = Load::start(&setup.federation, 2, Duration::from_millis(20), &seed).unwrap();
    for (sender, receiver) in [(NEW, OLD), (OLD, NEW)] {
        // On a busy machine, another node may be elected meanwhile.
        wait_until(&format!("a snapshot from {sender}"), async || {
            make_leader(&mut setup, &load, sender).await;
            stop(&mut setup, receiver).await;
            let log = setup.federation.host(receiver).unwrap().log();
            let before = std::fs::read_to_string(&log).unwrap().len();
            commit(&load, 2 * SNAPSHOT_ENTRIES).await;
            setup.federation.start(PATIENCE).await.unwrap();
            wait_until("a snapshot", async || {
                let log = std::fs::read_to_string(&log).unwrap();
                log[before..].lines().find(|line| line.contains("pulling a snapshot")).map(|it| it.contains(sender))
            })
            .await
        })
        .await;
    }
    make_leader(&mut setup, &load, NEW).await;
    let journal = load.end().await.unwrap();
    agreement::reached(&setup.federation).await.unwrap().keeps(&journal).unwrap();
}

/// Lets the leader hand over to a member while the third node is down. An election alone would then find no majority:
/// the leader must vote for its successor before it stops.
async fn make_leader(setup: &mut Setup, load: &Load, member: &str) {
    wait_until(&format!("{member} to lead"), async || {
        let leader = leader_at(setup, member).await;
        let Some(third) = MEMBERS.into_iter().find(|it| ![member, &leader].contains(it)) else { return false };
        if leader.is_empty() || leader == member {
            return leader == member;
        }
        stop(setup, third).await;
        // The successor is the node with the longest log.
        commit(load, 10).await;
        let leader = leader_at(setup, member).await;
        if !leader.is_empty() && leader != member {
            stop(setup, &leader).await;
            wait_until(&format!("the handover by {leader}"), async || leader_at(setup, member).await == member).await;
        }
        setup.federation.start(PATIENCE).await.unwrap();
        false
    })
    .await;
}

/// Empty if the member's node knows none.
async fn leader_at(setup: &Setup, member: &str) -> String {
    let status = setup.run(member, Admin, &["node", "status", "-o", "json"]).await;
    serde_json::from_str::<Value>(&status.out).unwrap()["leader"].as_str().unwrap_or_default().to_owned()
}

async fn stop(setup: &mut Setup, member: &str) {
    setup.federation.stop(setup.host_of(member), STOP).await;
}

/// Waits until so many more commands are committed.
async fn commit(load: &Load, commands: u64) {
    let wanted = load.acknowledged() + commands;
    wait_until("more commands", async || load.acknowledged() >= wanted).await;
}
