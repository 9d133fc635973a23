//! The node's tasks for this person: their table, which the start page shows too, and the items of one kind.

pub(super) mod sentence;
pub(super) mod tick;
mod words;

use askama::Template;
use comity_client::answer::{Task, TaskFilter, Tasks};
use comity_core::messages::rpc::Rpc;
use comity_core::messages::task::{Incomplete, TaskKind, Tick};
use jiff::Timestamp;
use jiff::tz::TimeZone;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::language::time_zone;
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Page, PageContent};
use crate::layout::parts::{Cell, CompleteForm, Item, NextPage, Table};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

pub(super) const PAGES: &[Page] = &[Page {
    path: "/tasks",
    call: Rpc::named("TaskService/ListTasks"),
    in_navigation: None,
    show: |context| Box::pin(show(context)),
    send: Some(|context| Box::pin(tick::send(context))),
}];

texts! { pub(super) struct Words {
    title: "Tasks", "Tâches";
    by_due: "Most urgent first", "Par ordre d’urgence";
    what: "Task", "Tâche";
    until: "Deadline", "Échéance";
    done: "Once done", "Une fois fait";
    ticked: "Tasks that were ticked off", "Tâches marquées comme faites";
    show_ticked: "View those that were ticked off", "Voir celles qui sont marquées comme faites";
    nothing: "You have no outstanding tasks.", "Vous n’avez aucune tâche en attente.";
    none_of_kind: "You have no such tasks.", "Vous n’avez aucune tâche de ce type.";
    more: "View further tasks", "Voir les tâches suivantes";
    no_end: "None", "Aucune";
    today: "today", "aujourd’hui";
    tomorrow: "tomorrow", "demain";
    days_left: "{} days left", "encore {} jours";
    incomplete: "You may have tasks that are not shown.", "Certaines de vos tâches peuvent ne pas être affichées.";
    comparing: "The official lists are being compared with the agreed list. Reload this page in a moment.",
        "La comparaison des listes officielles avec la liste commune est en cours. Rechargez la page dans un instant.";
    no_quorum: "Too few nodes are reachable, so the newest ballots and entries may not be known here.",
        "Trop peu de nœuds sont joignables : les derniers scrutins et inscriptions peuvent être inconnus ici.";
    people_unconfirmed: "Tasks about records are missing until a policy officer has confirmed the clearances.",
        "Les tâches relatives aux documents manquent tant qu’un responsable des politiques n’a pas confirmé les \
        habilitations.";
    not_serving: "Your ministry’s node is out of service until its access log is confirmed.",
        "Le nœud de votre ministère est hors service tant que son journal des accès n’est pas confirmé.";
    unconfirmed: "Since the node was restored, some partners have not confirmed their questions and requests.",
        "Depuis la restauration du nœud, certains partenaires n’ont pas confirmé leurs questions et demandes.";
    damaged: "A record or a request for approval is damaged, and cannot be read.",
        "Un document ou une demande d’approbation est endommagé et illisible.";
    case_unknown: "Some of your tasks are about records that were recalled or withdrawn. The node no longer knows \
        which case those belonged to, so they are only on the start page.",
        "Certaines de vos tâches portent sur des documents rappelés ou retirés. Le nœud ne sait plus à quel dossier \
        ceux-ci se rattachaient : elles ne figurent donc que sur la page d’accueil.";
    failed: "Your ministry’s node cannot read some of its data ({}). Tell your administrator.",
        "Le nœud de votre ministère ne peut pas lire certaines données ({}). Prévenez votre administrateur.";
} }

/// How many tasks one page shows.
const PAGE_SIZE: usize = 200;

/// One page of tasks in words: `parts/tasks.html`.
pub(super) struct TaskTable {
    pub(super) words: &'static Words,
    pub(super) table: Table,
    /// Why tasks may be missing.
    pub(super) notices: Vec<String>,
    /// What stands in place of an empty table. Empty if tasks may be missing.
    pub(super) nothing: &'static str,
    /// The address of the tasks that follow. Empty if there are none.
    pub(super) more: String,
    pub(super) marking: HighestMarking,
}

