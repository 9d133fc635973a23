//! The feed of changes to records: the difference between what a person may see now and what they were shown.
//!
//! At each tick it compares the records that transactions have named. After any other change it compares all records,
//! between the ticks.

mod comparison;
mod schedule;

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use comity_core::list::{BallotId, ListState};
use comity_core::{RecordId, SpiffeId};
use comity_store::database::changes::ChangeFollower;
use tokio::sync::watch;
use tokio::time::{Instant, Interval, MissedTickBehavior, interval};

pub use self::comparison::Encode;
use self::comparison::{Comparison, Sweep};
use self::schedule::{Cause, Schedule, TICK};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::ROWS_PER_PAGE;
use crate::records::mirror::{Changes, Mirror, MirroredState};
use crate::records::reading::RecordReader;
use crate::records::reading::shown::ShownRecord;
use crate::records::view::RecordStanding;
use crate::watchers::{Readers, WatchPermit};

/// A batch ends when its records reach this size, so that clients can read it with gRPC's default limit.
const BATCH_FULL_BYTES: usize = 1024 * 1024;
/// So many records are read for a batch at a time. Large ones fill it before all are used.
const READ_AT_ONCE: usize = 100;
/// The part of each tick that a comparison of all records may use, so that it cannot delay the next tick.
const SWEEP_PER_TICK: Duration = Duration::from_millis(150);
/// Changes that come together, such as a retraction and its recall, get this long to arrive.
const GATHER_FOR: Duration = Duration::from_secs(1);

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
    /// Whether the batch ends with the last change that the comparisons have found.
    pub is_current: bool,
}

/// One person's open feed.
pub struct RecordFeed {
    records: RecordReader,
    person: SpiffeId,
    encode: Encode,
    mirror: Mirror,
    comparison: Comparison,
    store_changes: ChangeFollower,
    list_mark: ListMark,
    schedule: Schedule,
    running: Option<RunningSweep>,
    ticks: Interval,
    stopping: watch::Receiver<bool>,
    _permit: WatchPermit,
}

/// A comparison of all records that has begun.
struct RunningSweep {
    sweep: Sweep,
    cause: Cause,
    /// How long it has worked in all.
    worked: Duration,
}

/// Differs after each change of the members' list that a record can show: a decision, or a ballot's start or end.
#[derive(PartialEq, Eq)]
struct ListMark {
    publications: u64,
    open_ballots: usize,
    newest_ballot: Option<BallotId>,
}

impl ListMark {
    fn of(list: &ListState) -> Self {
        Self {
            publications: list.public_log().size(),
            open_ballots: list.open_ballots().count(),
            newest_ballot: list.ballots().next_back().map(|ballot| ballot.id),
        }
    }
}

impl std::fmt::Debug for RecordFeed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RecordFeed").field("person", &self.person).finish_non_exhaustive()
    }
}

