//! What the node remembers of the archives that it has read.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use comity_store::audit::access_log::StoredLeaf;

#[derive(Debug, Default)]
pub(super) struct ArchiveCache(Mutex<CachedArchives>);

#[derive(Debug, Default)]
pub(super) struct CachedArchives {
    /// The leaves of the last archive, by its first leaf. A search takes many steps in one archive.
    pub(super) last: Option<(u64, Arc<Vec<StoredLeaf>>)>,
    /// The earliest and the latest time in each archive, by its first leaf, so that a search of a period skips most.
    pub(super) times: BTreeMap<u64, (i64, i64)>,
}

impl ArchiveCache {
    pub(super) fn lock(&self) -> MutexGuard<'_, CachedArchives> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
