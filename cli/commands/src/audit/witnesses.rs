//! `comity audit witnesses` and `comity audit conflicts`: who cosigns the access log, how far, and what others' logs contradict.

use comity_client::answer::{ConflictKind, NodeStatus, Witness, WitnessConflict, WitnessedLog};
use comity_core::{MemberId, SpiffeId, counted};
use comity_offline::failure::Failure;
use comity_offline::page::{Page, Style, table};
use serde::Serialize;

use crate::connection::refusal::CallContext;
use crate::connection::session::Session;
use crate::input::time_argument::span;

pub(crate) async fn run(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("access log", "comity node status");
    let view = WitnessesView::from(NodeStatus::get(&node).await.map_err(|error| asked.refused(error))?);
    session.output.show(&view, |style| page(style, &view))?;
    if view.conflicts > 0 {
        session.output.note(&format!(
            "countersigned checkpoints are contradicted by {} of another member's log: comity audit conflicts",
            counted(view.conflicts, "checkpoint")
        ));
    }
    Ok(())
}

fn page(style: &Style, view: &WitnessesView) -> String {
    let mut page = Page::new(style);
    page.heading(&format!("The access log of {}", view.member));
    page.field("log entries", view.leaves.to_string());
    if view.incarnation > 1 {
        page.field("log number", format!("{}: it was restored", view.incarnation));
    }
    if let Some(person) = &view.unconfirmed_by {
        page.field("UNCONFIRMED", format!("the node serves on the authority of {person}"));
    }
    page.field(
        "countersigned",
        format!(
            "{}, by at least {} of {}",
            counted(view.witnessed, "log entry"),
            view.needed,
            counted(view.witnesses.len(), "member")
        ),
    );
    page.field(
        "offered",
        format!("every {} s while it grows; counts of routine calls alone within an hour", view.interval_seconds),
    );
    let mut text = page.finish();
    if !view.witnesses.is_empty() {
        let rows = view.witnesses.iter().map(|witness| {
            let size = witness.size.map_or_else(|| "never".to_owned(), |size| size.to_string());
            let behind = witness.size.map_or(view.leaves, |size| view.leaves.saturating_sub(size));
            let problem = witness.problem.as_ref().map_or("-", |problem| problem.english.as_str()).to_owned();
            vec![witness.member.to_string(), size, behind.to_string(), ago(witness.cosigned_seconds), problem]
        });
        text.push('\n');
        text.push_str(&table(
            style,
            &["MEMBER", "COUNTERSIGNED UP TO", "BEHIND BY", "WHEN", "PROBLEM"],
            rows.collect(),
        ));
        text.push('\n');
    }
    if !view.others.is_empty() {
        let mut page = Page::new(style);
        page.heading("Logs of others that this node countersigns");
        text.push('\n');
        text.push_str(&page.finish());
        let rows = view.others.iter().map(|log| {
            vec![
                log.member.to_string(),
                log.incarnation.to_string(),
                log.size.to_string(),
                ago(Some(log.cosigned_seconds).filter(|seconds| *seconds >= 0)),
            ]
        });
        text.push_str(&table(style, &["MEMBER", "LOG NUMBER", "COUNTERSIGNED UP TO", "WHEN"], rows.collect()));
    }
    text
}

fn ago(seconds: Option<i64>) -> String {
    seconds.map_or_else(|| "not since the start".to_owned(), |seconds| format!("{} ago", span(seconds)))
}

pub(crate) async fn conflicts(session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let asked = CallContext::about("access log", "comity node status");
    let view = ConflictsView { conflicts: WitnessConflict::all(&node).await.map_err(|error| asked.refused(error))? };
    session.output.show(&view, |style| {
        let rows = view.conflicts.iter().map(|conflict| {
            let words = match conflict.kind {
                ConflictKind::OtherRoot => "same size, different root",
                ConflictKind::Inconsistent => "not consistent with the countersigned checkpoint",
                ConflictKind::UndeclaredLoss => "restored, and the declared loss leaves out countersigned log entries",
                ConflictKind::Unknown => "a conflict that this version does not know",
            };
            let size = |size: Option<u64>| size.map_or_else(|| "unreadable".to_owned(), |size| size.to_string());
            vec![
                conflict.time.map(|time| time.to_string()).unwrap_or_default(),
                conflict.member.to_string(),
                size(conflict.known_size),
                size(conflict.offered_size),
                words.to_owned(),
            ]
        });
        table(style, &["TIME", "MEMBER", "COUNTERSIGNED", "OFFERED", "WHAT IS WRONG"], rows.collect())
    })?;
    if view.conflicts.is_empty() {
        session.output.note("no conflicts: all checkpoints are consistent");
    } else {
        session.output.note(
            "-o json has both checkpoints of each conflict, signed with the log's own key: anybody can verify them",
        );
    }
    Ok(())
}

#[derive(Debug, Clone, Serialize)]
struct WitnessesView {
    member: MemberId,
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
    #[serde(serialize_with = "comity_client::wire::or_empty")]
    unconfirmed_by: Option<SpiffeId>,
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
