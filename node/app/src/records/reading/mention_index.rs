//! An index of the ids that records and copies mention, so that an erasure need not read every text.
//!
//! INVARIANT: it only selects what its caller then reads with all checks, so nobody learns anything from it. It is in
//! memory alone, has keyed digests in place of the ids, and forgets a text as soon as that is erased.

use std::collections::{BTreeSet, HashMap, HashSet};

use comity_core::RecordId;
use comity_store::records::stamps::Stamp;

/// It is empty until the first preview of an erasure.
#[derive(Default)]
pub(crate) struct MentionIndex(HashMap<RecordId, Entry>);

struct Entry {
    stamp: Stamp,
    /// Of the ids in all versions.
    digests: Box<[u64]>,
}

impl MentionIndex {
    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn has(&self, record: RecordId) -> bool {
        self.0.contains_key(&record)
    }

    pub(super) fn insert(&mut self, record: RecordId, stamp: Stamp, digests: Box<[u64]>) {
        self.0.insert(record, Entry { stamp, digests });
    }

    /// Forgets every record that does not have its present stamp, or has none any more.
    pub(super) fn keep_only(&mut self, present: &HashMap<RecordId, Stamp>) {
        self.0.retain(|record, entry| present.get(record) == Some(&entry.stamp));
    }

    pub(super) fn with_any(&self, digests: &HashSet<u64>) -> BTreeSet<RecordId> {
        let found = self.0.iter().filter(|(_, entry)| entry.digests.iter().any(|digest| digests.contains(digest)));
        found.map(|(record, _)| *record).collect()
    }
}
