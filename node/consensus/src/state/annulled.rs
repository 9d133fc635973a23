//! Keeps the texts of annulled entries in memory until the node has looked for their names in other entries.

use std::io;
use std::sync::{Mutex, PoisonError};

use comity_core::list::{EntryId, PublicText};
use comity_core::values::canonical::Hex32;
use tokio::sync::Notify;

use crate::log_store::LogStore;

const WAITING_MAX: usize = 1_000;

#[derive(Default)]
pub(crate) struct AnnulmentQueue {
    waiting: Mutex<Vec<(EntryId, Vec<PublicText>)>>,
    added: Notify,
}

impl AnnulmentQueue {
    /// Call it before the texts are erased.
    pub(crate) async fn read(
        log: &LogStore,
        entries: Vec<(EntryId, Vec<Hex32>)>,
    ) -> io::Result<Vec<(EntryId, Vec<PublicText>)>> {
        let mut read = Vec::new();
        for (entry, digests) in entries.into_iter().take(WAITING_MAX) {
            read.push((entry, log.public_texts(&digests).await?.into_values().collect()));
        }
        Ok(read)
    }

    /// Call it after the annulments are applied.
    pub(crate) fn add(&self, read: Vec<(EntryId, Vec<PublicText>)>) {
        let mut waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        waiting.extend(read);
        waiting.truncate(WAITING_MAX);
        self.added.notify_one();
    }

    /// Waits until there are any.
    pub(crate) async fn take(&self) -> Vec<(EntryId, Vec<PublicText>)> {
        loop {
            let taken = std::mem::take(&mut *self.waiting.lock().unwrap_or_else(PoisonError::into_inner));
            if !taken.is_empty() {
                return taken;
            }
            self.added.notified().await;
        }
    }
}
