//! The page with an answer: the question, the table and the state of the proof.

use std::collections::{BTreeSet, HashSet};

use askama::Template;
use comity_client::accesses::{Access, Occurrences, Tally, Touch, UnsearchedParts, each, each_leaf, is_unknown};
use comity_client::answer::Titles;
use comity_client::readers::Receivers;
use comity_core::RecordId;
use comity_core::audit::access::certificate::names_certificate;

use super::proof::{self, Proof};
use super::question::{self, Kind, Question};
use super::readers::Reader;
use super::rows::{self, Names};
use super::{reports, unverified};
use crate::language::capitalised;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Fact, Form, Item, Listing, Table};
use crate::messages::problem::Problem;
use crate::server::fields::address;
use crate::server::request_context::RequestContext;

/// The most records whose titles one answer reads.
const TITLES_MAX: usize = 2_000;

texts! { struct Words {
    ask: "Search the log", "Rechercher dans le journal";
    report: "Open the report", "Ouvrir le rapport";
    all_details: "See each access of everybody", "Voir chaque accès de tous";
    about: "About", "Concerne";
    since: "Period from", "Période du";
    until: "Period to", "Période au";
    pick: "Choose a record from the log", "Choisir un document dans le journal";
    nothing: "No entries match your search", "Aucune entrée ne correspond à votre recherche";
    left_out: "There are too many results, so {} accesses are not shown. Choose a shorter period.", "Les résultats étant trop nombreux, {} accès ne sont pas affichés. Choisissez une période plus courte.";
    few_titles: "Titles are shown for the first {} records only. Choose a shorter period to see the others.", "Seuls les titres des {} premiers documents sont affichés. Choisissez une période plus courte pour voir les autres.";
    not_of_case: "Those who read its evidence, opinions on it, drafts that were never tabled, or earlier proposals on \
        its subject are not shown. Ask for each by its number, which a desk officer finds under “Personal data”.",
        "Ceux qui ont lu ses preuves, les avis le concernant, des projets jamais déposés ou des propositions \
        antérieures sur le même sujet n’apparaissent pas. Interrogez chaque document par son numéro, qu’un rédacteur \
        trouve sous « Données personnelles ».";
    whole_list: "Those who exported or followed the whole list are not shown.",
        "Ceux qui ont exporté ou suivi la liste entière n’apparaissent pas.";
    with_another: "If it is about another record, ask for that, too: its readers may have seen parts of this one.",
        "S’il porte sur un autre document, interrogez aussi celui-ci : ses lecteurs ont pu en voir des éléments.";
    unknown: "The log does not know this", "Le journal ne connaît pas cet élément";
    check_spelling: "Check the number, or the name and the role. This does not show that nobody looked.",
        "Vérifiez le numéro, ou le nom et le rôle. Cela ne prouve pas que personne n’a rien consulté.";
} }

#[derive(Template)]
#[template(path = "audit/answer.html")]
struct Page {
    words: &'static Words,
    is_about_record: bool,
    button: &'static str,
    form: Form,
    fields: Vec<Item>,
    /// `None` before a question was asked.
    answer: Option<Answer>,
}

struct Answer {
    /// The record that the question is about.
    record: Option<Cell>,
    listing: Listing,
    /// Whether the log never had the person or the id.
    is_unknown: bool,
    /// The partners that have got it, and whose readers this log cannot know.
    partners: Vec<Fact>,
    /// Whom the question is about, and its period.
    caption: String,
    /// To the details, if they are not shown, and to the file.
    links: Vec<Cell>,
    proof: Proof,
    notes: Vec<String>,
}

