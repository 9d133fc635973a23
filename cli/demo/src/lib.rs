//! `comity demo`, which runs a federation of four members on this machine, one designation from draft to entry, and
//! then a coalition at work.
//!
//! The program starts itself again for each node. Tests use the federation, too. This crate must not use a node's
//! store, policy or consensus directly.
#![allow(missing_docs, reason = "a name that says everything needs no comment")]

mod coalition;
pub mod console;
pub mod federation;
pub mod net;
mod partner;
mod people;
pub mod ports;
pub mod runner;
mod site;
pub mod steps;

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use coalition::Guide;
use comity_cli::{DemoOptions, Failure, NODE_PROCESS, Output, RunningDemo, wait_for_stop_signal};
use comity_console::Tour;
use comity_core::Role;
use comity_core::list::ListState;
use comity_core::members::rule::Rules;
use federation::{Federation, FederationError, NodeProgram, Plan};
use net::{Net, cities};
use site::Site;
use steps::{DemoResults, StepPrinter};

/// How long to wait until the nodes serve.
const START: Duration = Duration::from_secs(90);
/// How long to wait until they have ended.
const END: Duration = Duration::from_secs(15);

/// `comity demo`, in the form that the commands call.
pub fn demonstrate(options: DemoOptions, output: &mut Output) -> RunningDemo<'_> {
    Box::pin(demo(options, output))
}

async fn demo(options: DemoOptions, output: &mut Output) -> Result<(), Failure> {
    let mut stop = std::pin::pin!(wait_for_stop_signal());
    let temporary;
    let folder = match &options.keep {
        Some(folder) => empty_folder(folder)?,
        None => {
            temporary = tempfile::Builder::new()
                .prefix("comity-demo-")
                .tempdir()
                .map_err(|e| Failure::error(format!("no temporary folder: {e}")))?;
            temporary.path().to_owned()
        }
    };
    let begin = Instant::now();
    output
        .note("comity demo: four member states, each with its own authority, node, folder and people, on this machine");
    // No silence procedure: what a visitor starts can then finish at once.
    let rules = Rules::uniform("quorum(4/4)".parse().map_err(Failure::error)?);
    let plan = Plan {
        name: "Demonstration Partnership".into(),
        members: ["FR", "DE", "CA", "AU"].iter().filter_map(|m| m.parse().ok()).collect(),
        recipients: Vec::new(),
        rules,
        rules_version: ListState::SUPPORTED_RULES,
        settings: "[list]\ncosign_interval_ms = 100\n".into(),
    };
    let program = NodeProgram {
        program: std::env::current_exe().map_err(|e| Failure::error(format!("this program's own path: {e}")))?,
        arguments: vec![NODE_PROCESS.to_owned()],
    };
    let mut federation = Federation::lay_out(&folder, &plan, program).map_err(Failure::error)?;
    // Keep the proxies as long as the nodes run.
    let _net = if options.simulate_latency {
        Some(delay_connections(&federation, output).await.map_err(Failure::error)?)
    } else {
        None
    };
    let result = tokio::select! {
        result = Box::pin(run_steps(&mut federation, &options, output)) => result,
        () = &mut stop => Err(Failure::error("stopped before the demonstration was complete")),
    };
    let (created, site, tour) = match result {
        Ok(made) => made,
        Err(failure) => {
            federation.shut_down(END).await;
            return Err(failure);
        }
    };
    output.note(&format!("\nThe whole story took {:.1} s.", begin.elapsed().as_secs_f64()));
    if let Some(site) = site {
        let (tour, guide) = tour.unzip();
        let serving = Box::pin(console::serve(&federation, tour, output)).await;
        output.note(&format!("\nThe public site, as a bank sees it:\n\n    {}", site.address()));
        output.note(&match site.screening(&federation) {
            Ok(command) => format!("\nScreen a bank's invented customers against that list:\n\n    {command}"),
            Err(error) => format!("\nThe file of invented customers could not be written: {error}"),
        });
        print_next_commands(&federation, &created, output);
        let guiding = async {
            if let Some(guide) = guide {
                Box::pin(guide.serve(&federation, &site, output)).await;
            }
            std::future::pending::<()>().await;
        };
        tokio::select! {
            () = &mut stop => {}
            () = guiding => {}
            Err(error) = Box::pin(site.serve()) => {
                output.note(&format!("\nThe public site is no longer served: {error}"));
                stop.await;
            }
        }
        drop(serving);
        output.note("\nstopping the nodes");
    }
    federation.shut_down(END).await;
    if let Some(folder) = &options.keep {
        output.note(&format!("everything is kept in {}", folder.display()));
    }
    Ok(())
}

