//! One entry: its state, the measures of all states, its subject, the reasons, and its history.

use askama::Template;
use comity_client::answer::Entry;
use comity_core::{MemberId, Role};

use super::entry::{entry_of, name, status};
use super::{history, measures};
use crate::case::Case;
use crate::marking::HighestMarking;
use crate::page::PageContent;
use crate::parts::{Cell, Change, Fact, Table};
use crate::problem::Problem;
use crate::texts::texts;
use crate::visit::Visit;

texts! { struct Words {
    number: "Number", "Numéro";
    status: "Status", "Statut";
    ended: "No longer listed since", "Ne figure plus sur la liste depuis le";
    listed: "Listed", "Inscription";
    proposed_by: "Proposed by", "Proposé par";
    consents: "Voted yes", "Ont voté pour";
    silent: "Did not object (abstained or did not vote)", "Sans objection (abstention ou absence de vote)";
    absent: "Not counted", "Non comptés";
    review: "To be reviewed by", "À réexaminer avant le";
    overdue: "overdue", "en retard";
    ballot: "Decided by", "Décidé par";
    see_ballot: "See the ballot", "Voir le scrutin";
    no_text: "There is no text: the listing was annulled, and its text erased. Do not rely on older copies.", "Il n’y a pas de texte : l’inscription a été annulée et son texte effacé. Ne vous fondez pas sur d’anciennes copies.";
    own: "What your ministry can do", "Ce que votre ministère peut faire";
    delist: "Propose to delist it", "Proposer sa radiation de la liste";
    amend: "Propose an amendment", "Proposer une modification de cette inscription";
    attach: "Add a measure of your state", "Ajouter une mesure de votre État";
    request: "Register a delisting request", "Enregistrer une demande de radiation";
    keep: "Record a review, or end a measure of your state", "Consigner un réexamen, ou lever une mesure de votre État";
} }

#[derive(Template)]
#[template(path = "list/show.html")]
struct One {
    words: &'static Words,
    about: Vec<Fact>,
    measures: Table,
    /// Links to forms for this person.
    own: Vec<Cell>,
    case: Option<Case>,
    history: Table,
    changes: Vec<Change>,
}

pub(super) async fn show(visit: &Visit) -> Result<PageContent, Problem> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let entry = entry_of(visit).await?;
    let part = entry.text().ok();
    let (history, changes) = history::read(visit, &entry.id).await?;
    let can_ask = visit.person.role == Role::Operator && visit.node().row().voting && entry.is_listed();
    let own = [(words.attach, "measure"), (words.keep, "review")];
    let own = own.into_iter().filter(|_| can_ask);
    let page = One {
        words,
        about: about(visit, &entry),
        measures: measures::table(language, &entry),
        own: own
            .map(|(text, page)| Cell::link(text, format!("/list/{}/{page}", entry.id)))
            .chain(can_ask.then(|| Cell::link(words.amend, format!("/proposals/new?entry={}", entry.id))))
            .chain(can_ask.then(|| Cell::link(words.delist, format!("/list/{}/delist", entry.id))))
            .chain(can_ask.then(|| Cell::link(words.request, format!("/requests/register/{}", entry.id))))
            .collect(),
        case: part.map(|part| Case::new(language, &part)),
        history,
        changes,
    };
    PageContent::new(name(&entry), HighestMarking::default(), &page)?.with_undecided(visit, &entry.id).await
}

fn about(visit: &Visit, entry: &Entry) -> Vec<Fact> {
    let (language, words) = (visit.language, Words::of(visit.language));
    let states = |label: &str, members: &[MemberId]| {
        Fact::several(label, members.iter().map(|member| language.member(member.as_str())))
    };
    let is_overdue = entry.review_due_time.is_some_and(|due| due < jiff::Timestamp::now());
    let review = (entry.is_listed() && entry.review_due_time.is_some())
        .then(|| Cell::from(language.end(entry.review_due_time)).note(if is_overdue { words.overdue } else { "" }));
    // Only operators and approvers may read ballots.
    let can_read = matches!(visit.person.role, Role::Operator | Role::Approver);
    let facts = [
        Some(Fact::new(words.number, entry.id.to_string())),
        Fact::several(words.status, [status(language, entry)]),
        entry.end_time.map(|_| Fact::new(words.ended, language.time(entry.end_time))),
        Some(Fact::new(words.listed, language.time(entry.list_time))),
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
