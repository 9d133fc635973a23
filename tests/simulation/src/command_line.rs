//! The command line: runs seeds and prints their results.

use std::ffi::OsString;
use std::io::Write as _;
use std::process::ExitCode;

use clap::Parser;
use comity_core::values::fault::Fault;

use crate::plan::Plan;
use crate::run::{Failure, Report};
use crate::seeds::run_seeds;

/// Runs federations with faults of network, disks, clocks and members that a seed chooses
#[derive(Debug, Clone, Parser)]
#[command(name = "simulate")]
struct Options {
    /// How many seeds are run
    #[arg(long, value_name = "N", default_value_t = 50)]
    seeds: u64,
    /// The first seed
    #[arg(long, value_name = "SEED", default_value_t = 1)]
    from: u64,
    /// Run this seed alone
    #[arg(long, value_name = "N")]
    seed: Option<u64>,
    /// Voting members
    #[arg(long, value_name = "N", default_value_t = 4, value_parser = clap::value_parser!(u64).range(1..=64))]
    voters: u64,
    /// Only cut links, and never those within one majority of the members
    #[arg(long)]
    cuts: bool,
    /// Let machines crash as soon as they have voted
    #[arg(long, conflicts_with = "cuts")]
    crashes: bool,
    /// Let the members go from version 1 of the rules to the newest
    #[arg(long, conflicts_with_all = ["cuts", "crashes"])]
    versions: bool,
    /// Use real distances, and keep a changing third of the members down
    #[arg(long, conflicts_with_all = ["cuts", "crashes", "versions"])]
    churn: bool,
    /// Switch a deliberate fault on, and stop at the first seed that finds it
    #[arg(long, value_name = "NAME")]
    fault: Option<Fault>,
    /// Write what happens to stderr, line by line
    #[arg(long)]
    trace: bool,
    /// Write what the nodes log to stderr, as `info` or `openraft=debug`
    #[arg(long, value_name = "FILTER")]
    log: Option<String>,
}

/// Runs the program with a command line.
pub fn main_with(arguments: Vec<OsString>) -> ExitCode {
    let options = match Options::try_parse_from(arguments) {
        Ok(options) => options,
        Err(error) => {
            let code = if error.use_stderr() { 2 } else { 0 };
            let _ = error.print();
            return ExitCode::from(code);
        }
    };
    if let Some(filter) = &options.log {
        tracing_subscriber::fmt().with_env_filter(filter).with_writer(std::io::stderr).without_time().init();
    }
    let (first, count) = options.seed.map_or((options.from, options.seeds), |seed| (seed, 1));
    let failed = run_all(&options, first, count);
    let is_expected = match options.fault {
        None => failed.is_empty(),
        Some(fault) => is_found(fault, &failed),
    };
    if is_expected { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

/// Whether an invariant detected the fault. A panic, a node that ended or a failure to heal does not count.
fn is_found(fault: Fault, failed: &[(u64, Failure)]) -> bool {
    let shown = failed.iter().find_map(|(seed, failure)| match failure {
        Failure::Broken { broken, .. } => Some((seed, broken.invariant)),
        _ => None,
    });
    print_line(&match shown {
        Some((seed, invariant)) => format!("{fault} was found by seed {seed}: {invariant}"),
        None => format!("{fault} WAS NOT FOUND: no invariant broke"),
    });
    shown.is_some()
}

/// Runs seeds, prints each result, and returns the failures.
fn run_all(options: &Options, first: u64, count: u64) -> Vec<(u64, Failure)> {
    let plan = |seed| {
        let plan = Plan::new(seed, options.voters as usize);
        let plan = match (options.cuts, options.crashes) {
            (true, _) => plan.with_lasting_cuts(),
            (_, true) => plan.with_frequent_crashes(),
            _ if options.versions => plan.across_versions(),
            _ if options.churn => plan.with_churn(),
            _ => plan,
        };
        plan.with_fault(options.fault).shown(options.trace)
    };
    let ended = |seed, result: &Result<Report, Failure>, seconds| print_line(&describe(options, seed, result, seconds));
    // With a deliberate fault, the first seed that finds it is enough.
    run_seeds(first..first + count, plan, options.fault.is_some(), ended)
}

fn describe(options: &Options, seed: u64, result: &Result<Report, Failure>, seconds: f64) -> String {
    match result {
        Ok(report) => {
            let Report { trace, leaves, entries, submitted, acknowledged, waited, .. } = report;
            let trace = trace.get(..16).unwrap_or(trace);
            format!(
                "seed {seed}: holds; {leaves} leaves, {entries} entries, {acknowledged} of {submitted} acknowledged, \
                 a majority waited {:.1} s, one of it {:.1} s; trace {trace}; {seconds:.1} s",
                waited.majority.as_secs_f64(),
                waited.member.as_secs_f64()
            )
        }
        Err(failure) => {
            let fault = options.fault.map(|fault| format!(" --fault {fault}")).unwrap_or_default();
            let cuts = if options.cuts { " --cuts" } else { "" };
            let crashes = if options.crashes { " --crashes" } else { "" };
            let versions = if options.versions { " --versions" } else { "" };
            let churn = if options.churn { " --churn" } else { "" };
            let voters = if options.voters == 4 { String::new() } else { format!(" --voters {}", options.voters) };
            format!(
                "seed {seed}: FAILED {failure}; {seconds:.1} s\n  again: cargo run --profile test -p comity-simulation \
                 -F enabled --bin simulate -- --seed {seed}{voters}{cuts}{crashes}{versions}{churn}{fault} --trace"
            )
        }
    }
}

fn print_line(line: &str) {
    // A closed stdout is no reason to stop.
    let _ = writeln!(std::io::stdout(), "{line}");
}
