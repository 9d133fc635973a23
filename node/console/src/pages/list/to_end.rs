//! The measures that this state still has on delisted entries. A delisting ends no national measure, so each state has a task.

use askama::Template;
use comity_client::answer::{Entry, EntryStatus};
use comity_core::Role;

use super::entry::{is_annulled, name, status};
use super::measures::imposes;
use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Listing, Table};
use crate::messages::problem::Problem;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    end: "End your state’s measure", "Lever la mesure de votre État";
    annulled: "The listing has been annulled, but your state’s measure has not been ended. Have it lifted under national law without delay, then record the date.", "L’inscription a été annulée, mais la mesure de votre État n’a pas été levée. Faites-la lever sans délai selon votre droit national, puis enregistrez la date.";
    delisted: "The entry has been delisted, but your state’s measure has not been ended. Once it is lifted under national law, record the date.", "L’inscription a été radiée, mais la mesure de votre État n’a pas été levée. Dès qu’elle l’est selon votre droit national, enregistrez la date.";
    title: "Measures to end", "Mesures à lever";
    intro: "A delisting does not end national measures. Your state’s measures on these entries remain on the published list until your ministry records that they have ended.", "Une radiation ne met pas fin aux mesures nationales. Les mesures de votre État au titre de ces inscriptions restent sur la liste publiée tant que votre ministère n’a pas enregistré leur levée.";
    caption: "Delisted entries on which your state has a measure", "Inscriptions radiées faisant l’objet d’une mesure de votre État";
    entry: "Entry", "Inscription";
    status: "Status", "Statut";
    since: "Delisted on", "Date de radiation";
    measures: "Your state’s measures", "Mesures de votre État";
    action: "Action", "Action";
} }

/// What to do about a measure on a former entry, and the text of the link to the form.
pub(in crate::pages) fn advice(language: Language, is_annulled: bool) -> (&'static str, &'static str) {
    let words = Words::of(language);
    (if is_annulled { words.annulled } else { words.delisted }, words.end)
}

/// The link to the form, with the warning as its note. `None` if this person has nothing to end.
pub(super) fn measures_to_end(context: &RequestContext, entry: &Entry) -> Option<Cell> {
    let is_due = context.person.role == Role::Operator
        && entry.status == EntryStatus::Delisted
        && entry.measures_of(context.person.member).next().is_some();
    let (warning, text) = advice(context.language, is_annulled(entry));
    is_due.then(|| Cell::link(text, format!("/list/{}/end", entry.id)).note(warning))
}

/// An annulled entry has no name, so the legal act and the national reference identify the measure.
fn own_measures(context: &RequestContext, entry: &Entry) -> String {
    let measures = entry.measures_of(context.person.member).map(|measure| {
        let reference = measure.reference.as_ref().map(|it| format!(", {it}")).unwrap_or_default();
        format!("{} ({}{reference})", imposes(context.language, measure), measure.legal_act)
    });
    measures.collect::<Vec<_>>().join(" – ")
}

#[derive(Template)]
#[template(path = "list/to_end.html")]
struct List {
    words: &'static Words,
    entries: Listing,
}

pub(super) async fn list(context: &RequestContext) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let mut entries = Entry::delisted_with_own_measure(context.node()).await?;
    entries.sort_by_key(|entry| (!is_annulled(entry), entry.end_time));
    let rows = entries.iter().map(|entry| {
        let action = measures_to_end(context, entry).map(|link| Cell::button(link.text, link.to));
        let link = Cell::link(name(entry), format!("/list/{}", entry.id));
        let cells =
            [link, status(language, entry), language.time(entry.end_time).into(), own_measures(context, entry).into()];
        cells.into_iter().chain(action).collect()
    });
    let mut columns = vec![words.entry, words.status, words.since, words.measures];
    columns.extend((context.person.role == Role::Operator).then_some(words.action));
    let page = List { words, entries: context.listing(Table::new(language, words.caption, &columns, rows.collect())) };
    PageContent::new(words.title, HighestMarking::default(), &page)
}
