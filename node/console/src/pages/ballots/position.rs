//! The position of each state on a ballot, and whether this ministry must still answer.

use comity_client::answer::{Ballot, Silence};
use comity_core::MemberId;
use comity_core::list::Choice;

use super::words::title;
use crate::language::Language;
use crate::pages::subject::Task;
use crate::parts::{Cell, Tone};
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    yes: "Yes", "Oui";
    no: "No", "Non";
    abstain: "Abstains", "S’abstient";
    none: "has no vote here", "n’a pas de voix ici";
    not_yet: "not voted yet", "pas encore voté";
    no_notice: "not acknowledged yet", "pas encore d’accusé de réception";
    absent: "did not acknowledge in time: not counted", "n’a pas accusé réception à temps : non compté";
    notice: "acknowledged", "a accusé réception";
    holds: "placed a hold", "l’a mise en attente";
} }

pub(super) fn choice_name(language: Language, choice: Choice) -> &'static str {
    let words = Words::of(language);
    match choice {
        Choice::Yes => words.yes,
        Choice::No => words.no,
        Choice::Abstain => words.abstain,
    }
}

/// The position of a state, as a tag with its reason.
pub(super) fn of_member(language: Language, ballot: &Ballot, member: MemberId) -> Cell {
    let words = Words::of(language);
    if !ballot.electorate.contains(&member) {
        return Cell::from(words.none);
    }
    if let Some(hold) = ballot.silence.iter().flat_map(Silence::active_holds).find(|hold| hold.member == member) {
        return Cell::tag(words.holds, Tone::Alarm).note(&hold.reason);
    }
    if let Some(vote) = ballot.vote_of(member) {
        let tone = if vote.choice == Choice::No { Tone::Alarm } else { Tone::Calm };
        return Cell::tag(choice_name(language, vote.choice), tone).note(&vote.reason);
    }
    let open_tone = if ballot.is_open() { Tone::Waiting } else { Tone::Calm };
    match &ballot.silence {
        Some(silence) => match silence.acknowledgement_of(member) {
            Some(notice) => Cell::tag(words.notice, Tone::Calm).note(language.time(notice.time)),
            None if silence.notice_over => Cell::tag(words.absent, Tone::Alarm),
            None => Cell::tag(words.no_notice, open_tone),
        },
        None => Cell::tag(words.not_yet, open_tone),
    }
}

/// The position of this ministry.
pub(super) fn own(visit: &Visit, ballot: &Ballot) -> Cell {
    of_member(visit.language, ballot, visit.person.member)
}

/// The task for this ministry. `None` if it has answered or has no vote.
pub(super) fn task(visit: &Visit, ballot: &Ballot) -> Option<Task> {
    let (language, words, member) = (visit.language, super::words::Words::of(visit.language), visit.person.member);
    let can_vote = ballot.electorate.contains(&member);
    let has_voted = ballot.vote_of(member).is_some();
    let (text, due) = match &ballot.silence {
        _ if !can_vote || has_voted => return None,
        Some(silence) if silence.notice_over || silence.acknowledgement_of(member).is_some() => {
            return None;
        }
        Some(silence) => (words.notice, silence.notice_until),
        None => (words.vote, ballot.due_time),
    };
    Some(Task {
        text: fill(text, &[&title(language, ballot)]),
        to: format!("/ballots/{}", ballot.id),
        note: fill(words.proposed_by, &[language.member(ballot.proposer.as_str())]),
        due,
        banner: String::new(),
    })
}
