//! Which entries were merged into which.

use std::collections::{BTreeMap, BTreeSet};

use crate::list::entry::EntryStatus;
use crate::list::entry_id::EntryId;
use crate::list::state::ListState;
use crate::values::timestamp::Timestamp;

/// Mergers, as steps from the entry that goes to the one that stays. Those of open ballots can form a circle, and every
/// walk ends all the same.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Mergers {
    into: BTreeMap<EntryId, EntryId>,
    from: BTreeMap<EntryId, Vec<EntryId>>,
}

impl Mergers {
    /// An entry is merged only once.
    pub fn add(&mut self, entry: EntryId, into: EntryId) {
        self.from.entry(into.clone()).or_default().push(entry.clone());
        self.into.insert(entry, into);
    }

    /// An entry, and those into which it went, one after another.
    pub fn path_from<'a>(&'a self, entry: &'a EntryId) -> impl Iterator<Item = &'a EntryId> {
        std::iter::successors(Some(entry), |id| self.into.get(*id)).take(self.into.len() + 1)
    }

    /// The entry that stands for this one's subject: itself, unless it was merged.
    pub fn survivor<'a>(&'a self, entry: &'a EntryId) -> &'a EntryId {
        self.path_from(entry).last().unwrap_or(entry)
    }

    /// The entries that went into this one, directly or not.
    pub fn merged_into(&self, entry: &EntryId) -> BTreeSet<&EntryId> {
        let direct = |id: &EntryId| self.from.get(id).into_iter().flatten();
        let mut found = BTreeSet::new();
        let mut open: Vec<&EntryId> = direct(entry).collect();
        while let Some(id) = open.pop() {
            if found.insert(id) {
                open.extend(direct(id));
            }
        }
        found
    }

    /// These entries, and all others that are about the subject of one of them.
    pub fn joined_with<'a>(&'a self, entries: impl IntoIterator<Item = &'a EntryId>) -> BTreeSet<EntryId> {
        let survivors: BTreeSet<&EntryId> = entries.into_iter().map(|entry| self.survivor(entry)).collect();
        survivors.into_iter().flat_map(|id| self.merged_into(id).into_iter().chain([id])).cloned().collect()
    }
}

impl FromIterator<(EntryId, EntryId)> for Mergers {
    fn from_iter<I: IntoIterator<Item = (EntryId, EntryId)>>(pairs: I) -> Self {
        let mut mergers = Self::default();
        pairs.into_iter().for_each(|(entry, into)| mergers.add(entry, into));
        mergers
    }
}

impl ListState {
    /// It looks at every entry, so a caller with many questions keeps the answer.
    pub fn mergers(&self) -> Mergers {
        self.mergers_by(|_| true)
    }

    /// Only those whose list time counts.
    pub(super) fn mergers_by(&self, has_happened: impl Fn(Timestamp) -> bool) -> Mergers {
        let mergers = self.entries_after(None).filter_map(|entry| match &entry.status {
            EntryStatus::Merged { into, at } => has_happened(*at).then(|| (entry.id.clone(), into.clone())),
            EntryStatus::Listed | EntryStatus::Delisted { .. } => None,
        });
        mergers.collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(number: u32) -> EntryId {
        EntryId::new("CW", 2026, number)
    }

    fn numbers<'a>(ids: impl IntoIterator<Item = &'a EntryId>) -> Vec<u32> {
        ids.into_iter().map(EntryId::number).collect()
    }

    #[test]
    fn a_chain_is_followed_both_ways_and_a_circle_ends() {
        let pairs = [(1, 2), (2, 3), (4, 3), (5, 6), (6, 5)];
        let mergers: Mergers = pairs.into_iter().map(|(entry, into)| (id(entry), id(into))).collect();
        assert_eq!(numbers(mergers.path_from(&id(1))), [1, 2, 3]);
        assert_eq!(numbers([mergers.survivor(&id(4)), mergers.survivor(&id(7))]), [3, 7]);
        assert_eq!(numbers(mergers.merged_into(&id(2))), [1]);
        assert_eq!(numbers(mergers.merged_into(&id(3))), [1, 2, 4]);
        assert_eq!(numbers(&mergers.joined_with([&id(1), &id(7)])), [1, 2, 3, 4, 7]);
        assert_eq!(numbers(mergers.merged_into(&id(5))), [5, 6]);
        assert_eq!(mergers.path_from(&id(5)).count(), pairs.len() + 1);
    }
}
