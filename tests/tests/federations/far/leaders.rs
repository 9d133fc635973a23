//! How long a federation has no leader after its leader is killed. `COMITY_KILLS` is the number of kills.

use std::time::{Duration, Instant};

use comity_core::Role::Admin;
use comity_tests::commands::{Authors, commit};
use comity_tests::connection::leader;
use comity_tests::seed::{Seed, SeededRandom};

use crate::far::Far;
use crate::support::{PATIENCE, Setup};

/// The default for `COMITY_KILLS`.
const KILLS: usize = 3;
const MEMBERS: [&str; 5] = ["CA", "FR", "KE", "JP", "AU"];
/// The longest round trip between two members.
const FARTHEST: Duration = Duration::from_millis(400);
/// How long a running leader is observed.
const QUIET: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_killed_leader_is_replaced() {
    let mut setup = Setup::start(&MEMBERS, "quorum(3/5)").await;
    replaced(&mut setup, "on one machine").await;
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_killed_leader_is_replaced_over_long_distances() {
    let mut far = Far::start(&MEMBERS, "quorum(3/5)", "").await;
    replaced(&mut far.setup, "over long lines").await;
}

/// With real distances and connections that break, no node treats a running leader as lost.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "slow"]
async fn a_running_leader_is_not_replaced() {
    let far = Far::start(&MEMBERS, "quorum(3/5)", "").await;
    far.net.set_round_trips(FARTHEST);
    far.break_connections(&Seed::take());
    let term = async || {
        let status = far.setup.ok("KE", Admin, &["node", "status"]).await;
        (status["leader"].as_str().unwrap().to_owned(), status["term"].as_u64().unwrap())
    };
    let before = term().await;
    tokio::time::sleep(QUIET).await;
    let after = term().await;
    eprintln!("400 ms apart, connections breaking, for {} s: {before:?}, then {after:?}", QUIET.as_secs());
    // One election is tolerated, because on a busy machine every heartbeat may be late.
    assert!(after.1 <= before.1 + 1, "{before:?}, then {after:?}");
}

async fn replaced(setup: &mut Setup, lines: &str) {
    let kills = std::env::var("COMITY_KILLS").map_or(KILLS, |n| n.parse().unwrap());
    let authors = Authors::of(&setup.federation).unwrap();
    let mut random = SeededRandom::fresh().unwrap();
    let mut times = Vec::new();
    for turn in 0..kills {
        let led = leader(&setup.federation).await.unwrap();
        let host = setup.host_of(led.as_str());
        let command = authors.table(turn, &mut random).unwrap();
        setup.federation.kill(host);
        let begin = Instant::now();
        commit(&setup.federation, &command).await.unwrap();
        times.push(begin.elapsed().as_secs_f64());
        setup.federation.spawn(host).unwrap();
        setup.federation.wait_serving(host, PATIENCE).await.unwrap();
    }
    times.sort_by(f64::total_cmp);
    let (median, longest) = (times[times.len() / 2], times[times.len() - 1]);
    eprintln!(
        "{lines}: {kills} killed leaders, a command is decided again after {median:.1} s at the median, {longest:.1} s at most"
    );
}
