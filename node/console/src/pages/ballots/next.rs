//! Says what happens next with a ballot and when.

use comity_client::answer::{Ballot, BallotState, Silence};
use comity_core::MemberId;
use comity_core::list::BallotOutcome;

use crate::ballot_outcome;
use crate::language::Language;
use crate::texts::{fill, texts};

texts! { struct Words {
    rejected: "It was not adopted.", "La décision n’a pas été adoptée.";
    unknown: "Its status is one that this version does not know.", "Son statut est inconnu de cette version.";
    missing: "Votes for yes that are still needed: {}.", "Votes « oui » encore nécessaires : {}.";
    waits_for: "These have not voted: {}.", "N’ont pas encore voté : {}.";
    all_voted: "All have voted; a vote can still be changed.", "Tous ont voté ; un vote peut encore être modifié.";
    no_date: "There is no deadline.", "Aucune date limite n’est fixée.";
    reverse: "It is adopted on {}, unless all other states vote no to keep the entry. {} of {} have.", "Elle est adoptée le {}, sauf si tous les autres États votent non pour maintenir l’inscription. {} sur {} l’ont fait.";
    complete: "It is adopted on {}, unless a state places a hold or objects before.", "Elle est adoptée le {}, sauf si un État la met en attente ou s’y oppose avant.";
    complete_later: "It is adopted once the last hold and the silence period have ended.", "Elle est adoptée une fois la dernière mise en attente levée et le délai d’opposition écoulé.";
    held: "{} has placed a hold, until {} at the latest.", "Mise en attente ({}) jusqu’au {} au plus tard.";
    days_left: "Working days of the silence period that are left after that: {}.", "Jours ouvrables du délai d’opposition restant ensuite : {}.";
    one_notice_needed: "One more state must acknowledge it by {}, or it is not adopted.", "Un État de plus doit en accuser réception avant le {}, sinon elle n’est pas adoptée.";
    notice_needed: "{} more states must acknowledge it by {}, or it is not adopted.", "{} États de plus doivent en accuser réception avant le {}, sinon elle n’est pas adoptée.";
    notice_open: "These can acknowledge it until {}, and are not counted after: {}.", "Peuvent en accuser réception jusqu’au {}, et ne sont plus comptés ensuite : {}.";
} }

pub(super) fn sentences(language: Language, ballot: &Ballot) -> Vec<String> {
    let words = Words::of(language);
    match ballot.state {
        BallotState::Open => match (&ballot.silence, ballot.reverse_silence_until) {
            (Some(silence), _) => by_silence(language, silence),
            (None, Some(until)) => {
                let [keep, all] =
                    [ballot.others_against().count(), ballot.others().count()].map(|count| count.to_string());
                vec![fill(words.reverse, &[&language.end(Some(until)), &keep, &all])]
            }
            (None, None) => by_votes(language, ballot),
        },
        BallotState::Adopted => vec![ballot_outcome::sentence(language, &BallotOutcome::Adopted)],
        BallotState::Rejected => {
            std::iter::once(words.rejected.to_owned()).chain(ballot_outcome::why_rejected(language, ballot)).collect()
        }
        BallotState::Withdrawn => vec![ballot_outcome::sentence(language, &BallotOutcome::Withdrawn)],
        BallotState::Unknown => {
            let outcome = ballot.outcome.as_ref().map(|outcome| ballot_outcome::of_coded(language, outcome));
            std::iter::once(words.unknown.to_owned()).chain(outcome).collect()
        }
    }
}

fn by_votes(language: Language, ballot: &Ballot) -> Vec<String> {
    let words = Words::of(language);
    let silent = names(language, ballot.silent());
    let waits = if silent.is_empty() { words.all_voted.to_owned() } else { fill(words.waits_for, &[&silent]) };
    vec![fill(words.missing, &[&ballot.yes_missing().to_string()]), waits, words.no_date.to_owned()]
}

fn by_silence(language: Language, silence: &Silence) -> Vec<String> {
    let words = Words::of(language);
    let mut sentences = Vec::new();
    if !silence.notice_over {
        let until = language.end(silence.notice_until);
        sentences.extend(match silence.presence_missing() {
            0 if silence.absent.is_empty() => None,
            0 => Some(fill(words.notice_open, &[&until, &names(language, silence.absent.iter().copied())])),
            1 => Some(fill(words.one_notice_needed, &[&until])),
            more => Some(fill(words.notice_needed, &[&more.to_string(), &until])),
        });
    }
    let holds: Vec<_> = silence.active_holds().collect();
    sentences.extend(
        holds.iter().map(|hold| fill(words.held, &[language.member(hold.member.as_str()), &language.end(hold.until)])),
    );
    sentences.push(match (holds.is_empty(), silence.complete_time) {
        (true, Some(complete)) => fill(words.complete, &[&language.end(Some(complete))]),
        (true, None) => words.complete_later.to_owned(),
        (false, _) => fill(words.days_left, &[&silence.days_left.to_string()]),
    });
    sentences
}

/// The names of states, separated by commas.
fn names(language: Language, members: impl Iterator<Item = MemberId>) -> String {
    members.map(|member| language.member(member.as_str()).to_owned()).collect::<Vec<_>>().join(", ")
}
