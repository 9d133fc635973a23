//! The log's state in memory, shared by its writer and its readers.

use std::collections::HashSet;
use std::sync::{Mutex, MutexGuard, PoisonError};

use comity_core::values::canonical::Hex32;

use super::recent::RecentEntries;
use crate::types::{LogId, Vote};

/// The state that is known without reading the file.
#[derive(Debug, Default)]
pub(super) struct State {
    pub(super) vote: Option<Vote>,
    pub(super) committed: Option<LogId>,
    /// The index of the first entry that is certainly not purged.
    pub(super) first: u64,
    pub(super) last: Option<LogId>,
    /// The last entry that openraft does not need any more. The file may still have it.
    pub(super) purged: Option<LogId>,
    pub(super) recent: RecentEntries,
    /// Digests of the texts that were erased.
    pub(super) erased: HashSet<Hex32>,
    /// How many purges are running, and how many have finished, so that a reader notices them.
    pub(super) cutting: u32,
    pub(super) cuts: u64,
    /// Why nothing is written any more.
    pub(super) failure: Option<String>,
}

impl State {
    pub(super) fn end(&self) -> u64 {
        self.last.as_ref().map_or(0, |id| id.index + 1)
    }

    /// Notes that the entries up to `last` are purged on the disk.
    pub(super) fn purged(&mut self, last: LogId) {
        let below = |id: &Option<LogId>| id.as_ref().is_none_or(|id| id.index < last.index);
        if below(&self.purged) {
            self.purged = Some(last);
        }
        if below(&self.last) {
            self.last = Some(last);
        }
        self.first = self.first.max(last.index + 1);
        self.recent.purge(self.first);
    }
}

pub(super) fn lock(state: &Mutex<State>) -> MutexGuard<'_, State> {
    // Each change is one assignment or one call, so the state is complete even after a panic elsewhere.
    state.lock().unwrap_or_else(PoisonError::into_inner)
}
