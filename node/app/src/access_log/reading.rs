//! Review: auditors read the access log and take what they need to verify it themselves.

use std::collections::BTreeMap;
use std::ops::Range;
use std::time::Duration;

use comity_core::audit::access::{AccessLeaf, AccessRecord};
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::values::canonical::Hex32;
use comity_store::audit::access_log::{AccessFilter, Order, StoredLeaf};
use futures::Stream;
use futures::stream::try_unfold;
use tokio::sync::watch;
use tokio_util::task::AbortOnDropHandle;

use crate::access_log::AccessLog;
use crate::access_log::searching::SearchStep;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

/// How many leaves are read at one time. The record of a page that was released may have some hundred kilobytes.
pub(crate) const STEP_LEAVES: usize = 32;
/// An answer ends when its leaves reach this size. The last leaf may exceed it.
const ANSWER_FULL_BYTES: usize = 4 * 1024 * 1024;
/// The most ranges that are scanned for one answer. The page token says where to continue.
const ANSWER_MAX_SCANS: usize = 64;
/// As how many of those an archive counts.
const SCANS_OF_ARCHIVE: usize = 8;

/// How often a check reports its progress.
const PROGRESS_INTERVAL: Duration = Duration::from_millis(500);

/// The progress of a check of the log.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LogCheck {
    /// How many leaves were checked.
    pub checked: u64,
    /// How many leaves the log has.
    pub size: u64,
    /// The inconsistencies found. Set only in the last report.
    pub faults: Option<Vec<String>>,
}

/// A leaf, or only its hash if its archive is not at the node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ReadLeaf {
    /// Exactly as it is hashed.
    Here(AccessLeaf),
    /// The hash of a leaf that is in an archive file.
    Archived(Hex32),
}

/// Parses the record in a stored leaf.
pub(crate) fn parse_record(stored: &StoredLeaf) -> Result<AccessRecord, AppError> {
    let corrupt = |problem: String| InternalError::Corrupt { what: "access record", problem };
    Ok(stored.record().map_err(|e| corrupt(e.to_string()))?)
}

fn within_one_answer(leaves: &[StoredLeaf], range: Range<u64>) -> Vec<(u64, ReadLeaf)> {
    let mut answer = Vec::new();
    let mut bytes = 0;
    for StoredLeaf { n, leaf } in leaves.iter().filter(|stored| range.contains(&stored.n)) {
        bytes += leaf.record.len() + leaf.annex.len();
        if bytes > ANSWER_FULL_BYTES && !answer.is_empty() {
            break;
        }
        answer.push((*n, ReadLeaf::Here(leaf.clone())));
    }
    answer
}

impl AccessLog {
    /// Up to `limit` matching records before a leaf, newest first; fewer if they are large or matches are rare. Also
    /// returns the leaf before which there may be more.
    ///
    /// # Errors
    /// The log cannot be read.
    #[boxed]
    pub async fn access_records(
        &self,
        filter: &AccessFilter,
        before: Option<u64>,
        limit: usize,
    ) -> Result<(Vec<(u64, AccessRecord)>, Option<u64>), AppError> {
        let Range { start, end } = self.range_to_search(filter).await?;
        let mut range = start..end.min(before.unwrap_or(u64::MAX));
        let mut records = Vec::new();
        let mut bytes = 0;
        let mut scans = 0;
        while !range.is_empty() && records.len() < limit && bytes < ANSWER_FULL_BYTES && scans < ANSWER_MAX_SCANS {
            let step = STEP_LEAVES.min(limit - records.len());
            let SearchStep { found, rest, was_archive } =
                self.search_step(filter, Order::NewestFirst, range, step).await?;
            range = rest;
            if found.len() < step {
                scans += if was_archive { SCANS_OF_ARCHIVE } else { 1 };
            }
            for stored in found {
                bytes += stored.leaf.record.len();
                records.push((stored.n, parse_record(&stored)?));
            }
        }
        Ok((records, (!range.is_empty()).then_some(range.end)))
    }

    /// The leaf before which a search can lack leaves, because their archives are not at the node. 0 if it lacks none.
    ///
    /// # Errors
    /// The log cannot be read.
    #[boxed]
    pub async fn unsearched_before(&self, filter: &AccessFilter) -> Result<u64, AppError> {
        self.end_of_moved_archives(&self.range_to_search(filter).await?).await
    }

