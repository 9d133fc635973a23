//! The benchmarks and their options.

use std::path::PathBuf;

use clap::builder::RangedU64ValueParser;
use clap::{Args, Parser, Subcommand};
use comity_core::approvals::action::BatchAction;
use comity_tests::federation::FORTY;

/// Measures comity. Use a release build.
#[derive(Debug, Parser)]
#[command(name = "bench", arg_required_else_help = true)]
pub struct CommandLine {
    #[command(subcommand)]
    pub bench: Bench,
}

#[derive(Debug, Subcommand)]
pub enum Bench {
    /// Signed commands a second: three node processes, mutual TLS, synced disks
    ///
    /// A case is the number of clients: 1, 16, 64, 256.
    ListCommit(CommitOptions),
    /// list-commit compared with writes to etcd, alternating in one run; without etcd, only list-commit
    ///
    /// A case is the number of clients: 1, 16, 64, 256. Needs `etcd`, for example from Debian's package etcd-server.
    CompareEtcd(Options),
    /// Five members table many drafts and vote on them, under one approval for each step, compared with list-commit
    ///
    /// A case is the round trip between the nodes in milliseconds: 0, 300. An operation is an item, and its latency is
    /// the time of the whole step, from the request to the approver's result. --seconds is the length of list-commit.
    Batch(BatchOptions),
    /// The time until a watcher on another node sees a decision, compared with etcd
    ///
    /// Without etcd, only comity is measured.
    Watch(Options),
    /// Thousands of entries listed by ballots: commits, start-up, memory and disk with a long history
    ///
    /// A case is the number of entries: 10000, 100000. There is a row for each tenth of the growth, then one for
    /// restarting a node with that history and one for the first start of an empty node. For these two, an operation is
    /// a command that the node has afterwards.
    ListGrow(GrowOptions),
    /// Forty members with 1,000 entries and a generated past: the invitation, a restart, growth and traffic while idle
    ///
    /// A case is the age in months: 1, 12. The oldest federation then runs idle for three minutes, beside one of ten
    /// members. What happens only a few times an hour is made to happen once, and counted as often as with the default
    /// settings. The growth includes the compressed archives of commands, and the access log as it is before it is
    /// archived. --seconds has no effect.
    Age(AgeOptions),
    /// Records from one node process to another, with decisions, access records, signatures and receipts
    ///
    /// A case is the number of records: 100000. `access-log` shows the cost of the log in the exchange: what both nodes
    /// recorded about the pages is appended again to empty logs, one record after the other.
    Exchange(ExchangeOptions),
    /// Whether the time of an answer shows a partner that hidden records have changed
    ///
    /// Two nodes have the same visible records. Before a partner asks one of them, some hidden records change: each is
    /// shared with the partner and denied by its policy. The partner asks in random order, at random moments between
    /// two ticks. A case is the number of hidden changes: 1, 10, 100. Each is measured without a new visible record
    /// (idle) and with one (page).
    ///
    /// The measured time is that in which the node makes its answer, in this process, without a network. A partner only
    /// sees it with the noise of its connection. The result is how often somebody who sees one answer of each kind
    /// guesses right which is which (0.5 is pure chance), and the two-sided Mann-Whitney p-value. A high p-value only
    /// means that this many answers show nothing, not that more would show nothing. Not measured: changes at the very
    /// moment of an answer, the processor's caches, and what another member's node can see.
    Hidden(HiddenOptions),
    /// Release decisions compared with Cedar alone, a policy applied to many records, and one changed record
    ///
    /// A case is decide, apply or one. The rows of `apply` show the time until the outbox is rebuilt, until the first
    /// page, and until everything is decided. That of `one` shows the time from an edit until the partner has it.
    Policy(PolicyOptions),
    /// `comity audit verify` for a bundle of an access log, compared with one SHA-256 of the same file
    ///
    /// An operation is a leaf. Both read the file from the disk or from the system's cache, alternating.
    AuditBundle(BundleOptions),
    /// `comity audit report` at a node with a long log, compared with `comity audit verify`
    ///
    /// An operation is a leaf. They alternate, and the memory is that of the command's process.
    AuditReport(BundleOptions),
    /// Searches and pairs at a node with six official lists, after a start, an import and a decision
    ///
    /// A case is `real`, or `large` with generated records up to 150,000. An operation is a whole command.
    Search(Options),
    /// What a person waits for in a ministry with many drafts, and what a follower of its feed costs
    ///
    /// A case is the number of drafts: 400, 4000, 40000. While the feed is measured, a draft is written every second.
    Records(Options),
    /// Every command and every page of the console, in a ministry of real size and in one of ten times that
    ///
    /// A case is the numbers of records, at least 4000 each: 4000,40000. --seconds has no effect.
    Interfaces(InterfacesOptions),
    /// A correction of a record that 39 partners hold, compared with that of a record that one of them holds
    ///
    /// Both times begin with the request. --seconds and --case have no effect.
    Correction(Options),
    /// A list of 100,000 entries as a folder for the public, and the cost of a change, compared with writing the same
    /// bytes
    ///
    /// A case is pages, changes or files. An operation is a written entry. `prove` is the time before that, for every
    /// signature.
    Publish(PublishOptions),
    /// Pages of `comity console` and of a node's console, also with many people at once, the bytes of each page, and
    /// the console's memory
    ///
    /// A case is start, case, list or search: an operator's start page, an entry's case page, the first page of the
    /// list, and a name that is not on the list. An operation is a page. For `console`, the memory is that of the
    /// console's process.
    Console(ConsoleOptions),
    /// Official lists read into designations, compared with their parsers alone
    ///
    /// A case is a format, for example un-xml. An operation is a record, a latency is that of a whole list, and the
    /// memory is that of the benchmark. Needs the official lists in COMITY_TEST_DATA.
    Import(Options),
    /// `comity screen` for many customers against 37,000 listed names, compared with rapidfuzz
    ///
    /// Needs the lists and screening cases in COMITY_TEST_DATA. Without a Python that has rapidfuzz and numpy, only
    /// comity is measured. An operation is a customer, and the latency is the time of the whole command. --seconds and
    /// --case have no effect.
    Screen(ScreenOptions),
    /// Durable records of the access log a second, compared with commits of SQLite alone
    ///
    /// A case is the number of callers (1, 16, 64), or page: the record of a full page of an exchange. With --grow,
    /// also an append and an inclusion proof in a long log; with --case grow, only these.
    Audit(AuditOptions),
    /// `comity-node backup` of a large store, compared with a synced copy of its file, while the node answers calls
    ///
    /// Each is done three times. For `backup`, the memory is that of the command's process. --seconds and --case have
    /// no effect.
    Backup(BackupOptions),
}

