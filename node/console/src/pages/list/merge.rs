//! Proposes to merge two entries about one subject.

use askama::Template;
use comity_core::Role;
use comity_core::list::{CaseId, EntryId, Motion};
use comity_core::subjects::subject::SourceRecord;

use super::delist::table_motion;
use super::entry::{breadcrumbs, entry_of, name};
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::{Done, PageContent};
use crate::layout::parts::{Cell, Choice, CompleteForm, Confirm, Item, Search};
use crate::list::entry_search;
use crate::list::side_by_side::SideBySide;
use crate::messages::problem::Problem;
use crate::pages::approvals::cautions::ballot_in_the_way;
use crate::pages::list_work::pair_address;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    title: "Propose to merge {} and {}", "Proposer la fusion de {} et {}";
    intro: "The states decide on a merger by ballot. One entry stays with its text, and the other then refers to it.",
        "Les États se prononcent sur la fusion par un scrutin. Une inscription est conservée avec son texte, et \
        l’autre y renvoie ensuite.";
    different: "Record instead that they are different subjects",
        "Consigner plutôt qu’il s’agit de personnes ou entités distinctes";
    stays: "Which entry stays?", "Quelle inscription est conservée ?";
    choose: "Select the entry that stays.", "Sélectionnez l’inscription à conserver.";
    statement: "Statement of reasons, which is published", "Motifs de la fusion, qui sont publiés";
    sentence: "all states receive the motion once a colleague has approved it. A merger that they adopt cannot be \
        undone.",
        "tous les États reçoivent la proposition dès son approbation par un collègue. Une fusion adoptée est \
        définitive.";
    find: "Propose to merge {} with another entry", "Proposer la fusion de {} avec une autre inscription";
    other: "The other entry", "L’autre inscription";
    other_hint: "Its name or number", "Son nom ou son numéro";
    no_other: "No other listed entry has that name or number.",
        "Aucune autre inscription en vigueur ne porte ce nom ou ce numéro.";
    send: "Request approval", "Demander l’approbation";
} }

#[derive(Template)]
#[template(path = "list/merge.html")]
struct Merge {
    words: &'static Words,
    compared: SideBySide,
    tell_apart: String,
    ask: CompleteForm,
}

#[derive(Template)]
#[template(path = "list/merge_with.html")]
struct MergeWith {
    words: &'static Words,
    search: Search,
    found: Vec<Cell>,
}

/// Asks for the other entry.
async fn find_other(context: &RequestContext) -> Result<PageContent, Problem> {
    let words = Words::of(context.language);
    let entry = entry_of(context).await?;
    let path = format!("/list/{}/merge", entry.id);
    let typed = context.searched();
    let mut found = Vec::new();
    if !typed.is_empty() {
        let (others, _) = entry_search::page(context, typed, false, entry_search::CHOICES_MAX, "").await?;
        for other in others.iter().filter(|other| other.is_listed() && other.id != entry.id) {
            found.push(Cell::link(name(other), format!("{path}?with={}", other.id)).note(other.id.to_string()));
        }
    }
    let search = Search::new(context.language, &path, typed, words.other, words.other_hint);
    let title = fill(words.find, &[&entry.id.to_string()]);
    let page = PageContent::new(title, HighestMarking::default(), &MergeWith { words, search, found })?;
    Ok(page.breadcrumbs(breadcrumbs(context.language, &entry)))
}

/// The two entries, the older one first.
fn entries(context: &RequestContext) -> Result<[EntryId; 2], Problem> {
    let mut entries = [context.parsed_id("id")?, context.carried("with").parse().map_err(|_| Problem::Missing)?];
    entries.sort();
    Ok(entries)
}

pub(super) async fn show(context: &RequestContext) -> Result<PageContent, Problem> {
    if context.person.role != Role::Operator {
        return Err(Problem::OtherRole);
    }
    if context.carried("with").is_empty() {
        return find_other(context).await;
    }
    let (language, words, entries) = (context.language, Words::of(context.language), entries(context)?);
    let (entry, [a, b]) = (entry_of(context).await?, entries.each_ref().map(SourceRecord::of_entry));
    let compared = SideBySide::read(context, [&a, &b]).await?;
    let [older, newer] = [(&a, &compared.names[0]), (&b, &compared.names[1])];
    let [older, newer] = [older, newer].map(|(record, name)| Choice::new(&record.id, &record.id).note(name));
    let items = vec![
        context.choices("into", words.stays, vec![older.chosen(), newer]).into(),
        context.field("statement", words.statement).rows(4).into(),
    ];
    let confirm = Confirm::new(language, words.sentence, words.send);
    let ask = CompleteForm::new(context.form(), items, confirm).hidden("with", context.carried("with"));
    let page = Merge { words, compared, tell_apart: pair_address(&a, &b), ask };
    let mut page = PageContent::new(fill(words.title, &[&a.id, &b.id]), HighestMarking::default(), &page)?;
    for id in &entries {
        page = page.cautions(ballot_in_the_way(context, id, false).await?);
    }
    let page = page.with_background(context, entries.into_iter().map(CaseId::Entry).collect()).await?;
    page.breadcrumbs(breadcrumbs(language, &entry)).with_undecided(context, &entry.id).await
}

pub(super) async fn send(context: &RequestContext) -> Result<Done, Problem> {
    let (entry, into) = match (entries(context)?, context.typed("into").parse::<EntryId>()) {
        ([into, entry] | [entry, into], Ok(chosen)) if into == chosen => (entry, into),
        _ => return Err(Problem::field("into", Words::of(context.language).choose)),
    };
    table_motion(context, format!("/list/{entry}"), Motion::Merge { entry, into }).await
}
