//! One entry: its state, the measures of all states, its subject, the reasons, and its history.

use askama::Template;
use comity_client::answer::Entry;
use comity_core::records::document::LinkTarget;
use comity_core::{MemberId, Role};

use super::entry::{is_annulled, name, status};
use super::ties::Ties;
use super::{history, measures, to_amend};
use crate::language::texts::texts;
use crate::layout::marking::HighestMarking;
use crate::layout::page::PageContent;
use crate::layout::parts::{Cell, Change, Fact, Listing};
use crate::messages::problem::Problem;
use crate::pages::case_part::CasePart;
use crate::pages::related::add_evidence;
use crate::records::case::Case;
use crate::records::links::name_links;
use crate::records::translations;
use crate::server::request_context::RequestContext;

texts! { struct Words {
    about: "About this entry", "À propos de cette inscription";
    history: "Full history of the entry", "Historique complet de l’inscription";
    number: "Reference", "Référence";
    ended: "No longer listed since", "Ne figure plus sur la liste depuis le";
    annulled: "Annulled on", "Annulée le";
    listed: "Listed", "Inscription";
    proposed_by: "Proposed by", "Proposée par";
    consents: "Voted yes", "Ont voté pour";
    silent: "Did not object (abstained or did not vote)", "Sans objection (abstention ou absence de vote)";
    absent: "Not counted", "Non comptés";
    review: "To be reviewed by", "À réexaminer avant le";
    ballot: "Decided by", "Décidée par";
    see_ballot: "See the ballot", "Voir le scrutin";
    no_text: "The listing was annulled and its text has been erased. Do not rely on earlier copies.", "L’inscription a été annulée et son texte a été effacé. Ne vous fondez pas sur des copies antérieures.";
    unreadable: "This version of the console cannot display the text of this entry. Ask your administrator to upgrade it.", "Cette version de la console ne peut pas afficher le texte de cette inscription. Demandez sa mise à niveau à votre administrateur.";
    own: "Actions on this entry", "Actions sur cette inscription";
    delist: "Propose delisting", "Proposer la radiation";
    amend: "Propose an amendment", "Proposer une modification";
    attach: "Record a national measure", "Enregistrer une mesure nationale";
    request: "Register a delisting request", "Enregistrer une demande de radiation";
    keep: "Record a review", "Consigner un réexamen";
    end: "End a national measure", "Lever une mesure nationale";
    dossier: "Dossier for a prosecutor", "Dossier pour une autorité de poursuite";
    merge: "Propose a merger", "Proposer une fusion";
    annul: "Propose an annulment", "Proposer l’annulation";
    erase_texts: "Propose to erase earlier texts", "Proposer l’effacement de textes antérieurs";
    merged_without_text: "The text of this entry is not shown. See the entry into which it was merged.",
        "Le texte de cette inscription n’est pas affiché. Voyez l’inscription avec laquelle elle a été fusionnée.";
    erased: "The text of this entry has been erased, or has not arrived. Its history says whether it was erased.",
        "Le texte de cette inscription a été effacé, ou n’est pas arrivé. Son historique indique s’il a été \
        effacé.";
} }

#[derive(Template)]
#[template(path = "list/show.html")]
struct EntryPage {
    words: &'static Words,
    ties: Option<Box<Ties>>,
    about: Vec<Fact>,
    measures: Listing,
    published: Box<PublishedText>,
}

/// The text and its history.
struct PublishedText {
    /// The error says why there is no text.
    case: Result<Case, &'static str>,
    history: Listing,
    changes: Vec<Change>,
    /// Whether the reader is sorting or filtering the history.
    is_unfolded: bool,
}

