//! Retention: old leaves are written to verifiable files, and then removed from the store. All hashes stay, so proofs
//! and checkpoints do not change.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::io;
use std::ops::Range;
use std::time::Duration;

use comity_core::audit::access::bundle::{Header, Shape};
use comity_core::audit::access::{AccessRecord, AccessedResource, ArchivedSegment, SEGMENT_ARCHIVED};
use comity_core::{FieldProblem, Timestamp, Violations};
use comity_store::audit::access_log::{AccessFilter, Order};
use futures::TryStreamExt as _;

use crate::access_log::AccessLog;
use crate::access_log::archive_file::{ArchiveFile, Encoding, ReadBack, digest_of};
use crate::access_log::export::{AccessExport, SEGMENT_LEAVES};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

/// The most segments of one answer.
const SEGMENTS_MAX: usize = 1_000;
/// The limit of bytes hashed for one answer, so that it arrives before the caller's deadline.
const ANSWER_HASHED_BYTES: u64 = 256 * 1024 * 1024;
/// The most bytes of leaves in one segment. They are in memory at one time, and are deleted in one transaction.
const SEGMENT_MAX_BYTES: u64 = 32 * 1024 * 1024;
/// Leaves that do not fill a segment wait so long for more, so that there are few files.
const FILLS_FOR: Duration = Duration::from_secs(30 * 24 * 3_600);

/// The result of one archiving step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ArchiveStepResult {
    /// The leaves that were moved, and their file.
    pub segment: Option<ArchivedSegment>,
    /// How many more leaves can be archived.
    pub remaining: u64,
    /// How many are old enough, but stay until an auditor has signed them off.
    pub unreviewed: u64,
}

/// An archived segment, and whether its file still exists unchanged.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SegmentView {
    pub segment: ArchivedSegment,
    /// Whether the file is there, with the digest that the log names.
    pub is_there: bool,
}

impl AccessLog {
    /// Archives the next leaves from before an instant, in one file. Only leaves that enough members have cosigned are
    /// archived, and after a ministry's first sign-off only reviewed ones.
    ///
    /// # Errors
    /// The instant is too recent, or the file cannot be written or verified. The leaves then stay in the store.
    pub async fn archive_before(&self, before: Timestamp) -> Result<ArchiveStepResult, AppError> {
        if before > earlier(comity_system::now(), self.settings.archive_age) {
            let days = self.settings.archive_age.as_secs() / (24 * 3_600);
            let problem = format!(
                "log entries stay here for {days} days (access_log.archive_after_days): name an instant before that"
            );
            return Err(Violations::one("before", FieldProblem::invalid(problem)).into());
        }
        self.archive_in_task(before, None, Encoding::Plain).await
    }

    /// Archives all leaves that are older than `age`, and than the least age of the settings, in compressed files.
    ///
    /// # Errors
    /// A file cannot be written or verified. Its leaves and all later ones then stay in the store.
    #[boxed]
    pub(crate) async fn archive_due(&self, age: Duration) -> Result<(), AppError> {
        let before = earlier(comity_system::now(), age.max(self.settings.archive_age));
        let overdue = Some(earlier(before, FILLS_FOR));
        while let Some(segment) = self.archive_in_task(before, overdue, Encoding::Gzip).await?.segment {
            tracing::info!(first = segment.first, end = segment.end, "archived old entries of the access log");
        }
        Ok(())
    }

    /// In its own task, so that a caller that stops waiting does not interrupt it.
    async fn archive_in_task(
        &self,
        before: Timestamp,
        overdue: Option<Timestamp>,
        encoding: Encoding,
    ) -> Result<ArchiveStepResult, AppError> {
        let log = self.clone();
        let archived = tokio::spawn(async move { log.archive_next(before, overdue, encoding).await }).await;
        archived.map_err(|error| self.archive_error(&error))?
    }

