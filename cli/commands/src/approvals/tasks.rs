//! `comity tasks`: what waits for this person, each with the command to go on with.

mod read;
mod tick;

use clap::builder::PossibleValuesParser;
use clap::{Args, Subcommand};
use comity_client::answer::{Task, TaskFilter};
use comity_core::messages::task::{Remedy, TaskKind, Tick};
use comity_core::values::code::Code as _;
use comity_core::{MemberId, counted};
use comity_offline::failure::Failure;
use comity_offline::page::{Page, one_line};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::Serialize;

use crate::approvals::approve::summary;
use crate::connection::session::Session;
use crate::input::selection::Limit;
use crate::input::time_argument;

/// The arguments of `comity tasks`.
#[derive(Debug, Clone, Args)]
#[command(
    args_conflicts_with_subcommands = true,
    after_long_help = "Examples:\n  comity tasks\n  comity tasks --kind vote\n  comity tasks --ticked"
)]
pub(crate) struct TasksCommand {
    #[command(subcommand)]
    verb: Option<TaskVerb>,
    /// Only tasks of this kind, each item on its own
    #[arg(long, value_name = "KIND", value_parser = PossibleValuesParser::new(kinds()))]
    kind: Option<String>,
    /// Show what was ticked off, by whom and when, instead of the open tasks
    #[arg(long)]
    ticked: bool,
    #[command(flatten)]
    limit: Limit,
}

/// The verbs of `comity tasks`.
#[derive(Debug, Clone, Subcommand)]
enum TaskVerb {
    /// Tick off tasks that were done outside comity; your name and the time are stored and logged
    ///
    /// Each person ticks off their own printouts. The other ticks count for the whole ministry.
    #[command(after_long_help = "Examples:\n  comity tasks tick measure_kept CW-2026-0001\n  \
        comity tasks tick printouts_destroyed --all")]
    Tick(tick::TickOptions),
}

fn kinds() -> impl Iterator<Item = &'static str> {
    TaskKind::words().iter().map(String::as_str)
}

#[derive(Serialize)]
struct TasksView<'a> {
    tasks: Vec<TaskView<'a>>,
    /// Nothing waits only if this is empty, too.
    incomplete: Vec<IncompleteView<'a>>,
}

#[derive(Serialize)]
struct TaskView<'a> {
    #[serde(flatten)]
    task: &'a Task,
    command: String,
    /// The command that ticks it off, or opens it again.
    tick_command: Option<String>,
}

#[derive(Serialize)]
struct IncompleteView<'a> {
    reason: &'static str,
    message: &'a str,
}

pub(crate) async fn run(command: TasksCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    if let Some(TaskVerb::Tick(options)) = command.verb {
        return tick::run(options, session).await;
    }
    let node = session.node().await?;
    let kind = command.kind.unwrap_or_default();
    let filter = TaskFilter { kind, ticked: command.ticked, wait: true, ..TaskFilter::default() };
    let found = read::tasks(&node, &filter, command.limit.rows(session.output.format())).await?;
    let options = session.output.repeated_options();
    let tasks = found.tasks.iter().map(|task| TaskView {
        command: options.in_command(&next_command(task)),
        tick_command: tick::command(task).map(|command| options.in_command(&command)),
        task,
    });
    let incomplete = found
        .incomplete
        .iter()
        .map(|it| IncompleteView { reason: it.code.map_or("UNKNOWN", |code| code.code()), message: &it.english });
    let view = TasksView { tasks: tasks.collect(), incomplete: incomplete.collect() };
    session.output.show(&view, |style| {
        let mut page = Page::new(style);
        view.tasks.iter().for_each(|task| describe(&mut page, task));
        if !view.incomplete.is_empty() {
            page.heading("you may have tasks that are not shown");
            page.fields("because", view.incomplete.iter().map(|it| it.message));
        } else if view.tasks.is_empty() {
            page.line(if filter.kind.is_empty() && !filter.ticked { "no tasks" } else { "no such tasks" });
        }
        page.finish()
    })?;
    if !found.next_page_token.is_empty() {
        session.output.note("there are more: ask for them with --limit");
    }
    Ok(())
}

fn describe(page: &mut Page, TaskView { task, command, tick_command }: &TaskView) {
    page.heading(&one_line(&task.kind.english));
    let is_many = task.count > 1;
    let names = format!("{}{}", task.names.join("; "), if task.has_more_names() { "; ..." } else { "" });
    let about = if is_many { counted(task.count, "item") } else { task.about.clone() };
    let what = task.approval.as_ref().map_or(names, |approval| summary::of(approval));
    page.field("about", if what.is_empty() { about } else { format!("{about}: {}", one_line(&what)) });
    page.field("marking", &task.banner);
    if let Some(deadline) = task.deadline(&TimeZone::system()) {
        let due = task.due_day.map_or_else(|| time_argument::minute(Some(deadline)), |day| day.to_string());
        let overdue = if deadline <= Timestamp::now() { ", overdue" } else { "" };
        page.field(if is_many { "first due" } else { "due" }, format!("{due}{overdue}"));
    }
    if let Some(by) = &task.ticked_by {
        page.field("ticked off", format!("by {}, {}", by.name(), time_argument::minute(task.tick_time)));
    }
    if let Some(TaskKind::GiveOpinion { note: Some(note), .. }) = &task.kind.code {
        page.command("covering note", &format!("comity opinion show {note}"));
    }
    page.command("next", command);
    let label = match task.tick() {
        _ if task.ticked_by.is_some() => "to reopen",
        Some(Tick::MeasureKept | Tick::ShareKept | Tick::NotErased | Tick::LateRequestKept) => "to keep it",
        Some(Tick::RecordsKept | Tick::LinksKept) => "to leave them",
        Some(Tick::NoOpinion | Tick::NoMeasure) => "for none",
        Some(Tick::LeftPaused | Tick::NoReplyNeeded | Tick::LeftShared) => "to leave it",
        _ => "once done",
    };
    page.command(label, tick_command.as_deref().unwrap_or_default());
}

