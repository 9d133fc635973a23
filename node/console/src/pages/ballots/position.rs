//! The position of each state on a ballot, and whether this ministry must still answer.

use comity_client::answer::{Ballot, BallotState, Silence};
use comity_core::MemberId;
use comity_core::list::{BallotOutcome, Choice};

use crate::language::Language;
use crate::language::texts::texts;
use crate::layout::parts::{Cell, Tone};
use crate::server::request_context::RequestContext;

texts! { struct Words {
    yes: "Yes", "Oui";
    no: "No", "Non";
    abstain: "Abstention", "Abstention";
    none: "No vote in this ballot", "Ne prend pas part à ce scrutin";
    not_yet: "Not yet voted", "N’a pas encore voté";
    no_notice: "Not yet acknowledged", "Accusé de réception attendu";
    absent: "Absent: did not acknowledge in time", "Absent : n’a pas accusé réception dans le délai";
    notice: "Acknowledged", "A accusé réception";
    holds: "Hold placed", "Mise en attente";
    no_answer: "Did not answer", "N’a pas répondu";
    objected: "Objected", "A fait objection";
    open: "Open", "Ouvert";
    held: "On hold", "En attente";
    adopted: "Adopted", "Adopté";
    annulled: "Annulled", "Annulé";
    rejected: "Rejected", "Rejeté";
    withdrawn: "Withdrawn", "Retiré";
    unknown: "Unknown status", "Statut inconnu";
} }

pub(in crate::pages) fn choice_name(language: Language, choice: Choice) -> &'static str {
    let words = Words::of(language);
    match choice {
        Choice::Yes => words.yes,
        Choice::No => words.no,
        Choice::Abstain => words.abstain,
    }
}

/// The status of the ballot itself, as a tag.
pub(in crate::pages) fn status(language: Language, ballot: &Ballot) -> Cell {
    let words = Words::of(language);
    let is_held = ballot.silence.iter().flat_map(Silence::active_holds).next().is_some();
    match ballot.state {
        BallotState::Open if is_held => Cell::tag(words.held, Tone::Waiting),
        BallotState::Open => Cell::tag(words.open, Tone::Active),
        BallotState::Adopted if ballot.annulled && ballot.proposal.is_some() => {
            Cell::tag(words.annulled, Tone::Removed)
        }
        BallotState::Adopted => Cell::tag(words.adopted, Tone::Calm),
        BallotState::Rejected => Cell::tag(words.rejected, Tone::Alarm),
        BallotState::Withdrawn => Cell::tag(words.withdrawn, Tone::Neutral),
        BallotState::Unknown => Cell::tag(words.unknown, Tone::Neutral),
    }
}

/// The position of a state, as a tag with its reason.
pub(in crate::pages) fn of_member(language: Language, ballot: &Ballot, member: MemberId) -> Cell {
    let words = Words::of(language);
    if !ballot.electorate.contains(&member) {
        return Cell::from(words.none);
    }
    if ballot.outcome.as_ref().is_some_and(|outcome| outcome.code == Some(BallotOutcome::Objected { member })) {
        return Cell::tag(words.objected, Tone::Alarm).note(ballot.vote_of(member).map_or("", |vote| &vote.reason));
    }
    if let Some(hold) = ballot.silence.iter().flat_map(Silence::active_holds).find(|hold| hold.member == member) {
        return Cell::tag(words.holds, Tone::Waiting).note(&hold.reason);
    }
    if let Some(vote) = ballot.vote_of(member) {
        let tone = match vote.choice {
            Choice::Yes => Tone::Calm,
            Choice::No => Tone::Alarm,
            Choice::Abstain => Tone::Neutral,
        };
        return Cell::tag(choice_name(language, vote.choice), tone).note(&vote.reason);
    }
    let unanswered = |text: &str| {
        if ballot.is_open() { Cell::tag(text, Tone::Waiting) } else { Cell::tag(words.no_answer, Tone::Neutral) }
    };
    match &ballot.silence {
        Some(silence) => match silence.acknowledgement_of(member) {
            Some(notice) => Cell::tag(words.notice, Tone::Calm).note(language.time(notice.time)),
            None if silence.notice_over => Cell::tag(words.absent, Tone::Alarm),
            None => unanswered(words.no_notice),
        },
        None => unanswered(words.not_yet),
    }
}

/// The position of this ministry.
pub(in crate::pages) fn own_position(context: &RequestContext, ballot: &Ballot) -> Cell {
    of_member(context.language, ballot, context.person.member)
}

/// Whether this ministry has neither voted on an open ballot nor acknowledged it, and still can.
pub(in crate::pages) fn is_unanswered(context: &RequestContext, ballot: &Ballot) -> bool {
    let member = context.person.member;
    ballot.electorate.contains(&member)
        && ballot.vote_of(member).is_none()
        && ballot.silence.as_ref().is_none_or(|it| !it.notice_over && it.acknowledgement_of(member).is_none())
}