/// The part of a case page that is about its entry.
pub(in crate::pages) async fn section(
    context: &RequestContext,
    entry: &Entry,
    has_open_ballot: bool,
) -> Result<CasePart, Problem> {
    let (language, words) = (context.language, Words::of(context.language));
    let (history, changes) = history::read(context, &entry.id).await?;
    let why_not = if is_annulled(entry) {
        words.no_text
    } else if entry.public_part.is_none() && entry.merged_into.is_some() {
        words.merged_without_text
    } else if entry.public_part.is_none() {
        words.erased
    } else {
        words.unreadable
    };
    let mut case = entry.text().map(|part| Case::of_entry(language, &part).anchored()).map_err(|_| why_not);
    name_links(context, case.iter_mut().collect()).await?;
    translations::mark_outdated(context, case.iter_mut().collect(), Some(&entry.id)).await?;
    let history = context.named_listing("history", history);
    let is_unfolded = context.query.iter().any(|(name, _)| name.starts_with(&history.name("")));
    let published = Box::new(PublishedText { case, history, changes, is_unfolded });
    let page = EntryPage {
        words,
        ties: Ties::of(context, entry),
        about: about(context, entry),
        measures: context.named_listing("measures", measures::table(language, entry)),
        published,
    };
    let content = PageContent::new(name(entry), HighestMarking::default(), &page)?
        .status(status(language, entry))
        .cautions(to_amend::warning(language, entry));
    let text = page.published.case.as_ref().ok();
    let was_amended = !page.published.changes.is_empty();
    let part = CasePart::new(content, text);
    Ok(CasePart { actions: (words.own, actions(context, entry, was_amended, has_open_ballot)), ..part })
}

fn actions(context: &RequestContext, entry: &Entry, was_amended: bool, has_open_ballot: bool) -> Vec<Cell> {
    let (words, id) = (Words::of(context.language), &entry.id);
    if context.person.role != Role::Operator || !context.node().row().voting {
        return Vec::new();
    }
    let (is_listed, has_measure) = (entry.is_listed(), entry.measures_of(context.person.member).next().is_some());
    let takes_evidence = !is_annulled(entry) && entry.merged_into.is_none();
    let has_erasable = was_amended || (!is_listed && takes_evidence && entry.public_part.is_some());
    // A merger waits for an open ballot. An amendment can be drafted meanwhile, and an annulment need not wait.
    let actions = [
        (is_listed, Cell::link(words.attach, format!("/list/{id}/measure"))),
        (has_measure, Cell::destructive(words.end, format!("/list/{id}/end"))),
        (is_listed, Cell::link(words.keep, format!("/list/{id}/review"))),
        (is_listed, Cell::link(words.amend, format!("/proposals/new?entry={id}"))),
        (is_listed && !has_open_ballot, Cell::link(words.merge, format!("/list/{id}/merge"))),
        (is_listed, Cell::destructive(words.delist, format!("/list/{id}/delist"))),
        (!is_listed && takes_evidence, Cell::destructive(words.annul, format!("/list/{id}/delist"))),
        (has_erasable, Cell::destructive(words.erase_texts, format!("/list/{id}/erase-texts"))),
        (is_listed, Cell::link(words.request, format!("/requests/register/{id}"))),
        (takes_evidence, Cell::link(words.dossier, format!("/list/{id}/dossier"))),
    ];
    let evidence = takes_evidence.then(|| add_evidence(context.language, &LinkTarget::Entry(id.clone())));
    actions.into_iter().filter_map(|(is_offered, link)| is_offered.then_some(link)).chain(evidence).collect()
}

fn about(context: &RequestContext, entry: &Entry) -> Vec<Fact> {
    let (language, words) = (context.language, Words::of(context.language));
    let states = |label: &str, members: &[MemberId]| {
        Fact::several(label, members.iter().map(|member| language.member(member.as_str())))
    };
    let is_overdue = entry.review_due_time.is_some_and(|due| due < jiff::Timestamp::now());
    let review = (entry.is_listed() && entry.review_due_time.is_some())
        .then(|| Cell::deadline(language, language.end(entry.review_due_time), is_overdue));
    // Only operators and approvers may read ballots.
    let can_read = matches!(context.person.role, Role::Operator | Role::Approver);
    let facts = [
        Some(Fact::new(words.number, entry.id.to_string())),
        entry.end_time.map(|_| Fact::new(words.ended, language.day_of(entry.end_time))),
        entry.annul_time.map(|_| Fact::new(words.annulled, language.day_of(entry.annul_time))),
        Some(Fact::new(words.listed, language.day_of(entry.list_time))),
        review.and_then(|review| Fact::several(words.review, [review])),
        Some(Fact::new(words.proposed_by, language.member(entry.proposer.as_str()))),
        states(words.consents, &entry.consents),
        states(words.silent, &entry.silent),
        states(words.absent, &entry.absent),
        can_read
            .then(|| Cell::link(words.see_ballot, format!("/ballots/{}", entry.ballot)))
            .and_then(|link| Fact::several(words.ballot, [link])),
    ];
    facts.into_iter().flatten().collect()
}
