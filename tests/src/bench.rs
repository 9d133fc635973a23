//! Benchmarks: their command line.

mod age;
mod audit;
mod audit_bundle;
mod audit_report;
mod backup;
mod batch;
mod compare_etcd;
mod console;
mod etcd;
mod exchange;
mod hidden;
mod import;
mod list_commit;
mod list_grow;
mod measure;
mod options;
mod policy;
mod process;
mod publish;
mod reference;
mod report;
mod screen;
mod search;
mod turns;
mod watch;

use std::ffi::OsString;
use std::process::ExitCode;

use clap::{CommandFactory as _, Parser, Subcommand};

use self::options::Options;
pub use self::process::{COMMAND, peak_rss_mib};
use crate::Problem;

/// Measures comity. Use a release build.
#[derive(Debug, Parser)]
#[command(name = "bench", arg_required_else_help = true)]
struct CommandLine {
    #[command(subcommand)]
    bench: Bench,
}

#[derive(Debug, Subcommand)]
enum Bench {
    /// Signed commands a second: three node processes, mutual TLS, synced disks
    ///
    /// A case is the number of clients: 1, 16, 64, 256.
    ListCommit(list_commit::CommitOptions),
    /// list-commit compared with writes to etcd, alternating in one run; without etcd, only list-commit
    ///
    /// A case is the number of clients: 1, 16, 64, 256. Needs `etcd`, for example from Debian's package etcd-server.
    CompareEtcd(Options),
    /// Five members table many drafts and vote on them, under one approval for each step, compared with list-commit
    ///
    /// A case is the round trip between the nodes in milliseconds: 0, 300. An operation is an item, and its latency is the time of the
    /// whole step, from the request to the approver's result. --seconds is the length of list-commit.
    Batch(batch::BatchOptions),
    /// The time until a watcher on another node sees a decision, compared with etcd
    ///
    /// Without etcd, only comity is measured.
    Watch(Options),
    /// Thousands of entries listed by ballots: commits, start-up, memory and disk with a long history
    ///
    /// A case is the number of entries: 10000, 100000. There is a row for each tenth of the growth, then one for restarting a node with
    /// that history and one for the first start of an empty node. For these two, an operation is a command that the node has afterwards.
    ListGrow(list_grow::GrowOptions),
    /// Forty members with 1,000 entries and a generated past: the invitation, a restart, growth and traffic while idle
    ///
    /// A case is the age in months: 1, 12. The oldest federation then runs idle for three minutes, beside one of ten members. What happens
    /// only a few times an hour is made to happen once, and counted as often as with the default settings. The growth includes the
    /// compressed archives of commands, and the access log as it is before it is archived. --seconds has no effect.
    Age(age::AgeOptions),
    /// Records from one node process to another, with decisions, access records, signatures and receipts
    ///
    /// A case is the number of records: 100000. `access-log` shows the cost of the log in the exchange: what both nodes recorded about
    /// the pages is appended again to empty logs, one record after the other.
    Exchange(exchange::ExchangeOptions),
    /// Whether the time of an answer shows a partner that hidden records have changed
    ///
    /// Two nodes have the same visible records. Before a partner asks one of them, some hidden records change: each is shared with the
    /// partner and denied by its policy. The partner asks in random order, at random moments between two ticks. A case is the number of
    /// hidden changes: 1, 10, 100. Each is measured without a new visible record (idle) and with one (page).
    ///
    /// The measured time is that in which the node makes its answer, in this process, without a network. A partner only sees it with the
    /// noise of its connection. The result is how often somebody who sees one answer of each kind guesses right which is which (0.5 is
    /// pure chance), and the two-sided Mann-Whitney p-value. A high p-value only means that this many answers show nothing, not that more
    /// would show nothing. Not measured: changes at the very moment of an answer, the processor's caches, and what another member's node
    /// can see.
    Hidden(hidden::HiddenOptions),
    /// Release decisions compared with Cedar alone, a policy applied to many records, and one changed record
    ///
    /// A case is decide, apply or one. The rows of `apply` show the time until the outbox is rebuilt, until the first page, and until
    /// everything is decided. That of `one` shows the time from an edit until the partner has it.
    Policy(policy::PolicyOptions),
    /// `comity audit verify` for a bundle of an access log, compared with one SHA-256 of the same file
    ///
    /// An operation is a leaf. Both read the file from the disk or from the system's cache, alternating.
    AuditBundle(audit_bundle::BundleOptions),
    /// `comity audit report` at a node with a long log, compared with `comity audit verify`
    ///
    /// An operation is a leaf. They alternate, and the memory is that of the command's process.
    AuditReport(audit_bundle::BundleOptions),
    /// Searches and pairs at a node with six official lists, after a start, an import and a decision
    ///
    /// A case is `real`, or `large` with generated records up to 150,000. An operation is a whole command.
    Search(Options),
    /// A list of 100,000 entries as a folder for the public, and the cost of a change, compared with writing the same bytes
    ///
    /// A case is pages, changes or files. An operation is a written entry. `prove` is the time before that, for every signature.
    Publish(publish::PublishOptions),
    /// Pages of `comity console` and of a node's console, also with many people at once, the bytes of each page, and the console's memory
    ///
    /// A case is start, case, list or search: an operator's start page, an entry's case page, the first page of the list, and a name that is not on the list. An
    /// operation is a page. For `console`, the memory is that of the console's process.
    Console(console::ConsoleOptions),
    /// Official lists read into designations, compared with their parsers alone
    ///
    /// A case is a format, for example un-xml. An operation is a record, a latency is that of a whole list, and the memory is that of the
    /// benchmark. Needs the official lists in COMITY_TEST_DATA.
    Import(Options),
    /// `comity screen` for many customers against 37,000 listed names, compared with rapidfuzz
    ///
    /// Needs the lists and screening cases in COMITY_TEST_DATA. Without a Python that has rapidfuzz and numpy, only
    /// comity is measured. An operation is a customer, and the latency is the time of the whole command. --seconds and
    /// --case have no effect.
    Screen(screen::ScreenOptions),
    /// Durable records of the access log a second, compared with commits of SQLite alone
    ///
    /// A case is the number of callers (1, 16, 64), or page: the record of a full page of an exchange. With --grow, also an append and an
    /// inclusion proof in a long log; with --case grow, only these.
    Audit(audit::AuditOptions),
    /// `comity-node backup` of a large store, compared with a synced copy of its file, while the node answers calls
    ///
    /// Each is done three times. For `backup`, the memory is that of the command's process. --seconds and --case have no effect.
    Backup(backup::BackupOptions),
}

