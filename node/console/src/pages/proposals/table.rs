//! Tables the public part of a proposal, as a designation or as an amendment.

use askama::Template;
use comity_client::answer::{Entry, EntryFilter, Record};
use comity_core::common_words::{common_words, in_public};
use comity_core::list::{EntryId, Motion};
use comity_core::proposal::Proposal;
use futures::future::try_join_all;

use super::record::{form_etag, own_proposal};
use crate::case::Case;
use crate::marking::HighestMarking;
use crate::page::{Done, PageContent};
use crate::parts::{Cell, Change, Choice, CompleteForm, Confirm, Item, Search};
use crate::problem::Problem;
use crate::signatures;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    title: "Table the proposal on {}", "Déposer la proposition concernant {}";
    intro: "To table it is to submit it to the decision of all states. They read exactly this, and everybody does once they have adopted it:", "La déposer, c’est la soumettre à la décision de tous les États. Ils lisent exactement ceci, et tout le monde le lit une fois qu’ils l’ont adopté :";
    common: "These words also appear in your assessment or your sources, and are marked below. Change them first, if they give something away:", "Ces mots figurent aussi dans votre évaluation ou vos sources, et sont surlignés ci-dessous. Modifiez-les d’abord s’ils révèlent quelque chose :";
    search: "Does this amend an entry that is not offered below? Find it", "Ceci modifie-t-il une inscription qui n’est pas proposée ci-dessous ? Trouvez-la";
    search_hint: "One of its names or a part of it, in any script.", "L’un de ses noms ou une partie, dans n’importe quelle écriture.";
    change: "What would change in {}: {}", "Ce qui changerait dans {} : {}";
    aim: "What shall the states decide?", "Que doivent décider les États ?";
    list: "Designate the subject, as a new entry", "Désigner le sujet, par une nouvelle inscription";
    amend: "Amend {}: {}", "Modifier {} : {}";
    sentence: "no state receives it before a second person of your ministry has approved it. After that you can withdraw it from decision, but they will have read it.", "aucun État ne le reçoit avant qu’une seconde personne de votre ministère l’ait approuvé. Ensuite, vous pourrez le retirer de la décision, mais ils l’auront lu.";
    send: "Request approval", "Demander l’approbation";
    incomplete: "The states cannot decide on this yet:", "Les États ne peuvent pas encore en décider :";
    complete_it: "Complete the proposal", "Compléter la proposition";
    choose: "Choose what the states shall decide.", "Choisissez ce que les États doivent décider.";
} }

/// The value for a new entry.
const NEW: &str = "new";
/// How many entries are offered.
const ENTRIES_MAX: usize = 10;
/// How many names are used for searching them, and how many numbers.
const NAMES_MAX: usize = 5;

#[derive(Template)]
#[template(path = "proposals/table.html")]
struct Tabling {
    words: &'static Words,
    case: Case,
    common: Vec<String>,
    /// The parts that must be written first.
    incomplete: Vec<String>,
    edit: Cell,
    ask: CompleteForm,
    /// The old and the new text of each offered entry.
    changes: Vec<Change>,
    search: Search,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let (record, proposal) = own_proposal(visit).await?;
    let name = proposal.subject.primary_name();
    let entries = entries(visit, &proposal, record.amends.as_ref()).await?;
    let part = proposal.public_part();
    let change = |entry: &Entry| {
        let now = entry.text().ok()?;
        Some(Case::change(language, fill(words.change, &[&entry.id.to_string(), &entry.subject]), &now, &part))
    };
    let common = common_words(&proposal);
    let new = Choice::new(NEW, words.list);
    let new = if entries.is_empty() { new.chosen() } else { new };
    let amend = entries.iter().map(|it| {
        let choice = Choice::new(it.id.to_string(), fill(words.amend, &[&it.id.to_string(), &it.subject]));
        if Some(&it.id) == record.amends.as_ref() { choice.chosen() } else { choice }
    });
    let aims = std::iter::once(new).chain(amend).collect();
    let incomplete = part.check_case().err();
    let incomplete = incomplete.iter().flat_map(|wrong| wrong.as_slice());
    let page = Tabling {
        words,
        case: Case::new(language, &part).mark(&common),
        common: in_public(&proposal, &common),
        changes: entries.iter().filter_map(change).collect(),
        search: visit.search(words.search, words.search_hint),
        incomplete: incomplete.map(|wrong| language.violation(wrong)).collect(),
        edit: Cell::link(words.complete_it, format!("/proposals/{}/edit", record.id)),
        ask: CompleteForm::new(
            visit.form(),
            vec![visit.choices("amends", words.aim, aims).into()],
            Confirm::new(language, words.sentence, words.send),
        )
        .hidden("etag", record.etag.to_string()),
    };
    PageContent::new(fill(words.title, &[name]), HighestMarking::of([record.banner.as_str()]), &page)?
        .with_undecided(visit, &record.id)
        .await
}

/// Entries that may be about the same subject: the one with which the proposal began, those that were searched for, and those with the same
/// numbers or names.
async fn entries(visit: &Visit, proposal: &Proposal, amends: Option<&EntryId>) -> Result<Vec<Entry>, Problem> {
    let names = proposal.subject.names.iter().map(|name| name.full.as_str()).take(NAMES_MAX);
    // The list finds entries by the numbers of documents, too.
    let numbers = proposal.subject.identifiers.iter().map(|number| number.value.as_str()).take(NAMES_MAX);
    let names = Some(visit.asked(Search::NAME)).filter(|name| !name.is_empty()).into_iter().chain(numbers).chain(names);
    let find = |name: &str| {
        let filter = EntryFilter { name: name.to_owned(), ..EntryFilter::default() };
        async move { Entry::list(visit.node(), &filter, ENTRIES_MAX).await }
    };
    let mut found: Vec<EntryId> = amends.into_iter().cloned().collect();
    for (entries, _) in try_join_all(names.map(find)).await? {
        for entry in entries {
            if !found.contains(&entry.id) && found.len() < ENTRIES_MAX {
                found.push(entry.id);
            }
        }
    }
    Ok(try_join_all(found.iter().map(|id| Entry::get(visit.node(), id))).await?)
}

pub(super) async fn send(visit: &Visit) -> Result<Done, Problem> {
    let (record, proposal) = own_proposal(visit).await?;
    let amends: Option<EntryId> = match visit.typed("amends") {
        "" => return Err(Problem::field("amends", Words::of(visit.language).choose)),
        NEW => None,
        entry => Some(entry.parse().map_err(|_| Problem::Missing)?),
    };
    let approval = Record::table(visit.node(), record.id, form_etag(visit)?, amends.as_ref()).await?;
    let motion = match amends {
        None => Motion::List { proposal: record.id },
        Some(entry) => Motion::Amend { entry, proposal: record.id },
    };
    let (to, text) = (format!("/proposals/{}", record.id), proposal.public_part());
    signatures::deferred(visit, to, approval.clone(), |command| approval.tables(command, &motion, &text)).await
}