/// The options that every benchmark has.
#[derive(Debug, Clone, Args)]
pub struct Options {
    /// Write one JSON object for each row to FILE; `-` is stdout, and the table then goes to stderr
    #[arg(long, value_name = "FILE")]
    pub json: Option<PathBuf>,
    /// Run only this case
    #[arg(long, value_name = "NAME")]
    pub case: Option<String>,
    /// How long each case is measured, in seconds
    #[arg(long, value_name = "N", default_value_t = 10, value_parser = clap::value_parser!(u64).range(1..=3600))]
    pub seconds: u64,
}

/// What `age` takes.
#[derive(Debug, Clone, Args)]
pub struct AgeOptions {
    #[command(flatten)]
    pub options: Options,
    /// How many members there are, 4 to 40
    #[arg(
        long,
        value_name = "N",
        default_value_t = FORTY.len(),
        value_parser = RangedU64ValueParser::<usize>::new().range(4..=FORTY.len() as u64)
    )]
    pub members: usize,
    /// How many entries were listed, 0 to 10000
    #[arg(long, value_name = "N", default_value_t = 1_000, value_parser = clap::value_parser!(u64).range(..=10_000))]
    pub entries: u64,
    /// Leave out the idle minutes, and with them disk_mb_year and the traffic
    #[arg(long)]
    pub no_idle: bool,
}