/// Every benchmark with its options, as clap describes them.
pub fn command_line() -> clap::Command {
    CommandLine::command()
}

/// Runs the program with a command line.
pub fn main_with(arguments: Vec<OsString>) -> ExitCode {
    let line = match CommandLine::try_parse_from(arguments) {
        Ok(line) => line,
        Err(error) => {
            let code = if error.use_stderr() { 2 } else { 0 };
            let _ = error.print();
            return ExitCode::from(code);
        }
    };
    let runtime = match tokio::runtime::Builder::new_multi_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => return failed(&error.to_string()),
    };
    let (options, measured) = match line.bench {
        Bench::Age(age) => {
            let results = runtime.block_on(age::run(&age));
            return ended(results.and_then(|results| Ok(results.write(age.options.json.as_deref())?)));
        }
        Bench::ListCommit(commit) => {
            let rows = runtime.block_on(list_commit::run(&commit));
            (commit.options, rows.map(|rows| (rows, Vec::new())))
        }
        Bench::Batch(batch) => {
            let rows = runtime.block_on(batch::run(&batch));
            (batch.options, rows.map(|rows| (rows, Vec::new())))
        }
        Bench::ListGrow(grow) => {
            let rows = runtime.block_on(list_grow::run(&grow));
            (grow.options, rows.map(|rows| (rows, Vec::new())))
        }
        Bench::Exchange(exchange) => {
            let measured = runtime.block_on(exchange::run(&exchange));
            (exchange.options, measured)
        }
        Bench::Hidden(hidden) => {
            let measured = runtime.block_on(hidden::run(&hidden));
            (hidden.options, measured)
        }
        Bench::Policy(policy) => {
            let measured = runtime.block_on(policy::run(&policy));
            (policy.options, measured)
        }
        Bench::AuditBundle(bundle) => {
            let measured = runtime.block_on(audit_bundle::run(&bundle));
            (bundle.options, measured)
        }
        Bench::AuditReport(log) => {
            let measured = runtime.block_on(audit_report::run(&log));
            (log.options, measured)
        }
        Bench::Search(options) => {
            let measured = runtime.block_on(search::run(&options));
            (options, measured)
        }
        Bench::Publish(publish) => {
            let rows = publish::run(&publish);
            (publish.options, rows.map(|rows| (rows, Vec::new())))
        }
        Bench::Console(console) => {
            let measured = runtime.block_on(console::run(&console));
            (console.options, measured)
        }
        Bench::Audit(audit) => {
            let measured = runtime.block_on(audit::run(&audit));
            (audit.options, measured)
        }
        Bench::Backup(backup) => {
            let measured = runtime.block_on(backup::run(&backup));
            (backup.options, measured)
        }
        Bench::Screen(screen) => {
            let measured = screen::run(&screen);
            (screen.options, measured)
        }
        Bench::Import(options) => {
            let measured = import::run(&options);
            (options, measured)
        }
        Bench::Watch(options) => {
            let measured = runtime.block_on(watch::run(&options));
            (options, measured)
        }
        Bench::CompareEtcd(options) => {
            let measured = runtime.block_on(compare_etcd::run(&options));
            (options, measured)
        }
    };
    ended(measured.and_then(|(rows, lines)| Ok(report::write(&rows, &lines, options.json.as_deref())?)))
}

fn ended(result: Result<(), Problem>) -> ExitCode {
    result.map_or_else(|error| failed(&error.to_string()), |()| ExitCode::SUCCESS)
}

fn failed(problem: &str) -> ExitCode {
    report::note(&format!("error: {problem}"));
    ExitCode::FAILURE
}
