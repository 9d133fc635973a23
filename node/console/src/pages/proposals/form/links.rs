//! The rows for a subject's links. The other end of a new one is found by its name.

use comity_client::answer::{Entry, ProposalStatus, Record, RecordFilter, Titles};
use comity_core::list::entry_graph::{End, Period};
use comity_core::subjects::subject::{Link, SourceRecord};
use comity_core::{RecordId, RecordKind};

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::parts::{Cell, Choice, field_id};
use crate::list::entry_search::{self, CHOICES_MAX, entry_number};
use crate::messages::problem::Problem;
use crate::pages::editor::input::{Group, Input};
use crate::pages::editor::reader::FormReader;
use crate::pages::editor::step::EditorContext;
use crate::pages::editor::step_page::THEN;
use crate::records::links::end_cell;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    numbered: "Link {}", "Lien {}";
    new: "Add a link to another person or entity", "Ajouter un lien avec une autre personne ou entité";
    relation: "Relation of this subject to the other", "Relation de la personne ou entité visée avec l’autre";
    name: "Name of the other person or entity", "Nom de l’autre personne ou entité";
    no_name: "Enter the name of the other person or entity.", "Saisissez le nom de l’autre personne ou entité.";
    search: "Search the agreed list and your proposals for this name",
        "Rechercher ce nom dans la liste commune et vos propositions";
    results: "Nothing is saved yet. Go to the results of the search",
        "Rien n’est encore enregistré. Aller aux résultats de la recherche";
    who: "Who is meant?", "De qui s’agit-il ?";
    many: "There may be more. Enter more of the name to find them.",
        "Il peut y en avoir d’autres. Précisez le nom pour les trouver.";
    none: "No entry was found for this name.", "Aucune inscription n’a été trouvée pour ce nom.";
    name_only: "“{}”, without a link to an entry", "« {} », sans lien vers une inscription";
    proposal: "Your ministry’s proposal {}. Only this reference is published, until both are listed.",
        "Proposition {} de votre ministère. Seule cette référence est publiée, jusqu’à l’inscription des deux.";
    published: "This name will be published with the entry.", "Ce nom sera publié avec l’inscription.";
    choose: "Select who is meant.", "Sélectionnez la personne ou l’entité dont il s’agit.";
    no_entry: "No entry has this number, or it was annulled. Search for the name instead.",
        "Aucune inscription ne porte ce numéro, ou elle a été annulée. Recherchez plutôt le nom.";
    not_here: "To link to an entry, remove this link and add a new one.",
        "Pour créer un lien vers une inscription, supprimez ce lien et ajoutez-en un nouveau.";
    from: "Since when (optional)", "Date de début (facultatif)";
    until: "Until when (optional)", "Date de fin (facultatif)";
    date_hint: "For example, June 2015 or 2015. Leave it empty if it is not known.",
        "Par exemple : juin 2015 ou 2015. Laissez ce champ vide si la date est inconnue.";
} }

/// The name of the step that has the links.
pub(crate) const PAGE: &str = "details";
const LIST: &str = "subject.links";
const NEW_NAME: &str = "subject.links[new].name";
/// The choice among the results. Its value is what the link stores: an entry's number, a proposal's id, or the name.
const NEW_END: &str = "subject.links[new].end";
const SEARCH: &str = "search";

/// Reads the names of the linked entries, and searches for the name of a new link.
pub(crate) async fn look_up(editor: &mut EditorContext<'_>, draft: &Record, links: &[Link]) -> Result<(), Problem> {
    let context = editor.context;
    look_up_proposals(editor, draft, links).await?;
    editor.linked = Entry::ends(context.node(), links.iter().filter_map(Link::number).collect()).await?;
    let ends = entry_search::ends(context, context.typed(NEW_NAME)).await?;
    let numbers = Vec::from_iter(ends.iter().filter_map(|end| end.entry.clone()));
    let entries = Entry::with_texts(context.node(), &numbers).await?;
    editor.found = ends.into_iter().zip(entries.iter().map(|entry| particulars(context.language, entry))).collect();
    Ok(())
}

/// The page has the marking of its draft, so it shows no title that is more secret.
async fn look_up_proposals(editor: &mut EditorContext<'_>, draft: &Record, links: &[Link]) -> Result<(), Problem> {
    let context = editor.context;
    let marking = HighestMarking::of([draft.banner.as_str()]);
    let titles = Titles::get(context.node(), links.iter().filter_map(Link::proposal)).await?;
    let title = |id: RecordId| {
        let found = titles.of(id).filter(|found| marking.covers(&found.banner));
        (id, found.map_or_else(|| id.to_string(), |found| context.language.title(&found.title)))
    };
    editor.linked_proposals = links.iter().filter_map(Link::proposal).map(title).collect();
    if context.typed(NEW_NAME).is_empty() || !context.node().row().voting {
        return Ok(());
    }
    let filter =
        RecordFilter { title: context.typed(NEW_NAME).to_owned(), ..RecordFilter::of_kind(RecordKind::Proposal) };
    let (mut found, _) = Record::list(context.node(), &filter, CHOICES_MAX).await?;
    found.retain(|it| it.originator == draft.originator && it.id != draft.id && !it.is_withdrawn_or_recalled());
    let statuses = ProposalStatus::of_all(context.node(), &found).await?;
    // The subject of an adopted proposal or of an amendment is among the entries.
    let is_offered = |(it, status): &(Record, ProposalStatus)| {
        let has_entry = matches!(status, ProposalStatus::Adopted { .. } | ProposalStatus::Annulled { .. });
        it.amends.is_none() && !has_entry && marking.covers(&it.banner)
    };
    editor.found_proposals = found.into_iter().zip(statuses).filter(is_offered).map(|(record, _)| record).collect();
    Ok(())
}