impl TaskTable {
    /// `in_form`, a task that can be ticked off has a checkbox; otherwise it has a button that leads to that form.
    pub(super) async fn of(context: &RequestContext, found: Result<&Tasks, &Problem>, in_form: bool) -> Self {
        let (language, words) = (context.language, Words::of(context.language));
        let known = found.ok();
        let tasks = known.map_or(&[][..], |known| &known.tasks);
        let sentences = sentence::of_all(context, tasks).await;
        let has_ticks = tasks.iter().any(|task| task.ticked_by.is_some() || (!in_form && task.tick().is_some()));
        let rows = tasks.iter().zip(sentences).map(|(task, sentence)| {
            let link = Cell::link(sentence.text, sentence.to).note(sentence.note);
            let (link, done) = match task.tick() {
                Some(_) if in_form => {
                    let by = tick::by_whom(context, task).unwrap_or_default();
                    (link.tick(tick::IDS, &task.tick_id, tasks.len() == 1), by.into())
                }
                Some(tick) => (link, tick::button(language, tick, (task.count == 1).then_some(task.about.as_str()))),
                None => (link, Cell::default()),
            };
            [link, deadline(language, task)].into_iter().chain(has_ticks.then_some(done)).collect()
        });
        let columns: Vec<_> = [words.what, words.until].into_iter().chain(has_ticks.then_some(words.done)).collect();
        let notices = notices(language, found);
        let token = known.map(|known| known.next_page_token.as_str()).filter(|token| !token.is_empty());
        Self {
            words,
            table: Table::new(language, words.by_due, &columns, rows.collect()),
            nothing: if notices.is_empty() { words.nothing } else { "" },
            notices,
            more: token.map(|token| address("/tasks", [(NextPage::TOKEN, token)])).unwrap_or_default(),
            marking: marking_of(tasks.iter()),
        }
    }
}

/// The marking of a page that names these tasks.
pub(super) fn marking_of<'a>(tasks: impl Iterator<Item = &'a Task> + Clone) -> HighestMarking {
    HighestMarking::of(tasks.clone().map(|task| task.banner.as_str()))
        .and(&HighestMarking::not_public(tasks.clone().any(is_on_ballot)))
        .and(&HighestMarking::of_approvals(tasks.filter_map(|task| task.approval.as_deref())))
}

/// Whether a task names an open ballot.
fn is_on_ballot(task: &Task) -> bool {
    use TaskKind::{Acknowledge, HoldOnProposal, OwnHoldEnds, SilenceRuns, Vote};
    matches!(
        task.kind.code,
        Some(Vote { .. } | Acknowledge { .. } | SilenceRuns { .. } | OwnHoldEnds { .. } | HoldOnProposal { .. })
    )
}

/// The first page of the tasks that a filter selects.
pub(super) async fn read(context: &RequestContext, filter: &TaskFilter) -> Result<Tasks, Problem> {
    Ok(Tasks::list(context.node(), filter, PAGE_SIZE, "").await?)
}

/// Why tasks may be missing, in sentences. Empty if none is.
pub(super) fn notices(language: Language, found: Result<&Tasks, &Problem>) -> Vec<String> {
    let words = Words::of(language);
    let found = match found {
        Ok(found) => found,
        Err(problem) => return vec![problem.explain(language).join(" ")],
    };
    let notices = found.incomplete.iter().map(|reason| match reason.code {
        Some(Incomplete::Comparing) => words.comparing.to_owned(),
        Some(Incomplete::NoQuorum) => words.no_quorum.to_owned(),
        Some(Incomplete::PeopleUnconfirmed) => words.people_unconfirmed.to_owned(),
        Some(Incomplete::NotServing) => words.not_serving.to_owned(),
        Some(Incomplete::CopiesUnconfirmed) => words.unconfirmed.to_owned(),
        Some(Incomplete::Damaged) => words.damaged.to_owned(),
        Some(Incomplete::CaseUnknown) => words.case_unknown.to_owned(),
        Some(Incomplete::Failed { part }) => fill(words.failed, &[&language.term("task_source", part.as_str())]),
        None => language.in_english(&reason.english),
    });
    notices.collect()
}

