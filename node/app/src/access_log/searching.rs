//! Searches the whole access log: the leaves in the store, and those in the archives that are at the node.

use std::ops::Range;
use std::sync::Arc;

use comity_core::audit::access::ArchivedSegment;
use comity_core::messages::reason::Reason;
use comity_store::audit::access_log::{AccessFilter, FoundLeaves, Order, StoredLeaf};

use crate::access_log::{AccessLog, archive_file};
use crate::error::{AppError, InternalError};

/// The most leaves that one query scans, however few match, so that no query occupies the store for long.
const SCAN_LEAVES: u64 = 65_536;
/// A step in the store ends soon after its leaves have this size.
const STEP_FULL_BYTES: usize = 256 * 1024;
/// How many segments are read from the store at one time.
const STEP_SEGMENTS: usize = 1_000;

/// One step of a search.
pub(crate) struct SearchStep {
    pub(crate) found: Vec<StoredLeaf>,
    /// The leaves that are yet to be searched.
    pub(crate) rest: Range<u64>,
    /// Whether the step has searched an archive, which takes longer than the store's index.
    pub(crate) was_archive: bool,
}

impl AccessLog {
    /// The range of leaves in which those of the filter's period are.
    pub(crate) async fn range_to_search(&self, filter: &AccessFilter) -> Result<Range<u64>, AppError> {
        let Range { start, end } = self.matching_range(filter).await?;
        let archived = self.first_unarchived().await?;
        // The store has no times of archived leaves. They can only match if the period reaches its first leaf.
        Ok(if start <= archived { 0..end.max(archived) } else { start..end })
    }

    /// The range of the store's leaves in the filter's period.
    pub(crate) async fn matching_range(&self, filter: &AccessFilter) -> Result<Range<u64>, AppError> {
        let log = &self.stored;
        let size = log.head().size;
        let start = match filter.since {
            None => 0,
            Some(since) => log.first_since(since).await.map_err(AppError::of_search)?.unwrap_or(size),
        };
        let end = match filter.until {
            None => size,
            Some(until) => log.last_until(until).await.map_err(AppError::of_search)?.map_or(0, |last| last + 1),
        };
        Ok(start..end)
    }

    /// The end of the last archive in this range whose file is not at the node, or 0.
    pub(crate) async fn end_of_moved_archives(&self, range: &Range<u64>) -> Result<u64, AppError> {
        let segments = self.segments_in(range).await?;
        let folder = self.settings.archive_dir.clone();
        let look = move || segments.iter().rfind(|it| !folder.join(&it.file).is_file()).map_or(0, |it| it.end);
        Ok(tokio::task::spawn_blocking(look).await.map_err(|error| InternalError::Stopped(error.to_string()))?)
    }

    /// Searches the beginning of a range in the given order: one archive, or a part of the store.
    pub(crate) async fn search_step(
        &self,
        filter: &AccessFilter,
        order: Order,
        range: Range<u64>,
        limit: usize,
    ) -> Result<SearchStep, AppError> {
        loop {
            let archived = self.first_unarchived().await?;
            let next = match order {
                Order::OldestFirst => range.start,
                Order::NewestFirst => range.end.saturating_sub(1),
            };
            let segment = if next < archived { self.segment_with(next).await? } else { None };
            let part = match (&segment, order) {
                (Some(segment), _) => range.start.max(segment.first)..range.end.min(segment.end),
                (None, Order::OldestFirst) => range.start..range.end.min(range.start.saturating_add(SCAN_LEAVES)),
                (None, Order::NewestFirst) => {
                    range.start.max(archived.min(next)).max(range.end.saturating_sub(SCAN_LEAVES))..range.end
                }
            };
            let of_archive = match &segment {
                Some(segment) => self.search_archive(segment, filter, order, part.clone(), limit).await?,
                None => None,
            };
            let was_archive = of_archive.is_some();
            let FoundLeaves { leaves: found, is_full } = match of_archive {
                Some(leaves) => FoundLeaves { is_full: leaves.len() == limit, leaves },
                // The store keeps a few leaves of an archive that was moved away.
                None => {
                    let found = self.stored.query_within(filter, order, part.clone(), limit, STEP_FULL_BYTES).await;
                    found.map_err(AppError::of_search)?
                }
            };
            // INVARIANT: leaves that were archived during the query are not passed over.
            if segment.is_none() && self.first_unarchived().await? > archived.max(part.start) {
                continue;
            }
            let last = found.last().filter(|_| is_full).map(|last| last.n);
            let rest = match order {
                Order::OldestFirst => last.map_or(part.end, |last| last + 1)..range.end,
                Order::NewestFirst => range.start..last.unwrap_or(part.start),
            };
            return Ok(SearchStep { found, rest, was_archive });
        }
    }

