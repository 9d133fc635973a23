//! `comity tasks tick`: ends tasks that were done outside comity.

use clap::Args;
use comity_client::answer::{Task, TaskFilter, Tasks};
use comity_core::counted;
use comity_core::messages::task::Tick;
use comity_offline::failure::Failure;
use serde::Serialize;

use super::read;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::typed;

/// The most tasks of one call.
const IDS_MAX: usize = 1_000;

#[derive(Debug, Clone, Args)]
pub(super) struct TickOptions {
    /// printouts_destroyed, applicant_told, measure_kept, authority_told, court_told, records_kept, left_paused,
    /// share_kept, not_erased, late_request_kept, recall_followed_up, no_reply_needed, change_noted, evidence_read,
    /// no_opinion, concern_considered, no_measure, links_kept or left_shared
    #[arg(value_name = "WHAT", value_parser = typed::word::<Tick>)]
    tick: Tick,
    /// The recalls, delisting requests, entries, changes of dossiers, records or parties that the tasks are about
    #[arg(value_name = "ID", required_unless_present = "all")]
    about: Vec<String>,
    /// All such tasks of yours, up to 1000
    #[arg(long, conflicts_with_all = ["about", "undo"])]
    all: bool,
    /// Take the ticks back, so that the tasks are open again
    #[arg(long)]
    undo: bool,
}

#[derive(Serialize)]
struct TickResult {
    tick: Tick,
    ids: Vec<String>,
    undone: bool,
}

/// The command that ticks a task off, or opens it again. `None` if it is not done outside comity.
pub(super) fn command(task: &Task) -> Option<String> {
    let tick = task.tick().filter(|_| task.count == 1)?;
    Some(format!("comity tasks tick {tick} {}{}", task.tick_id, if task.ticked_by.is_some() { " --undo" } else { "" }))
}

pub(super) async fn run(options: TickOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let (TickOptions { tick, about, all, undo }, node) = (options, session.node().await?);
    let list = format!("comity tasks --kind {}", tick.task_word());
    let mut ids: Vec<String> = about.iter().map(|id| id.trim().to_ascii_uppercase()).collect();
    let mut left = 0;
    if all {
        let filter = TaskFilter { kind: tick.task_word().to_owned(), ..TaskFilter::default() };
        let found = read::tasks(&node, &filter, usize::MAX).await?;
        if let Some(reason) = found.incomplete.first() {
            return Err(Failure::error(format!("tasks: not all are known: {}", reason.english)).next(list));
        }
        let open = found.tasks.len();
        ids.extend(found.tasks.into_iter().filter(|it| it.tick().is_some()).take(IDS_MAX).map(|it| it.tick_id));
        left = open - ids.len();
    }
    if !ids.is_empty() {
        let ticked = Tasks::tick(&node, tick, ids.clone(), undo).await;
        ticked.map_err(|error| CallContext::about("task", "comity tasks").refused(error).next(&list))?;
    }
    let view = TickResult { tick, ids, undone: undo };
    session.output.show(&view, |_| {
        let lines = view.ids.iter().map(|id| format!("{id}  {}", if undo { "open again" } else { tick.as_str() }));
        if view.ids.is_empty() { "nothing to tick off".to_owned() } else { lines.collect::<Vec<_>>().join("\n") }
    })?;
    if left > 0 {
        session.output.note(&format!("still open: {}\nnext:  {list}", counted(left, "task")));
    }
    Ok(())
}
