//! `batch`: members list many subjects with the commands that people type, under one approval for each step.
//!
//! A member whose node is not the leader tables all its drafts. Then it votes on all ballots, and then the other members do that at
//! the same time, which lists the subjects. A step begins with the request and ends when the approver has its result.

use std::time::{Duration, Instant};

use comity_bench::command_line::BatchOptions;
use comity_bench::measure::{Measurement, micros};
use comity_bench::process::WatchedProcess;
use comity_bench::report::{Row, note, percentile};
use comity_core::Role;
use comity_demo::federation::{Federation, Host, Plan};
use comity_demo::net::Net;
use comity_demo::runner::CommandRunner;
use comity_tests::Problem;
use comity_tests::connection::leader;
use comity_tests::drafts::draft_many;
use comity_tests::federation::{FORTY, lay_out, plan};
use comity_tests::reader::Reader;
use comity_tests::staff::Staff;
use ed25519_dalek::{Signer as _, SigningKey};
use serde_json::Value;
use tokio::runtime::Handle;
use tokio::task::JoinSet;

use super::list_commit;

/// The round trips if no case is named, in milliseconds.
const CASES: [u64; 2] = [0, 300];
const ROUND_TRIP_MAX_MS: u64 = 1_000;
const VOTE_BYTES: usize = 300;
const SIGNATURE_CHECKS: usize = 10_000;
const TABLE: &[&str] = &["proposal", "table", "--all-drafts"];
const VOTE: &[&str] = &["ballot", "vote", "--all-open", "yes"];

/// Runs the cases, each on a federation of its own, and `list-commit` with one client after each.
pub(super) async fn run(batch: &BatchOptions) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let cases = match &batch.options.case {
        Some(case) => {
            let ms = case.parse().ok().filter(|ms| *ms <= ROUND_TRIP_MAX_MS);
            vec![ms.ok_or_else(|| format!("--case {case}: expected a round trip of 0 to {ROUND_TRIP_MAX_MS} ms"))?]
        }
        None => CASES.to_vec(),
    };
    let mut rows = Vec::new();
    let mut lines = Vec::new();
    for round_trip_ms in cases {
        let round_trip_ms = (round_trip_ms > 0).then_some(round_trip_ms);
        let steps = measure(batch, round_trip_ms).await?;
        let check_us = signature_check_us()?;
        let single = list_commit::one_client(&batch.options, round_trip_ms).await?;
        lines.extend(steps.iter().map(|step| {
            format!(
                "{}: as long as {:.1} single commands; each item costs each node {:.1} signature checks of {check_us:.0} us",
                step.case,
                step.p50_us as f64 / single.p50_us as f64,
                step.cpu_us_op / batch.members as f64 / check_us,
            )
        }));
        rows.extend(steps.into_iter().chain([single]));
    }
    Ok((rows, lines))
}

/// The median time to verify the signature of a vote.
fn signature_check_us() -> Result<f64, Problem> {
    let key = SigningKey::from_bytes(&[7; 32]);
    let vote = [0; VOTE_BYTES];
    let signature = key.sign(&vote);
    let mut times = Vec::new();
    for _ in 0..SIGNATURE_CHECKS {
        let begin = Instant::now();
        key.verify_strict(&vote, &signature)?;
        times.push(micros(begin.elapsed()));
    }
    times.sort_unstable();
    Ok(percentile(&times, 0.5) as f64)
}

async fn measure(batch: &BatchOptions, round_trip_ms: Option<u64>) -> Result<Vec<Row>, Problem> {
    let folder = tempfile::tempdir()?;
    let members: Vec<&str> = FORTY.into_iter().take(batch.members).collect();
    let plan = Plan { settings: String::new(), ..plan(&members, "unanimity")? };
    let mut federation = lay_out(folder.path(), &plan, std::env::current_exe()?)?;
    let _net = match round_trip_ms {
        Some(ms) => {
            let net = Net::lay(&federation).await?;
            net.set_round_trips(Duration::from_millis(ms));
            Some(net)
        }
        None => None,
    };
    federation.start(Duration::from_secs(60)).await?;
    let distance = round_trip_ms.map(|ms| format!(" at {ms} ms")).unwrap_or_default();
    let rows = steps(&federation, batch.items, &distance).await;
    federation.shut_down(Duration::from_secs(15)).await;
    rows
}

async fn steps(federation: &Federation, items: usize, distance: &str) -> Result<Vec<Row>, Problem> {
    let leader = leader(federation).await?;
    let proposer = federation.hosts.iter().find(|host| host.member != leader).ok_or("a federation of one")?;
    let others: Vec<&Host> = federation.hosts.iter().filter(|host| host.member != proposer.member).collect();
    note(&format!("batch: {items} drafts"));
    draft_many(&Staff::of(federation, proposer.member)?, items).await?;

    let (nodes, mut rows) = (WatchedProcess::nodes(federation), Vec::new());
    let steps = [("table", TABLE, vec![proposer]), ("vote", VOTE, vec![proposer]), ("the others vote", VOTE, others)];
    for (step, request, hosts) in steps {
        let case = format!("{step}{distance}");
        note(&format!("batch: {case}"));
        let mut members = JoinSet::new();
        for host in hosts {
            let (runner, host, runtime) = (CommandRunner::new(&federation.folder), host.clone(), Handle::current());
            // Each member's people have a thread of their own.
            members.spawn_blocking(move || runtime.block_on(request_and_approve(&runner, &host, request, items)));
        }
        rows.push(Measurement::of_all(members, &nodes).await?.row("batch", case, &nodes));
    }
    let entries = Reader::at(federation, proposer)?.status().await?.entries;
    if entries != items as u64 {
        return Err(format!("{entries} of {items} subjects are listed").into());
    }
    Ok(rows)
}

/// One person requests a set, and another approves it. Returns the time of both as the latency of each item.
async fn request_and_approve(
    runner: &CommandRunner,
    host: &Host,
    request: &[&str],
    items: usize,
) -> Result<Vec<u64>, Problem> {
    let begin = Instant::now();
    let approval = runner.text(&host.context(Role::Operator, "desk-1"), request, "/id").await?;
    let approver = host.context(Role::Approver, "desk-2");
    runner.json(&approver, &["approve", "show", &approval]).await?;
    let result = runner.json(&approver, &["approve", "yes", &approval]).await?;
    let latency_us = micros(begin.elapsed());
    let done = result.pointer("/set/done").and_then(Value::as_u64).unwrap_or_default();
    if done != items as u64 {
        return Err(format!("{}: {done} of {items} items were done", host.member).into());
    }
    Ok(vec![latency_us; items])
}
