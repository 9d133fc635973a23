//! What amendments have taken out of a subject's entries.
//!
//! A merged entry goes on supplying names and numbers, and its text can never be amended. So whatever a later
//! amendment removes from the entry that stays, such as another man's passport, must not come back from there.
//!
//! INVARIANT: an amendment from before a merger does not count for it, so a merger clears nobody.

use std::borrow::Borrow;
use std::collections::BTreeSet;

use crate::canonical::Hex32;
use crate::edtf::DateRange;
use crate::list::{Authority, EntryId, ListState, Publication, PublishedEvent};
use crate::subject::Subject;

/// An entry that was merged into another, directly or not.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MergedEntry {
    pub id: EntryId,
    /// Each superseded text of the entries that it went into, from the one in force at their merger, with the last text
    /// of the same entry. Erased texts are left out.
    pub amended: Vec<[TextRef; 2]>,
}

/// A proof has a text by its leaf, and a node by its digest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TextRef {
    pub leaf: u64,
    pub digest: Hex32,
}

impl ListState {
    /// The entries that were merged into one, in the order of the mergers.
    pub fn merged_entries(&self, stays: &EntryId) -> Vec<MergedEntry> {
        MergedEntry::all_in(stays, u64::MAX, &|id| {
            let entry = self.entry(id).into_iter();
            entry.flat_map(|entry| entry.history.iter().copied().zip(self.publications_of(entry))).collect()
        })
    }
}

impl MergedEntry {
    /// All that were merged into an entry by this size of the log, in the order of the mergers. `history` gives every
    /// publication about an entry, with its leaf.
    pub fn all_in<P: Borrow<Publication>>(
        stays: &EntryId,
        size: u64,
        history: &impl Fn(&EntryId) -> Vec<(u64, P)>,
    ) -> Vec<Self> {
        let mut texts = Vec::new();
        let mut mergers = Vec::new();
        let mut erased = 0;
        for (leaf, publication) in history(stays) {
            let Publication { event, by: Authority::Ballot(decided), .. } = publication.borrow() else { continue };
            match event {
                // An erasure also holds for the earlier sizes.
                PublishedEvent::TextsErased { count, .. } => erased = *count as usize,
                _ if leaf >= size => {}
                PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. } => {
                    texts.push(TextRef { leaf, digest: decided.public_part });
                }
                PublishedEvent::Merged { entry, into } if into == stays => {
                    mergers.push((entry.clone(), leaf, texts.len().saturating_sub(1)));
                }
                _ => {}
            }
        }
        let mut all = Vec::new();
        let Some((last, earlier)) = texts.split_last() else { return all };
        for (id, leaf, outdated) in mergers {
            let indirect = Self::all_in(&id, leaf, history);
            for mut merged in std::iter::once(Self { id, amended: Vec::new() }).chain(indirect) {
                merged.amended.extend(earlier.iter().skip(erased.max(outdated)).map(|text| [*text, *last]));
                all.push(merged);
            }
        }
        all
    }

    /// What it supplies no more. `subject_of` gives `None` for a text that is not known.
    pub fn retracted<S: Borrow<Subject>>(&self, subject_of: impl Fn(TextRef) -> Option<S>) -> Retracted {
        let mut retracted = Retracted::default();
        for [earlier, last] in &self.amended {
            if let Some((earlier, last)) = subject_of(*earlier).zip(subject_of(*last)) {
                retracted.add(earlier.borrow(), last.borrow());
            }
        }
        retracted
    }
}

/// Names, dates of birth and numbers that an entry had, and has no more.
#[derive(Debug, Default)]
pub struct Retracted {
    names: BTreeSet<String>,
    birth_dates: BTreeSet<DateRange>,
    numbers: BTreeSet<String>,
}

impl Retracted {
    /// Adds what an entry's last text lacks of an earlier one.
    pub fn add(&mut self, earlier: &Subject, last: &Subject) {
        let names = earlier.names.iter().filter(|old| last.names.iter().all(|name| name.full != old.full));
        self.names.extend(names.map(|name| name.full.clone()));
        self.birth_dates.extend(earlier.birth_dates.iter().filter(|old| !last.birth_dates.contains(old)));
        let numbers = earlier.identifiers.iter().filter(|old| last.identifiers.iter().all(|it| it.value != old.value));
        self.numbers.extend(numbers.map(|number| number.value.clone()));
    }

    /// The subject of a merged entry without them.
    pub fn left_of(&self, merged: &Subject) -> Subject {
        let mut left = merged.clone();
        left.names.retain(|name| !self.names.contains(&name.full));
        left.birth_dates.retain(|date| !self.birth_dates.contains(date));
        left.identifiers.retain(|number| !self.numbers.contains(&number.value));
        left
    }
}

/// The names, dates of birth and numbers of a subject, as they are written. [`Retracted`] compares exactly these.
pub fn screened_details(subject: &Subject) -> BTreeSet<String> {
    let names = subject.names.iter().map(|name| name.full.clone());
    let numbers = subject.identifiers.iter().map(|number| number.value.clone());
    names.chain(subject.birth_dates.iter().map(ToString::to_string)).chain(numbers).collect()
}
