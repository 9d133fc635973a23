//! One proposal: its parts by who may read them, its evidence, and the messages of partners.

use askama::Template;
use comity_client::answer::{ProposalStatus, Record, RecordFilter};
use comity_core::common_words::{common_words, in_public};
use comity_core::document::{ReadBody, SourcesBody};
use comity_core::list::EntryId;
use comity_core::marking::{Caveat, Marking};
use comity_core::{RecordKind, Role};

use super::conversation::{Conversation, conversation};
use super::record::{names, record_of, shares, terms};
use super::status::status_cell;
use crate::case::Case;
use crate::language::Language;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::{Cell, Fact, Item, Table};
use crate::problem::Problem;
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    next: "What you can do now", "Ce que vous pouvez faire maintenant";
    edit: "Edit it", "La modifier";
    preview: "See who will read what", "Voir qui lira quoi";
    evidence: "Add evidence", "Ajouter une preuve";
    share: "Share it with partners", "La partager avec des partenaires";
    table: "Table it for decision by all states", "La déposer pour décision de tous les États";
    table_again: "Table it again", "La déposer de nouveau";
    everybody: "Everybody reads this part once the states have adopted it. All states read it as soon as you table it.", "Tout le monde lit cette partie une fois que les États l’ont adoptée. Tous les États la lisent dès que vous la déposez.";
    was_tabled: "This part was tabled, so all states have received it. It is published only if they adopt it.", "Cette partie a été déposée : tous les États l’ont reçue. Elle n’est publiée que s’ils l’adoptent.";
    was_adopted: "The states have adopted this part, so it is public.", "Les États ont adopté cette partie : elle est publique.";
    common: "These words for publication also appear in your assessment or your sources, and are marked in both places. Write them in another way, if they give something away:", "Ces mots destinés à la publication figurent aussi dans votre évaluation ou vos sources, et sont surlignés aux deux endroits. Formulez-les autrement s’ils révèlent quelque chose :";
    evidence_title: "Evidence", "Preuves";
    material: "What it is", "Ce que c’est";
    existence: "{} lets you know that this proposal exists, and its marking. Its text was not released to you.", "{} vous fait savoir que cette proposition existe, et son marquage. Son texte ne vous a pas été communiqué.";
    received: "What {} released to you", "Ce que {} vous a communiqué";
    about: "About this proposal", "À propos de cette proposition";
    number: "Number", "Numéro";
    status: "Status", "Statut";
    marking: "Marking", "Marquage";
    may_go_to: "May go to", "Peut aller à";
    nobody: "only your own ministry", "votre seul ministère";
    orcon: "no onward release without your consent", "aucune transmission sans votre accord";
    shared: "Shared with", "Partagée avec";
    nobody_else: "nobody else", "personne d’autre";
    amends: "Drafted to amend", "Destinée à modifier";
    author: "Written by", "Rédigée par";
    changed: "Changed", "Modifiée";
    ballot: "Ballot", "Scrutin";
    entry: "Entry", "Inscription";
    see_ballot: "See the ballot", "Voir le scrutin";
} }

/// How many references are shown with a proposal.
const EVIDENCE_MAX: usize = 100;

#[derive(Template)]
#[template(path = "proposals/show.html")]
struct One {
    words: &'static Words,
    next: Vec<Cell>,
    common: Vec<String>,
    note: String,
    case: Option<Case>,
    evidence: Option<Table>,
    conversation: Conversation,
    about: Vec<Fact>,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let record = record_of(visit).await?;
    let proposal = record.own_proposal().ok();
    let filter = RecordFilter { about: Some(record.id), ..RecordFilter::of_kind(RecordKind::Evidence) };
    let (evidence, _) = Record::list(visit.node(), &filter, EVIDENCE_MAX).await?;
    let conversation = conversation(visit, &record).await?;
    let status = ProposalStatus::of(visit.node(), &record).await?;
    let mut banners: Vec<&str> = vec![&record.banner];
    banners.extend(evidence.iter().map(|record| record.banner.as_str()));
    banners.extend(conversation.banners.iter().map(String::as_str));
    let marking = HighestMarking::of(banners);
    let (common, case, note) = match &proposal {
        Some(proposal) => {
            let common = common_words(proposal);
            let case = Case::whole(language, proposal).mark(&common);
            (in_public(proposal, &common), Some(case), readers(words, &status).to_owned())
        }
        None => {
            let case = released(language, &record);
            let text = if case.is_some() { words.received } else { words.existence };
            (Vec::new(), case, fill(text, &[language.member(record.originator.as_str())]))
        }
    };
    let rows = evidence.iter().map(|record| {
        let (shared, title) = (names(language, &record.shared_with), language.record_title(record));
        let title = if title.is_empty() { record.id.to_string() } else { title };
        let shared = if shared.is_empty() { words.nobody_else.to_owned() } else { shared };
        vec![Cell::link(title, format!("/evidence/{}", record.id)), Cell::from(&record.banner), Cell::from(shared)]
    });
    let page = One {
        words,
        next: next(visit, &record, &status),
        common,
        note,
        case,
        evidence: (!evidence.is_empty()).then(|| {
            Table::new(language, words.evidence_title, &[words.material, words.marking, words.shared], rows.collect())
        }),
        conversation,
        about: about(visit, &record, &status, proposal.as_ref().map(|proposal| &proposal.marking)),
    };
    let title = language.record_title(&record);
    let title = if title.is_empty() { super::words::Words::of(language).no_title } else { &title };
    PageContent::new(title, marking, &page)?.with_undecided(visit, &record.id).await
}

