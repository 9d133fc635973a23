//! `audit-report`: `comity audit report` at a node with a long log, compared with `comity audit verify`.

use std::process::Stdio;
use std::time::{Duration, Instant};

use comity_bench::command_line::BundleOptions;
use comity_bench::measure::micros;
use comity_bench::process::COMMAND;
use comity_bench::report::{Row, percentile};
use comity_core::Role;
use comity_demo::federation::Federation;
use comity_tests::Problem;
use comity_tests::federation::{lay_out, plan};
use comity_tests::memory::peak_rss_mib;
use tokio::process::Command;

use super::audit::sample::append_leaves;

/// How often each is measured, alternating.
const ROUNDS: usize = 3;
const PATIENCE: Duration = Duration::from_secs(120);
const LOOK_EVERY: Duration = Duration::from_millis(20);

pub(super) async fn run(options: &BundleOptions) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let (folder, leaves) = (tempfile::tempdir()?, options.leaves);
    let mut federation = lay_out(folder.path(), &plan(&["FR"], "quorum(1/1)")?, std::env::current_exe()?)?;
    // The node makes its own files first. It would take a filled store without them for a restored one.
    federation.start(PATIENCE).await?;
    federation.stop(0, PATIENCE).await;
    append_leaves(&federation, leaves, Duration::ZERO).await?;
    federation.start(PATIENCE).await?;
    let mut cases = ["verify", "report"].map(|verb| (verb, Vec::new(), 0.0_f64));
    for _ in 0..ROUNDS {
        for (verb, times, rss_mb) in &mut cases {
            let begin = Instant::now();
            *rss_mb = rss_mb.max(audit(&federation, verb).await?);
            times.push(micros(begin.elapsed()));
        }
    }
    federation.shut_down(PATIENCE).await;
    let rows = cases.map(|(verb, mut times, rss_mb)| {
        times.sort_unstable();
        let median = percentile(&times, 0.5);
        Row {
            bench: "audit-report",
            case: format!("{verb}, {leaves} leaves"),
            per_s: leaves as f64 / (median as f64 / 1e6),
            p50_us: median,
            p99_us: percentile(&times, 0.99),
            cpu_us_op: 0.0,
            rss_mb,
            disk_mb: 0.0,
            operations: leaves,
            seconds: times.iter().sum::<u64>() as f64 / 1e6,
        }
    });
    let [verify, report] = &rows;
    let line = format!("the report takes {:.2} times as long (medians of {ROUNDS})", verify.per_s / report.per_s);
    Ok((rows.into(), vec![line]))
}

/// Runs a verb of `comity audit`, and returns the highest memory of its process, in MiB.
async fn audit(federation: &Federation, verb: &str) -> Result<f64, Problem> {
    let context = federation.hosts.first().ok_or("no host")?.context(Role::Auditor, "audit-1");
    let mut command = Command::new(std::env::current_exe()?);
    command.args([COMMAND, "audit", verb, "--context", &context, "--config"]).arg(federation.contexts());
    command.arg("--state").arg(federation.folder.join("state"));
    let mut child = command.stdout(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true).spawn()?;
    let (pid, mut peak_mib) = (child.id().ok_or("no process")?, 0.0_f64);
    loop {
        tokio::select! {
            status = child.wait() => {
                return status?.success().then_some(peak_mib).ok_or(format!("{verb} failed").into());
            }
            () = tokio::time::sleep(LOOK_EVERY) => peak_mib = peak_mib.max(peak_rss_mib(pid)),
        }
    }
}
