//! The archives: a file for each old segment, and which of them this node has.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use comity_core::values::canonical::Hex32;
use tokio::sync::Notify;

use super::archive_rows::ArchiveRow;
use super::rows::broken;
use crate::archive::segment::{MissingSegment, Segment, archive_path};
use crate::runtime::off_thread::off_thread;
use crate::runtime::{packed_file, random};

/// No archive is written into the last free space, which the databases need.
const RESERVE_BYTES: u64 = 64 * 1024 * 1024;

/// The archives of this node.
#[derive(Debug, Default)]
pub(super) struct Archives {
    /// The data folder. A simulated disk has none, and no archives.
    folder: Option<PathBuf>,
    known: Mutex<KnownSegments>,
    /// Notified when there may be a segment to archive or to fetch.
    pub(super) due: Arc<Notify>,
}

#[derive(Debug, Default)]
struct KnownSegments {
    /// The segments whose commands are not all in `consensus.db`. `None` while one is missing.
    segments: BTreeMap<u64, Option<ArchiveRow>>,
    /// The segment that was read last, because it is read in several pages.
    last_read: Option<(u64, Arc<Segment>)>,
    /// The first command that a restart replays.
    restart_from: u64,
}

impl Archives {
    pub(super) fn new(folder: PathBuf, segments: BTreeMap<u64, Option<ArchiveRow>>) -> Self {
        Self {
            folder: Some(folder),
            known: Mutex::new(KnownSegments { segments, ..KnownSegments::default() }),
            due: Arc::default(),
        }
    }

    fn lock_segments(&self) -> MutexGuard<'_, KnownSegments> {
        self.known.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn folder(&self) -> io::Result<PathBuf> {
        self.folder.clone().ok_or_else(|| io::ErrorKind::Unsupported.into())
    }

    pub(super) fn restart_from(&self, commands: u64) {
        if std::mem::replace(&mut self.lock_segments().restart_from, commands) != commands {
            self.due.notify_one();
        }
    }

    pub(super) fn replayed_from(&self) -> u64 {
        self.lock_segments().restart_from
    }

    /// Calls `look` with the segments that are archived or missing.
    pub(super) fn segments<R>(&self, look: impl FnOnce(&BTreeMap<u64, Option<ArchiveRow>>) -> R) -> R {
        look(&self.lock_segments().segments)
    }

    /// Notes that a segment must be fetched.
    pub(super) fn set_missing(&self, number: u64) {
        if self.lock_segments().segments.insert(number, None) != Some(None) {
            self.due.notify_one();
        }
    }

    /// Reads and checks an archive. If that fails, the segment is missing from then on.
    pub(super) async fn read(&self, number: u64) -> io::Result<Arc<Segment>> {
        let row = {
            let known = self.lock_segments();
            if let Some((_, segment)) = known.last_read.as_ref().filter(|(last, _)| *last == number) {
                return Ok(Arc::clone(segment));
            }
            known.segments.get(&number).copied()
        };
        let row = row.ok_or_else(|| broken(&format!("a command of segment {number} is missing")))?;
        let ArchiveRow { root, .. } = row.ok_or(MissingSegment { segment: number })?;
        match self.read_file(number, root).await {
            Ok(segment) => {
                let segment = Arc::new(segment);
                self.lock_segments().last_read = Some((number, Arc::clone(&segment)));
                Ok(segment)
            }
            Err(error) => {
                tracing::warn!(file = archive_path(number), %error, "an archive cannot be used: its segment is fetched again");
                self.set_missing(number);
                Err(MissingSegment { segment: number }.into())
            }
        }
    }

    /// Reads the file of a segment, whether or not this node wrote it.
    pub(super) async fn read_file(&self, number: u64, root: Hex32) -> io::Result<Segment> {
        let path = self.folder()?.join(archive_path(number));
        off_thread(move || read_checked(&path, root)).await?
    }

    /// Writes an archive, syncs it and reads it back. From then on it is served.
    pub(super) async fn write(&self, number: u64, segment: Arc<Segment>) -> io::Result<ArchiveRow> {
        let folder = self.folder()?;
        let write = move || {
            let (path, lines, root) = (folder.join(archive_path(number)), segment.to_lines(), segment.root());
            // The folder of the archives may be a link to another disk, or not exist yet.
            let disk = path.parent().filter(|archives| archives.is_dir()).unwrap_or(&folder);
            ensure_room(disk, RESERVE_BYTES + lines.len() as u64)?;
            packed_file::write(&path, &lines)?;
            read_checked(&path, root)?;
            io::Result::Ok(ArchiveRow { root, bytes: std::fs::metadata(&path)?.len() })
        };
        let row = off_thread(write).await??;
        self.lock_segments().segments.insert(number, Some(row));
        Ok(row)
    }

    /// Checks that each file exists and has its size, and reads one of them, so that damage is found before the commands are needed.
    pub(super) async fn check(&self) -> io::Result<()> {
        let folder = self.folder()?;
        let files: Vec<(u64, u64)> =
            self.segments(|all| all.iter().filter_map(|(number, row)| Some((*number, row.as_ref()?.bytes))).collect());
        let sample = random::number().checked_rem(files.len() as u64);
        let suspect = move || -> Vec<u64> {
            let size = |number| std::fs::metadata(folder.join(archive_path(number))).map(|file| file.len()).ok();
            let suspect =
                (0..).zip(files).filter(|(n, (number, bytes))| Some(*n) == sample || size(*number) != Some(*bytes));
            suspect.map(|(_, (number, _))| number).collect()
        };
        self.lock_segments().last_read = None;
        for number in off_thread(suspect).await? {
            // It logs and notes a failure.
            let _ = self.read(number).await;
        }
        self.lock_segments().last_read = None;
        Ok(())
    }
}

fn read_checked(path: &Path, root: Hex32) -> io::Result<Segment> {
    let segment = Segment::from_lines(&packed_file::read(path, Segment::MAX_BYTES)?, root);
    segment
        .ok_or_else(|| io::Error::new(io::ErrorKind::InvalidData, "its commands do not have the root of the segment"))
}

/// Checks that the disk of `path` has this much free space. Blocks.
pub(super) fn ensure_room(path: &Path, bytes: u64) -> io::Result<()> {
    // File systems without a fixed size report no blocks at all.
    match rustix::fs::statvfs(path) {
        Ok(disk) if disk.f_blocks > 0 && disk.f_bavail.saturating_mul(disk.f_frsize) < bytes => {
            let problem = format!("{}: less than {} MiB are free", path.display(), bytes.div_ceil(1024 * 1024));
            Err(io::Error::new(io::ErrorKind::StorageFull, problem))
        }
        _ => Ok(()),
    }
}
