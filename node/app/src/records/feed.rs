//! The feed of changes to records. It compares all that a person may see now with all that they were shown, so no
//! cause of a change needs to be known here.

use std::collections::{BTreeSet, VecDeque};
use std::time::Duration;

use comity_core::{RecordId, SpiffeId, Timestamp};
use tokio::sync::watch;
use tokio::time::{Instant, sleep, sleep_until};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::mirror::{Changes, Mirror, Told};
use crate::records::shown::ShownRecord;
use crate::records::view::{RecordFilter, RecordStanding, RecordView};
use crate::records::{Position, ROWS_PER_PAGE, Records};
use crate::watchers::{Readers, WatchPermit};

/// A batch ends when its records reach this size, so that clients can read it with gRPC's default limit.
const BATCH_FULL_BYTES: usize = 1024 * 1024;
/// Changes that come together, such as a retraction and its recall, get this long to arrive.
const GATHER_FOR: Duration = Duration::from_secs(1);
/// For what changes without a transaction, such as the end of a partner's policy.
const COMPARE_EVERY: Duration = Duration::from_secs(300);
/// After a comparison, a follower pauses this many times as long as that took. So it compares for less than a tenth
/// of the time.
const PAUSE_FACTOR: u32 = 10;

/// The bytes in which a record reaches the follower. It has changed if they have.
pub type Encode = fn(ShownRecord) -> Vec<u8>;

#[derive(Debug)]
pub enum FeedChange {
    Created(ShownRecord),
    Changed(ShownRecord),
    Gone(RecordId, GoneReason),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GoneReason {
    Withdrawn,
    Recalled,
    Erased,
    /// A retraction, an expiry, or a marking that was raised.
    NotStated,
}

#[derive(Debug)]
pub struct FeedBatch {
    pub changes: Vec<FeedChange>,
    pub cursor: String,
    /// Whether it has the last change that the last comparison found.
    pub is_current: bool,
}

/// One person's open feed.
pub struct RecordFeed {
    records: Records,
    person: SpiffeId,
    encode: Encode,
    mirror: Mirror,
    /// Those that are gone come first.
    differing: VecDeque<RecordId>,
    next_expiry: Timestamp,
    pause_until: Instant,
    store_changes: watch::Receiver<()>,
    stopping: watch::Receiver<bool>,
    _permit: WatchPermit,
}

impl std::fmt::Debug for RecordFeed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RecordFeed").field("person", &self.person).finish_non_exhaustive()
    }
}

impl RecordFeed {
    pub(crate) async fn open(
        records: &Records,
        readers: &Readers,
        person: &SpiffeId,
        log_origin: String,
        cursor: &str,
        encode: Encode,
    ) -> Result<Self, AppError> {
        let mut feed = Self {
            _permit: readers.watch(person)?,
            records: records.clone(),
            person: person.clone(),
            encode,
            mirror: Mirror::at(records, person, log_origin, cursor).await?,
            differing: VecDeque::new(),
            next_expiry: Timestamp::MAX,
            pause_until: Instant::now(),
            store_changes: records.store.watch_changes(),
            stopping: readers.stopping.clone(),
        };
        feed.compare().await?;
        Ok(feed)
    }

    /// The next changes that the last comparison found. The caller logs them before it sends them.
    ///
    /// # Errors
    /// The person's clearance has changed, or the store failed.
    #[boxed]
    pub async fn batch(&mut self) -> Result<FeedBatch, AppError> {
        let mut changes = Vec::new();
        let mut told = Changes::new();
        let mut bytes = 0;
        while changes.len() < ROWS_PER_PAGE && bytes < BATCH_FULL_BYTES {
            let Some(id) = self.differing.pop_front() else { break };
            let had = self.mirror.shown().get(&id).copied();
            // It is read again, so that a slow follower gets nothing that was taken back since the comparison.
            let reason = match self.records.record(&self.person, id).await {
                Ok(record) if record.standing == RecordStanding::Withdrawn => GoneReason::Withdrawn,
                Ok(record) if record.standing == RecordStanding::Recalled => GoneReason::Recalled,
                Ok(record) => {
                    let encoded = (self.encode)(record.clone());
                    let digest = self.records.tokens.digest(&encoded);
                    match had {
                        Some(had) if had == digest => continue,
                        Some(_) => changes.push(FeedChange::Changed(record)),
                        None => changes.push(FeedChange::Created(record)),
                    }
                    told.insert(id, Told::Shown(digest));
                    bytes += encoded.len();
                    continue;
                }
                Err(AppError::NotFound(_)) => self.why_not_found(id).await?,
                // The follower may have the last good copy.
                Err(AppError::Internal(InternalError::Store(error))) if error.is_damage() => continue,
                Err(error) => return Err(error),
            };
            // INVARIANT: only a record that the follower was shown is said to be gone.
            let is_late_recall = reason == GoneReason::Recalled && self.mirror.unexplained().contains(&id);
            if had.is_some() || is_late_recall {
                changes.push(FeedChange::Gone(id, reason));
                told.insert(id, if reason == GoneReason::NotStated { Told::GoneWithoutReason } else { Told::Gone });
            }
        }
        self.mirror.ensure_same_clearance()?;
        let cursor = self.mirror.advance(told).await?;
        Ok(FeedBatch { changes, cursor, is_current: self.differing.is_empty() })
    }

