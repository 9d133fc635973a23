//! Real nodes are cut off from each other or paused while clients submit commands. A minority acknowledges nothing, a
//! majority continues, and all nodes have the same state once they are connected again.
//!
//! `COMITY_FAULTS` is the number of faults, and `PROPTEST_RNG_SEED` chooses the run.
#![allow(clippy::print_stderr, reason = "a campaign says how it went")]

use std::time::Duration;

use crate::support::{PATIENCE, Setup};
use comity_core::testing::tries;
use comity_demo::net::{Chance, Net};
use comity_testkit::wait_until;
use comity_tests::agreement;
use comity_tests::commands::Authors;
use comity_tests::connection::{Answer, NodeConnection, leader};
use comity_tests::freeze::Frozen;
use comity_tests::load::Load;
use comity_tests::seed::{Seed, SeededRandom};

/// The default for `COMITY_FAULTS`.
const FAULTS: u32 = 12;
const CLIENTS: usize = 6;
/// The number of clients with long distances. Each has one command under way.
const FAR_CLIENTS: usize = 30;
const ROUND_TRIP: Duration = Duration::from_millis(200);
/// A client's pause after each command. It keeps the log small enough to be checked in seconds.
const PAUSE: Duration = Duration::from_millis(50);
/// How long the node that is cut off may try to commit a command.
const CALL_TIMEOUT: Duration = Duration::from_secs(5);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn nothing_acknowledged_is_lost_when_nodes_are_cut_off_or_paused() {
    let (setup, net) = start(&["FR", "DE", "CA", "GB", "NL"], "quorum(2/5)").await;
    campaign(&setup, &net, CLIENTS, &Seed::take()).await;
}

/// With long distances, several messages are under way to each follower, and can be lost, late or sent again.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn nothing_acknowledged_is_lost_over_long_distances() {
    let seed = Seed::take();
    let (setup, net) = start(&["FR", "DE", "CA", "GB", "NL"], "quorum(2/5)").await;
    net.set_round_trips(ROUND_TRIP);
    net.set_others(Duration::ZERO);
    net.leave_to(Chance { seed: seed.random("lines").number(), broken_one_in: 20, lost_one_in: 50 });
    campaign(&setup, &net, FAR_CLIENTS, &seed).await;
}

/// Causes one fault after the other while clients submit commands.
async fn campaign(setup: &Setup, net: &Net, clients: usize, seed: &Seed) {
    let faults = std::env::var("COMITY_FAULTS").map_or(tries(FAULTS) as usize, |n| n.parse().unwrap());
    let mut random = seed.random("faults");
    let load = Load::start(&setup.federation, clients, PAUSE, seed).unwrap();

    let mut next_fault = async || {
        tokio::time::sleep(Duration::from_millis(200 + random.below(800) as u64)).await;
        let frozen = cause_fault(setup, net, &mut random);
        tokio::time::sleep(Duration::from_millis(500 + random.below(3_000) as u64)).await;
        net.mend();
        drop(frozen);
    };
    for _ in 0..faults {
        next_fault().await;
    }
    // A few faults can be over before slow clients have got anything done.
    wait_until("more acknowledged commands than faults", async || {
        let is_enough = load.acknowledged() > faults as u64;
        if !is_enough {
            next_fault().await;
        }
        is_enough
    })
    .await;
    let journal = load.end().await.unwrap();
    let agreement = agreement::reached(&setup.federation).await.unwrap();
    agreement.keeps(&journal).unwrap();
    eprintln!(
        "{faults} faults, {} commands acknowledged, {} unknown, {} entries, healed after {:.1} s",
        journal.acknowledged.len(),
        journal.unknown.len(),
        agreement.entries,
        agreement.healed_after.as_secs_f64()
    );
    assert!(journal.acknowledged.len() > faults, "clients got little done: {}", journal.acknowledged.len());
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_minority_acknowledges_nothing_and_a_majority_goes_on() {
    let seed = Seed::take();
    let mut random = seed.random("lonely");
    let (setup, net) = start(&["FR", "DE", "CA"], "quorum(2/3)").await;
    let federation = &setup.federation;
    // The worst case is to cut off the leader, which does not know that yet.
    let leader = leader(federation).await.unwrap();
    let host = federation.hosts.iter().position(|host| host.member == leader).unwrap();
    net.isolate(&[host]);
    let lonely = Authors::of(federation).unwrap().table(0, &mut random).unwrap();
    let connection = NodeConnection::to(federation, leader).unwrap();
    let is_not_acknowledged = async || {
        let answer = connection.hand_in(&lonely, CALL_TIMEOUT).await;
        assert!(!matches!(answer, Ok(Answer::Committed)), "a node that is alone acknowledged a command");
    };
    is_not_acknowledged().await;

    // It is asked again and again, for the last time after the others have elected a leader and continued.
    let load = Load::start(federation, CLIENTS, PAUSE, &seed).unwrap();
    wait_until("30 commands that the majority acknowledged", async || {
        let acknowledged = load.acknowledged();
        is_not_acknowledged().await;
        if acknowledged >= 30 { Ok(()) } else { Err(acknowledged) }
    })
    .await;
    let mut journal = load.end().await.unwrap();
    journal.unknown.insert(lonely.envelope);
    net.mend();
    let agreement = agreement::reached(federation).await.unwrap();
    agreement.keeps(&journal).unwrap();
}

/// Starts a federation with a proxy in front of each node.
async fn start(members: &[&str], rule: &str) -> (Setup, Net) {
    let mut setup = Setup::laid_out(members, rule);
    let net = Net::lay(&setup.federation).await.unwrap();
    for host in 0..members.len() {
        setup.federation.spawn(host).unwrap();
    }
    setup.federation.start(PATIENCE).await.unwrap();
    (setup, net)
}

/// Causes one fault. A majority always stays running and connected.
fn cause_fault(setup: &Setup, net: &Net, random: &mut SeededRandom) -> Option<Frozen> {
    let hosts = setup.federation.hosts.len();
    let one = random.below(hosts);
    let other = (one + 1 + random.below(hosts - 1)) % hosts;
    match random.below(5) {
        0 => net.isolate(&[one]),
        1 => net.isolate(&[one, other]),
        2 => net.cut(one, other),
        3 => net.cut_one_way(one, other),
        _ => return Some(Frozen::process(setup.federation.process_id(one).unwrap()).unwrap()),
    }
    None
}
