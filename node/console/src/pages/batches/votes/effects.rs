//! What one answer would do to each of several ballots, as the node has computed it.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use comity_client::answer::{Ballot, Consequences};
use comity_core::list::BallotAnswer;

use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Tone};
use crate::list::consequences;

texts! { struct Words {
    adopted: "Adopted", "Adopté";
    rejected: "Rejected", "Rejeté";
    open: "Remains open", "Reste ouvert";
    refused: "Not possible", "Impossible";
    group: "For {} of {}: {}", "Pour {} sur {} : {}";
    others: "Other ballots that remain open: {}.", "Autres scrutins restant ouverts : {}.";
    not_allowed: "The rules do not allow this answer.", "Les règles ne permettent pas cette réponse.";
} }

/// How many different futures of ballots that remain open are described. Those that close are all described.
const OPEN_GROUPS_MAX: usize = 3;

pub(super) fn tag(language: Language, ballot: &Ballot, answer: BallotAnswer) -> Cell {
    let words = Words::of(language);
    match ballot.consequences_of(answer).map(Consequences::adopts_now) {
        Some(Some(true)) => Cell::tag(words.adopted, Tone::Calm),
        Some(Some(false)) => Cell::tag(words.rejected, Tone::Alarm),
        Some(None) => Cell::tag(words.open, Tone::Active),
        None => Cell::tag(words.refused, Tone::Neutral),
    }
}

/// Each different consequence once, with the number of its ballots. Those that close a ballot come first.
pub(super) fn summary(language: Language, ballots: &[Ballot], answer: BallotAnswer) -> String {
    let words = Words::of(language);
    let mut groups = BTreeMap::<(bool, String), usize>::new();
    for ballot in ballots {
        let key = match ballot.consequences_of(answer) {
            Some(found) => (found.adopts_now().is_none(), consequences::in_words(language, found)),
            None => (false, words.not_allowed.to_owned()),
        };
        *groups.entry(key).or_default() += 1;
    }
    let mut groups = Vec::from_iter(groups);
    groups.sort_by_key(|((is_open, _), count)| (*is_open, Reverse(*count)));
    let described = groups.iter().filter(|((is_open, _), _)| !is_open).count() + OPEN_GROUPS_MAX;
    let others: usize = groups.iter().skip(described).map(|(_, count)| count).sum();
    let total = ballots.len().to_string();
    let sentences =
        groups.iter().take(described).map(|((_, text), count)| fill(words.group, &[&count.to_string(), &total, text]));
    let others = (others > 0).then(|| fill(words.others, &[&others.to_string()]));
    sentences.chain(others).collect::<Vec<_>>().join(" ")
}
