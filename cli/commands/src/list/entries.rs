//! `comity list show` and `comity list list`: entries as this node has them.

use comity_client::Node;
use comity_client::answer::{Entry, EntryFilter, EntryStatus};
use comity_client::wire::text_or_empty;
use comity_core::list::{EntryId, Ground};
use comity_core::subjects::subject::SubjectKind;
use comity_core::{MemberId, counted};
use comity_offline::failure::Failure;
use comity_offline::member_codes::{in_cell, joined};
use comity_offline::page::{Page, Style, table};
use serde::Serialize;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument;
use crate::list::measure::lines::measure_lines;
use crate::records::{documents, links};

/// For a status or a ground of a newer node.
const UNKNOWN: &str = "unknown to this version";

/// An entry, with its text.
pub(crate) async fn get(node: &Node, id: &EntryId) -> Result<Entry, Failure> {
    let asked = CallContext::about(format!("entry {id}"), "comity list list --all");
    Entry::get(node, id).await.map_err(|s| asked.refused(s))
}

pub(super) async fn show(session: &mut Session<'_>, id: &EntryId) -> Result<(), Failure> {
    let node = session.node().await?;
    let view = get(&node, id).await?;
    session.output.show(&view, |style| page(style, &view))?;
    if view.ties.is_empty() {
        links::show_ends(session, &node, &view.public_part).await?;
    }
    for annulled in &view.names_annulled {
        session.output.note(&format!(
            "warning: its text still names the subject of the annulled entry {annulled}: {} should amend it, or review it if somebody else is meant",
            view.proposer
        ));
    }
    if !view.agreed {
        session.output.note(
            "this entry is adopted, and not yet confirmed for publication: too few members have countersigned it",
        );
    }
    for measure in view.measures_of(node.member()).filter(|_| view.status == EntryStatus::Delisted) {
        session
            .output
            .note(&format!("the delisting has not ended your measure {}: once it is lifted, record that", measure.id));
        session.output.note(&format!("next:  comity measure end {id} --id {} --ended DATE", measure.id));
    }
    if let Some(into) = &view.merged_into {
        session.output.note(&format!("next:  comity list show {into}"));
    }
    Ok(())
}

fn page(style: &Style, view: &Entry) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("{}  {}", view.id, view.subject));
    page.field("status", status(view, &time_argument::by_list(view.end_time)));
    page.field("confirmed", if view.agreed { "yes" } else { "not yet" });
    page.field("proposed by", view.proposer.as_str());
    page.field("consents", consents(view, |members| joined(members, ", ")));
    page.field("silent", super::publication::silent(&joined(&view.silent, ", ")));
    page.field("absent", joined(&view.absent, ", "));
    page.field("listed", time_argument::by_list(view.list_time));
    if view.is_listed() {
        page.field("review due", review(view));
    }
    page.field("proposal", view.proposal.to_string());
    page.field("ballot", view.ballot.to_string());
    page.field("decision no.", view.public_leaf.to_string());
    page.field("history", view.history.iter().map(ToString::to_string).collect::<Vec<_>>().join(", "));
    if view.is_listed() || !view.measures.is_empty() {
        page.heading("Measures");
    }
    if view.is_listed() && view.measures_in_force == 0 {
        page.prose("No measure is in force.");
    }
    for line in view.measures.iter().flat_map(measure_lines) {
        page.line(&format!("  {line}"));
    }
    if view.public_part.is_none() {
        page.heading("Text");
        page.prose(match view.ground {
            Some(ground) if !ground.annuls() => "The text was erased by a motion, or has not arrived.",
            _ => "The text was erased, because the listing was annulled.",
        });
        return page.finish();
    }
    match view.unchecked_text() {
        Some(text) => documents::whole_text(&mut page, &text),
        None => documents::unknown(&mut page, "Public part", view.public_part.as_ref()),
    }
    if !view.ties.is_empty() {
        page.heading("Network (a link by itself lists nobody)");
        view.ties.iter().for_each(|tie| page.prose(&links::tie(tie)));
    }
    page.finish()
}

