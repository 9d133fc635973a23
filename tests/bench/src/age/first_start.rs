//! The first start of a node with a generated history: it replays everything, stores a state and archives the old commands.

use std::time::{Duration, Instant};

use comity_cli::Exit;
use comity_core::Role;
use comity_core::list::SEGMENT_COMMANDS;
use comity_demo::federation::Federation;
use comity_demo::runner::CommandRunner;
use comity_testkit::{wait_until, wait_up_to};
use comity_tests::Problem;

use super::stored::Archives;

/// For ten years on a slow machine.
const PATIENCE: Duration = Duration::from_secs(3_600);
/// Archiving has ended if nothing has changed for so long.
const UNCHANGED_FOR: Duration = Duration::from_secs(6);
const STOP: Duration = Duration::from_secs(30);

#[derive(Debug)]
pub(super) struct FirstStart {
    /// Until the node has replayed its commands and answers. It archives afterwards.
    pub(super) took: Duration,
    pub(super) archive_bytes_per_command: f64,
}

impl FirstStart {
    /// Runs the first host's node alone, until it has archived what it can.
    pub(super) async fn run(federation: &mut Federation) -> Result<Self, Problem> {
        let host = federation.hosts.first().ok_or("no hosts")?.clone();
        let (runner, admin) = (CommandRunner::new(&federation.folder), host.context(Role::Admin, "ops-1"));
        let begin = Instant::now();
        federation.spawn(0)?;
        wait_up_to(PATIENCE, "the node to open its ports", async || {
            // It cannot serve without the others. This only finds out whether it has ended.
            match federation.wait_serving(0, Duration::ZERO).await {
                Err(ended) if federation.process_id(0).is_none() => Some(Err(ended)),
                _ => tokio::net::TcpStream::connect(&host.operator).await.ok().map(Ok),
            }
        })
        .await?;
        let took = begin.elapsed();

        let start = ["node", "start-unconfirmed", "--reason", "the other nodes have not started yet", "--yes"];
        wait_until("the node to go on alone", async || runner.expect(Exit::Ok, &admin, &start).await).await;
        let (data, mut last) = (host.folder.join("data"), (Archives::default(), Instant::now()));
        let archives = wait_up_to(PATIENCE, "the node to archive its commands", async || {
            let now = Archives::of(&data).await.ok()?;
            if now != last.0 {
                last = (now, Instant::now());
            }
            (now.segments > 0 && last.1.elapsed() > UNCHANGED_FOR).then_some(now)
        })
        .await;
        federation.stop(0, STOP).await;
        let commands = archives.segments as f64 * SEGMENT_COMMANDS as f64;
        Ok(Self { took, archive_bytes_per_command: archives.bytes as f64 / commands })
    }
}
