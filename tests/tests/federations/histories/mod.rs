//! The answers about ballots at different nodes are linearizable, while nodes are cut off, paused and killed: one order
//! of all operations explains them. Each ballot is a separate history, short enough to be checked.
//!
//! `COMITY_BALLOTS` is the number of ballots, `PROPTEST_RNG_SEED` chooses the run, and `COMITY_DISTANCE_PERCENT` scales
//! the distances.
#![allow(clippy::print_stderr, reason = "tells how long things took")]

mod model;
mod voter;

use std::sync::Arc;
use std::time::Duration;

use crate::support::{PATIENCE, Setup, distance_percent};
use comity_demo::net::Net;
use comity_testkit::wait_until;
use comity_tests::commands::Authors;
use comity_tests::connection::{Answer, NodeConnection};
use comity_tests::freeze::Frozen;
use comity_tests::seed::{Seed, SeededRandom};
use model::{Ballot, History};
use tokio::task::JoinSet;
use voter::Voter;

/// The default for `COMITY_BALLOTS`.
const BALLOTS: usize = 120;
/// The default with long distances, where each ballot takes longer.
const FAR_BALLOTS: usize = 24;
/// The number of concurrent ballots.
const STREAMS: usize = 3;
const MEMBERS: [&str; 3] = ["CA", "FR", "JP"];
/// The number of yes votes that adopts a ballot.
const NEEDED: usize = 2;
const READERS: usize = 2;
const LOOKS: usize = 4;

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn answers_about_ballots_are_linearizable() {
    assert_linearizable(BALLOTS, 0).await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn answers_in_ottawa_paris_and_tokyo_are_linearizable() {
    assert_linearizable(FAR_BALLOTS, distance_percent()).await;
}

/// People decide ballots at nodes that are this percentage of the real distances apart. Checks each history.
async fn assert_linearizable(ballots: usize, distance_percent: u32) {
    let ballots = std::env::var("COMITY_BALLOTS").map_or(ballots, |n| n.parse().unwrap());
    let seed = Seed::take();
    let mut setup = Setup::laid_out(&MEMBERS, "quorum(2/3)");
    let net = Net::lay(&setup.federation).await.unwrap();
    net.simulate_city_distances(distance_percent);
    setup.federation.start(PATIENCE).await.unwrap();

    let office = Arc::new(Office {
        authors: Authors::of(&setup.federation).unwrap(),
        connections: NodeConnection::to_all(&setup.federation).unwrap(),
        voters: setup.federation.hosts.iter().map(|host| Voter::of(&setup.federation, host)).collect(),
    });
    let mut streams = JoinSet::new();
    for stream in 0..STREAMS {
        let (office, random) = (Arc::clone(&office), seed.random(&format!("stream {stream}")));
        streams.spawn(office.decide_in_turn(ballots.div_ceil(STREAMS), random));
    }
    let mut random = seed.random("faults");
    let mut known = 0;
    while !streams.is_empty() {
        tokio::select! {
            Some(done) = streams.join_next() => known += done.unwrap(),
            () = tokio::time::sleep(Duration::from_millis(200 + random.below(800) as u64)) => {
                cause_fault(&mut setup, &net, &mut random).await;
            }
        }
    }
    eprintln!("{ballots} ballots, {known} operations explained");
    assert!(known > ballots * NEEDED, "people were told little: {known}");
}

/// Causes one fault, and ends it.
async fn cause_fault(setup: &mut Setup, net: &Net, random: &mut SeededRandom) {
    let host = random.below(MEMBERS.len());
    let length = Duration::from_millis(500 + random.below(2_000) as u64);
    match random.below(3) {
        0 => {
            net.isolate(&[host]);
            tokio::time::sleep(length).await;
            net.mend();
        }
        1 => {
            let frozen = Frozen::process(setup.federation.process_id(host).unwrap()).unwrap();
            tokio::time::sleep(length).await;
            drop(frozen);
        }
        _ => {
            setup.federation.kill(host);
            setup.federation.spawn(host).unwrap();
            setup.federation.wait_serving(host, PATIENCE).await.unwrap();
        }
    }
}

/// The people of all members.
struct Office {
    authors: Authors,
    connections: Vec<NodeConnection>,
    voters: Vec<Voter>,
}

impl Office {
    /// Decides one ballot after another. Returns how many operations were checked.
    async fn decide_in_turn(self: Arc<Self>, ballots: usize, mut random: SeededRandom) -> usize {
        let mut known = 0;
        for _ in 0..ballots {
            let ballot = self.table(&mut random).await;
            let history = self.decide(&ballot, &mut random).await;
            assert!(history.is_linearizable(Ballot::tabled(MEMBERS.len(), NEEDED)), "no order explains {history:?}");
            known += history.known();
        }
        known
    }

    /// Retries tabling until it is acknowledged. The history begins only then.
    async fn table(&self, random: &mut SeededRandom) -> String {
        let table = self.authors.table(random.below(MEMBERS.len()), random).unwrap();
        let ballot = table.ballot.to_string();
        // A wait can be spawned only if its closure borrows nothing.
        let (connections, mut random) = (self.connections.clone(), SeededRandom::new(random.number()));
        wait_until("a tabled ballot", async move || {
            let connection = &connections[random.below(connections.len())];
            matches!(connection.hand_in(&table, Duration::from_secs(4)).await, Ok(Answer::Committed))
        })
        .await;
        ballot
    }

    /// All members vote at about the same time, while others read the ballot.
    async fn decide(&self, ballot: &str, random: &mut SeededRandom) -> Arc<History> {
        let history = Arc::new(History::default());
        let mut people = JoinSet::new();
        for voter in &self.voters {
            let (mut voter, ballot, history) = (voter.clone(), ballot.to_owned(), Arc::clone(&history));
            let (pause, yes) = (random.below(100), !random.once_in(4));
            people.spawn(async move {
                tokio::time::sleep(Duration::from_millis(pause as u64)).await;
                voter.vote(&ballot, yes, &history).await;
            });
        }
        for _ in 0..READERS {
            let (ballot, history, mut random) =
                (ballot.to_owned(), Arc::clone(&history), SeededRandom::new(random.number()));
            let voters = self.voters.clone();
            people.spawn(async move {
                for _ in 0..LOOKS {
                    tokio::time::sleep(Duration::from_millis(random.below(60) as u64)).await;
                    voters[random.below(voters.len())].clone().look(&ballot, &history).await;
                }
            });
        }
        while let Some(done) = people.join_next().await {
            done.unwrap();
        }
        history
    }
}