/// The members that voted for it, or "by silence".
fn consents(view: &Entry, named: fn(&[MemberId]) -> String) -> String {
    if view.consents.is_empty() { "by silence".into() } else { named(&view.consents) }
}

/// An entry's status in words.
fn status(view: &Entry, ended: &str) -> String {
    match view.status {
        EntryStatus::Listed if view.measures_in_force == 0 => "listed; no measure is in force".into(),
        EntryStatus::Listed => format!("listed; {} in force", counted(view.measures_in_force, "measure")),
        EntryStatus::Delisted => {
            let annulled = |at| format!("; annulled on {}: {}", time_argument::by_list(Some(at)), ground(view.ground));
            let later = view.annul_time.map(annulled).unwrap_or_default();
            format!("delisted on {ended}: {}{later}", ground(view.ground_at_end()))
        }
        EntryStatus::Merged => format!("merged on {ended} into {}", text_or_empty(view.merged_into.as_ref())),
        EntryStatus::Unknown => UNKNOWN.into(),
    }
}

fn ground(ground: Option<Ground>) -> String {
    ground.map_or_else(|| UNKNOWN.to_owned(), |ground| ground.as_str().replace('_', " "))
}

/// When the next review is due, with a note if it is overdue.
fn review(entry: &Entry) -> String {
    let text = time_argument::by_list(entry.review_due_time);
    let is_over = entry.review_due_time.is_some_and(|due| due.as_second() < jiff::Timestamp::now().as_second());
    if is_over { format!("{text} (overdue: comity list review {})", entry.id) } else { text }
}

/// The status of an entry.
#[derive(Debug, Clone, Copy, clap::ValueEnum)]
pub(crate) enum StatusFilter {
    /// On the list
    Listed,
    /// Delisted by a ballot
    Delisted,
    /// Merged into another entry for the same subject
    Merged,
}

impl StatusFilter {
    pub(super) fn status(self) -> EntryStatus {
        match self {
            Self::Listed => EntryStatus::Listed,
            Self::Delisted => EntryStatus::Delisted,
            Self::Merged => EntryStatus::Merged,
        }
    }
}

pub(super) async fn list(
    session: &mut Session<'_>,
    filter: &EntryFilter,
    to_amend: bool,
    limit: usize,
) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("entries", "comity list status");
    let found = if to_amend {
        Entry::to_amend(&node).await.map(|all| (all, false))
    } else {
        Entry::list(&node, filter, limit).await
    };
    let (entries, more) = found.map_err(|error| asked.refused(error))?;
    let view = EntriesView { entries };
    session.output.show(&view, |style| {
        let rows = view.entries.iter().map(|e| {
            let agreed = if e.agreed { "yes" } else { "not yet" }.to_owned();
            let status = match e.status {
                EntryStatus::Listed => "listed".to_owned(),
                EntryStatus::Delisted => format!("delisted: {}", ground(e.ground)),
                EntryStatus::Merged => format!("merged into {}", text_or_empty(e.merged_into.as_ref())),
                EntryStatus::Unknown => UNKNOWN.to_owned(),
            };
            vec![
                e.subject.clone(),
                e.id.to_string(),
                status,
                agreed,
                e.subject_kind.map_or("", SubjectKind::as_str).to_owned(),
                e.proposer.to_string(),
                consents(e, in_cell),
                e.measures_in_force.to_string(),
                time_argument::day_of(&time_argument::minute(e.list_time)),
            ]
        });
        let headings =
            ["SUBJECT", "ENTRY", "STATUS", "CONFIRMED", "KIND", "PROPOSER", "CONSENTS", "MEASURES", "LISTED"];
        table(style, &headings, rows.collect())
    })?;
    if more {
        session.output.note(&format!("there are more than {limit}: ask for more with --limit"));
    }
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct EntriesView {
    entries: Vec<Entry>,
}