/// A command that shows what a task is about, and what can be done. None of them decides anything.
fn next_command(task: &Task) -> String {
    let each = format!("comity tasks --kind {}", task.word);
    let Some(kind) = &task.kind.code else { return "comity node status".to_owned() };
    match kind {
        TaskKind::UnblockMessages { .. } | TaskKind::RenewPolicy { .. } => "comity policy list".to_owned(),
        TaskKind::TellAuthority { .. } => "comity dossier list".to_owned(),
        TaskKind::NumberLinks { .. } => "comity proposal complete --number-links".to_owned(),
        _ if task.count > 1 => each,
        TaskKind::UndoLateRequest { remedy: Remedy::WithdrawBallot, ballot: Some(ballot), .. } => {
            format!("comity ballot withdraw {ballot}")
        }
        TaskKind::UndoLateRequest { ballot: Some(ballot), .. } => format!("comity ballot show {ballot}"),
        TaskKind::Approve | TaskKind::ContinueSet | TaskKind::WithdrawRequest | TaskKind::UndoLateRequest { .. } => {
            format!("comity approve show {}", task.about)
        }
        TaskKind::EndMeasure { entry, .. }
        | TaskKind::MeasureExpires { entry, .. }
        | TaskKind::ReviewEntry { entry }
        | TaskKind::AttachMeasure { entry }
        | TaskKind::RemoveAnnulledName { entry } => {
            format!("comity list show {entry}")
        }
        TaskKind::EraseEarlierTexts { entry } => format!("comity list erase-texts {entry} --statement TEXT"),
        TaskKind::RecallAnnulled { record, .. } => format!("comity {} show {record}", record.kind()),
        TaskKind::TellCourt { record, is_recalled: true, .. } => format!("comity recall list --name {record}"),
        TaskKind::TellCourt { .. } => "comity tasks --kind tell_court".to_owned(),
        TaskKind::DecideHeldRecords { party, .. } => format!("comity recall held --party {party}"),
        TaskKind::DecidePausedShare { record, .. } | TaskKind::DecideLostShare { record, .. } => {
            crate::records::show_command(*record)
        }
        TaskKind::FinishErasure { record, .. } => format!("comity personal-data erase {record} --dry-run"),
        TaskKind::FollowUpRecall { record, .. } => format!("comity recall status {record}"),
        TaskKind::TakeBackAgain { record, parties } | TaskKind::TakeBackDelisted { record, parties, .. } => {
            let party = parties.first().map_or("PARTY", MemberId::as_str);
            format!("comity recall take-back {record} --from {party}")
        }
        TaskKind::DestroyPrintouts { recall, .. } => format!("comity recall list --name {recall}"),
        TaskKind::Vote { ballot, .. }
        | TaskKind::SilenceRuns { ballot, .. }
        | TaskKind::OwnHoldEnds { ballot, .. }
        | TaskKind::HoldOnProposal { ballot, .. }
        | TaskKind::Acknowledge { ballot, .. } => format!("comity ballot show {ballot}"),
        TaskKind::AnswerDelisting { request, .. }
        | TaskKind::TellApplicant { request, .. }
        | TaskKind::TellDelisted { request, .. }
        | TaskKind::DelistingNotSent { request, .. } => {
            format!("comity delisting list --name {request}")
        }
        // Both kinds of request are stored as opinions, and this is the one command that shares those.
        TaskKind::SendDelisting { request, to, .. } => format!("comity inquiry share {request} --with {to}"),
        TaskKind::AnswerInquiry { inquiry, .. } => format!("comity inquiry show {inquiry}"),
        TaskKind::AnswerRelease { request, .. } => format!("comity release list --name {request}"),
        TaskKind::AnswerQuestion { proposal, .. } | TaskKind::ConsiderConcern { proposal, .. } => {
            format!("comity opinion list --on {proposal}")
        }
        TaskKind::NoteChange { ballot, .. } => format!("comity ballot show {ballot}"),
        TaskKind::ReadEvidence { record } => format!("comity evidence show {record}"),
        TaskKind::ImportList { .. } => "comity import lists".to_owned(),
        TaskKind::DecideMatch { .. } => "comity match review".to_owned(),
        TaskKind::CloseGap { .. } => format!("comity gaps --gap {}", task.about),
        TaskKind::FinishDraft { proposal, .. } | TaskKind::GiveOpinion { proposal, .. } => {
            format!("comity proposal show {proposal}")
        }
        TaskKind::ExtendGroupPolicy { .. } => "comity policy group list".to_owned(),
        TaskKind::DecidePinning { .. } => {
            "comity policy pins --document > pins.yaml, edit it, then  comity policy pins --apply pins.yaml".to_owned()
        }
        TaskKind::ConfirmPins { .. } => "comity audit log --record pins;  comity policy pins --confirm".to_owned(),
        TaskKind::ReviewQuarter { quarter } => format!("comity audit report --until '{quarter}' -O FILE"),
        TaskKind::ReportKey { .. } => "comity pki show YOUR-CERTIFICATE".to_owned(),
        TaskKind::RenewCertificate { .. } => "comity node status".to_owned(),
    }
}
