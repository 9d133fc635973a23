//! Moves old segments from `consensus.db` into archives.
//!
//! INVARIANT: rows are deleted only after their archive is synced and was read back with the root of its segment. After a crash in between,
//! the segment is archived again.

use std::io;
use std::sync::Arc;

use comity_core::list::SEGMENT_COMMANDS;
use comity_core::values::canonical::Hex32;
use tokio::sync::Notify;

use super::LogStore;
use super::archive_rows::{self, SegmentOnDisk};
use super::archives::ensure_room;
use super::writer::Write;
use crate::archive::segment::{MissingSegment, Segment};
use crate::runtime::off_thread::off_thread;

impl LogStore {
    /// Notes that a restart replays the commands from this one on. Only the segments before it are archived.
    pub(crate) fn restart_from(&self, commands: u64) {
        self.0.archives.restart_from(commands);
    }

    /// How many commands are purged on the disk.
    pub(crate) fn purged_commands(&self) -> u64 {
        self.0.leaves.first()
    }

    /// Notified when there may be a segment to archive or to fetch. `None` on a simulated disk, which has no archives.
    pub(crate) fn archiving_due(&self) -> Option<Arc<Notify>> {
        self.0.archives.folder().ok().map(|_| Arc::clone(&self.0.archives.due))
    }

    /// The complete segments that are purged, that no restart replays, and that are not archived yet. The oldest first.
    pub(crate) fn segments_to_archive(&self) -> Vec<u64> {
        let end = self.purged_commands().min(self.0.archives.replayed_from()) / SEGMENT_COMMANDS;
        self.0.archives.segments(|known| (0..end).filter(|number| !known.contains_key(number)).collect())
    }

    /// The segments that must be fetched, the newest first.
    pub(crate) fn missing_segments(&self) -> Vec<u64> {
        self.0.archives.segments(|known| known.iter().rev().filter(|(_, row)| row.is_none()).map(|(n, _)| *n).collect())
    }

    /// The size of all archives.
    pub(crate) fn archive_bytes(&self) -> u64 {
        self.0.archives.segments(|known| known.values().flatten().map(|row| row.bytes).sum())
    }

    /// Looks for archives that are gone or damaged. Their segments are missing from then on.
    pub(crate) async fn check_archives(&self) -> io::Result<()> {
        self.0.archives.check().await
    }

    /// A complete segment, from wherever this node has it, checked against `root`.
    pub(crate) async fn segment(&self, number: u64, root: Hex32) -> io::Result<Arc<Segment>> {
        if self.0.archives.segments(|known| known.contains_key(&number)) {
            return self.0.archives.read(number).await;
        }
        let segment = self.segment_in_rows(number, root).await?;
        segment.map(Arc::new).ok_or_else(|| MissingSegment { segment: number }.into())
    }

    /// `None` if the rows are not those under `root`.
    async fn segment_in_rows(&self, number: u64, root: Hex32) -> io::Result<Option<Segment>> {
        let (first, mut envelopes) = (number * SEGMENT_COMMANDS, Vec::new());
        // In pages, because the commands come with their texts.
        loop {
            let (next, rest) = (first + envelopes.len() as u64, SEGMENT_COMMANDS as usize - envelopes.len());
            match self.commands(next, rest, crate::transport::wire::BATCH_MAX_BYTES).await {
                Ok(page) if !page.is_empty() => envelopes.extend(page.into_iter().map(|command| command.envelope)),
                Err(error) if error.kind() != io::ErrorKind::InvalidData => return Err(error),
                _ => return off_thread(move || Segment::checked(envelopes, root)).await,
            }
        }
    }

    /// Archives one of [`Self::segments_to_archive`]. If its rows are damaged, it is missing from then on.
    pub(crate) async fn archive(&self, number: u64, root: Hex32) -> io::Result<()> {
        match self.segment_in_rows(number, root).await? {
            Some(segment) => self.store_segment(number, segment, true).await,
            None => {
                tracing::error!(segment = number, "consensus.db was damaged or edited: the segment is fetched again");
                self.0.archives.set_missing(number);
                Ok(())
            }
        }
    }

    /// A missing segment from its file, if somebody has put a valid one there.
    pub(crate) async fn segment_in_file(&self, number: u64, root: Hex32) -> Option<Segment> {
        self.0.archives.read_file(number, root).await.ok()
    }

    /// Stores one of [`Self::missing_segments`].
    pub(crate) async fn restore_segment(&self, number: u64, segment: Segment) -> io::Result<()> {
        self.store_segment(number, segment, false).await
    }

    async fn store_segment(&self, number: u64, segment: Segment, is_from_rows: bool) -> io::Result<()> {
        let segment = Arc::new(segment);
        let parsed = Arc::clone(&segment);
        let kept = off_thread(move || archive_rows::kept_of(number, &parsed)).await?;
        // A reader that misses the rows finds the archive, because it is served before they are deleted.
        let row = self.0.archives.write(number, segment).await?;
        self.written(|done| Write::Archive { archived: SegmentOnDisk { number, row, kept, is_from_rows }, done }).await
    }

    /// Gives the unused space of `consensus.db` back to the file system, if that is worth it. Returns whether it was.
    pub(crate) async fn compact(&self) -> io::Result<bool> {
        let space = self.0.reader.space().await?;
        if !space.is_worth_compacting() {
            return Ok(false);
        }
        let path = self.0.archives.folder()?.join("consensus.db");
        off_thread(move || ensure_room(&path, space.needed_bytes())).await??;
        self.written(Write::Compact).await.map(|()| true)
    }
}
