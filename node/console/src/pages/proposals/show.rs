//! The proposal on a case page: its parts by who may read them, and the messages of partners.

use askama::Template;
use comity_client::answer::{Entry, ProposalStatus, Record};
use comity_core::Role;
use comity_core::records::document::{ReadBody, SourcesBody};
use comity_core::records::marking::{Caveat, Marking};
use comity_core::records::secret_overlap::{common_words, in_public};

use super::conversation::{Conversation, conversation};
use super::record::{shares, terms};
use super::status::status_cell;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Change, Fact, Item};
use crate::messages::problem::Problem;
use crate::pages::case_part::CasePart;
use crate::pages::partners::held;
use crate::pages::record_actions;
use crate::records::case::Case;
use crate::records::links::name_links;
use crate::records::translations;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    next: "Actions on the proposal", "Actions sur la proposition";
    edit: "Edit", "Modifier";
    preview: "See who will read what", "Voir qui lira quoi";
    evidence: "Add evidence", "Ajouter une preuve";
    share: "Share with partners", "Partager avec des partenaires";
    table: "Table for decision by all states", "Déposer pour décision de tous les États";
    table_again: "Table it again", "La déposer de nouveau";
    copy: "Copy into a new draft", "Copier dans un nouveau projet";
    everybody: "All states receive the public part as soon as you table it. It is published if they adopt it.", "Tous les États reçoivent la partie publique dès son dépôt. Elle est publiée s’ils l’adoptent.";
    was_tabled: "The public part was tabled, so all states have received it. It is published only if they adopt it.", "La partie publique a été déposée : tous les États l’ont reçue. Elle n’est publiée que s’ils l’adoptent.";
    was_adopted: "The states adopted the public part, and it was published.", "Les États ont adopté la partie publique, qui a été publiée.";
    common: "These passages for publication also appear in your assessment or your sources, and are highlighted in both places. Reword them if they disclose anything sensitive:", "Ces passages destinés à la publication figurent aussi dans votre évaluation ou vos sources, et sont surlignés aux deux endroits. Reformulez-les s’ils révèlent une information sensible :";
    existence: "The existence and marking of this proposal were disclosed to you by {}. Its text was not released to you.", "L’existence et le marquage de cette proposition vous ont été communiqués par {}. Son texte ne vous a pas été communiqué.";
    received: "The following was released to you by {}.", "Les éléments suivants vous ont été communiqués par {}.";
    no_title: "Proposal whose text was not released to you", "Proposition dont le texte ne vous a pas été communiqué";
    about: "About this proposal", "À propos de cette proposition";
    number: "Number", "Numéro";
    status: "Status", "Statut";
    marking: "Marking", "Marquage";
    may_go_to: "Releasable to", "Communicable à";
    nobody: "Your ministry only", "Votre ministère uniquement";
    orcon: "no onward release without your consent", "aucune transmission à un tiers sans votre accord";
    shared: "Shared with", "Partagée avec";
    amends: "Amends entry", "Modifie l’inscription";
    struck: "Excluded from a batch", "Écartée d’un lot";
    author: "Drafted by", "Rédigée par";
    changed: "Last updated", "Dernière mise à jour";
    whole_text: "Read the whole proposal", "Lire la proposition en entier";
    adopted_text: "Read the proposal as it was adopted", "Lire la proposition telle qu’elle a été adoptée";
} }

#[derive(Template)]
#[template(path = "proposals/show.html")]
struct ProposalPage {
    words: &'static Words,
    common: Vec<String>,
    note: String,
    case: Option<Case>,
    change: Option<Change>,
    guess: Option<Guess>,
    /// The label that unfolds the proposal's text. Empty if the text is not folded.
    folded_as: &'static str,
    conversation: Conversation,
    about: Vec<Fact>,
}

/// What else the page has about the proposal's subject.
pub(in crate::pages) struct Setting<'a> {
    pub(in crate::pages) entry: Option<&'a Entry>,
    /// What the proposal would change in the entry that it amends.
    pub(in crate::pages) change: Option<Change>,
    pub(in crate::pages) guess: Option<Guess>,
}

/// The entries that a partner's proposal may be about.
pub(in crate::pages) struct Guess {
    pub(in crate::pages) intro: &'static str,
    pub(in crate::pages) entries: Vec<GuessedEntry>,
}

pub(in crate::pages) struct GuessedEntry {
    pub(in crate::pages) link: Cell,
    pub(in crate::pages) summary: String,
    pub(in crate::pages) change: Change,
}

