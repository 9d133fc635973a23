//! `kill -9` of real nodes while clients submit commands. Nothing acknowledged is lost, nothing is invented, and all
//! nodes end with the same state.
//!
//! `COMITY_KILLS` is the number of kills, and `PROPTEST_RNG_SEED` chooses the run.

use std::time::Duration;

use crate::support::{PATIENCE, Setup};
use comity_core::testing::tries;
use comity_demo::federation::Federation;
use comity_testkit::wait_until;
use comity_tests::agreement;
use comity_tests::load::Load;
use comity_tests::seed::{Seed, SeededRandom};

/// The default for `COMITY_KILLS`.
const KILLS: u32 = 20;
const CLIENTS: usize = 6;
/// A client's pause after each command. It keeps the log small enough to be checked in seconds.
const PAUSE: Duration = Duration::from_millis(50);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn nothing_acknowledged_is_lost_when_nodes_are_killed() {
    let kills = std::env::var("COMITY_KILLS").map_or(tries(KILLS) as usize, |n| n.parse().unwrap());
    let seed = Seed::take();
    let mut random = seed.random("kills");
    let mut setup = Setup::start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let load = Load::start(&setup.federation, CLIENTS, PAUSE, &seed).unwrap();

    let mut next_kill = async || {
        tokio::time::sleep(Duration::from_millis(100 + random.below(900) as u64)).await;
        let victims = victims(setup.federation.hosts.len(), &mut random);
        kill_and_start(&mut setup.federation, &victims, &mut random).await;
        victims.len()
    };
    let mut killed = 0;
    while killed < kills {
        killed += next_kill().await;
    }
    // A few kills can be over before slow clients have got anything done.
    wait_until("more acknowledged commands than kills", async || {
        let is_enough = load.acknowledged() > kills as u64;
        if !is_enough {
            killed += next_kill().await;
        }
        is_enough
    })
    .await;
    // A node that was killed while it started is started again.
    setup.federation.start(PATIENCE).await.unwrap();
    let journal = load.end().await.unwrap();
    let agreement = agreement::reached(&setup.federation).await.unwrap();
    agreement.keeps(&journal).unwrap();
    eprintln!(
        "{killed} kills, {} commands acknowledged, {} unknown, {} entries, healed after {:.1} s",
        journal.acknowledged.len(),
        journal.unknown.len(),
        agreement.entries,
        agreement.healed_after.as_secs_f64()
    );
    assert!(journal.acknowledged.len() > kills, "clients got little done: {}", journal.acknowledged.len());
}

/// Chooses the nodes to kill: mostly one, sometimes two, and rarely all, as in a general power failure.
fn victims(hosts: usize, random: &mut SeededRandom) -> Vec<usize> {
    let first = random.below(hosts);
    let count = match random.below(10) {
        0 => hosts,
        1 | 2 => 2,
        _ => 1,
    };
    (0..count).map(|n| (first + n) % hosts).collect()
}

async fn kill_and_start(federation: &mut Federation, victims: &[usize], random: &mut SeededRandom) {
    victims.iter().for_each(|host| federation.kill(*host));
    tokio::time::sleep(Duration::from_millis(random.below(1_000) as u64)).await;
    victims.iter().for_each(|host| federation.spawn(*host).unwrap());
    // One time in four, the next kill hits a node that is still starting.
    if !random.once_in(4) {
        for host in victims {
            federation.wait_serving(*host, PATIENCE).await.unwrap();
        }
    }
}