    /// `None` if the archive's file is not at the node.
    async fn search_archive(
        &self,
        segment: &ArchivedSegment,
        filter: &AccessFilter,
        order: Order,
        part: Range<u64>,
        limit: usize,
    ) -> Result<Option<Vec<StoredLeaf>>, AppError> {
        let times = self.archive_cache.lock().times.get(&segment.first).copied();
        if times.is_some_and(|times| !filter.overlaps(times)) {
            return Ok(Some(Vec::new()));
        }
        let Some(leaves) = self.leaves_of_archive(segment).await? else { return Ok(None) };
        let log = self.clone();
        let filter = filter.clone();
        let first = segment.first;
        let search = move || {
            if times.is_none() && (filter.since.is_some() || filter.until.is_some()) {
                log.archive_cache.lock().times.extend(times_of(&leaves).map(|times| (first, times)));
            }
            let in_part = leaves.iter().filter(|leaf| part.contains(&leaf.n));
            let matching = in_part.filter(|leaf| filter.matches_leaf(leaf));
            match order {
                Order::OldestFirst => matching.take(limit).cloned().collect(),
                Order::NewestFirst => matching.rev().take(limit).cloned().collect(),
            }
        };
        let found = tokio::task::spawn_blocking(search).await;
        Ok(Some(found.map_err(|error| InternalError::Stopped(error.to_string()))?))
    }

    /// The leaves of an archive. `None` if its file is not at the node.
    ///
    /// # Errors
    /// The file is not the one that the log names. No answer is given then, because it could lack anything.
    pub(crate) async fn leaves_of_archive(
        &self,
        segment: &ArchivedSegment,
    ) -> Result<Option<Arc<Vec<StoredLeaf>>>, AppError> {
        let path = self.settings.archive_dir.join(&segment.file);
        let cached = self.archive_cache.lock().last.clone().filter(|(first, _)| *first == segment.first);
        let digest = segment.digest;
        let read = tokio::task::spawn_blocking(move || match cached {
            _ if !path.is_file() => Ok(None),
            Some((_, leaves)) => Ok(Some(leaves)),
            None => archive_file::read_leaves(&path, digest).map(|leaves| Some(Arc::new(leaves))),
        });
        let leaves = read.await.map_err(|error| InternalError::Stopped(error.to_string()))?.map_err(|error| {
            let file = &segment.file;
            let problem = format!("the archive {file} cannot be used: {error}. An administrator must put back a copy");
            AppError::Precondition { reason: Reason::LeafArchived, problem }
        })?;
        self.archive_cache.lock().last = leaves.clone().map(|leaves| (segment.first, leaves));
        Ok(leaves)
    }

    /// The first leaf that is not archived. A read that ended before this call missed no leaf from this one on.
    pub(crate) async fn first_unarchived(&self) -> Result<u64, AppError> {
        Ok(self.stored.archived_now().await.map_err(InternalError::from)?)
    }

    pub(crate) async fn segment_with(&self, leaf: u64) -> Result<Option<ArchivedSegment>, AppError> {
        Ok(self.stored.segment_with(leaf).await.map_err(InternalError::from)?)
    }

    async fn segments_in(&self, range: &Range<u64>) -> Result<Vec<ArchivedSegment>, AppError> {
        let mut all: Vec<ArchivedSegment> = Vec::new();
        loop {
            let from = all.last().map_or(0, |last| last.end);
            let step = self.stored.segments(from, STEP_SEGMENTS).await.map_err(InternalError::from)?;
            if step.is_empty() {
                all.retain(|segment| segment.first < range.end && range.start < segment.end);
                return Ok(all);
            }
            all.extend(step);
        }
    }
}

/// The earliest and the latest time in microseconds. `None` if a leaf cannot be read.
fn times_of(leaves: &[StoredLeaf]) -> Option<(i64, i64)> {
    leaves.iter().try_fold((i64::MAX, i64::MIN), |(earliest, latest), leaf| {
        let at = leaf.record().ok()?.at.as_micros();
        Some((earliest.min(at), latest.max(at)))
    })
}