    /// Waits for a batch with changes. `None` if the node stops.
    ///
    /// # Errors
    /// As [`Self::batch`].
    #[boxed]
    pub async fn wait(&mut self) -> Result<Option<FeedBatch>, AppError> {
        let mut stopping = self.stopping.clone();
        loop {
            tokio::select! {
                _ = stopping.wait_for(|is_stopping| *is_stopping) => return Ok(None),
                () = self.may_have_changed() => {}
            }
            self.compare().await?;
            let batch = self.batch().await?;
            if !batch.changes.is_empty() {
                return Ok(Some(batch));
            }
        }
    }

    async fn may_have_changed(&mut self) {
        let micros_left = self.next_expiry.as_micros().saturating_sub(comity_system::now().as_micros());
        let to_expiry = Duration::from_micros(u64::try_from(micros_left).unwrap_or_default());
        tokio::select! {
            _ = self.store_changes.changed() => {}
            () = sleep(to_expiry.min(COMPARE_EVERY)) => {}
        }
        sleep_until(self.pause_until.max(Instant::now() + GATHER_FOR)).await;
    }

    async fn compare(&mut self) -> Result<(), AppError> {
        let began = Instant::now();
        self.store_changes.mark_unchanged();
        self.next_expiry = Timestamp::MAX;
        let mut gone = BTreeSet::from_iter(self.mirror.shown().keys().copied());
        let mut newest_first = Vec::new();
        for mut place in [Position::RECEIVED, Position::OWN] {
            loop {
                let rows = self.records.rows_from(&self.person, &RecordFilter::default(), place).await?;
                let Some((last, _)) = rows.last() else { break };
                place.below = Some(*last);
                for (_, record) in rows {
                    if record.is_taken_back() || !self.records.may_see_view(&self.person, &record) {
                        continue;
                    }
                    if let RecordView::Received(copy) = &record {
                        self.next_expiry = self.next_expiry.min(copy.discover.until().unwrap_or(Timestamp::MAX));
                    }
                    let id = record.id();
                    if !gone.remove(&id) || self.has_changed(record).await? {
                        newest_first.push(id);
                    }
                }
            }
        }
        for id in self.mirror.unexplained() {
            if self.is_recalled(*id).await? {
                gone.insert(*id);
            }
        }
        self.differing = gone.into_iter().chain(newest_first.into_iter().rev()).collect();
        self.pause_until = Instant::now() + PAUSE_FACTOR * began.elapsed();
        Ok(())
    }

    async fn has_changed(&self, record: RecordView) -> Result<bool, AppError> {
        let had = self.mirror.shown().get(&record.id()).copied();
        match self.records.show(&self.person, record).await {
            Ok(shown) => Ok(had != Some(self.records.tokens.digest(&(self.encode)(shown)))),
            Err(AppError::NotFound(_)) => Ok(true),
            Err(error) => Err(error),
        }
    }

    /// INVARIANT: a reason says no more than other calls tell this person.
    async fn why_not_found(&self, id: RecordId) -> Result<GoneReason, AppError> {
        let store = &self.records.store;
        let is_erased = store.eraser().is_erased(id).await.map_err(InternalError::Store)?;
        if is_erased && self.records.may_know(&self.person, id).await? {
            return Ok(GoneReason::Erased);
        }
        Ok(if self.is_recalled(id).await? { GoneReason::Recalled } else { GoneReason::NotStated })
    }

    async fn is_recalled(&self, id: RecordId) -> Result<bool, AppError> {
        let mut recalls =
            self.records.store.received_recalls().list(Some(id), 1).await.map_err(InternalError::Store)?;
        recalls.retain(|recall| recall.record == id);
        Ok(!self.records.known_recalls(&self.person, recalls).await?.is_empty())
    }
}

#[cfg(test)]
mod tests;