impl RecordFeed {
    pub(crate) async fn open(
        records: &RecordReader,
        readers: &Readers,
        person: &SpiffeId,
        log_origin: String,
        cursor: &str,
        encode: Encode,
    ) -> Result<Self, AppError> {
        let opened = Instant::now();
        let mut ticks = interval(TICK);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Skip);
        let mut feed = Self {
            _permit: readers.watch(person)?,
            records: records.clone(),
            person: person.clone(),
            encode,
            mirror: Mirror::at(records, person, log_origin, cursor).await?,
            comparison: Comparison::new(records, person, encode),
            store_changes: records.store.follow_changes(),
            list_mark: records.consensus.read(ListMark::of),
            schedule: Schedule::new(opened),
            running: None,
            ticks,
            stopping: readers.stopping.clone(),
        };
        feed.sweep_for(opened, Duration::MAX).await?;
        Ok(feed)
    }

    /// The next changes that the comparisons have found. The caller logs them before it sends them.
    ///
    /// # Errors
    /// The person's clearance has changed, or the store failed.
    #[boxed]
    pub async fn batch(&mut self) -> Result<FeedBatch, AppError> {
        let mut changes = Vec::new();
        let mut told = Changes::new();
        let mut bytes = 0;
        let mut read = VecDeque::new();
        while changes.len() < ROWS_PER_PAGE && bytes < BATCH_FULL_BYTES {
            if read.is_empty() {
                read = self.read_again(self.comparison.first_found(READ_AT_ONCE)).await?;
            }
            let Some((id, record)) = read.pop_front() else { break };
            self.comparison.remove_first();
            let had = self.mirror.shown().get(&id).copied();
            let record = match record {
                Some(record) => Ok(record),
                // Reading it alone tells a damaged record from one that is gone.
                None => self.records.record(&self.person, id).await,
            };
            let reason = match record {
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
                    told.insert(id, MirroredState::Shown(digest));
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
                told.insert(
                    id,
                    if reason == GoneReason::NotStated {
                        MirroredState::GoneWithoutReason
                    } else {
                        MirroredState::Gone
                    },
                );
            }
        }
        self.mirror.ensure_same_clearance()?;
        let cursor = self.mirror.advance(told).await?;
        Ok(FeedBatch { changes, cursor, is_current: !self.comparison.has_found_any() })
    }

    /// Reads records again, so that a slow follower gets nothing that was taken back since the comparison.
    async fn read_again(&self, ids: Vec<RecordId>) -> Result<VecDeque<(RecordId, Option<ShownRecord>)>, AppError> {
        if ids.is_empty() {
            return Ok(VecDeque::new());
        }
        let records = self.records.load_without_parties(&self.person, &ids).await?;
        let shown = self.records.show_with_parties(&self.person, records).await?;
        let mut shown: BTreeMap<RecordId, ShownRecord> = shown.into_iter().map(|record| (record.id, record)).collect();
        Ok(ids.into_iter().map(|id| (id, shown.remove(&id))).collect())
    }

    /// Waits for a batch with changes. `None` if the node stops.
    ///
    /// # Errors
    /// As [`Self::batch`].
    #[boxed]
    pub async fn wait(&mut self) -> Result<Option<FeedBatch>, AppError> {
        let mut stopping = self.stopping.clone();
        let mut answer_at = None;
        loop {
            let tick = tokio::select! {
                _ = stopping.wait_for(|is_stopping| *is_stopping) => return Ok(None),
                tick = self.ticks.tick() => tick,
            };
            // A tick that has passed during other work would run off the schedule.
            if tick.elapsed() >= TICK {
                continue;
            }
            // An empty batch checks the person's clearance, and keeps the cursor from expiring.
            if answer_at.is_none_or(|at| at <= tick) {
                answer_at = None;
                let batch = self.batch().await?;
                if !batch.changes.is_empty() {
                    return Ok(Some(batch));
                }
            }
            self.compare_named().await?;
            self.sweep_for(tick, SWEEP_PER_TICK.saturating_sub(tick.elapsed())).await?;
            if self.comparison.has_found_any() {
                answer_at.get_or_insert(tick + GATHER_FOR);
            }
        }
    }

    /// Compares the records that transactions have named since the last call, and notes whether that is not enough.
    async fn compare_named(&mut self) -> Result<(), AppError> {
        let changed = self.store_changes.take();
        let list_mark = self.records.consensus.read(ListMark::of);
        if changed.has_unnamed || list_mark != self.list_mark || self.comparison.has_expired() {
            self.schedule.note_change();
        }
        self.list_mark = list_mark;
        self.comparison.compare_named(&self.mirror, &changed.records).await
    }

    /// Continues the comparison of all records, or begins one that is due at this tick. It compares at least one page.
    async fn sweep_for(&mut self, tick: Instant, limit: Duration) -> Result<(), AppError> {
        let began = Instant::now();
        let Some(mut running) = self.running.take().or_else(|| self.begin_sweep(tick)) else { return Ok(()) };
        while !running.sweep.is_done() {
            self.comparison.continue_sweep(&self.mirror, &mut running.sweep).await?;
            if began.elapsed() >= limit {
                break;
            }
        }
        running.worked += began.elapsed();
        if running.sweep.is_done() {
            self.schedule.note_end(running.cause, running.worked);
        } else {
            self.running = Some(running);
        }
        Ok(())
    }

    fn begin_sweep(&mut self, tick: Instant) -> Option<RunningSweep> {
        let cause = self.schedule.begin(tick)?;
        Some(RunningSweep { sweep: self.comparison.begin_sweep(&self.mirror), cause, worked: Duration::ZERO })
    }

    /// INVARIANT: a reason says no more than other calls tell this person.
    async fn why_not_found(&self, id: RecordId) -> Result<GoneReason, AppError> {
        let store = &self.records.store;
        let is_erased = store.eraser().is_erased(id).await.map_err(InternalError::Store)?;
        if is_erased && self.records.visibility.may_know(&self.person, id).await? {
            return Ok(GoneReason::Erased);
        }
        Ok(if self.comparison.is_recalled(id).await? { GoneReason::Recalled } else { GoneReason::NotStated })
    }
}

#[cfg(test)]
mod named_tests;
#[cfg(test)]
mod tests;