/// What the benchmark takes.
#[derive(Debug, Clone, Args)]
pub struct AuditOptions {
    #[command(flatten)]
    pub options: Options,
    /// Measure appends and proofs at sizes up to N leaves: 1000, 1000000, 10000000 as far as they go; filling takes a
    /// while and some 700 bytes of disk a leaf
    #[arg(long, value_name = "N", default_value_t = 0)]
    pub grow: u64,
    /// Where the stores lie: on the disk that is to be measured
    #[arg(long, value_name = "FOLDER")]
    pub dir: Option<PathBuf>,
}

/// What the benchmark takes.
#[derive(Debug, Clone, Args)]
pub struct BundleOptions {
    #[command(flatten)]
    pub options: Options,
    /// How many leaves the log has
    #[arg(long, value_name = "N", default_value_t = 1_000_000, value_parser = clap::value_parser!(u64).range(1_000..))]
    pub leaves: u64,
}

#[derive(Debug, Clone, Args)]
pub struct BackupOptions {
    #[command(flatten)]
    pub options: Options,
    /// The size of the store
    #[arg(long, value_name = "N", default_value_t = 1_000, value_parser = clap::value_parser!(u32).range(1..=100_000))]
    pub mb: u32,
}

/// What this benchmark takes.
#[derive(Debug, Clone, Args)]
pub struct BatchOptions {
    #[command(flatten)]
    pub options: Options,
    /// How many subjects are listed, 2 to 1000
    #[arg(
        long,
        value_name = "N",
        default_value_t = BatchAction::ITEMS_MAX,
        value_parser = RangedU64ValueParser::<usize>::new().range(2..=BatchAction::ITEMS_MAX as u64)
    )]
    pub items: usize,
    /// How many members take part, 2 to 40
    #[arg(
        long,
        value_name = "N",
        default_value_t = 5,
        value_parser = RangedU64ValueParser::<usize>::new().range(2..=FORTY.len() as u64)
    )]
    pub members: usize,
}

/// What the benchmark takes.
#[derive(Debug, Clone, Args)]
pub struct ConsoleOptions {
    #[command(flatten)]
    pub options: Options,
    /// How many entries the list has
    #[arg(
        long,
        value_name = "N",
        default_value_t = 10_000,
        value_parser = clap::value_parser!(u64).range(100..=200_000)
    )]
    pub entries: u64,
    /// How many members there are, each with a node on this machine
    #[arg(long, value_name = "N", default_value_t = 40, value_parser = clap::value_parser!(u8).range(3..=40))]
    pub members: u8,
    /// How many people use the node's console at once
    #[arg(long, value_name = "N", default_value_t = 50, value_parser = clap::value_parser!(u16).range(2..=500))]
    pub people: u16,
}

/// What the benchmark takes.
#[derive(Debug, Clone, Args)]
pub struct InterfacesOptions {
    #[command(flatten)]
    pub options: Options,
    /// How many of the 40 states vote, each with a node on this machine. The others are recipients that are away
    #[arg(long, value_name = "N", default_value_t = 3, value_parser = clap::value_parser!(u8).range(3..=40))]
    pub members: u8,
}

/// What the benchmark takes.
#[derive(Debug, Clone, Args)]
pub struct ExchangeOptions {
    #[command(flatten)]
    pub options: Options,
    /// About how many bytes of JSON each record has
    #[arg(long, value_name = "N", default_value_t = 1024, value_parser = clap::value_parser!(u32).range(200..=100_000))]
    pub bytes: u32,
    /// Over lines of this round trip, 0 to 1000 ms, between the nodes; the bare stream has none
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u64).range(..=1000))]
    pub round_trip_ms: Option<u64>,
    /// Then put the receiver's store back to before the exchange, and the sender's after that, and measure how the
    /// records are taken up
    #[arg(long, conflicts_with = "round_trip_ms")]
    pub put_back: bool,
}