    /// With `overdue` it is automatic: it waits for no review, and a segment that is not full is archived only if it
    /// begins before that instant.
    async fn archive_next(
        &self,
        before: Timestamp,
        overdue: Option<Timestamp>,
        encoding: Encoding,
    ) -> Result<ArchiveStepResult, AppError> {
        // One at a time, because each segment begins where the last one ended.
        let _guard = self.archiving.lock().await;
        let first = self.stored.archived();
        let old = self.archivable(before).await?;
        let end = if overdue.is_some() { old } else { old.min(self.reviewed().await?) };
        let unreviewed = old.saturating_sub(end.max(first));
        if first >= end {
            return Ok(ArchiveStepResult { segment: None, remaining: 0, unreviewed });
        }
        let most = first..end.min(first.saturating_add(SEGMENT_LEAVES));
        let to = self.stored.segment_end(most, SEGMENT_MAX_BYTES).await.map_err(InternalError::from)?;
        if let Some(overdue) = overdue.filter(|_| to == end)
            && self.archivable(overdue).await? <= first
        {
            return Ok(ArchiveStepResult { segment: None, remaining: end - first, unreviewed });
        }
        let segment = self.file_of(first..to, encoding).await?;
        let to = segment.end;
        // INVARIANT: leaves are removed only after their file is durable and verified. The log records the file's name
        // in the same step.
        let resource = AccessedResource::resource(segment.file.as_str()).by(format!("leaves {first} to {}", to - 1));
        let record = AccessRecord {
            member: Some(self.members.member()),
            touched: vec![resource],
            archived: Some(segment.clone()),
            ..AccessRecord::new(comity_system::now(), "this node", SEGMENT_ARCHIVED)
        };
        self.stored.archive(record).await.map_err(AppError::of_search)?;
        Ok(ArchiveStepResult { segment: Some(segment), remaining: end - to, unreviewed })
    }

    /// The leaf before which an administrator may archive, without taking anything out of the auditors' sight.
    async fn reviewed(&self) -> Result<u64, AppError> {
        let Some(last) = self.last_sign_off().await? else { return Ok(u64::MAX) };
        // The last reviewed leaf stays. Its time shows the next report that no archive reaches into its period.
        Ok(self.archivable(last.review.until).await?.min(last.review.size).saturating_sub(1))
    }

    /// The archived segments from a leaf on. If their files are large only some are returned, but at least one.
    ///
    /// # Errors
    /// The log cannot be read.
    #[boxed]
    pub async fn archived_segments(&self, from: u64) -> Result<Vec<SegmentView>, AppError> {
        let segments = self.stored.segments(from, SEGMENTS_MAX).await.map_err(InternalError::from)?;
        let folder = self.settings.archive_dir.clone();
        let look = move || {
            let (mut views, mut hashed) = (Vec::new(), 0);
            for segment in segments {
                let path = folder.join(&segment.file);
                hashed += path.metadata().map_or(0, |file| file.len());
                let is_there = digest_of(&path).is_ok_and(|digest| digest == segment.digest);
                views.push(SegmentView { segment, is_there });
                if hashed >= ANSWER_HASHED_BYTES {
                    break;
                }
            }
            views
        };
        let views = tokio::task::spawn_blocking(look).await;
        Ok(views.map_err(|error| InternalError::Stopped(error.to_string()))?)
    }

    /// When the newest loss was declared, if a search from this time on can lack leaves because of it.
    ///
    /// # Errors
    /// The log cannot be read.
    #[boxed]
    pub async fn loss_after(&self, since: Option<Timestamp>) -> Result<Option<Timestamp>, AppError> {
        let opening = self.stored.opening().await.map_err(InternalError::from)?;
        Ok(opening.and_then(|leaf| Some(leaf.record().ok()?.at)).filter(|at| Some(*at) > since))
    }

