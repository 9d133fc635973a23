//! Archives old segments and fetches missing ones: soon after the start, every hour, and when a segment is found to be missing.

use std::io;
use std::time::Duration;

use comity_core::WeakKnownSync;
use comity_core::values::canonical::Hex32;

use crate::archive::segment_fetch::Sources;
use crate::consensus::Inner;
use crate::log_store::LogStore;
use crate::state::applied::AppliedList;
use crate::transport::peers::Peers;

const INTERVAL: Duration = Duration::from_secs(3_600);
/// The pause after a round that left something undone doubles up to this.
const RETRY_MAX: Duration = Duration::from_secs(600);
/// After how many segments the progress is logged.
const PROGRESS_SEGMENTS: usize = 100;

/// Runs until this node stops. Each round begins after `pause`, so that the first one does not slow down the start.
pub(crate) async fn run(inner: WeakKnownSync<Inner>, pause: Duration) {
    let parts = inner.upgrade().map(|now| (now.log.clone(), now.applied.clone(), now.peers.clone()));
    let Some((log, applied, peers)) = parts else { return };
    let Some(due) = log.archiving_due() else { return };
    let archiver = Archiver { inner, log, applied, peers };
    let mut retry = pause;
    loop {
        tokio::time::sleep(pause).await;
        if !archiver.is_running() {
            return;
        }
        let is_done = archiver.round().await;
        retry = if is_done { pause } else { RETRY_MAX.min(retry * 2) };
        // Either way the next round is due.
        let _ = tokio::time::timeout(if is_done { INTERVAL } else { retry }, due.notified()).await;
    }
}

struct Archiver {
    inner: WeakKnownSync<Inner>,
    log: LogStore,
    applied: AppliedList,
    peers: Peers,
}

impl Archiver {
    fn is_running(&self) -> bool {
        self.inner.upgrade().is_some_and(|inner| inner.stopped().is_none())
    }

    /// `None` for a moment while a snapshot is installed, and once this node has stopped.
    fn root_of(&self, segment: u64) -> Option<Hex32> {
        self.applied.read(|list| list.commands().segment_root(segment)).filter(|_| self.is_running())
    }

    /// Returns whether nothing is left to do. A step is tried even if the one before it has failed: compacting helps on a full disk.
    async fn round(&self) -> bool {
        let steps = [
            ("the archives were not checked", self.log.check_archives().await),
            ("old commands were not archived", self.archive().await),
            ("consensus.db was not made smaller", self.log.compact().await.map(drop)),
            ("a fetched segment was not stored", self.fetch().await),
        ];
        let mut is_done = self.log.missing_segments().is_empty() && self.log.segments_to_archive().is_empty();
        for (problem, result) in steps {
            if let Err(error) = result
                && self.is_running()
            {
                tracing::warn!(%error, "{problem}: the node tries again");
                is_done = false;
            }
        }
        is_done
    }

    async fn archive(&self) -> io::Result<()> {
        let segments = self.log.segments_to_archive();
        for (done, segment) in (1..).zip(&segments) {
            let Some(root) = self.root_of(*segment) else { break };
            self.log.archive(*segment, root).await?;
            if done % PROGRESS_SEGMENTS == 0 || done == segments.len() {
                tracing::info!(segments = done, of = segments.len(), "archiving old commands");
            }
        }
        Ok(())
    }

    async fn fetch(&self) -> io::Result<()> {
        let segments = self.log.missing_segments();
        let (mut sources, mut done) = (Sources::new(self.peers.clone()), 0);
        for number in &segments {
            let Some(root) = self.root_of(*number) else { break };
            let segment = match self.log.segment_in_file(*number, root).await {
                None => sources.fetch(*number, root).await?,
                found => found,
            };
            let Some(segment) = segment else { continue };
            self.log.restore_segment(*number, segment).await?;
            done += 1;
            if done % PROGRESS_SEGMENTS == 0 || done == segments.len() {
                tracing::info!(segments = done, of = segments.len(), "fetching old commands");
            }
        }
        if done > 0 {
            // Purging may have deleted a text whose command was not here yet.
            self.applied.texts_due().notify_one();
        }
        Ok(())
    }
}
