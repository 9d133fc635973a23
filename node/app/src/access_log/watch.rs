//! Streams matching access records, oldest first and each once, and then new ones.
//!
//! Nothing is queued for a watcher. The access layer records the start of a watch; this module records its end and the
//! number of records shown. Batches are not recorded, because each such record would cause another batch.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::SpiffeId;
use comity_core::audit::access::{AccessRecord, AccessedResource};
use comity_store::audit::access_log::{AccessFilter, Head, Order};
use tokio::sync::watch;

use crate::access_log::AccessLog;
use crate::access_log::reading::parse_record;
use crate::access_log::searching::SearchStep;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::watchers::WatchPermit;

/// The action recorded at the end of a watch.
pub const WATCH_ENDED: &str = "AuditService/WatchAccessRecords end";
/// The resource name of the access log in its own records.
pub const LOG_RESOURCE: &str = "access-log";
/// A batch ends when its leaves reach this size. The last leaf may exceed it.
const BATCH_FULL_BYTES: usize = 512 * 1024;
/// The most records of one batch.
const BATCH_MAX_RECORDS: usize = 500;

/// The auditor who reads the log, for the access record.
#[derive(Debug, Clone)]
pub struct LogReader {
    pub who: SpiffeId,
    /// The reader's address and port.
    pub from: String,
    /// Links the access records of the watch's start and end.
    pub request_id: String,
    /// The filter, as written in the record of the beginning.
    pub looked_for: String,
}

/// Where a watch begins, and whether it ends.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct WatchRange {
    /// The first leaf to read.
    pub from: u64,
    /// Whether to wait for new leaves.
    pub follow: bool,
    /// Whether to skip the existing leaves.
    pub only_new: bool,
}

/// An open watch of the access log.
#[derive(Debug)]
pub struct AccessWatch {
    log: AccessLog,
    filter: AccessFilter,
    next: u64,
    /// `None` when following the log.
    end: Option<u64>,
    /// When the watch began, archives with leaves before this one were not at the node.
    archived: u64,
    head: watch::Receiver<Head>,
    stopping: watch::Receiver<bool>,
    reader: Option<LogReader>,
    shown: u64,
    _permit: WatchPermit,
}

/// Some records, in order.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AccessBatch {
    /// Each record with the number of its leaf.
    pub records: Vec<(u64, AccessRecord)>,
    /// All leaves before this one have been scanned.
    pub next: u64,
}

impl AccessLog {
    /// Reads the access log, oldest first.
    ///
    /// # Errors
    /// Too many watches are open, or the log cannot be read.
    pub async fn watch_access_log(
        &self,
        reader: LogReader,
        filter: AccessFilter,
        reach: WatchRange,
    ) -> Result<AccessWatch, AppError> {
        let permit = self.readers.watch(&reader.who)?;
        let head = self.stored.watch();
        let size = head.borrow().size;
        let stretch = self.range_to_search(&filter).await?;
        let from = if reach.only_new { size } else { reach.from };
        let archived = self.end_of_moved_archives(&(from.max(stretch.start)..stretch.end)).await?;
        Ok(AccessWatch {
            // `since` may be in the future, so skip no further than the current size.
            next: from.max(stretch.start.min(size)),
            end: if reach.follow { None } else { Some(stretch.end) },
            filter,
            archived,
            head,
            stopping: self.readers.stopping.clone(),
            reader: Some(reader),
            shown: 0,
            _permit: permit,
            log: self.clone(),
        })
    }
}

impl AccessWatch {
    /// The next leaf to read.
    pub fn position(&self) -> u64 {
        self.next
    }

    /// Leaves before this one can be missing, because their archives are not at the node.
    pub fn archived(&self) -> u64 {
        self.archived
    }

    /// Whether all requested records were shown. Never true when following the log.
    pub fn is_done(&self) -> bool {
        self.end.is_some_and(|end| self.next >= end)
    }

    /// Waits for the next records. Returns `None` when all were shown or the node stops.
    ///
    /// # Errors
    /// The log or one of its archives cannot be read.
    #[boxed]
    pub async fn next(&mut self) -> Result<Option<AccessBatch>, AppError> {
        loop {
            // Mark the head as seen before reading, so that no change during the read is missed.
            let size = self.head.borrow_and_update().size;
            if *self.stopping.borrow() {
                break;
            }
            let end = self.end.unwrap_or(size).min(size);
            let records = self.read_to(end).await?;
            if !records.is_empty() {
                self.shown += records.len() as u64;
                return Ok(Some(AccessBatch { records, next: self.next }));
            }
            if self.end.is_some() {
                break;
            }
            let ended = tokio::select! {
                changed = self.head.changed() => changed.is_err(),
                _ = self.stopping.wait_for(|stopping| *stopping) => true,
            };
            if ended {
                break;
            }
        }
        if let Some(reader) = self.reader.take() {
            self.log.record_now_or_later(self.ended(reader)).await;
        }
        Ok(None)
    }

    /// A batch of matching records before `end`. INVARIANT: each leaf before `next` was shown or does not match.
    async fn read_to(&mut self, end: u64) -> Result<Vec<(u64, AccessRecord)>, AppError> {
        let mut records = Vec::new();
        let mut bytes = 0;
        while self.next < end && records.len() < BATCH_MAX_RECORDS && bytes < BATCH_FULL_BYTES {
            let limit = BATCH_MAX_RECORDS - records.len();
            let step = self.log.search_step(&self.filter, Order::OldestFirst, self.next..end, limit);
            let SearchStep { found, rest, .. } = step.await?;
            self.next = rest.start;
            for stored in found {
                if bytes >= BATCH_FULL_BYTES {
                    self.next = stored.n;
                    break;
                }
                bytes += stored.leaf.record.len();
                records.push((stored.n, parse_record(&stored)?));
            }
        }
        Ok(records)
    }

    fn ended(&self, reader: LogReader) -> AccessRecord {
        let seen = format!("shown={} before={} {}", self.shown, self.next, reader.looked_for);
        AccessRecord {
            who: Some(reader.who),
            member: Some(self.log.members.member()),
            request_id: Some(reader.request_id),
            touched: vec![AccessedResource::resource(LOG_RESOURCE).by(seen.trim_end())],
            ..AccessRecord::new(comity_system::now(), reader.from, WATCH_ENDED)
        }
    }
}

impl Drop for AccessWatch {
    /// Also records the end of a watch whose reader disconnects early.
    fn drop(&mut self) {
        let (Some(reader), Ok(runtime)) = (self.reader.take(), tokio::runtime::Handle::try_current()) else { return };
        let (log, record) = (self.log.clone(), self.ended(reader));
        runtime.spawn(async move { log.record_now_or_later(record).await });
    }
}