/// The deadline, with the days that are left as its note.
pub(super) fn deadline(language: Language, task: &Task) -> Cell {
    let (zone, now) = (time_zone::local(), Timestamp::now());
    match task.deadline(&zone) {
        Some(due) if due <= now => Cell::deadline(language, language.end(Some(due)), true),
        Some(due) => Cell::from(language.end(Some(due))).note(days_left(language, now, due, &zone)),
        None => Cell::from(Words::of(language).no_end),
    }
}

/// Counts days of the calendar. A deadline at midnight belongs to the day before.
fn days_left(language: Language, now: Timestamp, due: Timestamp, zone: &TimeZone) -> String {
    let words = Words::of(language);
    let day = |at: Timestamp| at.to_zoned_datetime(zone.clone()).date();
    let last = due.checked_sub(jiff::SignedDuration::from_nanos(1)).unwrap_or(due);
    match day(last).duration_since(day(now)).as_hours() / 24 {
        0 => words.today.to_owned(),
        1 => words.tomorrow.to_owned(),
        days => fill(words.days_left, &[&days.to_string()]),
    }
}

#[derive(Template)]
#[template(path = "tasks.html")]
struct List {
    tasks: TaskTable,
    /// The form around the table.
    ask: Option<CompleteForm>,
    next_page: NextPage,
    /// Leads to the tasks that were ticked off.
    other: Option<Cell>,
}

/// Shows the person's tasks, or with the parameter `kind` the items that one task stands for.
async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let (kind, about) = (context.query_value("kind"), Some(context.query_value("about")).filter(|id| !id.is_empty()));
    let can_tick = Tick::ALL.iter().any(|tick| tick.task_word() == kind);
    let ticked = can_tick && !context.query_value(tick::TICKED).is_empty();
    let ids = about.map(str::to_owned).into_iter().collect();
    let filter = TaskFilter { kind: kind.to_owned(), about: ids, case: None, ticked, wait: true };
    let found = Tasks::list(context.node(), &filter, PAGE_SIZE, context.query_value(NextPage::TOKEN)).await?;
    let mut tasks = TaskTable { more: String::new(), ..TaskTable::of(context, Ok(&found), can_tick).await };
    if tasks.notices.is_empty() && !context.query.is_empty() {
        tasks.nothing = words.none_of_kind;
    }
    let marking = tasks.marking.clone();
    let to_ticked = [("kind", kind), (tick::TICKED, "yes")].into_iter().chain(about.map(|id| ("about", id)));
    let page = List {
        tasks,
        ask: tick::form(context, &found.tasks).filter(|_| can_tick),
        next_page: context.next_page(&found.next_page_token),
        other: (can_tick && !ticked).then(|| Cell::link(words.show_ticked, address("/tasks", to_ticked))),
    };
    PageContent::new(if ticked { words.ticked } else { words.title }, marking, &page)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn days_left_are_counted_in_the_readers_time_zone() {
        let (now, paris) = ("2027-03-04T20:00:00Z".parse().unwrap(), TimeZone::get("Europe/Paris").unwrap());
        for (due, expected) in [("04T23:00", "today"), ("04T23:01", "tomorrow"), ("09T08:00", "5 days left")] {
            let due = format!("2027-03-{due}:00Z").parse().unwrap();
            assert_eq!(days_left(Language::English, now, due, &paris), expected);
        }
    }
}
