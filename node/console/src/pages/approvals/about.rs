//! The facts at the top of an approval: its status, its author, its warnings and its outcome.

use comity_client::answer::{Approval, ApprovalState};
use comity_core::approvals::action::{Action, RecordAction};
use comity_core::{RecordId, RecordKind};

use super::outcome;
use super::status::state;
use crate::language::texts::texts;
use crate::language::time_zone;
use crate::layout::parts::{Cell, Fact};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    until: "Decision due by", "Décision attendue avant le";
    earlier_attempt: "Earlier attempt", "Tentative antérieure";
    decided_by: "Decided by", "Décidé par";
    decided: "Decided", "Décidé le";
    why_not: "Reason for refusal", "Motif du refus";
    outcome: "Outcome", "Résultat";
    outdated: "Can no longer be approved", "Ne peut plus être approuvé";
    outdated_text: "The text, or what it rests on, has changed since your colleague requested this. You see it as it \
        is now, and it needs a new request.",
        "Le texte, ou ce sur quoi il repose, a changé depuis la demande de votre collègue. Il est affiché dans son \
        état actuel, et doit faire l’objet d’une nouvelle demande.";
    answered_text: "Your ministry has given the opposite answer since your colleague requested this.",
        "Votre ministère a donné la réponse contraire depuis la demande de votre collègue.";
    closed_text: "The ballot has closed since your colleague requested this.", "Le scrutin a pris fin depuis la demande de votre collègue.";
    voted_text: "Your state has cast another vote since this request, so this one would not count.", "Votre État a émis un autre vote depuis cette demande : celui-ci ne compterait pas.";
    failed: "Reason for failure", "Motif de l’échec";
    ballot: "Ballot", "Scrutin";
    see_ballot: "See its deadlines, and each state’s position", "Voir ses échéances, et la position de chaque État";
} }

pub(super) fn about(context: &RequestContext, approval: &Approval) -> Vec<Fact> {
    let language = context.language;
    let (words, list) = (Words::of(language), super::words::Words::of(language));
    let mut about = vec![
        Fact::new(list.state, state(language, approval)),
        Fact::new(list.asked_by, context.colleague(&approval.author.to_string())),
        Fact::new(list.asked, language.time(approval.create_time)),
    ];
    if approval.state == ApprovalState::Pending {
        let due = approval.deadline(&time_zone::local());
        let is_missed = due.is_some_and(|due| due <= jiff::Timestamp::now());
        about.push(Fact::new(words.until, Cell::deadline(language, language.end(due), is_missed)));
        if let Some(details) = &approval.details {
            let is_request = |id: &String| id.parse::<RecordId>().is_ok_and(|id| id.kind() == RecordKind::Request);
            let is_answered = matches!(details.action, Action::Record(RecordAction::Grant { .. }))
                && details.changed_since.iter().any(is_request);
            let changed = if is_answered { words.answered_text } else { words.outdated_text };
            let reasons = [
                (!details.changed_since.is_empty()).then_some(changed),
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
        about.push(Fact::new(words.decided_by, context.colleague(&decided_by.to_string())));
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
    about.extend(Fact::several(words.earlier_attempt, outcome::late_effect(language, approval)));
    about
}
