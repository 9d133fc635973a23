//! `comity tasks`: what waits for this person, each with the command to go on with.

use clap::Args;
use clap::builder::PossibleValuesParser;
use comity_client::answer::{Task, TaskFilter, Tasks};
use comity_core::code::Code as _;
use comity_core::counted;
use comity_core::task::TaskKind;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use serde::Serialize;

use crate::failure::Failure;
use crate::page::{Page, one_line};
use crate::refusal::Asked;
use crate::selection::Limit;
use crate::session::Session;
use crate::when;

/// The arguments of `comity tasks`.
#[derive(Debug, Clone, Args)]
#[command(after_long_help = "Examples:\n  comity tasks\n  comity tasks --kind vote")]
pub(crate) struct TasksCommand {
    /// Only tasks of this kind, each item on its own
    #[arg(long, value_name = "KIND", value_parser = PossibleValuesParser::new(kinds()))]
    kind: Option<String>,
    #[command(flatten)]
    limit: Limit,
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
}

#[derive(Serialize)]
struct IncompleteView<'a> {
    reason: &'static str,
    message: &'a str,
}

pub(crate) async fn run(command: TasksCommand, session: &mut Session<'_>) -> Result<(), Failure> {
    let node = session.node().await?;
    let filter = TaskFilter { kind: command.kind.unwrap_or_default(), wait: true, ..TaskFilter::default() };
    let found = Tasks::list(&node, &filter, command.limit.rows(session.output.format()), "").await;
    let found =
        found.map_err(|error| Asked::about("tasks", "comity node status").refused(error))?.ok_or_else(|| {
            Failure::error("tasks: this member's node is older than 0.5.0, and does not list them")
                .next("upgrade the node; until then see  comity approve list  and  comity ballot list --open")
        })?;
    let options = session.output.repeated_options();
    let tasks = found.tasks.iter().map(|task| TaskView { command: options.in_command(&next_command(task)), task });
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
            page.line(if filter.kind.is_empty() { "no tasks" } else { "no tasks of this kind" });
        }
        page.finish()
    })?;
    if !found.next_page_token.is_empty() {
        session.output.note("there are more: ask for them with --limit");
    }
    Ok(())
}

fn describe(page: &mut Page, TaskView { task, command }: &TaskView) {
    page.heading(&one_line(&task.kind.english));
    let is_many = task.count > 1;
    let names = format!("{}{}", task.names.join("; "), if task.has_more_names() { "; ..." } else { "" });
    let about = if is_many { counted(task.count, "item") } else { task.about.clone() };
    let what = task.approval.as_ref().map_or(&names, |approval| &approval.summary);
    page.field("about", if what.is_empty() { about } else { format!("{about}: {}", one_line(what)) });
    page.field("marking", &task.banner);
    if let Some(deadline) = task.deadline(&TimeZone::system()) {
        let due = task.due_day.map_or_else(|| when::minute(Some(deadline)), |day| day.to_string());
        let overdue = if deadline <= Timestamp::now() { ", overdue" } else { "" };
        page.field(if is_many { "first due" } else { "due" }, format!("{due}{overdue}"));
    }
    page.command("next", command);
}

/// A command that shows what a task is about, and what can be done. None of them decides anything.
fn next_command(task: &Task) -> String {
    let each = format!("comity tasks --kind {}", task.word);
    let Some(kind) = &task.kind.code else { return "comity node status".to_owned() };
    match kind {
        TaskKind::UnblockMessages { .. } | TaskKind::RenewPolicy { .. } => "comity policy list".to_owned(),
        _ if task.count > 1 => each,
        TaskKind::Approve => format!("comity approve show {}", task.about),
        TaskKind::EndMeasure { entry, .. } | TaskKind::RemoveAnnulledName { entry } => {
            format!("comity list show {entry}")
        }
        TaskKind::DestroyPrintouts { recall, .. } => format!("comity recall list --name {recall}"),
        TaskKind::Vote { ballot, .. } | TaskKind::Acknowledge { ballot, .. } => format!("comity ballot show {ballot}"),
        TaskKind::AnswerDelisting { request, .. } | TaskKind::DelistingNotSent { request, .. } => {
            format!("comity delisting list --name {request}")
        }
        TaskKind::AnswerInquiry { inquiry, .. } => format!("comity inquiry show {inquiry}"),
        TaskKind::AnswerRelease { request, .. } => format!("comity release list --name {request}"),
        TaskKind::AnswerQuestion { proposal, .. } => format!("comity opinion list --on {proposal}"),
        TaskKind::CloseGap { .. } => format!("comity gaps --gap {}", task.about),
        TaskKind::FinishDraft { proposal, .. } => format!("comity proposal show {proposal}"),
        TaskKind::ExtendGroupPolicy { .. } => "comity policy group list".to_owned(),
        TaskKind::RenewCertificate { .. } => "comity node status".to_owned(),
    }
}
