//! The texts that an entry has had, and which of them a motion has erased or can erase.
//!
//! Applying such a motion only publishes it. Nodes delete the texts once that is agreed, because the proof of an
//! earlier position needs them.

use std::borrow::Borrow;

use crate::list::entry::Entry;
use crate::list::entry_id::EntryId;
use crate::list::publication::{DecidedBy, Publication, PublishedEvent};
use crate::list::refusal::Refusal;
use crate::list::state::ListState;
use crate::values::canonical::Hex32;
use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

/// The texts of an entry's listing and amendments.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EntryTexts {
    /// The oldest first.
    pub digests: Vec<Hex32>,
    /// How many of them, from the first on, a motion has erased.
    pub erased: usize,
    is_delisted: bool,
}

impl EntryTexts {
    /// From the publications about one entry, the oldest first.
    pub fn of(history: impl IntoIterator<Item = impl Borrow<Publication>>) -> Self {
        let mut texts = Self::default();
        for publication in history {
            let Publication { event, by: DecidedBy::Ballot(decided), .. } = publication.borrow() else { continue };
            match event {
                PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. } => {
                    texts.digests.push(decided.public_part)
                }
                PublishedEvent::TextsErased { count, .. } => texts.erased = *count as usize,
                PublishedEvent::Delisted { .. } => texts.is_delisted = true,
                _ => {}
            }
        }
        texts
    }

    /// How many an amendment has replaced.
    pub fn superseded(&self) -> usize {
        self.digests.len().saturating_sub(1)
    }

    /// Whether a motion has erased the last one, too.
    pub fn are_all_erased(&self) -> bool {
        self.erased > self.superseded()
    }

    /// Checks that a motion can erase the first `count` at an instant. `ends` are those of the entry's measures.
    ///
    /// INVARIANT: an entry keeps its last text while banks screen for it. A merged one supplies aliases.
    pub(crate) fn check_erasure(
        &self,
        count: u32,
        mut ends: impl Iterator<Item = Option<PartialDate>>,
        at: Timestamp,
    ) -> Result<(), Refusal> {
        match count as usize {
            count if count <= self.erased => Err(Refusal::NoChange("the entry has no such text left to erase")),
            count if count <= self.superseded() => Ok(()),
            count if count > self.digests.len() => Err(Refusal::NoChange("the entry has not had so many texts")),
            _ if self.is_delisted && ends.all(|end| end.is_some_and(|day| !day.is_after(at))) => Ok(()),
            _ => Err(Refusal::TextInUse),
        }
    }
}

impl ListState {
    /// None if there is no such entry.
    pub fn entry_texts(&self, id: &EntryId) -> EntryTexts {
        EntryTexts::of(self.entries.get(id).into_iter().flat_map(|entry| self.publications_of(entry)))
    }

    /// Whether an annulment or a motion has erased an entry's last text. A node may not have deleted it yet.
    ///
    /// That also holds for an entry that was merged into such a one, although the proof needs its text.
    pub fn is_without_text(&self, id: &EntryId) -> bool {
        let has_erasure = |entry: &Entry| entry.history.iter().any(|leaf| self.erasure_at(*leaf).is_some());
        let former = self.after_mergers(id).filter(|entry| !entry.is_listed());
        former.is_some_and(|entry| {
            self.is_annulled(id) || has_erasure(entry) && self.entry_texts(&entry.id).are_all_erased()
        })
    }

    fn erasure_at(&self, leaf: u64) -> Option<(EntryId, u32)> {
        // Few leaves are erasures, so the others are not parsed.
        let bytes =
            self.publication(leaf).filter(|it| str::from_utf8(it).is_ok_and(|it| it.contains("texts_erased")))?;
        match Publication::from_bytes(bytes).ok()?.event {
            PublishedEvent::TextsErased { entry, count } => Some((entry, count)),
            _ => None,
        }
    }

    /// The digests of the texts that motions have erased in these leaves of the public log, or before them for the
    /// same entries.
    pub fn erased_by_motion(&self, leaves: std::ops::Range<u64>) -> Vec<Hex32> {
        let erasures = leaves.filter_map(|leaf| self.erasure_at(leaf));
        erasures.flat_map(|(entry, count)| self.entry_texts(&entry).digests.into_iter().take(count as usize)).collect()
    }

    pub(super) fn erasable(&self, id: &EntryId, count: u32) -> Result<(), Refusal> {
        let entry = self.entries.get(id).ok_or_else(|| Refusal::NoSuchEntry(id.clone()))?;
        if self.is_annulled(id) {
            return Err(Refusal::NoChange("the entry is annulled, so its texts are erased"));
        }
        self.entry_texts(id).check_erasure(count, entry.measures.iter().map(|it| it.ended), self.list_time)
    }
}
