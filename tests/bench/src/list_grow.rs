//! `list-grow`: commits, start-up, memory and disk with a long history.
//!
//! Three of four nodes run and list entry after entry: one command tables, and two votes list (quorum 1 of 2). Then one node is restarted
//! with that history, and the fourth starts for the first time, with an empty folder.
//!
//! A very long history is not made in this way: `--fixture` writes it into the databases before the three nodes start.

pub(super) mod fixture;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant};

use comity_bench::command_line::GrowOptions;
use comity_bench::measure::{Measurement, micros};
use comity_bench::process::WatchedProcess;
use comity_bench::report::{Row, note};
use comity_cli::NODE_PROCESS;
use comity_core::list::Choice;
use comity_demo::federation::{Federation, NodeProgram, Plan};
use comity_tests::Problem;
use comity_tests::commands::Authors;
use comity_tests::connection::{Answer, NodeConnection, leader};
use comity_tests::federation::{lay_out, plan};
use comity_tests::memory::peak_rss_mib;
use comity_tests::reader::Reader;
use comity_tests::seed::SeededRandom;
use tokio::task::JoinSet;

const MEMBERS: [&str; 4] = ["FR", "DE", "CA", "GB"];
/// The node that starts last.
const LATE: usize = 3;
/// The numbers of entries if no case is named.
const CASES: [u64; 2] = [10_000, 100_000];
/// Listing more entries by ballots takes longer than an hour.
const REAL_MAX: u64 = 200_000;
/// How many entries are listed by ballots after a fixture was loaded.
const UPON_FIXTURE: u64 = 1_000;
const PARTS: u64 = 10;
const CLIENTS: usize = 64;
const CONNECTIONS: usize = 4;
/// Longer than the leader's own limit.
const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// For a start with a long history on a slow machine.
const START_PATIENCE: Duration = Duration::from_secs(1_800);
const POLL: Duration = Duration::from_millis(20);
const STOP: Duration = Duration::from_secs(30);

/// Runs the cases, each on a federation of its own.
pub(super) async fn run(GrowOptions { options, fixture, released }: &GrowOptions) -> Result<Vec<Row>, Problem> {
    let cases = match &options.case {
        Some(case) => vec![case.parse().map_err(|_| format!("--case {case}: expected a number of entries"))?],
        None => CASES.to_vec(),
    };
    let mut rows = Vec::new();
    for entries in cases {
        let folder = tempfile::tempdir()?;
        // With default settings, as ministries would run it.
        let plan = Plan { settings: String::new(), ..plan(&MEMBERS, "quorum(1/2)")? };
        let mut federation = lay_out(folder.path(), &plan, std::env::current_exe()?)?;
        if let Some(program) = released {
            for host in early() {
                federation.set_program(host, NodeProgram { program: program.clone(), arguments: Vec::new() });
            }
        }
        let measured = if *fixture {
            loaded(&mut federation, entries, released.is_some()).await
        } else if entries > REAL_MAX {
            Err(format!("--case {entries}: more than {REAL_MAX} entries take --fixture").into())
        } else {
            listed(&mut federation, entries, released.is_some()).await
        };
        federation.shut_down(Duration::from_secs(30)).await;
        rows.extend(measured?);
    }
    Ok(rows)
}

fn early() -> impl Iterator<Item = usize> {
    (0..MEMBERS.len()).filter(|host| *host != LATE)
}

/// Lists the entries by ballots.
async fn listed(federation: &mut Federation, entries: u64, has_earlier: bool) -> Result<Vec<Row>, Problem> {
    start_early(federation).await?;
    let mut rows = Vec::new();
    for part in 1..=PARTS {
        note(&format!("list-grow: {entries} entries, part {part} of {PARTS}"));
        let taken = grow(federation, entries / PARTS).await?;
        rows.push(taken.row("list-grow", format!("{entries}: {part}/{PARTS}"), &WatchedProcess::nodes(federation)));
    }
    rows.extend(starts(federation, entries, has_earlier).await?);
    Ok(rows)
}

/// Loads the entries, and lists a few more by ballots.
async fn loaded(federation: &mut Federation, entries: u64, has_earlier: bool) -> Result<Vec<Row>, Problem> {
    fixture::load(federation, LATE, entries).await?;
    note(&format!("list-grow: {entries} entries, the nodes start"));
    start_early(federation).await?;
    let taken = grow(federation, UPON_FIXTURE).await?;
    let mut rows = vec![taken.row("list-grow", format!("{entries}: upon them"), &WatchedProcess::nodes(federation))];
    rows.extend(starts(federation, entries, has_earlier).await?);
    Ok(rows)
}

async fn start_early(federation: &mut Federation) -> Result<(), Problem> {
    for host in early() {
        federation.spawn(host)?;
    }
    for host in early() {
        federation.wait_serving(host, START_PATIENCE).await?;
    }
    Ok(())
}

