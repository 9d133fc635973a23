//! Indexes the official lists in the background, so that the first search of the day does not wait for it.

use std::sync::atomic::Ordering;

use tokio_util::sync::CancellationToken;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::official_lists::OfficialLists;

impl OfficialLists {
    /// Indexes the lists now and after each import, until the node stops.
    #[boxed]
    pub async fn follow_imports(self, shutdown: CancellationToken) {
        let follow = async {
            loop {
                if let Err(error) = self.index().await {
                    tracing::warn!(%error, "the official lists are not indexed: the next search tries again");
                }
                self.imported.notified().await;
            }
        };
        shutdown.run_until_cancelled(follow).await;
    }

    /// One list at a time, so that it leaves the other processors to consensus.
    async fn index(&self) -> Result<(), AppError> {
        if self.snapshots(None, None).await?.is_empty() {
            return Ok(());
        }
        let lists = self.joined().await?.imported.clone();
        for list in lists {
            let prepared = tokio::task::spawn_blocking(move || list.index.prepare()).await;
            prepared.map_err(|error| InternalError::Stopped(error.to_string()))?;
        }
        self.seek_pairs(false).await?;
        if self.has_asked_for_all_pairs.load(Ordering::Relaxed) {
            self.seek_pairs(true).await?;
        }
        Ok(())
    }
}
