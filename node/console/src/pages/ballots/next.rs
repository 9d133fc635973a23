//! The status of a ballot: its votes and deadlines, or its result. What follows from them is computed by the node (`consequences.rs`).

use comity_client::answer::{Ballot, BallotState, Next};
use comity_core::MemberId;
use comity_core::list::BallotOutcome;

use super::question::Question;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::list::ballot_outcome;

texts! { struct Words {
    rejected: "It was not adopted.", "La proposition n’a pas été adoptée.";
    unknown: "This version of the console does not recognise its status.", "Cette version de la console ne reconnaît pas son statut.";
    missing: "Votes in favour still needed: {}.", "Voix favorables encore nécessaires : {}.";
    waits_for: "Yet to vote: {}.", "N’ont pas encore voté : {}.";
    states: "{} states", "{} États";
    all_voted: "All states have voted, but may still change their vote.", "Tous les États ont voté, mais peuvent encore modifier leur vote.";
    reverse: "The period for opposing the delisting ends on {}. The entry stays if all other states vote to keep it: {} of {} have done so.", "Le délai pour s’opposer à la radiation expire le {}. L’inscription est maintenue si tous les autres États votent en ce sens : {} sur {} l’ont fait.";
    complete: "The silence period ends on {}.", "Le délai d’opposition expire le {}.";
    complete_earliest: "The silence period ends on {} at the earliest.", "Le délai d’opposition expire le {} au plus tôt.";
    extended: "It is extended while these states cannot be reached, after which they count as absent: {}.", "Il est prolongé tant que les États suivants sont injoignables, après quoi ils sont réputés absents : {}.";
    reverse_earliest: "The period for opposing the delisting ends on {} at the earliest. It is extended until another state agrees or can be reached, and the entry stays if none does.", "Le délai pour s’opposer à la radiation expire le {} au plus tôt. Il est prolongé jusqu’à ce qu’un autre État donne son accord ou soit joignable ; à défaut, l’inscription est maintenue.";
    complete_later: "The silence period resumes when the last hold ends.", "Le délai d’opposition reprendra à la fin de la dernière mise en attente.";
    held: "On hold at the request {}, until {} at the latest.", "Mis en attente à la demande {}, jusqu’au {} au plus tard.";
    days_left: "Working days then remaining in the silence period: {}.", "Jours ouvrables restant ensuite à courir : {}.";
    one_notice_needed: "One more state must acknowledge it by {}, or it lapses.", "Un État de plus doit en accuser réception d’ici au {}, faute de quoi la proposition sera caduque.";
    notice_needed: "{} more states must acknowledge it by {}, or it lapses.", "{} États de plus doivent en accuser réception d’ici au {}, faute de quoi la proposition sera caduque.";
    notice_open: "States that have not acknowledged it by {} will count as absent. Outstanding: {}.", "Les États qui n’en auront pas accusé réception d’ici au {} seront réputés absents. Réponses attendues : {}.";
    early: "Votes in favour still needed to delist it immediately: {}.", "Voix favorables encore nécessaires pour une radiation immédiate : {}.";
    unheard: "Currently unreachable, so their silence does not count as consent: {}.", "Actuellement injoignables, leur silence ne valant donc pas accord : {}.";
    annulment: "The period for opposing the annulment ends on {}. It is rejected if all other states vote against \
        it: {} of {} have done so.",
        "Le délai pour s’opposer à l’annulation expire le {}. Elle est rejetée si tous les autres États votent \
        contre : {} sur {} l’ont fait.";
    annulment_earliest: "The period for opposing the annulment ends on {} at the earliest. It is extended until \
        another state agrees or can be reached, and the motion lapses if none does.",
        "Le délai pour s’opposer à l’annulation expire le {} au plus tôt. Il est prolongé jusqu’à ce qu’un autre \
        État donne son accord ou soit joignable ; à défaut, la proposition devient caduque.";
    annulment_early: "Votes in favour still needed to annul it immediately: {}.",
        "Voix favorables encore nécessaires pour une annulation immédiate : {}.";
} }

/// More states that have yet to answer are only counted. The ballot's page has each one's position.
const NAMED_MAX: usize = 8;

pub(in crate::pages) fn sentences(language: Language, ballot: &Ballot) -> Vec<String> {
    let words = Words::of(language);
    match ballot.state {
        BallotState::Open => {
            let premise = Question::of(ballot).premise(language).map(str::to_owned);
            premise.into_iter().chain(ballot.next_steps().into_iter().flat_map(|next| step(language, next))).collect()
        }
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

fn step(language: Language, next: Next) -> Vec<String> {
    let (words, end) = (Words::of(language), |at| language.end(Some(at)));
    let sentence = match next {
        Next::Votes { yes_missing, waits_for } => {
            let waits = match waits_for.as_slice() {
                [] => words.all_voted.to_owned(),
                members => fill(words.waits_for, &[&names_or_count(language, members)]),
            };
            return vec![fill(words.missing, &[&yes_missing.to_string()]), waits];
        }
        Next::NoticeNeeded { more: 1, until } => fill(words.one_notice_needed, &[&end(until)]),
        Next::NoticeNeeded { more, until } => fill(words.notice_needed, &[&more.to_string(), &end(until)]),
        Next::NoticeOpen { absent, until } => {
            fill(words.notice_open, &[&end(until), &names_or_count(language, &absent)])
        }
        Next::Held { holds, days_left } => {
            let held = |(member, until): (MemberId, _)| {
                fill(words.held, &[&language.of_state(member.as_str()), &language.end(until)])
            };
            return holds.into_iter().map(held).chain([fill(words.days_left, &[&days_left.to_string()])]).collect();
        }
        Next::SilenceEnds { at: Some(at), is_earliest: false } => fill(words.complete, &[&end(at)]),
        Next::SilenceEnds { at: Some(at), is_earliest: true } => fill(words.complete_earliest, &[&end(at)]),
        Next::SilenceEnds { at: None, .. } => words.complete_later.to_owned(),
        Next::Extended { unheard } => fill(words.extended, &[&names(language, &unheard)]),
        Next::ReverseSilence { until, early_yes_missing, keep, others, is_earliest, is_former } => {
            let [early, earliest, period] = match is_former {
                true => [words.annulment_early, words.annulment_earliest, words.annulment],
                false => [words.early, words.reverse_earliest, words.reverse],
            };
            let early = (early_yes_missing > 0).then(|| fill(early, &[&early_yes_missing.to_string()]));
            let period = match is_earliest {
                true => fill(earliest, &[&end(until)]),
                false => fill(period, &[&end(until), &keep.to_string(), &others.to_string()]),
            };
            return early.into_iter().chain([period]).collect();
        }
        Next::NotCounted { unheard } => fill(words.unheard, &[&names(language, &unheard)]),
    };
    vec![sentence]
}

/// The names of states, separated by commas.
fn names(language: Language, members: &[MemberId]) -> String {
    members.iter().map(|member| language.member(member.as_str()).to_owned()).collect::<Vec<_>>().join(", ")
}

fn names_or_count(language: Language, members: &[MemberId]) -> String {
    match members.len() {
        ..=NAMED_MAX => names(language, members),
        count => fill(Words::of(language).states, &[&count.to_string()]),
    }
}
