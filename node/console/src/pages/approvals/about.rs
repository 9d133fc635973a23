//! The facts at the top of an approval: its status, its author, its warnings and its outcome.

use comity_client::answer::{Approval, ApprovalState, ListedAlready};

use super::outcome;
use super::status::state;
use crate::language::Language;
use crate::parts::{Cell, Fact};
use crate::texts::{fill, texts};

texts! { struct Words {
    until: "Can be decided until", "Peut être décidé jusqu’au";
    decided_by: "Decided by", "Décidé par";
    decided: "Decided", "Décidé le";
    why_not: "Why it was refused", "Motif du refus";
    outcome: "What happened", "Ce qui s’est passé";
    outdated: "Cannot be approved any more", "Ne peut plus être approuvé";
    outdated_text: "The text has changed since your colleague requested this. You see the newer one: it must be requested again.", "Le texte a changé depuis la demande de votre collègue. Vous voyez le plus récent : faites-le demander de nouveau.";
    closed_text: "The ballot has closed since your colleague requested this.", "Le scrutin a pris fin depuis la demande de votre collègue.";
    voted_text: "Another vote of your state came first, so this one would not count.", "Un autre vote de votre État l’a précédé : celui-ci ne compterait pas.";
    warning: "Take care", "Attention";
    already: "Perhaps on the list already", "Figure peut-être déjà sur la liste";
    open_ballot: "an open ballot on {}", "un scrutin en cours concernant {}";
    failed: "Why it failed", "Motif de l’échec";
    ballot: "Ballot", "Scrutin";
    see_ballot: "See its deadlines, and each state’s position", "Voir ses échéances, et la position de chaque État";
    why_two: "Why two people", "Pourquoi deux personnes";
    because: "What other states learn, and who may see what, is never decided by one person alone.", "Ce que d’autres États apprennent, et qui peut voir quoi, n’est jamais décidé par une seule personne.";
} }

pub(super) fn about(language: Language, approval: &Approval) -> Vec<Fact> {
    let (words, list) = (Words::of(language), super::words::Words::of(language));
    let mut about = vec![
        Fact::new(list.state, state(language, approval)),
        Fact::new(list.asked_by, language.person(&approval.author.to_string())),
        Fact::new(list.asked, language.time(approval.create_time)),
    ];
    if approval.state == ApprovalState::Pending {
        about.push(Fact::new(words.until, language.end(approval.expire_time)));
        about.push(Fact::new(words.why_two, words.because));
        let already = approval.listed_already.iter().map(|found| listed_already(language, found));
        about.extend(Fact::several(words.already, already));
        about.extend(Fact::several(words.warning, language.warnings(approval)));
        if let Some(details) = &approval.details {
            let reasons = [
                (!details.changed_since.is_empty()).then_some(words.outdated_text),
                details.ballot_closed.as_ref().map(|_| words.closed_text),
                details.voted_since.map(|_| words.voted_text),
            ];
            about.extend(Fact::several(words.outdated, reasons.into_iter().flatten()));
        }
    }
    if let Some(ballot) = approval.ballot() {
        about.push(Fact::new(words.ballot, Cell::link(words.see_ballot, format!("/ballots/{ballot}"))));
    }
    if let Some(decided_by) = &approval.decided_by {
        about.push(Fact::new(words.decided_by, language.person(&decided_by.to_string())));
        about.push(Fact::new(words.decided, language.time(approval.decide_time)));
    }
    let label = match approval.state {
        ApprovalState::Refused if !approval.is_withdrawn() => words.why_not,
        ApprovalState::Failed => words.failed,
        ApprovalState::Pending
        | ApprovalState::Running
        | ApprovalState::Done
        | ApprovalState::Refused
        | ApprovalState::Expired
        | ApprovalState::Unknown => words.outcome,
    };
    about.extend(Fact::several(label, outcome::of(language, approval).filter(|text| !text.is_empty())));
    about
}

/// A link to an entry or a ballot that seems to be about the same subject.
fn listed_already(language: Language, found: &ListedAlready) -> Cell {
    match found {
        ListedAlready::Entry { id, name } => Cell::link(format!("{id} ({name})"), format!("/list/{id}")),
        ListedAlready::Ballot { id, name } => {
            Cell::link(fill(Words::of(language).open_ballot, &[name]), format!("/ballots/{id}"))
        }
    }
}
