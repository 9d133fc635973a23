//! What merged entries have brought to an entry, and what its own texts have said of that since.

use serde::{Deserialize, Serialize};

use crate::list::EntryId;
use crate::list::consolidated_text::detail::{Detail, DetailPresence};
use crate::subjects::subject::Subject;
use crate::values::canonical;

/// All that is needed beside a voted text, present or proposed, to work out the whole one. In the order of the mergers.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct MergerInputs(Vec<Supply>);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Supply {
    pub(super) entry: EntryId,
    /// As the merged entry's text has it.
    pub(super) detail: Detail,
    /// Whether an entry that it went through on its way here has made it weak or forged.
    came_with_doubt: bool,
    /// Whether a superseded text has had it, at the merger or later.
    was_own: bool,
    /// Whether such a text has said anything else of it than that it is weak or forged.
    was_undoubted: bool,
    /// Whether such a text has had this number with all its fields.
    was_own_in_full: bool,
    /// Whether such a text has removed or corrected it. No later text brings it back.
    has_ended: bool,
}

impl Supply {
    fn new(entry: EntryId, detail: Detail, came_with_doubt: bool) -> Self {
        Self {
            entry,
            detail,
            came_with_doubt,
            was_own: false,
            was_undoubted: false,
            was_own_in_full: false,
            has_ended: false,
        }
    }

    /// Whether an earlier text has had its spelling, and this one lacks it. In edition 9 nothing else ends it.
    pub(super) fn is_removed_by(&self, voted: &Subject) -> bool {
        self.was_own && self.detail.stated_in(voted) == DetailPresence::Not
    }

    fn is_ended_by(&self, voted: &Subject) -> bool {
        let is_corrected = self.was_own_in_full && !self.is_number_in_full_of(voted);
        self.has_ended || self.is_removed_by(voted) || is_corrected
    }

    fn is_number_in_full_of(&self, voted: &Subject) -> bool {
        let supplied = if self.came_with_doubt { self.detail.clone().with_doubt() } else { self.detail.clone() };
        matches!(supplied, Detail::Identifier(number) if voted.identifiers.contains(&number))
    }

    /// What is left of it while the entry has this voted text.
    pub(super) fn stated_beside(&self, voted: &Subject) -> DetailPresence {
        match self.detail.stated_in(voted) {
            _ if self.is_ended_by(voted) => DetailPresence::Not,
            DetailPresence::WithDoubt if self.was_undoubted => DetailPresence::WithDoubt,
            _ if self.came_with_doubt => DetailPresence::WithDoubt,
            _ => self.detail.stated(),
        }
    }

    /// The detail as it counts beside this voted text.
    pub(super) fn left_beside(&self, voted: &Subject) -> Option<Detail> {
        match self.stated_beside(voted) {
            DetailPresence::Not => None,
            DetailPresence::WithDoubt => Some(self.detail.clone().with_doubt()),
            DetailPresence::Firmly => Some(self.detail.clone()),
        }
    }
}

impl MergerInputs {
    /// Whether nothing was merged.
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn iter(&self) -> impl Iterator<Item = &Supply> {
        self.0.iter()
    }

    /// Adds what a merged entry has of its own, and what is left of its supplies.
    pub(super) fn add(&mut self, merged: &EntryId, voted: &Subject, supplies: &Self) {
        self.0.extend(Detail::all_of(voted).map(|detail| Supply::new(merged.clone(), detail, false)));
        for supply in supplies.iter().filter(|supply| !supply.is_removed_by(voted)) {
            let stated = supply.stated_beside(voted);
            let passed_on =
                Supply::new(supply.entry.clone(), supply.detail.clone(), stated == DetailPresence::WithDoubt);
            self.0.push(Supply { has_ended: stated == DetailPresence::Not, ..passed_on });
        }
    }

    /// Remembers what a voted text has said, when an amendment replaces it.
    pub(super) fn note_superseded(&mut self, voted: &Subject) {
        for supply in &mut self.0 {
            let stated = supply.detail.stated_in(voted);
            supply.has_ended = supply.is_ended_by(voted);
            supply.was_own_in_full |= supply.is_number_in_full_of(voted);
            supply.was_own |= stated != DetailPresence::Not;
            supply.was_undoubted |= stated != DetailPresence::WithDoubt;
        }
    }

    /// The JSON that a node sends beside a voted text. Empty if nothing was merged.
    pub fn to_bytes(&self) -> Vec<u8> {
        if self.is_empty() { Vec::new() } else { canonical::to_vec(self) }
    }

    /// `None` if they have anything that this version does not know.
    pub fn from_bytes(bytes: &[u8]) -> Option<Self> {
        if bytes.is_empty() { Some(Self::default()) } else { serde_json::from_slice(bytes).ok() }
    }
}
