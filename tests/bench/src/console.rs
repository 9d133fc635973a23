//! `console`: how long a person waits for a page: of `comity console`, and of the node's own console, alone and with many others.
//!
//! `comity console` runs as its own process, as on an operator's machine. All members' nodes run on this machine, and their list is written
//! into their databases before they start. The pages of the list alternate with calls for entries over gRPC.

mod answers;
mod at_node;
mod case;
mod visitor;

use std::time::{Duration, Instant};

use clap::ValueEnum as _;
use comity_bench::command_line::ConsoleOptions;
use comity_bench::measure::{Measurement, micros};
use comity_bench::process::WatchedProcess;
use comity_bench::report::{Row, note};
use comity_client::{CallSettings, ContextsFile, Freshness, Node};
use comity_core::Role;
use comity_demo::federation::{Federation, Plan};
use comity_testkit::{PATIENCE, wait_until};
use comity_tests::Problem;
use comity_tests::commands::{Authors, commit};
use comity_tests::federation::{FORTY, lay_out, plan};
use comity_tests::node_console;
use comity_tests::seed::SeededRandom;

use self::case::Case;
use self::visitor::SignedInBrowser;
use super::list_commit::WARM_UP;
use super::list_grow::fixture;

/// For many nodes with a long list on one machine.
const START_PATIENCE: Duration = Duration::from_secs(1_800);
/// Open ballots, which the start page shows.
const OPEN_BALLOTS: usize = 20;
const STOP: Duration = Duration::from_secs(30);

pub(super) async fn run(options: &ConsoleOptions) -> Result<(Vec<Row>, Vec<String>), Problem> {
    let case = options.options.case.as_deref().map(|case| Case::from_str(case, true)).transpose()?;
    let cases: Vec<Case> =
        Case::value_variants().iter().copied().filter(|it| case.is_none_or(|case| case == *it)).collect();
    let folder = tempfile::tempdir()?;
    // With default settings, as ministries would run it.
    let members: Vec<&str> = FORTY.into_iter().take(options.members.into()).collect();
    // Two votes list an entry.
    let plan = Plan { settings: String::new(), ..plan(&members, &format!("quorum(2/{})", members.len()))? };
    let mut federation = lay_out(folder.path(), &plan, std::env::current_exe()?)?;
    let measured = Box::pin(measure(&mut federation, options, &cases)).await;
    federation.shut_down(STOP).await;
    measured
}

async fn measure(
    federation: &mut Federation,
    options: &ConsoleOptions,
    cases: &[Case],
) -> Result<(Vec<Row>, Vec<String>), Problem> {
    node_console::enable(federation.hosts.first().ok_or("no hosts")?, "")?;
    fixture::write(federation, options.entries).await?;
    federation.start(START_PATIENCE).await?;
    let (authors, mut random) = (Authors::of(federation)?, SeededRandom::fresh()?);
    for turn in 0..OPEN_BALLOTS {
        commit(federation, &authors.table(turn, &mut random).ok_or("no members")?).await?;
    }

    let host = federation.hosts.first().ok_or("no hosts")?;
    let (id, context) =
        ContextsFile::read(&federation.contexts())?.choose(Some(&host.context(Role::Operator, "desk-1")))?;
    let calling = CallSettings { timeout: PATIENCE, stale_ok: false, long_calls_ok: false };
    let node = Box::pin(Node::connect(&context, calling, Freshness::default())).await?;
    wait_until("the open ballots", async || match answers::open_ballots(&node).await {
        Ok(open) => (open >= OPEN_BALLOTS).then_some(Ok(())),
        Err(problem) => Some(Err(problem)),
    })
    .await?;

    let entry = answers::entries(&node, "").await?.first().ok_or("no entries")?.id.to_string();
    let (people, length) = (at_node::people(host, options.people)?, Duration::from_secs(options.options.seconds));
    let visitor = SignedInBrowser::start(federation, &id).await?;
    let before = visitor.memory();
    let (mut rows, mut lines) = (Vec::new(), Vec::new());
    for case in cases {
        note(&format!("console: {}, for {} s", case.name(), options.options.seconds));
        let path = case.path(&entry);
        let page = visitor.page(&path).await?;
        let assets = visitor.assets(&page).await?;
        lines.push(format!("{}: {} bytes, and {assets} bytes of assets", case.name(), page.len()));
        let (mut pages, mut calls) = (Vec::new(), Vec::new());
        let counts_from = Instant::now() + WARM_UP;
        let until = counts_from + length;
        while Instant::now() < until {
            let begin = Instant::now();
            visitor.page(&path).await?;
            let page = begin.elapsed();
            let begin = Instant::now();
            if let Some(name) = case.searches_for() {
                answers::entries(&node, name).await?;
            }
            let answer = begin.elapsed();
            if begin >= counts_from {
                pages.push(micros(page));
                calls.push(micros(answer));
            }
        }
        let name = case.name().to_owned();
        rows.push(Measurement::one_by_one(pages).row("console", name.clone(), &[visitor.process()]));
        if case.searches_for().is_some() {
            rows.push(Measurement::one_by_one(calls).row("grpc", name, &WatchedProcess::nodes(federation)));
        }
        for people in [people.get(..1).unwrap_or_default(), people.as_slice()] {
            rows.push(at_node::measure(federation, people, case.name(), &path, length).await?);
        }
    }
    let after = visitor.memory();
    lines.push(format!("the console's process: {before} before its first page, {after} at the end"));
    visitor.end().await?;
    Ok((rows, lines))
}
