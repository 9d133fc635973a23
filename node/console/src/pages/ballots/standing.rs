//! The answer of each state to a ballot, and whether this ministry must still answer.

use comity_client::answer::Ballot;

use super::words::title;
use crate::language::Language;
use crate::pages::subject::Task;
use crate::parts::{Cell, Tone};
use crate::texts::{fill, texts};
use crate::visit::Visit;

texts! { struct Words {
    none: "has no vote here", "n’a pas de voix ici";
    not_yet: "not voted yet", "pas encore voté";
    no_notice: "not taken notice yet", "pas encore pris acte";
    absent: "took no notice in time: not counted", "n’a pas pris acte à temps : non compté";
    notice: "took notice", "a pris acte";
    holds: "holds it", "la suspend";
} }

/// The answer of a state, as a tag with its reason.
pub(super) fn said(language: Language, ballot: &Ballot, member: &str) -> Cell {
    let words = Words::of(language);
    if !ballot.electorate.iter().any(|elector| elector == member) {
        return Cell::from(words.none);
    }
    let hold = ballot.silence.iter().flat_map(|silence| &silence.holds).find(|hold| hold.member == member);
    if let Some(hold) = hold.filter(|hold| hold.ended.is_empty()) {
        return Cell::tag(words.holds, Tone::Alarm).note(&hold.reason);
    }
    if let Some(vote) = ballot.votes.iter().find(|vote| vote.member == member) {
        let tone = if vote.choice == "no" { Tone::Alarm } else { Tone::Calm };
        return Cell::tag(language.term("choice", &vote.choice), tone).note(&vote.reason);
    }
    let open_tone = if ballot.state == "open" { Tone::Waiting } else { Tone::Calm };
    match &ballot.silence {
        Some(silence) => match silence.acknowledged.iter().find(|notice| notice.member == member) {
            Some(notice) => Cell::tag(words.notice, Tone::Calm).note(language.time(notice.time)),
            None if silence.notice_over => Cell::tag(words.absent, Tone::Alarm),
            None => Cell::tag(words.no_notice, open_tone),
        },
        None => Cell::tag(words.not_yet, open_tone),
    }
}

/// The answer of this ministry.
pub(super) fn own(visit: &Visit, ballot: &Ballot) -> Cell {
    said(visit.language, ballot, visit.person.member.as_str())
}

/// The task for this ministry. `None` if it has answered or has no vote.
pub(super) fn task(visit: &Visit, ballot: &Ballot) -> Option<Task> {
    let (language, words, member) =
        (visit.language, super::words::Words::of(visit.language), visit.person.member.as_str());
    let can_say = ballot.electorate.iter().any(|elector| elector == member);
    let has_voted = ballot.votes.iter().any(|vote| vote.member == member);
    let (text, due) = match &ballot.silence {
        _ if !can_say || has_voted => return None,
        Some(silence) if silence.notice_over || silence.acknowledged.iter().any(|it| it.member == member) => {
            return None;
        }
        Some(silence) => (words.notice, silence.notice_until),
        None => (words.vote, ballot.due_time),
    };
    Some(Task {
        text: fill(text, &[&title(language, ballot)]),
        to: format!("/ballots/{}", ballot.id),
        note: fill(words.proposed_by, &[language.member(&ballot.proposer)]),
        due,
        banner: String::new(),
    })
}
