//! The positions in the replicated log of those leaves of the command log that are not purged.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

/// The applied list updates it. Reading and purging use it. Clones share it.
#[derive(Debug, Clone, Default)]
pub(crate) struct Leaves(Arc<Mutex<Map>>);

#[derive(Debug, Default)]
struct Map {
    /// The first leaf that is not purged.
    first: u64,
    /// The indexes of this leaf and of those after it.
    indexes: VecDeque<u64>,
    /// The index after the last applied entry.
    applied_end: u64,
}

/// Where to read leaves.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Place {
    /// In the table of commands or in archives. At least this many are there.
    Purged(u64),
    /// In the log, at these indexes.
    Logged(Vec<u64>),
}

impl Leaves {
    /// For a log of which `commands` leaves and all entries before `end` are purged.
    pub(super) fn starting_at(commands: u64, end: u64) -> Self {
        Self(Arc::new(Mutex::new(Map { first: commands, indexes: VecDeque::new(), applied_end: end })))
    }

    fn map(&self) -> MutexGuard<'_, Map> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes that the entries before `end` are applied, and that those at `accepted` became leaves.
    pub(crate) fn applied(&self, accepted: impl IntoIterator<Item = u64>, end: u64) {
        let mut map = self.map();
        map.indexes.extend(accepted);
        map.applied_end = map.applied_end.max(end);
    }

    /// The first leaf that is not purged.
    pub(super) fn first(&self) -> u64 {
        self.map().first
    }

    /// How many leaves there are, purged or not.
    pub(super) fn count(&self) -> u64 {
        let map = self.map();
        map.first + map.indexes.len() as u64
    }

    pub(super) fn applied_end(&self) -> u64 {
        self.map().applied_end
    }

    pub(super) fn place(&self, first: u64, limit: usize) -> Place {
        let map = self.map();
        if first < map.first {
            return Place::Purged(map.first - first);
        }
        let skip = usize::try_from(first - map.first).unwrap_or(usize::MAX);
        Place::Logged(map.indexes.iter().skip(skip).take(limit).copied().collect())
    }

    /// The first leaf that is not purged, and the indexes of the leaves before the entry `end`.
    pub(super) fn below(&self, end: u64) -> (u64, Vec<u64>) {
        let map = self.map();
        (map.first, map.indexes.iter().take_while(|index| **index < end).copied().collect())
    }

    /// Notes that the entries before `end` and the first `commands` leaves are purged.
    pub(super) fn purged(&self, commands: u64, end: u64) {
        let mut map = self.map();
        while map.indexes.pop_front_if(|index| *index < end).is_some() {}
        map.first = commands;
        map.applied_end = map.applied_end.max(end);
    }

    #[cfg(test)]
    pub(crate) fn indexes(&self) -> Vec<u64> {
        self.map().indexes.iter().copied().collect()
    }
}