    /// Up to `limit` leaves from `first` on, exactly as they are hashed; fewer if they are large. Of an archive that
    /// is missing or changed, only the hashes are returned.
    ///
    /// # Errors
    /// The log cannot be read.
    #[boxed]
    pub async fn access_leaves(&self, first: u64, limit: usize) -> Result<Vec<(u64, ReadLeaf)>, AppError> {
        loop {
            let archived = self.stored.archived_now().await.map_err(InternalError::from)?;
            let leaves = self.leaves_or_hashes(first, limit, archived).await?;
            // If more leaves were archived meanwhile, some may be missing here, so read again.
            if self.stored.archived_now().await.map_err(InternalError::from)? == archived {
                return Ok(leaves);
            }
        }
    }

    async fn leaves_or_hashes(
        &self,
        first: u64,
        limit: usize,
        archived: u64,
    ) -> Result<Vec<(u64, ReadLeaf)>, AppError> {
        if first < archived {
            let segment = self.segment_with(first).await?;
            let end = segment.as_ref().map_or(archived, |it| it.end).min(first.saturating_add(limit as u64));
            // The reader learns of a changed file from the list of archives.
            if let Some(segment) = &segment
                && let Ok(Some(leaves)) = self.leaves_of_archive(segment).await
            {
                return Ok(within_one_answer(&leaves, first..end));
            }
            let hashes = self.stored.leaf_hashes(first, end).await.map_err(InternalError::from)?;
            // Leaves that record a loss or an archive stay in the store.
            let kept = self.stored.kept_leaves(first..end).await.map_err(InternalError::from)?;
            let mut kept: BTreeMap<u64, AccessLeaf> = kept.into_iter().map(|stored| (stored.n, stored.leaf)).collect();
            let read = |(n, hash)| (n, kept.remove(&n).map_or(ReadLeaf::Archived(hash), ReadLeaf::Here));
            return Ok(hashes.into_iter().map(read).collect());
        }
        let found = self.stored.leaves_within(first, limit, ANSWER_FULL_BYTES as u64).await;
        Ok(found.map_err(InternalError::from)?.into_iter().map(|it| (it.n, ReadLeaf::Here(it.leaf))).collect())
    }

    /// Compares all stored leaves with the search index. Reports progress regularly, and the inconsistencies at the
    /// end. One check runs at a time; dropping the stream cancels it.
    pub fn check_access_log(&self) -> impl Stream<Item = Result<LogCheck, AppError>> + Send + 'static {
        let (log, (told, progress)) = (self.clone(), watch::channel((0, self.stored.head().size)));
        let check = AbortOnDropHandle::new(tokio::spawn(async move {
            let _guard = log.checking.lock().await;
            let tell = |checked, size| {
                told.send_replace((checked, size));
            };
            log.stored.verify_stored_with_progress(tell).await
        }));
        try_unfold(Some((check, progress)), |state| async move {
            let Some((mut check, progress)) = state else { return Ok(None) };
            tokio::select! {
                checked = &mut check => {
                    let corrupt = |problem: String| InternalError::Corrupt { what: "access log", problem };
                    let found = checked.map_err(|e| corrupt(e.to_string()))?.map_err(InternalError::from)?;
                    let faults = found.faults.iter().map(ToString::to_string).collect();
                    Ok(Some((LogCheck { checked: found.size, size: found.size, faults: Some(faults) }, None)))
                }
                () = tokio::time::sleep(PROGRESS_INTERVAL) => {
                    let (checked, size) = *progress.borrow();
                    Ok(Some((LogCheck { checked, size, faults: None }, Some((check, progress)))))
                }
            }
        })
    }

    /// Signs a checkpoint of the log as it is now.
    ///
    /// # Errors
    /// The log cannot be read, or the checkpoint cannot be stored.
    #[boxed]
    pub async fn access_checkpoint(&self) -> Result<SignedCheckpoint, AppError> {
        let origin = self.access_log_origin();
        Ok(self.stored.checkpoint_now(&origin, &self.members.keys().node).await.map_err(InternalError::from)?)
    }

    /// The checkpoint for an export: the newest that enough members cosigned. If there is none, or it does not include
    /// `leaf`, a new one is signed.
    ///
    /// # Errors
    /// The log cannot be read, or the checkpoint cannot be stored.
    pub(crate) async fn checkpoint_to_export(&self, leaf: Option<u64>) -> Result<SignedCheckpoint, AppError> {
        match self.witnessed_checkpoint().await? {
            Some(note) if leaf.is_none_or(|leaf| leaf < note.checkpoint.size) => Ok(note),
            _ => self.access_checkpoint().await,
        }
    }
}
