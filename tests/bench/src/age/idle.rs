//! What an idle federation sends, and what one of its nodes stores while its status is read once a minute.
//!
//! Heartbeats and greetings are measured as they come. What happens only a few times an hour is made to happen once, and counted as often as
//! it does with the default settings: a round of attestations, the counts of routine calls, and a checkpoint of every access log.

use std::sync::Arc;
use std::time::Duration;

use comity_bench::report::note;
use comity_core::Role;
use comity_core::list::ListState;
use comity_demo::federation::{Federation, Host};
use comity_demo::runner::CommandRunner;
use comity_node::config::{AccessLog, List};
use comity_proto::v1;
use comity_proto::v1::node_service_client::NodeServiceClient;
use comity_testkit::wait_until;
use comity_tests::Problem;
use comity_tests::commands::Authors;
use comity_tests::connection::{Answer, NodeConnection, leader};
use comity_tests::federation::{certificate, dial_lazily};
use comity_tests::seed::SeededRandom;
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until};
use tonic::transport::Channel;

use super::stored::used_bytes;
use super::traffic::Traffic;

/// Here a node writes its counts once a minute.
const COUNTS_INTERVAL: Duration = Duration::from_secs(60);
/// By default, routine leaves alone are cosigned after 45 checkpoint intervals.
const ROUTINE_CHECKPOINT_INTERVALS: u64 = 45;
/// The first counts after a start are longer than the later ones. The measurement begins between two counts.
const SETTLED_AFTER: Duration = Duration::from_secs(80);
/// For the witnesses that a checkpoint did not need.
const LAST_WITNESSES: Duration = Duration::from_secs(3);
/// They are all sent as one member, and the leader refuses more calls of a member at once.
const ATTESTATIONS_AT_ONCE: usize = 16;
const CALL_TIMEOUT: Duration = Duration::from_secs(30);
const YEAR_SECONDS: f64 = 365.0 * 24.0 * 3_600.0;

#[derive(Debug, Clone, Copy)]
pub(super) struct Idle {
    pub(super) members: usize,
    /// Between all nodes, on average.
    pub(super) bytes_per_minute: f64,
    /// The growth of the national store and of `checkpoints.db`, before leaves are compressed into archives.
    pub(super) stored_bytes_per_year: f64,
}

/// The only setting that differs from the defaults. More frequent checkpoints would overload a machine that runs forty nodes.
pub(super) fn settings() -> String {
    format!("[access_log]\ncounts_interval_s = {}\n", COUNTS_INTERVAL.as_secs())
}

/// Takes about four minutes. The node `watched` has just started.
pub(super) async fn measure(federation: &Federation, watched: usize, traffic: &Traffic) -> Result<Idle, Problem> {
    let (settled, members) = (Instant::now() + SETTLED_AFTER, federation.hosts.len());
    note(&format!("age: {members} nodes are idle"));
    let monitors = federation.hosts.iter().map(|host| Monitor::of(federation, host)).collect::<Result<Vec<_>, _>>()?;
    // The first checkpoints cover what the nodes recorded at their start.
    witness_all(federation, &monitors).await?;
    let (before, begin) = (traffic.bytes(), Instant::now());
    witness_all(federation, &monitors).await?;
    let (witnessing_bytes, witnessing_s) = ((traffic.bytes() - before) as f64, begin.elapsed().as_secs_f64());
    sleep_until(settled).await;

    // The time from one round of attestations to the next: one interval of counts without the round, and the others with it.
    let (round_s, access_log) = (List::default().attest_interval_s, AccessLog::default());
    let intervals = u32::try_from(round_s / access_log.counts_interval_s)?.max(2);
    let monitor = monitors.get(watched).ok_or("no host")?;
    let data = federation.hosts.get(watched).ok_or("no host")?.folder.join("data");
    let (stored_before, before, begin) = (used_bytes(&data).await?, traffic.bytes(), Instant::now());
    let mut steady_per_s = 0.0;
    for interval in 1..=intervals {
        for _ in 0..access_log.counts_interval_s / 60 {
            monitor.status().await?;
        }
        sleep_until(begin + COUNTS_INTERVAL * interval).await;
        if interval == 1 {
            steady_per_s = (traffic.bytes() - before) as f64 / begin.elapsed().as_secs_f64();
            attest_all(federation).await?;
        }
    }
    let beyond_steady = |bytes: f64, seconds: f64| (bytes - steady_per_s * seconds).max(0.0);
    let round_bytes = beyond_steady((traffic.bytes() - before) as f64, begin.elapsed().as_secs_f64());
    let checkpoint_s = ROUTINE_CHECKPOINT_INTERVALS * access_log.checkpoint_interval_s;
    let per_s = steady_per_s
        + round_bytes / round_s as f64
        + beyond_steady(witnessing_bytes, witnessing_s) / checkpoint_s as f64;
    let stored = (used_bytes(&data).await? - stored_before).max(0) as f64;
    Ok(Idle { members, bytes_per_minute: per_s * 60.0, stored_bytes_per_year: stored * YEAR_SECONDS / round_s as f64 })
}

/// Adds a leaf to every access log, and waits until all are witnessed.
async fn witness_all(federation: &Federation, monitors: &[Monitor]) -> Result<(), Problem> {
    let (runner, mut sizes) = (CommandRunner::new(&federation.folder), Vec::new());
    for (host, monitor) in federation.hosts.iter().zip(monitors) {
        sizes.push(monitor.status().await?.access_log_size);
        runner.json(&host.context(Role::Operator, "desk-1"), &["member", "list", "--stale-ok"]).await?;
    }
    for (monitor, size) in monitors.iter().zip(sizes) {
        let is_witnessed = async || monitor.status().await.is_ok_and(|status| status.access_log_witnessed > size);
        wait_until("an access log to be witnessed", is_witnessed).await;
    }
    sleep(LAST_WITNESSES).await;
    Ok(())
}

/// Sends the leader an attestation of every node.
async fn attest_all(federation: &Federation) -> Result<(), Problem> {
    let (authors, mut random) = (Authors::of(federation)?, SeededRandom::fresh()?);
    let connection = NodeConnection::to(federation, leader(federation).await?)?;
    let (now, mut calls) = (comity_system::now(), JoinSet::new());
    let permits = Arc::new(Semaphore::new(ATTESTATIONS_AT_ONCE));
    for member in 0..authors.count() {
        let attestation = authors.attest(member, now, ListState::SUPPORTED_RULES, &mut random).ok_or("no members")?;
        let connection = connection.clone();
        let permit = Arc::clone(&permits).acquire_owned().await?;
        calls.spawn(async move {
            let answer = connection.hand_in(&attestation, CALL_TIMEOUT).await;
            drop(permit);
            answer
        });
    }
    while let Some(answer) = calls.join_next().await {
        if answer?? != Answer::Committed {
            return Err("the leader changed during the measurement".into());
        }
    }
    Ok(())
}

/// Reads a node's status, as `comity node status` does.
struct Monitor(NodeServiceClient<Channel>);

impl Monitor {
    fn of(federation: &Federation, host: &Host) -> Result<Self, Problem> {
        let path = certificate(federation, host.member.as_str(), Role::Admin, "ops-1");
        Ok(Self(NodeServiceClient::new(dial_lazily(federation, &host.operator, host.member, &path)?)))
    }

    async fn status(&self) -> Result<v1::NodeStatus, tonic::Status> {
        Ok(self.0.clone().get_node_status(v1::GetNodeStatusRequest {}).await?.into_inner())
    }
}
