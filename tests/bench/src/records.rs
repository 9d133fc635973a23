//! `records`: whether lists, the start page, a search by title and the feed grow with a ministry's records.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use comity_bench::command_line::Options;
use comity_bench::measure::{Measurement, micros};
use comity_bench::process::{WatchedProcess, cpu_seconds};
use comity_bench::report::{Row, note};
use comity_core::Role;
use comity_demo::federation::{Federation, Plan};
use comity_proto::v1;
use comity_testkit::PATIENCE;
use comity_tests::Problem;
use comity_tests::drafts::draft_many;
use comity_tests::federation::{certificate, lay_out, plan};
use comity_tests::node_console::{self, ConsoleClient};
use comity_tests::staff::Staff;

const SIZES: [usize; 3] = [400, 4_000, 40_000];
const TURNS: usize = 7;
const PAGES: [(&str, &str); 2] = [("proposals", "/proposals"), ("start page", "/")];
const WRITE_EVERY: Duration = Duration::from_secs(1);

pub(super) async fn run(options: &Options) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let sizes = options.case.as_deref().map(str::parse).transpose()?.map_or(SIZES.to_vec(), |size| vec![size]);
    let folder = tempfile::tempdir()?;
    let plan = Plan { settings: String::new(), ..plan(&["FR", "DE", "CA"], "quorum(2/3)")? };
    let mut federation = lay_out(folder.path(), &plan, std::env::current_exe()?)?;
    let measured = Box::pin(measure(&mut federation, &sizes, Duration::from_secs(options.seconds))).await;
    federation.shut_down(PATIENCE).await;
    measured
}

async fn measure(
    federation: &mut Federation,
    sizes: &[usize],
    length: Duration,
) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let host = federation.hosts.first().ok_or("no hosts")?.clone();
    node_console::enable(&host, "")?;
    federation.start(PATIENCE).await?;
    let staff = Staff::of(federation, host.member)?;
    let operator = certificate(federation, host.member.as_str(), Role::Operator, "desk-1");
    let browser = ConsoleClient::new(&host, Some(&operator))?;
    let node = WatchedProcess::nodes(federation).into_iter().next().ok_or("no node")?;
    let mut rows = Vec::new();
    let mut lines = Vec::new();
    let mut drafts = 0;
    for size in sizes {
        note(&format!("records: {size} drafts"));
        drafts += draft_many(&staff, size.saturating_sub(drafts)).await?.len();
        let mut add = |what: &str, latencies| {
            rows.push(Measurement::one_by_one(latencies).row(
                "records",
                format!("{size}: {what}"),
                std::slice::from_ref(&node),
            ));
        };
        for (name, path) in PAGES {
            add(name, timed(async || load(&browser, path).await).await?);
        }
        add("search by title", timed(async || search(&staff).await).await?);
        let (delays, share) = follow(&staff, node.pid, length).await?;
        drafts += delays.len();
        add("delay of the feed", delays);
        lines.push(format!("{size}: with a follower and a draft a second, the node needs {share:.3} of a core"));
    }
    Ok((rows, lines))
}

async fn timed(work: impl AsyncFn() -> Result<(), Problem>) -> Result<Vec<u64>, Problem> {
    let mut latencies = Vec::new();
    for _ in 0..TURNS {
        let begin = Instant::now();
        work().await?;
        latencies.push(micros(begin.elapsed()));
    }
    Ok(latencies)
}

async fn load(browser: &ConsoleClient, path: &str) -> Result<(), Problem> {
    match browser.get(path).await?.0 {
        200 => Ok(()),
        status => Err(format!("{path}: status {status}").into()),
    }
}

/// No draft has this title, so all are searched.
async fn search(staff: &Staff) -> Result<(), Problem> {
    let request = v1::ListRecordsRequest { title: "no such title".to_owned(), ..Default::default() };
    staff.records().list_records(request).await?;
    Ok(())
}

/// Writes drafts for so long, and until the follower has got them. Returns the delay of each, and the node's share
/// of a core meanwhile.
async fn follow(staff: &Staff, node: u32, length: Duration) -> Result<(Vec<u64>, f64), Problem> {
    let request = v1::WatchRecordsRequest { cursor: String::new(), follow: true };
    let mut feed = staff.records().watch_records(request).await?.into_inner();
    while !feed.message().await?.ok_or("the feed has ended")?.current {}
    let begin = Instant::now();
    let before = cpu_seconds(node);
    let mut ticks = tokio::time::interval(WRITE_EVERY);
    let mut written = BTreeMap::new();
    let mut delays = Vec::new();
    while begin.elapsed() < length || !written.is_empty() {
        tokio::select! {
            _ = ticks.tick(), if begin.elapsed() < length => {
                written.extend(draft_many(staff, 1).await?.into_iter().map(|id| (id, Instant::now())));
            }
            answer = feed.message(), if !written.is_empty() => {
                let events = answer?.ok_or("the feed has ended")?.events;
                delays.extend(events.iter().filter_map(|event| written.remove(&event.id)).map(|at| micros(at.elapsed())));
            }
            else => break,
        }
    }
    Ok((delays, (cpu_seconds(node) - before) / begin.elapsed().as_secs_f64()))
}