/// Who reads the public part of an own proposal.
fn readers(words: &Words, status: &ProposalStatus) -> &'static str {
    match status {
        ProposalStatus::Draft | ProposalStatus::Shared => words.everybody,
        ProposalStatus::Tabled { .. }
        | ProposalStatus::Rejected { .. }
        | ProposalStatus::BallotWithdrawn { .. }
        | ProposalStatus::NotAdopted => words.was_tabled,
        ProposalStatus::Adopted { .. } => words.was_adopted,
        ProposalStatus::Received | ProposalStatus::Withdrawn | ProposalStatus::Recalled | ProposalStatus::Unknown => "",
    }
}

/// The released parts of a partner's proposal. `None` if only its existence was released.
pub(super) fn released(language: Language, record: &Record) -> Option<Case> {
    let ReadBody::Proposal(body) = record.read_body()? else { return None };
    let case = Case::released(language, *body);
    match record.sources_body() {
        Some(SourcesBody::Sources(sources)) => Some(case.with_sources(language, &sources)),
        _ => Some(case),
    }
}

/// Links to what this person can do with it.
fn next(visit: &Visit, record: &Record, status: &ProposalStatus) -> Vec<Cell> {
    let words = Words::of(visit.language);
    if visit.person.role != Role::Operator || record.originator != visit.person.member {
        return Vec::new();
    }
    let (can_edit, table) = match status {
        ProposalStatus::Draft | ProposalStatus::Shared => (true, Some(words.table)),
        ProposalStatus::Rejected { .. } | ProposalStatus::BallotWithdrawn { .. } | ProposalStatus::NotAdopted => {
            (false, Some(words.table_again))
        }
        ProposalStatus::Tabled { .. } | ProposalStatus::Adopted { .. } => (false, None),
        ProposalStatus::Received | ProposalStatus::Withdrawn | ProposalStatus::Recalled | ProposalStatus::Unknown => {
            return Vec::new();
        }
    };
    let pages = [
        (words.edit, "edit", can_edit),
        (words.evidence, "evidence", visit.shared.is_on_this_machine()),
        (words.preview, "preview", table.is_some()),
        (words.share, "share", table.is_some()),
        (table.unwrap_or_default(), "lay", table.is_some() && visit.node().row().voting),
    ];
    let pages = pages.into_iter().filter(|(.., can)| *can);
    pages.map(|(text, page, _)| Cell::link(text, format!("/proposals/{}/{page}", record.id))).collect()
}

fn about(visit: &Visit, record: &Record, status: &ProposalStatus, marking: Option<&Marking>) -> Vec<Fact> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let parties = marking.into_iter().flat_map(|marking| &marking.releasable_to);
    let parties: Vec<&str> = parties.map(|party| language.member(party.as_str())).collect();
    let may_go_to = marking.map(|marking| {
        let line = if parties.is_empty() { words.nobody.to_owned() } else { parties.join(", ") };
        Cell::from(line).note(if marking.caveats.contains(&Caveat::Orcon) { words.orcon } else { "" })
    });
    let entry_link = |entry: &EntryId| Cell::link(entry.to_string(), format!("/list/{entry}"));
    let entry = if let ProposalStatus::Adopted { entry, .. } = status { Some(entry_link(entry)) } else { None };
    let amends = record.amends.as_ref().filter(|_| entry.is_none()).map(entry_link);
    let ballot =
        status.ballot().or(record.ballot).map(|ballot| Cell::link(words.see_ballot, format!("/ballots/{ballot}")));
    let facts = [
        Fact::several(words.number, [record.id.to_string()]),
        Fact::several(words.status, [status_cell(language, record, status)]),
        Fact::several(words.entry, entry),
        Fact::several(words.amends, amends),
        Fact::several(words.marking, [record.banner.as_str()]),
        Fact::several(words.may_go_to, may_go_to),
        Fact::several(words.shared, shares(language, record)),
        Fact::several(words.ballot, ballot),
        Fact::several(words.author, Some(language.person(&record.author)).filter(|author| !author.is_empty())),
        record.update_time.map(|_| Fact::new(words.changed, language.time(record.update_time))),
    ];
    facts.into_iter().flatten().chain(terms(language, record)).collect()
}
