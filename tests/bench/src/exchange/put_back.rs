//! Measures how records are exchanged after a store was restored from a copy: first the receiver's, which gets them again; then the
//! sender's, which must find out that the receiver has them.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use comity_bench::process::cpu_seconds;
use comity_bench::report::{Row, note};
use comity_core::Role;
use comity_demo::federation::Federation;
use comity_demo::runner::CommandRunner;
use comity_testkit::PATIENCE;
use comity_tests::Problem;
use comity_tests::memory::peak_rss_mib;
use serde_json::Value;

use super::nodes::pids;

const SENDER: usize = 0;
const RECEIVER: usize = 1;
const STOP: Duration = Duration::from_secs(20);
const POLL: Duration = Duration::from_millis(200);
const DATABASE: [&str; 3] = ["national.db", "national.db-wal", "national.db-shm"];

fn data(federation: &Federation, host: usize) -> Result<PathBuf, Problem> {
    Ok(federation.hosts.get(host).ok_or("no host")?.folder.join("data"))
}

/// Copies the sender's store. The receiver's is still empty.
pub(super) fn copy(federation: &Federation) -> Result<PathBuf, Problem> {
    let kept = federation.folder.join("before");
    fs::create_dir(&kept)?;
    replace(&data(federation, SENDER)?, &kept)?;
    Ok(kept)
}

fn replace(from: &Path, to: &Path) -> Result<(), Problem> {
    for name in DATABASE {
        if to.join(name).exists() {
            fs::remove_file(to.join(name))?;
        }
        if from.join(name).exists() {
            fs::copy(from.join(name), to.join(name))?;
        }
    }
    Ok(())
}

/// Measures both, from the moment when the restored node serves.
pub(super) async fn measure(federation: &mut Federation, before: &Path, records: usize) -> Result<Vec<Row>, Problem> {
    for host in 0..3 {
        federation.spawn(host)?;
    }
    for host in 0..3 {
        federation.wait_serving(host, PATIENCE).await?;
    }
    let receiver = after_loss(federation, RECEIVER, Path::new("/nonexistent"), records).await?;
    let sender = after_loss(federation, SENDER, before, records).await?;
    federation.shut_down(STOP).await;
    Ok(vec![receiver, sender])
}

async fn after_loss(federation: &mut Federation, host: usize, copy: &Path, records: usize) -> Result<Row, Problem> {
    federation.stop(host, STOP).await;
    replace(copy, &data(federation, host)?)?;
    federation.spawn(host)?;
    let runner = CommandRunner::new(&federation.folder);
    declare_loss(federation, &runner, host).await?;
    let (sender_pid, receiver_pid) = pids(federation)?;
    let cpu_before = cpu_seconds(sender_pid) + cpu_seconds(receiver_pid);
    let begin = Instant::now();
    while !is_in_sync(federation, &runner, records).await? {
        if begin.elapsed() > 10 * PATIENCE {
            return Err("the records are not taken up".into());
        }
        tokio::time::sleep(POLL).await;
    }
    let seconds = begin.elapsed().as_secs_f64();
    let cpu = cpu_seconds(sender_pid) + cpu_seconds(receiver_pid) - cpu_before;
    let whose = if host == SENDER { "sender" } else { "receiver" };
    note(&format!("after the {whose}'s store was put back: CPU of both {cpu:.1} s in {seconds:.1} s"));
    Ok(Row {
        bench: "exchange",
        case: format!("{records}: {whose} put back"),
        per_s: records as f64 / seconds,
        p50_us: 0,
        p99_us: 0,
        cpu_us_op: cpu * 1e6 / records as f64,
        rss_mb: peak_rss_mib(sender_pid).max(peak_rss_mib(receiver_pid)),
        disk_mb: 0.0,
        operations: records as u64,
        seconds,
    })
}

fn context(federation: &Federation, host: usize, role: Role, name: &str) -> Result<String, Problem> {
    Ok(federation.hosts.get(host).ok_or("no host")?.context(role, name))
}

/// Two people declare the loss of the access log, and the node serves.
async fn declare_loss(federation: &mut Federation, runner: &CommandRunner, host: usize) -> Result<(), Problem> {
    let admin = context(federation, host, Role::Admin, "ops-1")?;
    let approver = context(federation, host, Role::Approver, "desk-2")?;
    let begin = Instant::now();
    let restore = ["node", "restore", "--declare-loss", "--reason", "a benchmark", "--yes"];
    loop {
        let status = runner.json(&admin, &["node", "status"]).await.unwrap_or_default();
        if status.get("standing").is_some_and(|standing| standing == "serving") {
            break;
        }
        if let Ok(asked) = runner.json(&admin, &restore).await {
            let id = asked.get("id").and_then(Value::as_str).unwrap_or_default();
            runner.json(&approver, &["approve", "show", id]).await?;
            runner.json(&approver, &["approve", "yes", id]).await?;
        }
        if begin.elapsed() > PATIENCE {
            return Err(format!("a node serves nothing after its store was put back: {status}").into());
        }
        tokio::time::sleep(POLL).await;
    }
    Ok(federation.wait_serving(host, PATIENCE).await?)
}

/// Whether the receiver has all records, the sender knows this, and nothing is being sent.
async fn is_in_sync(federation: &Federation, runner: &CommandRunner, records: usize) -> Result<bool, Problem> {
    let status = async |host: usize, of: &str| -> Result<(Value, Value), Problem> {
        let status = runner.json(&context(federation, host, Role::Admin, "ops-1")?, &["node", "status"]).await?;
        let peers = status.get("peers").and_then(Value::as_array).into_iter().flatten();
        let peer = peers.into_iter().find(|peer| peer.get("member").is_some_and(|member| member == of)).cloned();
        Ok((status.get("warnings").cloned().unwrap_or_default(), peer.unwrap_or_default()))
    };
    let (_, sender) = status(RECEIVER, "FR").await?;
    let (warnings, receiver) = status(SENDER, "DE").await?;
    let number = |of: &Value, name: &str| of.get(name).and_then(Value::as_u64);
    let warnings = warnings.to_string();
    Ok(number(&sender, "copies") == Some(records as u64)
        && number(&receiver, "queued") == Some(0)
        && number(&receiver, "unacknowledged") == Some(0)
        && !["HOLDINGS_UNKNOWN", "SHARES_WITHHELD"].iter().any(|reason| warnings.contains(reason)))
}
