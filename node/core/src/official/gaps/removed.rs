//! Remembers what amendments have removed from an entry, so that routine does not bring it back.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};

use crate::list::entry_graph::EntryGraph;
use crate::official::gaps::detail_comparison::Compared;
use crate::official::gaps::fact::{Fact, Facts, Field, parts_of_craft};
use crate::records::proposal::PublicPart;
use crate::subjects::subject::Name;
use crate::values::canonical::Hex32;

/// How many restored parts a warning names.
const RESTORED_MAX: usize = 50;

/// What an earlier text of an entry had, and a later one lacks.
///
/// INVARIANT: it has only keyed digests, because it outlives a text that the members have erased.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct RemovedDigests {
    key: Hex32,
    digests: BTreeSet<Hex32>,
}

/// What all amendments of one entry have removed.
#[derive(Debug, Clone, Default)]
pub struct RemovedDetails {
    pub from_texts: Vec<RemovedDigests>,
    /// Whether a text was erased that this node has never compared. Then anything may have been removed.
    pub is_incomplete: bool,
}

impl RemovedDigests {
    /// `key` must be random if the result is stored.
    pub fn of(earlier: &PublicPart, later: &PublicPart, network: &EntryGraph, key: Hex32) -> Self {
        let removed = only_in(earlier, later, network).into_iter();
        let is_weak_later =
            |name: &&Name| later.subject.names.iter().any(|it| it.is_doubted() && it.key() == name.key());
        let weakened = earlier.subject.names.iter().filter(|name| !name.is_doubted()).filter(is_weak_later);
        let facts = removed.chain(weakened.map(Fact::of_strength));
        Self { key, digests: facts.map(|fact| digest(key, &fact.identity())).collect() }
    }
}

/// What one text has and the other lacks. A quotation in the statement does not stand for a post or a note.
fn only_in(text: &PublicPart, other: &PublicPart, network: &EntryGraph) -> Vec<Fact> {
    let whole = Facts::of_entry(other, network);
    let subject = Facts::of_entrys_subject(other, network);
    let is_backed = |fact: &Fact| if fact.field == Field::Reasons { whole.backs(fact) } else { subject.backs(fact) };
    Facts::of_entry(text, network).all.into_iter().filter(|fact| !is_backed(fact)).collect()
}

fn digest(key: Hex32, identity: &str) -> Hex32 {
    Hex32(crate::sha256(&[key.0.as_slice(), identity.as_bytes()].concat()))
}

impl RemovedDetails {
    pub(super) fn has(&self, fact: &Fact) -> bool {
        let is_removed =
            |identity: String| self.from_texts.iter().any(|it| it.digests.contains(&digest(it.key, &identity)));
        is_removed(fact.identity()) || fact.former_identity().is_some_and(is_removed)
    }

    /// Why no filter may add these facts, as the end of a gap's description.
    pub(super) fn objection_to(&self, facts: &[Fact]) -> Option<&'static str> {
        if facts.iter().any(|fact| self.has(fact)) {
            Some("; an amendment has removed it")
        } else {
            self.is_incomplete.then_some("; an erased text may have had it")
        }
    }

    /// The first parts of a new text that an amendment has removed before, in words.
    pub fn restored_by(&self, new: &PublicPart, present: &PublicPart, network: &EntryGraph) -> Vec<String> {
        let restored = only_in(new, present, network).into_iter().filter(|fact| self.has(fact));
        restored.map(|fact| fact.text).take(RESTORED_MAX).collect()
    }

    /// Takes out of a drafted amendment what was removed before, and is added without a gap of its own.
    pub fn keep_out(&self, drafted: &mut PublicPart, present: &PublicPart, network: &EntryGraph) {
        let present = Facts::of_entrys_subject(present, network);
        let may_stay = |fact: Fact| present.backs(&fact) || !(self.is_incomplete || self.has(&fact));
        let subject = &mut drafted.subject;
        subject.birth_places.retain(|place| may_stay(Fact::of_text(Field::BirthPlace, place)));
        subject.positions.retain(|text| Fact::of_prose(Field::Position, text).all(may_stay));
        subject.contacts.retain(|contact| may_stay(Fact::of_contact(contact)));
        subject.programmes.retain(|programme| may_stay(Fact::of_programme(programme)));
        subject.links.retain(|link| may_stay(Fact::of_link(link)));
        subject.source_records.retain(|record| may_stay(Fact::of_text(Field::Reference, &record.to_string())));
        subject.gender.take_if(|gender| !may_stay(Fact::of_gender(gender)));
        for (label, value) in subject.craft.iter_mut().flat_map(parts_of_craft) {
            value.take_if(|value| !may_stay(Fact::of_craft(label, value)));
        }
        subject.craft.take_if(|craft| *craft == Default::default());
    }
}
