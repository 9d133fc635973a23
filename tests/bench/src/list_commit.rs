//! `list-commit`: signed commands a second that three node processes commit, with mutual TLS and synced disks.
//!
//! Each client repeats this: it tables a proposal of one member, and two members vote yes, which lists the subject (quorum 2 of 3). Each of
//! the three commands has its own signature, is sent to the leader's peer port as another member's node would send it, and is acknowledged
//! once a majority has it on disk. At the same time the nodes verify signatures, apply commands, publish and cosign.
//!
//! With `--round-trip-ms`, all connections between nodes and clients have this delay.

use std::fs;
use std::path::Path;
use std::sync::Arc;
use std::time::{Duration, Instant};

use comity_bench::command_line::{CommitOptions, Options};
use comity_bench::measure::{Measurement, Window};
use comity_bench::process::WatchedProcess;
use comity_bench::report::{Row, note};
use comity_bench::turns::in_turns;
use comity_core::list::Choice;
use comity_demo::federation::{Federation, NodeProgram, Plan};
use comity_demo::net::Net;
use comity_tests::Problem;
use comity_tests::commands::Authors;
use comity_tests::connection::{Answer, NodeConnection, leader};
use comity_tests::federation::{lay_out, plan};
use comity_tests::reader::Reader;
use comity_tests::seed::SeededRandom;
use comity_tests::signed::Signed;
use tokio::task::JoinSet;

use super::reference;

const MEMBERS: [&str; 3] = ["FR", "DE", "CA"];
/// The numbers of clients if no case is named.
pub(super) const CASES: [usize; 4] = [1, 16, 64, 256];
/// One more case for long distances, where clients wait for round trips and not for the machine.
const FAR_CASE: usize = 1024;
/// How many connections the clients share.
pub(super) const CONNECTIONS: usize = 4;
/// Not measured, at the beginning of each case.
pub(super) const WARM_UP: Duration = Duration::from_secs(2);
/// Clients start at random moments within this time, and within the first half of the warm-up.
const STARTS_WITHIN: Duration = Duration::from_secs(1);
/// The round trips for the first command of a client: TCP, TLS, HTTP/2, and two commands.
const FIRST_ROUND_TRIPS: u32 = 8;
/// Longer than the leader's own limit.
const CALL_TIMEOUT: Duration = Duration::from_secs(10);

/// Runs the cases, each on a federation of its own.
pub(super) async fn run(commit: &CommitOptions) -> Result<Vec<Row>, Problem> {
    let options = &commit.options;
    // A single case has no reference rows.
    let mut rows = if options.case.is_none() { reference::rows()? } else { Vec::new() };
    let mut cases = cases(options)?;
    if commit.round_trip_ms.is_empty() {
        for clients in cases {
            match &commit.released {
                Some(program) => rows.extend(compare(commit, clients, program).await?),
                None => rows.push(measure(commit, clients, None).await?),
            }
        }
        return Ok(rows);
    }
    if options.case.is_none() {
        cases.push(FAR_CASE);
    }
    for clients in cases {
        for round_trip_ms in &commit.round_trip_ms {
            rows.push(measure(commit, clients, Some(*round_trip_ms)).await?);
        }
    }
    Ok(rows)
}

/// Single commands, as the reference of another benchmark.
pub(super) async fn one_client(options: &Options, round_trip_ms: Option<u64>) -> Result<Row, Problem> {
    let commit = CommitOptions { options: options.clone(), people: false, round_trip_ms: Vec::new(), released: None };
    measure(&commit, 1, round_trip_ms).await
}

/// Measures one case with an earlier version's program and with today's, in turns.
async fn compare(commit: &CommitOptions, clients: usize, released: &Path) -> Result<[Row; 2], Problem> {
    let length = Duration::from_secs(commit.options.seconds);
    note(&format!("list-commit: {clients} clients, {} s of each version", length.as_secs()));
    let earlier = TestBed::start_over(commit.people, None, Some(released)).await?;
    let today = TestBed::start(commit.people).await?;
    let of_earlier = async |warm_up, turn| earlier.take(clients, warm_up, turn).await;
    let of_today = async |warm_up, turn| today.take(clients, warm_up, turn).await;
    let rows = in_turns(WARM_UP, length, of_earlier, of_today).await.map(|(of_earlier, of_today)| {
        [
            of_earlier.row(commit.bench(), format!("{clients}: earlier version"), &earlier.nodes()),
            of_today.row(commit.bench(), clients.to_string(), &today.nodes()),
        ]
    });
    earlier.shut_down().await;
    today.shut_down().await;
    rows
}

/// Measures one case, with this round trip if there is one.
async fn measure(commit: &CommitOptions, clients: usize, round_trip_ms: Option<u64>) -> Result<Row, Problem> {
    let length = Duration::from_secs(commit.options.seconds);
    let case = match round_trip_ms {
        Some(ms) => format!("{clients} at {ms} ms"),
        None => clients.to_string(),
    };
    note(&format!("list-commit: {case}, clients for {} s", length.as_secs()));
    let round_trip = round_trip_ms.map(Duration::from_millis);
    let federation = TestBed::start_over(commit.people, round_trip, None).await?;
    // Wait until connections are open and commands are being sent.
    let warm_up = WARM_UP + round_trip.unwrap_or_default() * FIRST_ROUND_TRIPS;
    let taken = federation.take(clients, warm_up, length).await;
    let row = taken.map(|taken| taken.row(commit.bench(), case, &federation.nodes()));
    federation.shut_down().await;
    row
}

