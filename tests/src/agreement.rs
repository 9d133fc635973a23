//! Checks that all nodes have the same state: exports it from each, replays it from the genesis and compares.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use comity_core::list::export::{ListExport, VerifiedList};
use comity_core::values::canonical;
use comity_demo::federation::Federation;
use comity_testkit::wait_until;

use crate::Problem;
use crate::load::Journal;
use crate::reader::Reader;

/// The state that every node has.
#[derive(Debug)]
pub struct Agreement {
    /// Every accepted envelope, in order.
    pub commands: Vec<String>,
    pub entries: usize,
    /// How long it took until all nodes had the same state, cosigned.
    pub healed_after: Duration,
}

/// Waits until every node has the same commands and publications, cosigned. Then exports the state of each node, replays it from the
/// genesis and compares.
///
/// # Errors
/// The nodes have different lists of the same length, or an export is invalid.
///
/// # Panics
/// The nodes do not agree in time.
pub async fn reached(federation: &Federation) -> Result<Agreement, Problem> {
    let begin = Instant::now();
    let nodes = federation.voters().map(|host| Reader::at(federation, host)).collect::<Result<Vec<_>, _>>()?;
    wait_until("the nodes to agree", async || -> Result<_, Difference> {
        settled(&nodes).await?;
        let healed_after = begin.elapsed();
        match exported(&nodes, federation).await {
            Ok(same) => same.map(|(commands, entries)| Ok(Agreement { commands, entries, healed_after })),
            Err(problem) => Ok(Err(problem)),
        }
    })
    .await
}

/// What the nodes do not agree on yet.
type Difference = String;

/// Whether all nodes report the same sizes, and all of it agreed.
async fn settled(nodes: &[Reader]) -> Result<(), Difference> {
    let mut all = Vec::new();
    for node in nodes {
        let status = node.status().await.map_err(|status| format!("{}: {status}", node.member))?;
        if status.fork_alarm {
            return Err(format!("{} has seen two roots of one size", node.member));
        }
        all.push((status.commands, status.agreed_commands, status.publications, status.agreed_publications));
    }
    let one = all.first().copied().unwrap_or_default();
    if one.0 == one.1 && one.2 == one.3 && all.iter().all(|other| *other == one) {
        return Ok(());
    }
    Err(format!("(commands, agreed, publications, agreed) are {all:?}"))
}

/// The verified exports of all nodes. If nodes have continued between two exports, this returns a difference, not an error.
async fn exported(
    nodes: &[Reader],
    federation: &Federation,
) -> Result<Result<(Vec<String>, usize), Difference>, Problem> {
    let genesis = Arc::new(federation.genesis.clone());
    let mut first: Option<(Vec<String>, VerifiedList)> = None;
    for node in nodes {
        let bytes = node.export().await?;
        let proven = ListExport::verify(&bytes, &genesis).map_err(|e| format!("the export of {}: {e}", node.member))?;
        let export: ListExport = canonical::from_slice(&bytes)?;
        let commands = export.commands.map(|c| c.envelopes).unwrap_or_default();
        let Some((others, one)) = &first else {
            first = Some((commands, proven));
            continue;
        };
        if others.len() != commands.len() || one.size != proven.size {
            return Ok(Err(format!("{} went on while others were asked", node.member)));
        }
        if *others != commands || one.root != proven.root || one.list != proven.list {
            return Err(format!("{} holds another list of the same length", node.member).into());
        }
    }
    let (commands, proven) = first.ok_or("no nodes")?;
    Ok(Ok((commands, proven.list.entries().len())))
}

impl Agreement {
    /// Checks that no acknowledged command is missing, and that there are no other commands except those of the nodes themselves.
    ///
    /// # Errors
    /// How many commands are missing, or a command that nobody sent.
    pub fn keeps(&self, journal: &Journal) -> Result<(), Problem> {
        let held: HashSet<&[u8]> = self.commands.iter().map(|envelope| envelope.as_bytes()).collect();
        let lost = journal.acknowledged.iter().filter(|envelope| !held.contains(envelope.as_slice())).count();
        if lost > 0 {
            return Err(format!("{lost} of {} acknowledged commands are lost", journal.acknowledged.len()).into());
        }
        let handed_in = |envelope: &[u8]| journal.acknowledged.contains(envelope) || journal.unknown.contains(envelope);
        match self.commands.iter().find(|e| !handed_in(e.as_bytes()) && !crate::commands::is_of_a_node(e)) {
            None => Ok(()),
            Some(invented) => Err(format!("nobody handed in {invented}").into()),
        }
    }
}