/// Delays the connections between the nodes as if they were in the members' cities, and prints by how much.
async fn delay_connections(federation: &Federation, output: &mut Output) -> Result<Net, FederationError> {
    let net = Net::lay(federation).await?;
    net.simulate_city_distances(100);
    let mut distances = Vec::new();
    for (n, host) in federation.hosts.iter().enumerate() {
        for other in federation.hosts.iter().skip(n + 1) {
            let (one, other) = (host.member, other.member);
            if let (Some(from), Some(to), Some(time)) =
                (cities::city(one), cities::city(other), cities::round_trip(one, other))
            {
                distances.push(format!("{} ms between {from} and {to}", time.as_millis()));
                // The demonstration itself calls France's node once, as Canada's node.
                if [one.as_str(), other.as_str()] == ["FR", "CA"] {
                    net.set_others(time);
                }
            }
        }
    }
    output.note(&format!("a round trip between two nodes takes {}", distances.join(", ")));
    Ok(net)
}

/// Runs the story and what follows it. With `--once` there is no site, and with `--story-only` no tour.
async fn run_steps(
    federation: &mut Federation,
    options: &DemoOptions,
    output: &mut Output,
) -> Result<(DemoResults, Option<Site>, Option<(Tour, Guide)>), Failure> {
    let begin = Instant::now();
    federation.start(START).await.map_err(Failure::error)?;
    output.note(&format!(
        "four nodes are ready after {:.1} s, in {}",
        begin.elapsed().as_secs_f64(),
        federation.folder.display()
    ));
    let mut printer = StepPrinter::new(output);
    let created = Box::pin(steps::run(federation, &mut printer)).await.map_err(Failure::error)?;
    if options.once {
        return Ok((created, None, None));
    }
    let mut tour = None;
    if !options.story_only {
        tour = Some(Box::pin(coalition::fill(federation, &created, &mut printer)).await.map_err(Failure::error)?);
    }
    let site = Box::pin(Site::publish(federation)).await.map_err(Failure::error)?;
    let tour = tour.map(|(tour, guide)| (Tour { public_site: site.address(), ..tour }, guide));
    Ok((created, Some(site), tour))
}

/// Prints what to try while the nodes run.
fn print_next_commands(federation: &Federation, created: &DemoResults, output: &mut Output) {
    let context = |member: &str, role, name| federation.host(member).map(|s| s.context(role, name)).unwrap_or_default();
    let lines = [
        (context("DE", Role::Operator, "desk-1"), format!("proposal show {}", created.proposal)),
        (context("CA", Role::Operator, "desk-1"), "proposal list".to_owned()),
        (
            context("AU", Role::Operator, "desk-1"),
            format!("ballot show {}", created.ballot.get(..10).unwrap_or_default()),
        ),
        (context("AU", Role::Operator, "desk-1"), format!("list show {}", created.entry)),
        (context("FR", Role::Auditor, "audit-1"), "audit log --limit 20".to_owned()),
        (context("FR", Role::Policy, "legal-1"), "policy show --party DE".to_owned()),
        (context("FR", Role::Admin, "ops-1"), "node status".to_owned()),
    ];
    output.note("\nThe nodes stay up. In another terminal:\n");
    output.note(&format!("    export COMITY_CONFIG={}", federation.contexts().display()));
    let width = lines.iter().map(|(context, _)| context.len()).max().unwrap_or_default();
    for (context, command) in lines {
        output.note(&format!("    comity --context {context:<width$} {command}"));
    }
    output.note(&format!(
        "    comity list verify {} --genesis {}",
        created.export.display(),
        federation.folder.join("genesis.json").display()
    ));
    output.note("\nwhere comity is this program (`cargo run --bin comity --` from the checkout). Ctrl-C stops the demonstration.");
}

fn empty_folder(folder: &Path) -> Result<PathBuf, Failure> {
    let failed = |e: std::io::Error| Failure::error(format!("{}: {e}", folder.display()));
    std::fs::create_dir_all(folder).map_err(failed)?;
    if std::fs::read_dir(folder).map_err(failed)?.next().is_some() {
        return Err(Failure::usage(format!("{}: is not empty: name a new folder for --keep", folder.display())));
    }
    folder.canonicalize().map_err(failed)
}
