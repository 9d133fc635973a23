//! `comity import diff`: the changes between two snapshots of an official list.

use clap::Args;
use comity_client::Node;
use comity_client::answer::{ChangedRecord, ListChanges, NamedRecord, Snapshot};
use comity_core::list::EntryId;
use comity_core::subjects::subject::Slug;
use comity_offline::exit::Exit;
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style};
use jiff::civil::Date;
use serde::Serialize;

use super::lists::snapshots;
use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::selection::{LeftOut, Limit};

/// The options of `comity import diff`.
#[derive(Debug, Clone, Args)]
pub(crate) struct DiffOptions {
    /// The list
    list: Slug,
    /// Compare from the list as it was on this day [default: the snapshot before that of --to]
    #[arg(long, value_name = "DATE")]
    from: Option<Date>,
    /// Compare to the list as it was on this day [default: the newest snapshot]
    #[arg(long, value_name = "DATE")]
    to: Option<Date>,
    /// Show only the records of subjects that are on the agreed list
    #[arg(long)]
    listed: bool,
    /// Exit with code 9 if the snapshots differ
    #[arg(long)]
    exit_code: bool,
    #[command(flatten)]
    limit: Limit,
}

pub(super) async fn run(options: DiffOptions, session: &mut Session<'_>) -> Result<(), Failure> {
    let DiffOptions { list, from, to, listed, exit_code, limit } = options;
    let node = if listed { session.node_for_long().await? } else { session.node().await? };
    let all = snapshots(&node, Some(&list)).await?;
    let Some(newest) = all.first() else {
        let message = format!("{list}: no such list was imported");
        return Err(Failure::new(Exit::NotFound, message).next("comity import lists"));
    };
    let on = |day: Date| all.iter().find(|snapshot| snapshot.day().is_some_and(|of| of <= day));
    let to = match to {
        None => newest,
        Some(day) => on(day).ok_or_else(|| {
            Failure::new(Exit::NotFound, format!("{list}: no snapshot is of {day} or before"))
                .next(format!("comity import lists --of {list}"))
        })?,
    };
    let from = match from {
        None => all.iter().find(|snapshot| snapshot.number < to.number),
        Some(day) => on(day).filter(|snapshot| snapshot.number <= to.number),
    };
    let ListChanges { added, changed, removed } =
        changes(&node, &list, (from.map_or(0, |from| from.number), to.number), listed).await?;
    let mut view = DiffView { list: list.to_string(), from: from.cloned(), to: to.clone(), added, changed, removed };
    let format = session.output.format();
    let left_out = limit.cut(&mut view.added, format).0
        + limit.cut(&mut view.changed, format).0
        + limit.cut(&mut view.removed, format).0;
    session.output.show(&view, |style| page(style, &view, listed))?;
    LeftOut(left_out).tell(session.output);
    if exit_code && !view.is_empty() {
        return Err(Failure::new(Exit::Different, format!("{list}: the two snapshots differ")).next("comity gaps"));
    }
    Ok(())
}

async fn changes(node: &Node, list: &Slug, between: (u64, u64), listed: bool) -> Result<ListChanges, Failure> {
    let asked = CallContext::about(format!("list {list}"), format!("comity import lists --of {list}"));
    ListChanges::get(node, list, between, listed).await.map_err(|error| asked.refused(error))?.ok_or_else(|| {
        Failure::error(format!("{list}: the connection to the node was lost"))
            .next(format!("comity import diff {list}"))
    })
}

fn page(style: &Style, view: &DiffView, listed: bool) -> String {
    let mut page = Page::new(style);
    let day = |snapshot: &Snapshot| match snapshot.published {
        None => format!("snapshot {}", snapshot.number),
        Some(published) => format!("{published} (snapshot {})", snapshot.number),
    };
    let from = view.from.as_ref().map_or_else(|| "nothing".to_owned(), day);
    page.heading(&format!("{}: {from} to {}", view.list, day(&view.to)));
    if view.is_empty() {
        page.prose(if listed { "No change concerns an entry." } else { "The list is the same." });
    }
    let named = |id: &str, subject: &str, entry: Option<&EntryId>| {
        format!("{}:{id}  {subject}{}", view.list, entry.map(|entry| format!("  {entry}")).unwrap_or_default())
    };
    let line = |it: &NamedRecord| named(&it.record, &it.subject, it.entry.as_ref());
    page.fields("added", view.added.iter().map(line));
    for changed in &view.changed {
        page.field("changed", named(&changed.record, &changed.subject, changed.entry.as_ref()));
        page.fields("", &changed.fields);
    }
    page.fields("removed", view.removed.iter().map(line));
    page.finish()
}

/// What differs, as `-o json` writes it.
#[derive(Debug, Clone, Serialize)]
struct DiffView {
    list: String,
    from: Option<Snapshot>,
    to: Snapshot,
    added: Vec<NamedRecord>,
    changed: Vec<ChangedRecord>,
    removed: Vec<NamedRecord>,
}

impl DiffView {
    fn is_empty(&self) -> bool {
        self.added.is_empty() && self.changed.is_empty() && self.removed.is_empty()
    }
}