pub(super) async fn show(context: &RequestContext, kind: Kind) -> Result<PageContent, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let fields = question::fields(context, kind).await?;
    let button = if kind == Kind::Report { words.report } else { words.ask };
    let mut page =
        Page { words, is_about_record: kind == Kind::Record, button, form: context.form(), fields, answer: None };
    // A form with errors has no answer.
    let Some(mut question) = Question::asked(context, kind)?.filter(|_| context.problem.is_none()) else {
        return PageContent::new(kind.title(language), HighestMarking::default(), &page);
    };
    question.follow_ballots(context).await?;
    let (found, unsearched, left_out) = find(context, &question).await?;
    let (titles, has_all_titles) = titles_of(context, &found).await?;
    let names = Names { language, people: &context.display_names, titles: &titles };
    let (about, period) = (about(context, &question), question.period.in_words(language));
    let caption = if about.is_empty() { capitalised(&period) } else { format!("{about}, {period}") };
    // The rows of a case name their ids, as those of a figure do.
    let is_case = question.watched.as_ref().is_some_and(|watched| watched.is_case());
    let columns = if is_case { Kind::Figure } else { kind };
    // A saved file has no marking, so it has no titles.
    let untitled = rows::table(&Names { titles: &Titles::default(), ..names }, columns, &caption, &found);
    let mut links = vec![untitled.save(context)];
    if let Some(file) = download(context, kind, &question, untitled, unsearched) {
        return Ok(file);
    }
    let record = question.filter.resource.as_deref().and_then(|id| id.parse::<RecordId>().ok());
    let is_short = (record.is_some() || is_case) && context.query.raw("details").is_none();
    let (listing, proof) = if is_short {
        let asked = ["record", "since", "until"].map(|name| (name, context.query_value(name)));
        let details = |reader: Option<&str>| {
            address(kind.path(), asked.into_iter().chain([("details", "yes")]).chain(reader.map(|key| ("reader", key))))
        };
        links.insert(0, Cell::link(words.all_details, details(None)));
        let table = |readers: &[Reader]| rows::readers(&names, &caption, readers, |key| details(Some(key)));
        let readers = Reader::all(&found);
        let (mut listing, mut shown) = paged_listing(context, table(&readers), &readers);
        let proof = proof::of_rows(context, &question, shown.iter_mut().flat_map(|it| &mut it.rows).collect()).await?;
        listing.table.rows = table(&shown).rows;
        (listing, proof)
    } else {
        let (mut listing, mut shown) = paged_listing(context, rows::table(&names, columns, &caption, &found), &found);
        let proof = proof::of_rows(context, &question, shown.iter_mut().collect()).await?;
        listing.table.rows = rows::table(&names, columns, &caption, &shown).rows;
        (listing, proof)
    };
    let notes = [
        (left_out > 0).then(|| fill(words.left_out, &[&left_out.to_string()])),
        (!has_all_titles).then(|| fill(words.few_titles, &[&TITLES_MAX.to_string()])),
        question.watched.as_ref().filter(|it| it.is_shown_with_another()).map(|_| words.with_another.to_owned()),
        is_case.then(|| words.not_of_case.to_owned()),
        is_case.then(|| words.whole_list.to_owned()),
    ];
    let notes = rows::notes(language, &titles, unsearched).chain(notes.into_iter().flatten()).collect();
    let is_unknown = found.is_empty() && is_unknown_to_log(context, &question).await?;
    let partners = match &question.watched {
        Some(watched) => {
            Receivers::of_all(context.node(), watched).await.map_err(|error| unverified::not_read(language, error))?
        }
        None => BTreeSet::new(),
    };
    let has_report = |id: &RecordId| id.originator() != context.person.member || !partners.is_empty();
    links.extend(record.filter(has_report).map(|id| reports::link(context, id)));
    let partners = reports::not_reported(language, partners);
    let record =
        record.filter(|_| !is_unknown).map(|id| Cell { to: String::new(), ..rows::record(language, &titles, id) });
    page.answer = Some(Answer { record, listing, is_unknown, partners, caption, links, proof, notes });
    PageContent::new(kind.title(language), HighestMarking::of(titles.banners()), &page)
}

async fn is_unknown_to_log(context: &RequestContext, question: &Question) -> Result<bool, Problem> {
    for filter in question.filters() {
        if !is_unknown(context.node(), &filter).await? {
            return Ok(false);
        }
    }
    Ok(true)
}

/// The partner, person or record that a question is about. Empty for the others.
fn about(context: &RequestContext, Question { filter, .. }: &Question) -> String {
    let partner = filter.member.map(|member| context.language.member(member.as_str()).to_owned());
    let person = || filter.who.as_ref().map(|who| context.colleague(&who.to_string()));
    partner.or_else(person).or_else(|| filter.resource.clone()).unwrap_or_default()
}

