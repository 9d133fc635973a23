//! The page with an answer: the question, the table and the state of the proof.

use std::collections::HashSet;

use askama::Template;
use comity_client::accesses::{Seen, Tally, Touch, each};
use comity_client::answer::Titles;
use comity_core::RecordId;

use super::proof::{self, Proof};
use super::question::{self, Kind, Question};
use super::rows::{self, Names};
use super::unverified;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::{Cell, Form, Item, Listing};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

/// The most records whose titles one answer reads.
const TITLES_MAX: usize = 2_000;

texts! { struct Words {
    ask: "Search the log", "Rechercher dans le journal";
    pick: "Choose a record from the log", "Choisir un document dans le journal";
    nothing: "No entries match your search", "Aucune entrée ne correspond à votre recherche";
    left_out: "There are too many results, so {} accesses are not shown. Choose a shorter period.", "Les résultats étant trop nombreux, {} accès ne sont pas affichés. Choisissez une période plus courte.";
    few_titles: "Titles are shown for the first {} records only. Choose a shorter period to see the others.", "Seuls les titres des {} premiers documents sont affichés. Choisissez une période plus courte pour voir les autres.";
    others: "Access to a partner’s copy is recorded in that partner’s own log.", "Les accès à la copie d’un partenaire sont consignés dans le journal de ce partenaire.";
} }

#[derive(Template)]
#[template(path = "audit/answer.html")]
struct Page {
    words: &'static Words,
    is_about_record: bool,
    form: Form,
    fields: Vec<Item>,
    /// `None` before a question was asked.
    answer: Option<Answer>,
}

struct Answer {
    /// The record that the question is about.
    record: Option<Cell>,
    listing: Listing,
    save: Cell,
    proof: Proof,
    notes: Vec<String>,
}

pub(super) async fn show(visit: &Visit, kind: Kind) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let fields = question::fields(visit, kind).await?;
    let mut page = Page { words, is_about_record: kind == Kind::Record, form: visit.form(), fields, answer: None };
    // A form with errors has no answer.
    let Some(question) = Question::asked(visit, kind)?.filter(|_| visit.problem.is_none()) else {
        return PageContent::new(kind.title(language), HighestMarking::default(), &page);
    };
    let (mut found, archived, left_out) = find(visit, &question).await?;
    let (titles, has_all_titles) = titles_of(visit, &found).await?;
    let names = Names { language, people: &visit.display_names, titles: &titles };
    let mut whole = rows::table(&names, kind, &found);
    let save = whole.save(visit);
    // A saved file has no marking, so it has no titles.
    let untitled = rows::table(&Names { titles: &Titles::default(), ..names }, kind, &found);
    if let Some(file) = untitled.saved(visit, &format!("access-log-{}", kind.path().trim_start_matches("/audit/"))) {
        return Ok(file);
    }
    // The listing decides which rows are shown. Their ticks carry their positions through it, and are never displayed.
    for (position, row) in whole.rows.iter_mut().enumerate() {
        if let Some(cell) = row.first_mut() {
            *cell = std::mem::take(cell).tick("row", position.to_string(), false);
        }
    }
    let mut listing = visit.listing(whole);
    let positions = listing.table.rows.iter().filter_map(|row| row.first()?.tick.as_ref()?.value.parse::<usize>().ok());
    found = positions.filter_map(|position| found.get(position).cloned()).collect();
    let proof = proof::of_rows(visit, &question, &mut found).await?;
    listing.table.rows = rows::table(&names, kind, &found).rows;
    let notes = [
        (left_out > 0).then(|| fill(words.left_out, &[&left_out.to_string()])),
        (!has_all_titles).then(|| fill(words.few_titles, &[&TITLES_MAX.to_string()])),
        (kind == Kind::Record).then(|| words.others.to_owned()),
    ];
    let notes = rows::notes(language, &titles, archived).chain(notes.into_iter().flatten()).collect();
    let record = question.filter.resource.as_deref().and_then(|id| id.parse::<RecordId>().ok());
    let record = record.map(|id| Cell { to: String::new(), ..rows::record(language, &titles, id) });
    page.answer = Some(Answer { record, listing, save, proof, notes });
    PageContent::new(kind.title(language), HighestMarking::of(titles.banners()), &page)
}

/// All rows, in the order of their first access, so that later accesses do not move them. Also the first entry that is not archived,
/// and the number of accesses that are left out.
async fn find(visit: &Visit, question: &Question) -> Result<(Vec<(Touch, Seen)>, u64, u64), Problem> {
    let mut tally = Tally::default();
    let archived = each(visit.node(), &question.filter, |access| {
        question.rows(access).into_iter().for_each(|row| tally.add(row, access));
    })
    .await
    .map_err(|error| unverified::not_read(visit.language, error))?;
    let mut rows: Vec<(Touch, Seen)> = tally.rows().map(|(touch, seen)| (touch.clone(), *seen)).collect();
    rows.sort_by_key(|(_, seen)| seen.first_leaf);
    Ok((rows, archived, tally.left_out()))
}

/// The titles of the records in these rows, and whether all were asked for.
async fn titles_of(visit: &Visit, rows: &[(Touch, Seen)]) -> Result<(Titles, bool), Problem> {
    let mut seen = HashSet::new();
    let mut ids: Vec<RecordId> = rows.iter().filter_map(|(touch, _)| touch.resource.parse().ok()).collect();
    ids.retain(|id| seen.insert(*id));
    let are_all = ids.len() <= TITLES_MAX;
    ids.truncate(TITLES_MAX);
    let titles = Titles::get(visit.node(), ids).await?;
    let are_all = are_all || titles.is_withheld;
    Ok((titles, are_all))
}
