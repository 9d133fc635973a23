//! Retention: old leaves are written to verifiable files, and then removed from the store. All hashes stay, so proofs
//! and checkpoints do not change.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use std::io::{Read as _, Write as _};
use std::path::Path;
use std::pin::pin;

use comity_core::access::bundle::{BundleVerifier, Header, InvalidBundle};
use comity_core::access::{AccessRecord, ArchivedSegment, SEGMENT_ARCHIVED, Touched};
use comity_core::canonical::Hex32;
use comity_core::{FieldProblem, Timestamp, Violations};
use futures::TryStreamExt as _;
use sha2::{Digest as _, Sha256};

use crate::access_log::AccessLog;
use crate::access_log::export::{AccessExport, SEGMENT_LEAVES};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;

/// The most segments of one answer.
const SEGMENTS_MAX: usize = 1_000;
/// The limit of bytes hashed for one answer, so that it arrives before the caller's deadline.
const ANSWER_HASHED_BYTES: u64 = 256 * 1024 * 1024;
/// How much of a file is read back at one time.
const PIECE_BYTES: usize = 256 * 1024;

/// The result of one archiving step.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Archived {
    /// The leaves that were moved, and their file.
    pub segment: Option<ArchivedSegment>,
    /// How many more leaves can be archived.
    pub remaining: u64,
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
    /// archived.
    ///
    /// # Errors
    /// The instant is too recent, or the file cannot be written or verified. The leaves then stay in the store.
    pub async fn archive_before(&self, before: Timestamp) -> Result<Archived, AppError> {
        let youngest = fresh::now()
            .as_micros()
            .saturating_sub(i64::try_from(self.settings.archive_age.as_micros()).unwrap_or(i64::MAX));
        if before.as_micros() > youngest {
            let days = self.settings.archive_age.as_secs() / (24 * 3_600);
            let problem = format!(
                "leaves stay here for {days} days (access_log.archive_after_days): name an instant before that"
            );
            return Err(Violations::one("before", FieldProblem::Invalid.explained(problem)).into());
        }
        // In its own task, so that a caller that disconnects does not interrupt it.
        let log = self.clone();
        let archived = tokio::spawn(async move { log.archive_next(before).await }).await;
        archived
            .map_err(|e| InternalError::Archive { path: self.settings.archive_dir.clone(), problem: e.to_string() })?
    }

    async fn archive_next(&self, before: Timestamp) -> Result<Archived, AppError> {
        // One at a time, because each segment begins where the last one ended.
        let _guard = self.archiving.lock().await;
        let (first, end) = (self.stored.archived(), self.archivable(before).await?);
        if first >= end {
            return Ok(Archived { segment: None, remaining: 0 });
        }
        let to = end.min(first.saturating_add(SEGMENT_LEAVES));
        let segment = self.write_segment(first, to).await?;
        // INVARIANT: leaves are removed only after their file is durable and verified. The log records the file's name
        // in the same step.
        let resource = Touched::resource(segment.file.as_str()).by(format!("leaves {first} to {}", to - 1));
        let record = AccessRecord {
            member: Some(self.members.member()),
            touched: vec![resource],
            archived: Some(segment.clone()),
            ..AccessRecord::new(fresh::now(), "this node", SEGMENT_ARCHIVED)
        };
        self.stored.archive(record).await.map_err(AppError::of_search)?;
        Ok(Archived { segment: Some(segment), remaining: end - to })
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

    /// The first leaf that is not archived. A read that ended before this call missed no leaf from this one on.
    ///
    /// # Errors
    /// The log cannot be read.
    #[boxed]
    pub async fn first_unarchived(&self) -> Result<u64, AppError> {
        Ok(self.stored.archived_now().await.map_err(InternalError::from)?)
    }

    /// The end of the leaves that can be archived: those older than `before` that enough members have cosigned.
    async fn archivable(&self, before: Timestamp) -> Result<u64, AppError> {
        let cosigned = self.witnessed_checkpoint().await?.map_or(0, |note| note.checkpoint.size);
        let log = &self.stored;
        let younger = log.first_since(before).await.map_err(AppError::of_search)?.unwrap_or_else(|| log.head().size);
        // The last signed leaf stays, because the log is reopened from it.
        Ok(younger.min(cosigned.saturating_sub(1)))
    }

    async fn write_segment(&self, first: u64, end: u64) -> Result<ArchivedSegment, AppError> {
        use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
        let folder = &self.settings.archive_dir;
        let name = format!("access-log-{}-{first:012}-{end:012}", self.access_log_incarnation());
        let part = folder.join(format!("{name}.part"));
        let failed = |problem: String| InternalError::Archive { path: part.clone(), problem };
        std::fs::DirBuilder::new().recursive(true).mode(0o700).create(folder).map_err(|e| failed(e.to_string()))?;
        let asked = AccessExport { stretch: Some((first, end)), ..AccessExport::default() };
        let (_, pieces) = self.export_access_log(asked).await?;
        let mut pieces = pin!(pieces);
        let mut options = std::fs::OpenOptions::new();
        let file = options.write(true).create(true).truncate(true).mode(0o600).open(&part);
        let mut file = file.map_err(|e| failed(e.to_string()))?;
        while let Some(piece) = pieces.try_next().await? {
            file.write_all(&piece).map_err(|e| failed(e.to_string()))?;
        }
        file.sync_all().map_err(|e| failed(e.to_string()))?;
        drop(file);
        // Verify the bytes on the disk, not those in memory.
        let written = part.clone();
        let read = tokio::task::spawn_blocking(move || read_back(&written)).await;
        let (header, digest) = read.map_err(|e| failed(e.to_string()))?.map_err(failed)?;
        let checkpoint = &header.note.checkpoint;
        let root = self.stored.root_at(checkpoint.size).await.map_err(InternalError::from)?;
        if (header.first, header.end, checkpoint.root) != (first, end, root) || !header.with_annex {
            return Err(failed("it does not prove the leaves that it is to hold".to_owned()).into());
        }
        // INVARIANT: the name depends on the content, so a file that a leaf names is never overwritten by a different
        // one.
        let name = format!("{name}-{}.bundle", digest.to_string().get(..8).unwrap_or_default());
        std::fs::rename(&part, folder.join(&name)).map_err(|e| failed(e.to_string()))?;
        std::fs::File::open(folder).and_then(|folder| folder.sync_all()).map_err(|e| failed(e.to_string()))?;
        Ok(ArchivedSegment { first, end, file: name, digest })
    }
}

fn digest_of(path: &Path) -> std::io::Result<Hex32> {
    let (mut file, mut digest) = (std::fs::File::open(path)?, Sha256::new());
    std::io::copy(&mut file, &mut digest)?;
    Ok(Hex32(digest.finalize().into()))
}

/// Verifies a bundle, and returns its header and the file's digest. Reads in pieces, because the file may be large.
fn read_back(path: &Path) -> Result<(Header, Hex32), String> {
    let mut file = std::fs::File::open(path).map_err(|e| e.to_string())?;
    let (mut verifier, mut digest, mut piece) = (BundleVerifier::new(Vec::new()), Sha256::new(), vec![0; PIECE_BYTES]);
    let invalid = |e: InvalidBundle| e.to_string();
    loop {
        let read = file.read(&mut piece).map_err(|e| e.to_string())?;
        let read = piece.get(..read).unwrap_or_default();
        if read.is_empty() {
            return Ok((verifier.finish().map_err(invalid)?.header, Hex32(digest.finalize().into())));
        }
        digest.update(read);
        verifier.push(read, |_| {}).map_err(invalid)?;
    }
}