/// The numbers of clients to measure.
pub(super) fn cases(options: &Options) -> Result<Vec<usize>, Problem> {
    match &options.case {
        Some(case) => Ok(vec![case.parse().map_err(|_| format!("--case {case}: expected a number of clients"))?]),
        None => Ok(CASES.to_vec()),
    }
}

/// A running federation, and connections to its leader.
pub(super) struct TestBed {
    federation: Federation,
    clerks: Vec<Arc<Submitter>>,
    _net: Option<Net>,
    _folder: tempfile::TempDir,
}

impl TestBed {
    /// Three nodes with default settings, except for the number of simultaneous calls, which a thousand clients exceed. With `people`, each
    /// command also has the signatures of two people.
    pub(super) async fn start(people: bool) -> Result<Self, Problem> {
        Self::start_over(people, None, None).await
    }

    /// As [`Self::start`], with this round trip between nodes and clients, and with the node of an earlier version.
    async fn start_over(people: bool, round_trip: Option<Duration>, released: Option<&Path>) -> Result<Self, Problem> {
        let folder = tempfile::tempdir()?;
        let plan = Plan { settings: String::new(), ..plan(&MEMBERS, "quorum(2/3)")? };
        let mut federation = lay_out(folder.path(), &plan, std::env::current_exe()?)?;
        if let Some(program) = released {
            for host in 0..MEMBERS.len() {
                federation.set_program(host, NodeProgram { program: program.to_owned(), arguments: Vec::new() });
            }
        }
        for host in &federation.hosts {
            let config = fs::read_to_string(host.config())?;
            fs::write(host.config(), config.replace("\n\n[operator]", "\nmax_calls = 4096\n\n[operator]"))?;
        }
        let net = match round_trip {
            Some(round_trip) => {
                let net = Net::lay(&federation).await?;
                net.set_round_trips(round_trip);
                Some(net)
            }
            None => None,
        };
        federation.start(Duration::from_secs(60)).await?;
        let leader = leader(&federation).await?;
        let mut authors = Authors::of(&federation)?;
        if people {
            authors.require_people(&federation).await?;
        }
        let mut clerks = Vec::new();
        for _ in 0..CONNECTIONS {
            clerks.push(Arc::new(Submitter {
                authors: authors.clone(),
                connection: NodeConnection::to(&federation, leader)?,
            }));
        }
        Ok(Self { federation, clerks, _net: net, _folder: folder })
    }

    pub(super) fn nodes(&self) -> Vec<WatchedProcess> {
        WatchedProcess::nodes(&self.federation)
    }

    /// One of the connections to the leader.
    pub(super) fn submitter(&self) -> Result<Arc<Submitter>, Problem> {
        Ok(Arc::clone(self.clerks.first().ok_or("no clerks")?))
    }

    /// A person who reads on a node that is not the leader.
    pub(super) fn follower(&self) -> Result<Reader, Problem> {
        let leader = self.submitter()?.connection.member;
        let host = self.federation.hosts.iter().find(|host| host.member != leader).ok_or("a federation of one")?;
        Reader::at(&self.federation, host)
    }

    /// Runs this many clients and measures them.
    pub(super) async fn take(
        &self,
        clients: usize,
        warm_up: Duration,
        length: Duration,
    ) -> Result<Measurement, Problem> {
        let window = Window::after(warm_up, length);
        let starts_within = STARTS_WITHIN.min(warm_up / 2);
        let mut tasks = JoinSet::new();
        for (client, submitter) in (0..clients).zip(self.clerks.iter().cycle()) {
            tasks.spawn(run_ballots(Arc::clone(submitter), client, starts_within, window));
        }
        Measurement::from(tasks, window, &self.nodes()).await
    }

    pub(super) async fn shut_down(mut self) {
        self.federation.shut_down(Duration::from_secs(15)).await;
    }
}

/// Signs commands and sends them over one connection.
pub(super) struct Submitter {
    pub(super) authors: Authors,
    connection: NodeConnection,
}

/// One client: tables and votes twice, again and again until the time is over. Returns the latencies that count.
async fn run_ballots(
    submitter: Arc<Submitter>,
    client: usize,
    starts_within: Duration,
    window: Window,
) -> Result<Vec<u64>, Problem> {
    let mut random = SeededRandom::fresh()?;
    // Without this, clients on slow connections would all send at the same moments and wait for each other.
    tokio::time::sleep(starts_within.mul_f64(random.below(1_000) as f64 / 1_000.0)).await;
    let mut latencies = Vec::new();
    let mut turn = client;
    while window.is_open() {
        let table = submitter.authors.table(turn, &mut random).ok_or("no members")?;
        let ballot = table.ballot;
        latencies.extend(hand_in(&submitter, table, window).await?);
        for voter in [turn, turn + 1] {
            let vote = submitter.authors.vote(voter, ballot, Choice::Yes, &mut random).ok_or("no members")?;
            latencies.extend(hand_in(&submitter, vote, window).await?);
        }
        turn += 1;
    }
    Ok(latencies)
}

async fn hand_in(submitter: &Submitter, command: Signed, window: Window) -> Result<Option<u64>, Problem> {
    let begin = Instant::now();
    commit_now(submitter, &command).await?;
    Ok(window.latency_us(begin))
}

/// Sends a command and waits until it is committed.
pub(super) async fn commit_now(submitter: &Submitter, command: &Signed) -> Result<(), Problem> {
    match submitter.connection.hand_in(command, CALL_TIMEOUT).await? {
        Answer::Committed => Ok(()),
        Answer::NotLeader(_) => Err("the leader changed during the measurement".into()),
    }
}