/// Restarts a node with its history, and starts one without any. `has_earlier` says that the running nodes are of an earlier version.
async fn starts(federation: &mut Federation, entries: u64, has_earlier: bool) -> Result<Vec<Row>, Problem> {
    let leader = leader(federation).await?;
    let again = federation.hosts.iter().position(|host| host.member != leader).ok_or("a federation of one")?;
    let commands = commands(federation, again).await?;
    note(&format!("list-grow: {entries} entries, a node starts again"));
    let mut rows = Vec::new();
    if has_earlier {
        federation.stop(again, STOP).await;
        rows.push(start(federation, again, commands, format!("{entries}: earlier version")).await?);
        // The first start converts the data of the earlier version.
        federation.stop(again, STOP).await;
        federation.set_program(
            again,
            NodeProgram { program: std::env::current_exe()?, arguments: vec![NODE_PROCESS.to_owned()] },
        );
        rows.push(start(federation, again, commands, format!("{entries}: upgraded")).await?);
    }
    federation.stop(again, STOP).await;
    rows.push(start(federation, again, commands, format!("{entries}: started again")).await?);
    note(&format!("list-grow: {entries} entries, an empty node starts"));
    rows.push(start(federation, LATE, commands, format!("{entries}: started empty")).await?);
    Ok(rows)
}

/// Lists so many entries.
pub(super) async fn grow(federation: &Federation, entries: u64) -> Result<Measurement, Problem> {
    let leader = leader(federation).await?;
    let authors = Arc::new(Authors::of(federation)?);
    let mut connections = Vec::new();
    for _ in 0..CONNECTIONS {
        connections.push(NodeConnection::to(federation, leader)?);
    }
    let taken = Arc::new(AtomicU64::new(0));
    let mut clients = JoinSet::new();
    for (client, connection) in (0..CLIENTS).zip(connections.iter().cycle()) {
        let (authors, connection, taken) = (Arc::clone(&authors), connection.clone(), Arc::clone(&taken));
        clients.spawn(async move {
            let mut random = SeededRandom::fresh()?;
            let mut latencies = Vec::new();
            let mut turn = client;
            while taken.fetch_add(1, Ordering::Relaxed) < entries {
                list(&authors, &connection, turn, &mut random, &mut latencies).await?;
                turn += 1;
            }
            Ok(latencies)
        });
    }
    Measurement::of_all(clients, &WatchedProcess::nodes(federation)).await
}

/// One entry: tables and votes twice.
async fn list(
    authors: &Authors,
    connection: &NodeConnection,
    turn: usize,
    random: &mut SeededRandom,
    latencies: &mut Vec<u64>,
) -> Result<(), Problem> {
    let table = authors.table(turn, random).ok_or("no members")?;
    let ballot = table.ballot;
    let mut votes = Vec::new();
    for voter in [turn, turn + 1] {
        votes.push(authors.vote(voter, ballot, Choice::Yes, random).ok_or("no members")?);
    }
    for command in std::iter::once(table).chain(votes) {
        let begin = Instant::now();
        match connection.hand_in(&command, CALL_TIMEOUT).await? {
            Answer::Committed => latencies.push(micros(begin.elapsed())),
            Answer::NotLeader(_) => return Err("the leader changed during the measurement".into()),
        }
    }
    Ok(())
}

async fn commands(federation: &Federation, host: usize) -> Result<u64, Problem> {
    let host = federation.hosts.get(host).ok_or("no host")?;
    Ok(Reader::at(federation, host)?.status().await?.commands)
}

/// Starts a node and waits until it serves and has this many commands.
async fn start(federation: &mut Federation, host: usize, commands: u64, case: String) -> Result<Row, Problem> {
    let begin = Instant::now();
    federation.spawn(host)?;
    federation.wait_serving(host, START_PATIENCE).await?;
    let reader = Reader::at(federation, federation.hosts.get(host).ok_or("no host")?)?;
    while reader.known_status().await?.commands < commands {
        if begin.elapsed() > START_PATIENCE {
            return Err(format!("{} does not hold {commands} commands", reader.member).into());
        }
        tokio::time::sleep(POLL).await;
    }
    let took = begin.elapsed();
    let node = WatchedProcess::nodes(federation).into_iter().find(|n| Some(n.pid) == federation.process_id(host));
    let node = node.ok_or("the node ended")?;
    Ok(Row {
        bench: "list-grow",
        case,
        per_s: commands as f64 / took.as_secs_f64(),
        p50_us: micros(took),
        p99_us: micros(took),
        cpu_us_op: comity_bench::process::cpu_seconds(node.pid) * 1e6 / (commands.max(1) as f64),
        rss_mb: peak_rss_mib(node.pid),
        disk_mb: node.disk_mib(),
        operations: commands,
        seconds: took.as_secs_f64(),
    })
}