/// What the benchmark takes.
#[derive(Debug, Clone, Args)]
pub struct HiddenOptions {
    #[command(flatten)]
    pub options: Options,
    /// At which multiples of milliseconds the nodes answer, as `exchange.answer_tick_ms`; 0 shows what that hides
    #[arg(long, value_name = "MS", default_value_t = 50)]
    pub tick_ms: u64,
}

/// What this benchmark takes.
#[derive(Debug, Clone, Args)]
pub struct CommitOptions {
    #[command(flatten)]
    pub options: Options,
    /// Every member requires its people's signatures: each command then carries three
    #[arg(long)]
    pub people: bool,
    /// Measure each case over lines of these round trips, 0 to 1000 ms, between the nodes, and between them and the
    /// clients; with 1024 clients as one more case
    #[arg(long, value_name = "N,…", value_delimiter = ',', value_parser = clap::value_parser!(u64).range(..=1000))]
    pub round_trip_ms: Vec<u64>,
    /// The `comity-node` of an earlier version: each case is measured with it, too, in turns. Not with distances, over
    /// which it may not work
    #[arg(long, value_name = "FILE", conflicts_with = "round_trip_ms")]
    pub released: Option<PathBuf>,
}

/// What `list-grow` takes.
impl CommitOptions {
    /// The name of its rows.
    pub fn bench(&self) -> &'static str {
        if self.people { "list-commit people" } else { "list-commit" }
    }
}

#[derive(Debug, Clone, Args)]
pub struct GrowOptions {
    #[command(flatten)]
    pub options: Options,
    /// Write the history into the nodes' databases instead of listing entry after entry; for 1000000
    #[arg(long)]
    pub fixture: bool,
    /// The `comity-node` of an earlier version: the history is its own, and it starts again with it before today's does
    #[arg(long, value_name = "FILE", conflicts_with = "fixture")]
    pub released: Option<PathBuf>,
}

/// What the benchmark takes.
#[derive(Debug, Clone, Args)]
pub struct PolicyOptions {
    #[command(flatten)]
    pub options: Options,
    /// Over how many records a policy is applied
    #[arg(long, value_name = "N", default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(1_000..))]
    pub records: u32,
    /// Change one record among a million, too: filling the store takes minutes
    #[arg(long)]
    pub million: bool,
}

/// What the benchmark takes.
#[derive(Debug, Clone, Args)]
pub struct PublishOptions {
    #[command(flatten)]
    pub options: Options,
    /// How many entries the list has
    #[arg(
        long,
        value_name = "N",
        default_value_t = 100_000,
        value_parser = clap::value_parser!(u32).range(1_000..=1_000_000)
    )]
    pub entries: u32,
}

#[derive(Debug, Clone, Args)]
pub struct ScreenOptions {
    #[command(flatten)]
    pub options: Options,
    /// How many customers
    #[arg(long, value_name = "N", default_value_t = 100_000, value_parser = clap::value_parser!(u32).range(1_000..))]
    pub customers: u32,
    /// A Python with the packages rapidfuzz and numpy
    #[arg(long, value_name = "PROGRAM", default_value = "python3")]
    pub python: PathBuf,
}

#[cfg(test)]
mod tests {
    use clap::CommandFactory as _;
    use comity_tests::mentions::Programs;

    use super::*;

    #[test]
    fn the_manual_names_only_existing_benchmarks_and_options() {
        let programs = Programs::new(vec![CommandLine::command()]);
        assert_eq!(programs.unknown_in_manual().unwrap(), Vec::<String>::new());
    }

    #[test]
    fn a_wrong_option_of_a_benchmark_is_found() {
        let text = "`bench watch --minutes 1`, `cargo run -p comity-bench --bin bench -- list-commit --json -`";
        let unknown = Programs::new(vec![CommandLine::command()]).unknown_in(text);
        assert_eq!(unknown, ["`--minutes` in `bench watch --minutes 1`"]);
    }
}