    /// The end of the leaves that can be archived: those older than `before` that enough members have cosigned.
    async fn archivable(&self, before: Timestamp) -> Result<u64, AppError> {
        let cosigned = self.witnessed_checkpoint().await?.map_or(0, |note| note.checkpoint.size);
        let rest = self.stored.archived()..self.stored.head().size;
        let period = |since, until| AccessFilter { since, until: Some(until), ..AccessFilter::default() };
        // A clock that was wrong leaves times in the future. Such a leaf is as old as the leaves after it.
        let younger =
            self.stored.query(&period(Some(before), comity_system::now()), Order::OldestFirst, rest.clone(), 1).await;
        let younger = younger.map_err(AppError::of_search)?.first().map_or(rest.end, |first| first.n);
        let older = self.stored.query(&period(None, before), Order::NewestFirst, rest.clone(), 1).await;
        let older = older.map_err(AppError::of_search)?.first().map_or(rest.start, |last| last.n + 1);
        // The last signed leaf stays, because the log is reopened from it.
        Ok(younger.min(older).min(cosigned.saturating_sub(1)))
    }

    /// A verified and durable file with these leaves, or with the first of them if an earlier attempt has left one.
    async fn file_of(&self, leaves: Range<u64>, encoding: Encoding) -> Result<ArchivedSegment, AppError> {
        let file = ArchiveFile::new(&self.settings.archive_dir, self.access_log_incarnation(), leaves.start, encoding);
        for read in self.with_file(&file, |file| Ok(file.of_earlier_attempts())).await? {
            if self.proves(&read.header, &leaves).await? {
                return Ok(segment_of(&file, &read));
            }
        }
        self.write_file(&file, leaves).await
    }

    async fn write_file(&self, file: &ArchiveFile, leaves: Range<u64>) -> Result<ArchivedSegment, AppError> {
        let asked = AccessExport { stretch: Some((leaves.start, leaves.end)), ..AccessExport::default() };
        let (_, pieces) = self.export_access_log(asked).await?;
        let bundle: Vec<u8> = pieces.try_concat().await?;
        let (written, read) = self.with_file(file, move |file| file.write(&bundle)).await?;
        if !self.proves(&read.header, &leaves).await? {
            return Err(self.archive_error(&"the file does not prove the log entries that it is to hold").into());
        }
        let segment = segment_of(file, &read);
        let name = segment.file.clone();
        self.with_file(file, move |file| file.keep(written, &name)).await?;
        Ok(segment)
    }

    /// Whether a verified bundle is of this log, and has the first of these leaves, whole, and no others.
    async fn proves(&self, header: &Header, leaves: &Range<u64>) -> Result<bool, AppError> {
        let checkpoint = &header.note.checkpoint;
        let is_whole = header.shape == Shape::Range && header.with_annex;
        let is_within = header.first == leaves.start && header.end <= leaves.end;
        Ok(is_whole
            && is_within
            && checkpoint.size <= self.stored.head().size
            && checkpoint.root == self.root_at(checkpoint.size).await?)
    }

    async fn with_file<T: Send + 'static>(
        &self,
        file: &ArchiveFile,
        work: impl FnOnce(ArchiveFile) -> io::Result<T> + Send + 'static,
    ) -> Result<T, InternalError> {
        let file = file.clone();
        let done = tokio::task::spawn_blocking(move || work(file)).await;
        done.map_err(|error| self.archive_error(&error))?.map_err(|error| self.archive_error(&error))
    }

    fn archive_error(&self, problem: &impl ToString) -> InternalError {
        InternalError::Archive { path: self.settings.archive_dir.clone(), problem: problem.to_string() }
    }
}

fn segment_of(file: &ArchiveFile, read: &ReadBack) -> ArchivedSegment {
    ArchivedSegment { first: read.header.first, end: read.header.end, file: file.name(read), digest: read.digest }
}

/// At most back to 1970, when no leaf was written.
fn earlier(at: Timestamp, by: Duration) -> Timestamp {
    let micros = at.as_micros().saturating_sub(i64::try_from(by.as_micros()).unwrap_or(i64::MAX));
    Timestamp::from_micros(micros.max(0)).unwrap_or(at)
}

#[cfg(test)]
#[path = "archive_tests.rs"]
mod tests;
