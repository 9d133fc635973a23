//! `comity import lists`: the imported lists and their dates.

use comity_client::Node;
use comity_client::answer::Snapshot;
use comity_core::subjects::subject::Slug;
use comity_offline::failure::Failure;
use comity_offline::page::table;
use serde::Serialize;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::connection::wire;
use crate::input::selection::Limit;
use crate::input::time_argument;

pub(super) async fn run(of: Option<Slug>, limit: Limit, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let mut found = snapshots(&node, of.as_ref()).await?;
    let left_out = limit.cut(&mut found, session.output.format());
    let view = SnapshotsView { snapshots: found };
    session.output.show(&view, |style| {
        let rows = view.snapshots.iter().map(|s| {
            let counts = [s.number, s.records, s.added, s.changed, s.removed].map(|count| count.to_string());
            let day = s.published.map_or_else(|| "-".to_owned(), |day| day.to_string());
            let kept = if s.programmes.is_empty() { "all".to_owned() } else { s.programmes.join(", ") };
            let by = wire::short_id(&s.author.to_string());
            [vec![s.list.to_string(), day], counts.to_vec(), vec![kept, time_argument::minute(s.time), by]].concat()
        });
        let headings =
            ["LIST", "OF", "SNAPSHOT", "RECORDS", "ADDED", "CHANGED", "REMOVED", "PROGRAMMES", "IMPORTED", "BY"];
        table(style, &headings, rows.collect())
    })?;
    left_out.tell(session.output);
    for snapshot in view.snapshots.iter().filter(|snapshot| snapshot.is_retired()) {
        session.output.note(&format!("{} is retired: it asks for no measure, and keeps none alive", snapshot.list));
    }
    warn_of_stale(&view.snapshots, session);
    if view.snapshots.is_empty() {
        session.output.note(&match of {
            Some(list) => format!("{list}: no such list was imported\nnext:  comity import lists"),
            None => "nothing was imported yet\nnext:  comity import --help".to_owned(),
        });
    }
    Ok(())
}

/// Names the lists whose import is overdue.
pub(crate) fn warn_of_stale(newest: &[Snapshot], session: &mut Session<'_>) {
    for Snapshot { list, status, .. } in newest.iter().filter(|snapshot| snapshot.is_stale()) {
        let last = time_argument::minute(status.as_ref().and_then(|status| status.imported));
        session.output.note(&format!(
            "warning: {list} was last imported {last}: import its newest file, or if it has closed  \
             comity import retire {list}"
        ));
    }
}

/// All snapshots of one list, newest first, or else the newest one of each list.
pub(crate) async fn snapshots(node: &Node, of: Option<&Slug>) -> Result<Vec<Snapshot>, Failure> {
    let found = match of {
        Some(list) => Snapshot::all_of(node, list).await,
        None => Snapshot::newest(node).await,
    };
    found.map_err(|error| CallContext::about("imported lists", "comity node status").refused(error))
}

#[derive(Debug, Clone, Serialize)]
struct SnapshotsView {
    snapshots: Vec<Snapshot>,
}