/// The table as a file, if that was requested. Its last columns say whom and which period it is about.
fn download(
    context: &RequestContext,
    kind: Kind,
    question: &Question,
    mut table: Table,
    unsearched: UnsearchedParts,
) -> Option<PageContent> {
    let (words, (first, last)) = (Words::of(context.language), question.period.days());
    let cells = [about(context, question), first.map(|day| day.to_string()).unwrap_or_default(), last.to_string()];
    table.columns.extend([words.about, words.since, words.until]);
    table.rows.iter_mut().for_each(|row| row.extend(cells.clone().map(Cell::from)));
    // The file travels without its page, so its last row warns of a loss.
    for note in rows::notes(context.language, &Titles::default(), UnsearchedParts { archived: 0, ..unsearched }) {
        let mut row = vec![Cell::from(note)];
        row.resize_with(table.columns.len(), || Cell::from(""));
        table.rows.push(row);
    }
    let mut name = format!("access-log{}", kind.path().trim_start_matches("/audit").replace('/', "-"));
    name.extend(question.filter.member.map(|member| format!("-{member}")));
    name.extend(first.map(|first| format!("-{first}-{last}")));
    table.saved(context, &name)
}

/// The listing of a table, and the items of the rows that it shows.
fn paged_listing<T: Clone>(context: &RequestContext, mut table: Table, items: &[T]) -> (Listing, Vec<T>) {
    // The ticks carry the positions of the rows through the listing, and are never displayed.
    for (position, row) in table.rows.iter_mut().enumerate() {
        if let Some(cell) = row.first_mut() {
            *cell = std::mem::take(cell).tick("row", position.to_string(), false);
        }
    }
    let listing = context.listing(table);
    let positions = listing.table.rows.iter().filter_map(|row| row.first()?.tick.as_ref()?.value.parse::<usize>().ok());
    let shown = positions.filter_map(|position| items.get(position).cloned()).collect();
    (listing, shown)
}

/// All rows, in the order of their first access, so that later accesses do not move them. Also what was not searched,
/// and the number of accesses that are left out.
async fn find(
    context: &RequestContext,
    question: &Question,
) -> Result<(Vec<(Touch, Occurrences)>, UnsearchedParts, u64), Problem> {
    let mut tally = Tally::default();
    let mut unsearched = UnsearchedParts::default();
    for filter in question.filters() {
        // Several searches can find one entry.
        let is_its = |row: &Touch| question.watched.is_none() || filter.resource.as_ref() == Some(&row.resource);
        let take = |access: &Access| {
            let times = if question.counts_entries() { 1 } else { access.record.count };
            question.rows(access).into_iter().filter(is_its).for_each(|row| tally.add_times(row, access, times));
        };
        let search = match question.counts_entries() {
            true => each_leaf(context.node(), &filter, take).await,
            false => each(context.node(), &filter, take).await,
        };
        unsearched = search.map_err(|error| unverified::not_read(context.language, error))?;
    }
    let mut rows: Vec<(Touch, Occurrences)> = tally.rows().map(|(touch, seen)| (touch.clone(), *seen)).collect();
    // Keys and certificates come last, because an auditor looks for records first.
    rows.sort_by_key(|(touch, seen)| (names_certificate(&touch.resource), seen.first_leaf));
    Ok((rows, unsearched, tally.left_out()))
}

/// The titles of the records in these rows, and whether all were asked for.
async fn titles_of(context: &RequestContext, rows: &[(Touch, Occurrences)]) -> Result<(Titles, bool), Problem> {
    let mut seen = HashSet::new();
    let mut ids: Vec<RecordId> = rows.iter().filter_map(|(touch, _)| touch.resource.parse().ok()).collect();
    ids.retain(|id| seen.insert(*id));
    let are_all = ids.len() <= TITLES_MAX;
    ids.truncate(TITLES_MAX);
    let titles = Titles::get(context.node(), ids).await?;
    let are_all = are_all || titles.is_withheld;
    Ok((titles, are_all))
}
