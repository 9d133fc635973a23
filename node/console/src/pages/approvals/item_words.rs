//! An item of a batch in words: its name and its result.

use comity_client::answer::{BatchItem, ItemState};
use comity_core::RecordId;
use comity_core::approvals::outcome::Outcome;
use comity_core::list::{BallotId, EntryId};

use super::outcome;
use crate::language::Language;
use crate::language::texts::{fill, texts};
use crate::layout::parts::{Cell, Tone};

texts! { struct Words {
    name: "Item {}: {}", "Élément {} : {}";
    waiting: "Pending", "En attente";
    never: "Not carried out", "Non exécuté";
    submitted: "Approved, result not known yet", "Approuvé, résultat encore inconnu";
    unconfirmed: "Not confirmed: it may still take effect", "Non confirmé : il peut encore prendre effet";
    done: "Done", "Exécuté";
    not_done: "Not done", "Non exécuté";
    struck: "Excluded", "Écarté";
    unknown_state: "Unknown to this console", "Inconnu de cette console";
} }

pub(super) fn name(language: Language, item: &BatchItem) -> String {
    let name = if item.name.is_empty() { &item.id } else { &item.name };
    numbered(language, &item.number, name)
}

pub(super) fn numbered(language: Language, number: &impl ToString, name: &str) -> String {
    fill(Words::of(language).name, &[&number.to_string(), name])
}

/// Its name, as a link to its proposal, ballot or entry.
pub(super) fn link(language: Language, item: &BatchItem) -> Cell {
    Cell::link(name(language, item), address_of(&item.id))
}

/// The page of a proposal, ballot or entry. Empty for any other id.
pub(in crate::pages) fn address_of(id: &str) -> String {
    match id {
        id if id.parse::<RecordId>().is_ok() => format!("/proposals/{id}"),
        id if id.parse::<BallotId>().is_ok() => format!("/ballots/{id}"),
        id if id.parse::<EntryId>().is_ok() => format!("/list/{id}"),
        _ => String::new(),
    }
}

/// Its status, with what it did or why it was not done. `has_ended` is about the batch.
pub(super) fn result(language: Language, item: &BatchItem, has_ended: bool) -> Cell {
    let words = Words::of(language);
    if item.outcome.as_ref().is_some_and(|outcome| outcome.code == Some(Outcome::Submitted)) {
        return Cell::tag(words.unconfirmed, Tone::Alarm);
    }
    let (text, tone) = match item.state {
        ItemState::Waiting if has_ended => (words.never, Tone::Neutral),
        ItemState::Waiting => (words.waiting, Tone::Waiting),
        ItemState::Submitted => (words.submitted, Tone::Active),
        ItemState::Done => (words.done, Tone::Calm),
        ItemState::NotDone => (words.not_done, Tone::Alarm),
        ItemState::Struck => (words.struck, Tone::Neutral),
        ItemState::Unknown => (words.unknown_state, Tone::Neutral),
    };
    let why = item.outcome.as_ref().filter(|_| !item.is_open()).map(|outcome| match &outcome.code {
        Some(code) => outcome::sentences(language, code).join(" "),
        None => language.in_english(&outcome.english),
    });
    Cell::tag(text, tone).note(why.unwrap_or_default())
}
