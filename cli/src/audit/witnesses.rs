//! `comity audit witnesses` and `comity audit conflicts`: who cosigns the access log, how far, and what others' logs contradict.

use comity_client::answer::{NodeStatus, Witness, WitnessConflict, WitnessedLog};
use comity_core::counted;
use comity_proto::v1;
use serde::Serialize;

use crate::failure::Failure;
use crate::page::{Page, Style, table};
use crate::refusal::Asked;
use crate::session::Session;
use crate::when::span;

pub(crate) async fn run(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = Asked::about("access log", "comity node status");
    let view = WitnessesView::from(NodeStatus::get(&node).await.map_err(|s| asked.refused(s))?);
    session.output.show(&view, |style| page(style, &view))?;
    if view.conflicts > 0 {
        session.output.note(&format!(
            "what was cosigned is contradicted by {} of another's log: comity audit conflicts",
            counted(view.conflicts, "head")
        ));
    }
    Ok(())
}

fn page(style: &Style, view: &WitnessesView) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("The access log of {}", view.member));
    page.field("leaves", view.leaves.to_string());
    if view.incarnation > 1 {
        page.field("incarnation", format!("{}: it was restored", view.incarnation));
    }
    if !view.unconfirmed_by.is_empty() {
        page.field("UNCONFIRMED", format!("the node serves on the word of {}", view.unconfirmed_by));
    }
    page.field(
        "witnessed",
        format!(
            "{}, by at least {} of {}",
            counted(view.witnessed, "leaf"),
            view.needed,
            counted(view.witnesses.len(), "member")
        ),
    );
    page.field("offered", format!("every {} s while it grows", view.interval_seconds));
    let mut text = page.finish();
    if !view.witnesses.is_empty() {
        let rows = view.witnesses.iter().map(|witness| {
            let size = witness.size.map_or_else(|| "never".to_owned(), |size| size.to_string());
            let behind = witness.size.map_or(view.leaves, |size| view.leaves.saturating_sub(size));
            let problem = if witness.problem.is_empty() { "-".to_owned() } else { witness.problem.clone() };
            vec![witness.member.clone(), size, behind.to_string(), ago(witness.cosigned_seconds), problem]
        });
        text.push('\n');
        text.push_str(&table(style, &["MEMBER", "COSIGNED UP TO", "BEHIND BY", "WHEN", "PROBLEM"], rows.collect()));
        text.push('\n');
    }
    if !view.others.is_empty() {
        let mut page = Page::new(style);
        page.heading("Logs of others that this node cosigns");
        text.push('\n');
        text.push_str(&page.finish());
        let rows = view.others.iter().map(|log| {
            vec![log.member.clone(), log.incarnation.to_string(), log.size.to_string(), ago(log.cosigned_seconds)]
        });
        text.push_str(&table(style, &["MEMBER", "INCARNATION", "COSIGNED UP TO", "WHEN"], rows.collect()));
    }
    text
}

fn ago(seconds: i64) -> String {
    if seconds < 0 { "not since the start".to_owned() } else { format!("{} ago", span(seconds)) }
}

pub(crate) async fn conflicts(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = Asked::about("access log", "comity node status");
    let answer = node.audit().list_witness_conflicts(v1::ListWitnessConflictsRequest::default()).await;
    let answer = answer.map_err(|s| asked.refused(s))?.into_inner();
    let view = ConflictsView { conflicts: answer.conflicts.into_iter().map(WitnessConflict::from).collect() };
    session.output.show(&view, |style| {
        let rows = view.conflicts.iter().map(|conflict| {
            let words = match conflict.why.as_str() {
                "other_root" => "another history of the same length",
                "not_continued" => "does not continue what was cosigned",
                "not_declared" => "restored, and the declared loss leaves out what was cosigned",
                other => other,
            };
            let size = |size: Option<u64>| size.map_or_else(|| "unreadable".to_owned(), |size| size.to_string());
            vec![
                conflict.time.map(|time| time.to_string()).unwrap_or_default(),
                conflict.member.clone(),
                size(conflict.known_size),
                size(conflict.offered_size),
                words.to_owned(),
            ]
        });
        table(style, &["TIME", "MEMBER", "COSIGNED", "OFFERED", "WHAT IS WRONG"], rows.collect())
    })?;
    if view.conflicts.is_empty() {
        session.output.note("none: every head that was offered continued what was cosigned");
    } else {
        session
            .output
            .note("both heads of each, as the log's own key signed them, are in -o json: they prove it to anybody");
    }
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct WitnessesView {
    member: String,
    leaves: u64,
    incarnation: u64,
    /// The number of leaves of the newest checkpoint that enough members cosigned.
    witnessed: u64,
    needed: u32,
    interval_seconds: u32,
    witnesses: Vec<Witness>,
    others: Vec<WitnessedLog>,
    conflicts: u64,
    /// Who started the node before enough members had confirmed its log.
    unconfirmed_by: String,
}

impl From<NodeStatus> for WitnessesView {
    fn from(status: NodeStatus) -> Self {
        Self {
            others: status.witnessed,
            member: status.member,
            leaves: status.access_log_size,
            incarnation: status.access_log_incarnation,
            witnessed: status.access_log_witnessed,
            needed: status.witnesses_needed,
            interval_seconds: status.checkpoint_interval_seconds,
            witnesses: status.witnesses,
            conflicts: status.witness_conflicts,
            unconfirmed_by: status.unconfirmed_by,
        }
    }
}

#[derive(Debug, Clone, Serialize)]
struct ConflictsView {
    conflicts: Vec<WitnessConflict>,
}
