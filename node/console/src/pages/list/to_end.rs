//! The measures that this state still has on delisted entries. A delisting ends no national measure, so each state has a task.

use askama::Template;
use comity_client::answer::{Entry, EntryStatus};
use comity_core::Role;
use jiff::{SignedDuration, Timestamp};

use super::entry::{is_annulled, name, status};
use super::measures::imposes;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::pages::subject::Task;
use crate::parts::{Cell, Listing, Table};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    end: "End your state’s measure", "Lever la mesure de votre État";
    annulled: "The listing has been annulled, but your state’s measure has not been ended. Have it lifted under national law without delay, then record the date.", "L’inscription a été annulée, mais la mesure de votre État n’a pas été levée. Faites-la lever sans délai selon votre droit national, puis enregistrez la date.";
    delisted: "The entry has been delisted, but your state’s measure has not been ended. Once it is lifted under national law, record the date.", "L’inscription a été radiée, mais la mesure de votre État n’a pas été levée. Dès qu’elle l’est selon votre droit national, enregistrez la date.";
    task_annulled: "End your state’s measure on the annulled entry {}", "Lever la mesure de votre État au titre de l’inscription annulée {}";
    task_delisted: "End your state’s measure on the delisted entry {}", "Lever la mesure de votre État au titre de l’inscription radiée {}";
    task_all: "End your state’s measures on {} delisted entries", "Lever les mesures de votre État au titre de {} inscriptions radiées";
    of_which: "annulled listings among them: {}", "dont inscriptions annulées : {}";
    title: "Measures to end", "Mesures à lever";
    intro: "A delisting does not end national measures. Your state’s measures on these entries remain on the published list until your ministry records that they have ended.", "Une radiation ne met pas fin aux mesures nationales. Les mesures de votre État au titre de ces inscriptions restent sur la liste publiée tant que votre ministère n’a pas enregistré leur levée.";
    caption: "Delisted entries on which your state has a measure", "Inscriptions radiées faisant l’objet d’une mesure de votre État";
    entry: "Entry", "Inscription";
    status: "Status", "Statut";
    since: "Delisted on", "Date de radiation";
    measures: "Your state’s measures", "Mesures de votre État";
    action: "Action", "Action";
} }

/// More entries are one task.
const TASKS_MAX: usize = 5;

/// The link to the form, with the warning as its note. `None` if this person has nothing to end.
pub(in crate::pages) fn measures_to_end(visit: &Visit, entry: &Entry) -> Option<Cell> {
    let words = Words::of(visit.language);
    let is_due = visit.person.role == Role::Operator
        && entry.status == EntryStatus::Delisted
        && entry.measures_of(visit.person.member).next().is_some();
    let warning = if is_annulled(entry) { words.annulled } else { words.delisted };
    is_due.then(|| Cell::link(words.end, format!("/list/{}/end", entry.id)).note(warning))
}

pub(super) async fn waiting(visit: &Visit) -> Result<Vec<Task>, Problem> {
    // Recipients have no list.
    if visit.person.role != Role::Operator || !visit.node().row().voting {
        return Ok(Vec::new());
    }
    let words = Words::of(visit.language);
    let mut entries = Entry::delisted_with_own_measure(visit.node()).await?;
    entries.retain(|entry| is_task(is_annulled(entry), entry.end_time, Timestamp::now()));
    // A measure on somebody who should never have been listed is overdue from the annulment.
    let due = |entry: &Entry| entry.end_time.filter(|_| is_annulled(entry));
    if entries.len() > TASKS_MAX {
        return Ok(vec![Task {
            text: fill(words.task_all, &[&entries.len().to_string()]),
            to: "/measures".to_owned(),
            note: fill(words.of_which, &[&entries.iter().filter(|entry| is_annulled(entry)).count().to_string()]),
            due: entries.iter().filter_map(due).min(),
            banner: String::new(),
        }]);
    }
    let task = |entry: &Entry| Task {
        text: fill(if is_annulled(entry) { words.task_annulled } else { words.task_delisted }, &[&name(entry)]),
        to: format!("/list/{}/end", entry.id),
        note: own_measures(visit, entry),
        due: due(entry),
        banner: String::new(),
    };
    Ok(entries.iter().map(task).collect())
}

/// A state may keep its measure after a mere delisting, so that task ends after 14 days.
fn is_task(is_annulled: bool, delisted: Option<Timestamp>, now: Timestamp) -> bool {
    is_annulled || delisted.is_none_or(|at| now.duration_since(at) <= SignedDuration::from_hours(14 * 24))
}

/// An annulled entry has no name, so the legal act and the national reference identify the measure.
fn own_measures(visit: &Visit, entry: &Entry) -> String {
    let measures = entry.measures_of(visit.person.member).map(|measure| {
        let reference = measure.reference.as_ref().map(|it| format!(", {it}")).unwrap_or_default();
        format!("{} ({}{reference})", imposes(visit.language, measure), measure.legal_act)
    });
    measures.collect::<Vec<_>>().join(" – ")
}

#[derive(Template)]
#[template(path = "list/to_end.html")]
struct List {
    words: &'static Words,
    entries: Listing,
}

pub(super) async fn list(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let mut entries = Entry::delisted_with_own_measure(visit.node()).await?;
    entries.sort_by_key(|entry| (!is_annulled(entry), entry.end_time));
    let rows = entries.iter().map(|entry| {
        let action = measures_to_end(visit, entry).map(|link| Cell::button(link.text, link.to));
        let link = Cell::link(name(entry), format!("/list/{}", entry.id));
        let cells =
            [link, status(language, entry), language.time(entry.end_time).into(), own_measures(visit, entry).into()];
        cells.into_iter().chain(action).collect()
    });
    let mut columns = vec![words.entry, words.status, words.since, words.measures];
    columns.extend((visit.person.role == Role::Operator).then_some(words.action));
    let page = List { words, entries: visit.listing(Table::new(language, words.caption, &columns, rows.collect())) };
    PageContent::new(words.title, HighestMarking::default(), &page)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_an_annulment_is_a_task_for_longer_than_14_days() {
        let day = |day: u8| format!("2026-03-{day:02}T12:00:00Z").parse::<Timestamp>().unwrap();
        let tasks =
            [(false, 15), (false, 16), (true, 16)].map(|(annulled, now)| is_task(annulled, Some(day(1)), day(now)));
        assert_eq!(tasks, [true, false, true]);
    }
}