pub(in crate::pages) async fn section(
    context: &RequestContext,
    record: &Record,
    status: &ProposalStatus,
    Setting { entry, change, guess }: Setting<'_>,
) -> Result<CasePart, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let is_main_text = entry.is_none_or(|entry| entry.text().is_err());
    let proposal = record.own_proposal().ok();
    let conversation = conversation(context, record.id, Some(record)).await?;
    let mut banners: Vec<&str> = vec![&record.banner];
    banners.extend(conversation.banners.iter().map(String::as_str));
    let marking = HighestMarking::of(banners);
    let (common, mut case, note) = match &proposal {
        Some(proposal) => {
            let common = common_words(proposal);
            let case = Case::whole(language, proposal).mark(&common);
            (in_public(proposal, &common), Some(case), readers(words, status).to_owned())
        }
        None => {
            let case = released_case(language, record);
            let text = if case.is_some() { words.received } else { words.existence };
            (Vec::new(), case, fill(text, &[&language.the(record.originator.as_str())]))
        }
    };
    name_links(context, Vec::from_iter(&mut case)).await?;
    translations::mark_outdated(context, Vec::from_iter(&mut case), entry.map(|entry| &entry.id)).await?;
    let folded_as = match status {
        _ if change.is_some() => words.whole_text,
        // The entry above has what became of its text.
        ProposalStatus::Adopted { .. } if !is_main_text => words.adopted_text,
        _ => "",
    };
    let page = ProposalPage {
        words,
        common,
        note,
        case: case.map(|case| if is_main_text { case.anchored() } else { Case { level: 3, ..case } }),
        change,
        guess,
        folded_as,
        conversation,
        about: about(context, record, status, proposal.as_ref().map(|proposal| &proposal.marking)),
    };
    let title = language.record_title(record);
    let title = if title.is_empty() { words.no_title } else { &title };
    let content = PageContent::new(title, marking, &page)?.status(status_cell(language, record, status));
    let content = content.warning_of(language, &record.cautions_of_lost_version());
    let part = CasePart::new(content, page.case.as_ref().filter(|_| is_main_text));
    let actions = next(context, record, status).into_iter().chain(record_actions::links(context, record));
    Ok(CasePart { actions: (words.next, actions.collect()), ..part })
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
        ProposalStatus::Received
        | ProposalStatus::Annulled { .. }
        | ProposalStatus::Withdrawn
        | ProposalStatus::Recalled
        | ProposalStatus::Unknown => "",
    }
}

/// The released parts of a partner's proposal. `None` if only its existence was released.
pub(super) fn released_case(language: Language, record: &Record) -> Option<Case> {
    let ReadBody::Proposal(body) = record.read_body()? else { return None };
    let case = Case::released(language, *body);
    match record.sources_body() {
        Some(SourcesBody::Sources(sources)) => Some(case.with_sources(language, &sources)),
        _ => Some(case),
    }
}

/// Links to what this person can do with it.
fn next(context: &RequestContext, record: &Record, status: &ProposalStatus) -> Vec<Cell> {
    let words = Words::of(context.language);
    if context.person.role != Role::Operator {
        return Vec::new();
    }
    if record.originator != context.person.member {
        let evidence = Cell::link(words.evidence, format!("/proposals/{}/evidence", record.id));
        return Vec::from_iter(record.read_body().map(|_| evidence));
    }
    let (copy, mut can_copy) = (Cell::link(words.copy, format!("/proposals/new?copy={}", record.id)), false);
    let (can_edit, table) = match status {
        ProposalStatus::Draft | ProposalStatus::Shared => (true, Some(words.table)),
        ProposalStatus::Rejected { .. } | ProposalStatus::BallotWithdrawn { .. } | ProposalStatus::NotAdopted => {
            can_copy = true;
            (true, Some(words.table_again))
        }
        ProposalStatus::Tabled { .. } | ProposalStatus::Adopted { .. } | ProposalStatus::Annulled { .. } => {
            (false, None)
        }
        // Withdrawing a ballot withdraws its proposal, too.
        ProposalStatus::Withdrawn => return vec![copy],
        ProposalStatus::Received | ProposalStatus::Recalled | ProposalStatus::Unknown => {
            return Vec::new();
        }
    };
    let pages = [
        (words.edit, "edit", can_edit),
        (words.evidence, "evidence", true),
        (words.preview, "preview", can_edit),
        (words.share, "share", !is_annulled(status)),
        (table.unwrap_or_default(), "lay", table.is_some() && context.node().row().voting),
    ];
    let pages = pages.into_iter().filter(|(.., can)| *can);
    let links = pages.map(|(text, page, _)| Cell::link(text, format!("/proposals/{}/{page}", record.id)));
    links.chain(can_copy.then_some(copy)).collect()
}

const fn is_annulled(status: &ProposalStatus) -> bool {
    matches!(status, ProposalStatus::Annulled { .. })
}

fn about(context: &RequestContext, record: &Record, status: &ProposalStatus, marking: Option<&Marking>) -> Vec<Fact> {
    let (language, words) = (context.language, Words::of(context.language));
    let parties = marking.into_iter().flat_map(|marking| &marking.releasable_to);
    let parties: Vec<&str> = parties.map(|party| language.member(party.as_str())).collect();
    let may_go_to = marking.map(|marking| {
        let line = if parties.is_empty() { words.nobody.to_owned() } else { parties.join(", ") };
        Cell::from(line).note(if marking.caveats.contains(&Caveat::Orcon) { words.orcon } else { "" })
    });
    let amends = record.amends.as_ref().map(|entry| Cell::link(entry.to_string(), format!("/list/{entry}")));
    let facts = [
        Fact::several(words.number, [record.id.to_string()]),
        Fact::several(words.status, [status_cell(language, record, status).untagged()]),
        Fact::several(
            words.struck,
            record.struck_from.iter().map(|set| Cell::link(set.as_str(), format!("/approvals/{set}"))),
        ),
        Fact::several(words.amends, amends),
        Fact::several(words.marking, [Cell::marking(&record.banner)]),
        Fact::several(words.may_go_to, may_go_to),
        Fact::several(words.shared, shares(language, record)),
        held::fact(language, record),
        Fact::several(words.author, (!record.author.is_empty()).then(|| context.colleague(&record.author))),
        record.update_time.map(|_| Fact::new(words.changed, language.time(record.update_time))),
    ];
    facts.into_iter().flatten().chain(terms(language, record)).collect()
}
