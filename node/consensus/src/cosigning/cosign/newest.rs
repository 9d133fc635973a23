//! The newest signed root of each origin, in memory. Every other node asks for it in each round, and the answer needs no database.

use std::collections::BTreeMap;
use std::sync::{Mutex, PoisonError};

use comity_core::signatures::checkpoint::Checkpoint;

/// INVARIANT: each of these roots is on the disk. It is the largest one of its origin that this process recorded, so it is not pruned.
#[derive(Debug, Default)]
pub(super) struct NewestRoots(Mutex<BTreeMap<String, Checkpoint>>);

impl NewestRoots {
    pub(super) fn contains(&self, head: &Checkpoint) -> bool {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).get(&head.origin) == Some(head)
    }

    /// To be called once `head` is on the disk.
    pub(super) fn note(&self, head: &Checkpoint) {
        let mut newest = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if newest.get(&head.origin).is_none_or(|known| known.size < head.size) {
            newest.insert(head.origin.clone(), head.clone());
        }
    }
}