/// What tells namesakes apart: dates of birth, nationalities and a position.
fn particulars(language: Language, entry: &Entry) -> Vec<String> {
    let Ok(subject) = entry.text().map(|text| text.into_part().subject) else { return Vec::new() };
    let dates = subject.birth_dates.iter().map(|date| language.dates(*date));
    let countries = subject.nationalities.iter().map(|country| language.member(country.as_str()).to_owned());
    dates.chain(countries).chain(subject.positions.first().cloned()).collect()
}

/// The link to the results, if the form was sent to search and not to be saved.
pub(crate) fn search_results(context: &RequestContext) -> Option<Cell> {
    let is_search = context.typed(THEN) == SEARCH;
    is_search.then(|| Cell::link(Words::of(context.language).results, format!("#{}", field_id(LIST))))
}

pub(super) fn groups(editor: &EditorContext<'_>, links: &[Link]) -> Vec<Group> {
    let (language, words) = (editor.context.language, Words::of(editor.context.language));
    let mut groups = editor.items(LIST, [words.numbered, words.new], links, |at, link| {
        let (relation, name) = link.map_or(("", ""), |it| (it.relation.as_str(), it.name.as_str()));
        let field = format!("{at}.name");
        let end = link.filter(|it| !it.has_name()).and_then(|it| editor.linked.get(&it.number()?));
        let proposal = link.and_then(|it| editor.linked_proposals.get_key_value(&it.proposal()?));
        let of_proposal =
            |(id, title): (&RecordId, &String)| Choice::new(name, title).note(fill(words.proposal, &[&id.to_string()]));
        let only = end.map(|end| choice(language, name.to_owned(), end, &[])).or(proposal.map(of_proposal));
        let name = match only {
            Some(only) => Input::one(&field, words.name, vec![only], name),
            None => Input::line(&field, words.name, name),
        };
        let Period { from, until } = link.map(Link::period).unwrap_or_default();
        let [from, until] = [("from", words.from, from), ("until", words.until, until)].map(|(field, label, date)| {
            Input::line(&format!("{at}.{field}"), label, date.map(|date| language.date(date)).unwrap_or_default())
        });
        let relation = Input::term(language, &format!("{at}.relation"), words.relation, "relation", relation);
        vec![name, relation, from.hint(words.date_hint), until]
    });
    if let Some(new) = groups.last_mut().filter(|_| editor.context.node().row().voting) {
        let hint = match editor.found.len().max(editor.found_proposals.len()) {
            0 => words.none,
            CHOICES_MAX.. => words.many,
            _ => "",
        };
        new.inputs.insert(1, Input::one(NEW_END, words.who, candidates(editor), "").hint(hint));
        new.buttons.insert(0, (SEARCH, words.search));
    }
    groups
}

fn choice(language: Language, value: String, end: &End, particulars: &[String]) -> Choice {
    let Cell { text, note, .. } = end_cell(language, end);
    Choice::new(value, text).note([&[note], particulars].concat().join(", "))
}

/// The entries and the proposals that were found, and the typed name by itself.
fn candidates(editor: &EditorContext<'_>) -> Vec<Choice> {
    let (language, name) = (editor.context.language, editor.context.typed(NEW_NAME));
    let found = editor
        .found
        .iter()
        .filter_map(|(end, more)| Some(choice(language, end.entry.as_ref()?.to_string(), end, more)));
    let words = Words::of(language);
    let proposals = editor.found_proposals.iter().map(|record| {
        let id = record.id.to_string();
        Choice::new(&id, language.record_title(record)).note(fill(words.proposal, &[&id]))
    });
    let name_only = Choice::new(name, fill(words.name_only, &[name])).note(words.published);
    found.chain(proposals).chain((!name.is_empty() && entry_number(name).is_none()).then_some(name_only)).collect()
}

/// INVARIANT: a new link leads to an entry only if the person has chosen that by its name.
pub(crate) fn ensure_chosen(editor: &EditorContext<'_>) -> Result<(), Problem> {
    let (context, words, candidates) = (editor.context, Words::of(editor.context.language), candidates(editor));
    match context.typed(NEW_END) {
        _ if context.typed(NEW_NAME).is_empty() || !context.node().row().voting => Ok(()),
        _ if candidates.is_empty() => Err(Problem::field(NEW_NAME, words.no_entry)),
        "" if editor.found.is_empty() && editor.found_proposals.is_empty() => Ok(()),
        chosen if candidates.iter().any(|it| it.value == chosen) => Ok(()),
        _ => Err(Problem::field(NEW_END, words.choose)),
    }
}

/// A link keeps its official record as long as it keeps its name.
pub(super) fn read(reader: &mut FormReader, stored: &[Link]) -> Vec<Link> {
    reader.items(LIST, |reader, at| {
        let relation = reader.code(&format!("{at}.relation"));
        let name = reader.required(&format!("{at}.name"), Words::of(reader.language).no_name);
        let name = reader.optional(&format!("{at}.end")).unwrap_or(name);
        let position = at.split(['[', ']']).nth(1).and_then(|number| number.parse::<usize>().ok());
        let record = match position.and_then(|at| stored.get(at)).filter(|before| before.name == name) {
            Some(before) => before.record.clone(),
            None if position.is_some() && entry_number(&name).is_some() => {
                reader.wrong(&format!("{at}.name"), Words::of(reader.language).not_here);
                None
            }
            None => name.parse().ok().map(|entry| SourceRecord::of_entry(&entry)),
        };
        let [from, until] = ["from", "until"].map(|field| reader.value(&format!("{at}.{field}")));
        Some(Link { relation: relation?, name, record, from, until })
    })
}
