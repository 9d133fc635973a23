//! Stores Raft's vote and log, and the texts of commands, in one local SQLite file: `consensus.db`.
//! It uses `transport`, `runtime`, `archive` and `state`.
//!
//! One task writes everything that waits in one transaction, and answers after the sync, so that many commands share one sync. The newest
//! entries are read from memory, the others from the file. The list itself is only in memory and is rebuilt from a stored state and
//! the log at the start, which saves a second sync for each command.
//!
//! INVARIANT: every accepted envelope is kept. When the beginning of the log is purged, the envelopes that are leaves of the command log
//! are moved to another table in the same transaction, and later into archives. A text can be erased without changing any of them. The file
//! must never be restored from a copy, because an old vote or log can split the federation.

mod archive_rows;
mod archives;
mod archiving;
mod commands;
mod compact;
mod leaves;
mod mark;
#[cfg(feature = "simulation")]
mod memory;
pub(crate) mod on_disk;
mod open;
pub(crate) mod own_commands;
mod owner;
mod reader;
mod recent;
mod rows;
mod state;
mod storage;
mod writer;

use std::collections::{BTreeSet, HashMap, HashSet};
use std::fs::File;
use std::io;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use comity_core::list::{PublicText, SEGMENT_COMMANDS, Submission};
use comity_core::values::canonical::Hex32;
use openraft::EntryPayload;
use tokio::sync::{mpsc, oneshot};

use crate::types::{Command, Entry, LogId};
use archives::Archives;
use leaves::Place;
use reader::Reader;
use recent::{RecentEntries, entry_bytes};
use state::{State, lock};
use writer::{Write, Writer};

pub(crate) use commands::PurgedLog;
pub(crate) use leaves::Leaves;
pub use mark::{AccessLogMark, WitnessedHead};
#[cfg(feature = "simulation")]
pub use memory::{DiskFaults, SimulatedDisk};
pub use open::OpenLogError;
pub(crate) use owner::LogOwner;

/// How many writes may wait for the writer.
const QUEUE_MAX_WRITES: usize = 1_024;

/// How many times a read starts again because its entries are being purged.
const READ_MAX_RETRIES: u32 = 1_000;

/// The log of this node. Clones share it.
#[derive(Clone)]
pub(crate) struct LogStore(Arc<LogStoreState>);

struct LogStoreState {
    reader: Reader,
    writer: mpsc::Sender<Write>,
    state: Arc<Mutex<State>>,
    leaves: Leaves,
    archives: Archives,
    /// The purged part when the log was opened.
    purged_before: Option<PurgedLog>,
    /// How far the access log had been offered when the log was opened.
    mark_before: Option<AccessLogMark>,
    /// The last cosigned heads of other members' access logs when the log was opened.
    witnessed_before: Vec<WitnessedHead>,
    /// Locked while the log is open, because two processes with one log would act as two nodes with the same id.
    lock: Option<File>,
}

fn gone() -> io::Error {
    io::Error::new(io::ErrorKind::BrokenPipe, "consensus.db: the writer has ended")
}

impl LogStore {
    /// Opens or creates `consensus.db` in a folder.
    pub(crate) async fn open(folder: PathBuf, owner: LogOwner) -> Result<Self, OpenLogError> {
        let opened = open::open(folder.clone(), owner).await?;
        let archives = Archives::new(folder, opened.archives);
        let (commands, first) = opened.purged.as_ref().map_or((0, 0), |purged| (purged.commands, purged.end()));
        let leaves = Leaves::starting_at(commands, first);
        let state = Arc::new(Mutex::new(State {
            vote: opened.vote,
            committed: opened.committed,
            recent: RecentEntries::starting_at(opened.last.as_ref().map_or(0, |id| id.index + 1)),
            first,
            last: opened.last,
            purged: opened.purged.as_ref().map(|purged| purged.last),
            erased: opened.erased,
            ..State::default()
        }));
        let (writer, queue) = mpsc::channel(QUEUE_MAX_WRITES);
        let run = Writer::new(opened.writer, Arc::clone(&state), leaves.clone(), opened.purged.clone());
        tokio::spawn(writer::run(run, queue));
        let (reader, purged_before, lock) = (Reader::File(opened.reader), opened.purged, Some(opened.lock));
        let (mark_before, witnessed_before) = (opened.mark, opened.witnessed);
        let shared = LogStoreState {
            reader,
            writer,
            state,
            leaves,
            archives,
            purged_before,
            mark_before,
            witnessed_before,
            lock,
        };
        Ok(Self(Arc::new(shared)))
    }

    /// Opens the log on a simulated disk.
    #[cfg(feature = "simulation")]
    pub(crate) fn open_simulated(disk: SimulatedDisk, owner: LogOwner) -> Self {
        let state = disk.open(owner);
        let purged_before = disk.purged();
        let (commands, first) = purged_before.as_ref().map_or((0, 0), |purged| (purged.commands, purged.end()));
        let leaves = Leaves::starting_at(commands, first);
        let state = Arc::new(Mutex::new(state));
        let (writer, queue) = mpsc::channel(QUEUE_MAX_WRITES);
        tokio::spawn(memory::run(disk.clone(), queue, Arc::clone(&state), leaves.clone()));
        let archives = Archives::default();
        let (reader, mark_before, witnessed_before, lock) = (Reader::Memory(disk), None, Vec::new(), None);
        let shared = LogStoreState {
            reader,
            writer,
            state,
            leaves,
            archives,
            purged_before,
            mark_before,
            witnessed_before,
            lock,
        };
        Self(Arc::new(shared))
    }

    /// The purged part when the log was opened. The entries after it must be applied again.
    pub(crate) fn purged_before(&self) -> Option<&PurgedLog> {
        self.0.purged_before.as_ref()
    }

    /// How far the access log had been offered to other members when this was opened. `None` in a new file.
    pub(crate) fn mark_before(&self) -> Option<AccessLogMark> {
        self.0.mark_before
    }

    /// Remembers how far the access log is offered to other members. To be called before it is.
    pub(crate) async fn save_mark(&self, mark: AccessLogMark) -> io::Result<()> {
        self.written(|done| Write::Mark { mark, done }).await
    }

    /// The last cosigned head of each member's access log when this was opened.
    pub(crate) fn witnessed_before(&self) -> &[WitnessedHead] {
        &self.0.witnessed_before
    }

    /// Remembers a head of a member's access log. To be called before it is cosigned.
    pub(crate) async fn save_witnessed(&self, head: WitnessedHead) -> io::Result<()> {
        self.written(|done| Write::Witnessed { head, done }).await
    }

    /// The last purged entry.
    pub(crate) fn purged(&self) -> Option<LogId> {
        lock(&self.0.state).purged
    }

    /// Whether there was never an entry.
    pub(crate) fn is_empty(&self) -> bool {
        lock(&self.0.state).last.is_none()
    }

    /// The positions of leaves in the log. The applied list updates them.
    pub(crate) fn leaves(&self) -> &Leaves {
        &self.0.leaves
    }

    /// The last entry that is known to be committed.
    pub(crate) fn committed(&self) -> Option<LogId> {
        let state = lock(&self.0.state);
        // Only committed entries are purged.
        state.committed.max(state.purged)
    }

    /// The leaves of the command log from `first` on: at most `limit`, and none after `max_bytes` are reached. They may come from
    /// archives.
    pub(crate) async fn commands(&self, first: u64, limit: usize, max_bytes: usize) -> io::Result<Vec<Submission>> {
        let (mut found, mut bytes, mut retries) = (Vec::new(), 0usize, 0u32);
        while found.len() < limit && bytes < max_bytes {
            let (next, rest) = (first + found.len() as u64, limit - found.len());
            let part = match self.0.leaves.place(next, rest) {
                Place::Purged(count) => {
                    let (part, size) = self.read_purged(next, count.min(rest as u64), max_bytes - bytes).await?;
                    bytes = bytes.saturating_add(size);
                    part
                }
                Place::Logged(indexes) => {
                    let (Some(start), Some(last)) = (indexes.first(), indexes.last()) else { break };
                    let entries = self.entries(*start, last + 1, max_bytes - bytes).await?;
                    if entries.first().is_none_or(|entry| entry.log_id.index != *start) {
                        // They were purged a moment ago, and are read from the other table next time.
                        retries += 1;
                        if retries > READ_MAX_RETRIES {
                            return Err(rows::broken(&format!("command {next} is missing")));
                        }
                        tokio::time::sleep(Duration::from_millis(1)).await;
                        continue;
                    }
                    bytes = bytes.saturating_add(entries.iter().map(entry_bytes).sum());
                    leaves_among(&indexes, entries)
                }
            };
            if part.is_empty() {
                break;
            }
            found.extend(part);
        }
        Ok(found)
    }

    /// The first of `count` purged leaves from `first` on, and their size: up to `max_bytes` or the end of the segment, but at least one.
    /// Those without a row come from the archive.
    async fn read_purged(&self, first: u64, count: u64, max_bytes: usize) -> io::Result<(Vec<Submission>, usize)> {
        let number = first / SEGMENT_COMMANDS;
        let end = (first + count).min((number + 1) * SEGMENT_COMMANDS);
        let (rows, end) = self.0.reader.commands(first..end, max_bytes).await?;
        let archive = if (rows.len() as u64) < end - first { Some(self.0.archives.read(number).await?) } else { None };
        let archived = |leaf: u64| archive.as_ref()?.envelopes().get((leaf % SEGMENT_COMMANDS) as usize).cloned();
        let mut rows = rows.into_iter().peekable();
        let (mut found, mut bytes) = (Vec::new(), 0usize);
        for leaf in first..end {
            let row = rows.next_if(|(at, _)| *at == leaf).map(|(_, submission)| submission);
            // An archive was checked against its root, and a row was not.
            let submission = match (archived(leaf), row) {
                (Some(envelope), row) => Submission { envelope, public_text: row.and_then(|row| row.public_text) },
                (None, Some(row)) => row,
                (None, None) => break,
            };
            bytes = bytes.saturating_add(commands::size_bytes(&submission));
            if !found.is_empty() && bytes > max_bytes {
                return Ok((found, max_bytes));
            }
            found.push(submission);
        }
        Ok((found, bytes))
    }

    /// Stores fetched commands of a snapshot, from leaf `first` on.
    pub(crate) async fn stage(&self, first: u64, commands: Vec<Command>) -> io::Result<()> {
        // The digests of large texts are computed here, so that the writer does not wait for them.
        for command in &commands {
            command.text_digest();
        }
        self.written(|done| Write::Stage { first, commands, done }).await
    }

    /// Deletes the fetched commands.
    pub(crate) async fn clear_staged(&self) -> io::Result<()> {
        self.written(Write::ClearStaged).await
    }

    /// Installs a snapshot in one transaction. Its leaves from `staged_from` on were stored before. If this node has fewer commands than
    /// `staged_from`, that is the position of a state, and the segments before it are missing from now on.
    ///
    /// INVARIANT: the texts in `erased` are deleted in the same transaction, so that no text remains on a node that knows that it must be
    /// erased.
    pub(crate) async fn install(&self, snapshot: PurgedLog, staged_from: u64, erased: Vec<Hex32>) -> io::Result<()> {
        lock(&self.0.state).erased.extend(&erased);
        let gap = archive_rows::gap(self.0.leaves.count(), staged_from);
        self.written(|done| Write::Install { snapshot, staged_from, erased, done }).await?;
        gap.for_each(|number| self.0.archives.set_missing(number));
        Ok(())
    }

    /// The text with this digest, if it belongs to any command and was not erased.
    pub(crate) async fn public_text(&self, digest: Hex32) -> io::Result<Option<PublicText>> {
        let (mut recent, to_read) = self.recent_texts(&[digest]);
        if to_read.is_empty() { Ok(recent.remove(&digest)) } else { self.0.reader.text(digest).await }
    }

    /// Like [`Self::public_text`], for many digests.
    pub(crate) async fn public_texts(&self, digests: &[Hex32]) -> io::Result<HashMap<Hex32, PublicText>> {
        let (recent, to_read) = self.recent_texts(digests);
        let mut texts = self.0.reader.texts(&to_read).await?;
        texts.extend(recent);
        Ok(texts)
    }

    /// The texts that are in memory, and the digests of those that may be in the file. An erased text is in neither.
    fn recent_texts(&self, digests: &[Hex32]) -> (HashMap<Hex32, PublicText>, Vec<Hex32>) {
        let state = lock(&self.0.state);
        let mut wanted: BTreeSet<Hex32> = digests.iter().filter(|it| !state.erased.contains(it)).copied().collect();
        let most = wanted.len();
        let found = state.recent.with_texts().filter(|(digest, _)| wanted.remove(digest)).take(most);
        let texts = found.filter_map(|(digest, command)| Some((digest, command.submission().public_text.clone()?)));
        let texts = texts.collect();
        (texts, wanted.into_iter().collect())
    }

    /// The given texts that are missing and were not erased.
    pub(crate) async fn without_text(&self, wanted: impl Iterator<Item = Hex32>) -> io::Result<Vec<Hex32>> {
        let wanted: Vec<Hex32> = {
            let state = lock(&self.0.state);
            wanted.filter(|digest| !state.erased.contains(digest)).collect()
        };
        let here = self.0.reader.text_digests().await?;
        let mut missing = Vec::new();
        // The newest texts may not be in the file yet.
        for digest in wanted.into_iter().filter(|digest| !here.contains(digest)) {
            if self.public_text(digest).await?.is_none() {
                missing.push(digest);
            }
        }
        Ok(missing)
    }

    /// Stores a text, unless it was erased.
    pub(crate) async fn keep_text(&self, digest: Hex32, text: PublicText) -> io::Result<()> {
        self.written(|done| Write::Text { digest, text, done }).await
    }

    /// Deletes a text everywhere on this node. To be called only if it is committed that nobody needs the text.
    ///
    /// INVARIANT: an uncommitted entry keeps its text, because other nodes would not accept it without. If a later command contains an
    /// erased text, the text is erased again when that command is applied.
    pub(crate) async fn erase_text(&self, digest: Hex32) -> io::Result<()> {
        {
            let mut state = lock(&self.0.state);
            let end = state.committed.max(state.purged).map_or(0, |id| id.index + 1);
            state.erased.insert(digest);
            state.recent.erase(digest, end);
        }
        self.written(|done| Write::Erase { digest, done }).await
    }

    /// Erases the texts of these applied commands if they were erased before.
    pub(crate) async fn erase_again(&self, commands: impl Iterator<Item = &Command>) -> io::Result<()> {
        let again: HashSet<Hex32> = {
            let state = lock(&self.0.state);
            if state.erased.is_empty() {
                return Ok(());
            }
            let with_text = commands.filter(|command| command.has_text());
            with_text.filter_map(Command::text_digest).filter(|digest| state.erased.contains(digest)).collect()
        };
        for digest in again {
            self.erase_text(digest).await?;
        }
        Ok(())
    }

    /// Whether the log has this entry, or had it and it is purged.
    pub(crate) async fn holds(&self, id: &LogId) -> io::Result<bool> {
        if self.purged().is_some_and(|purged| id.index <= purged.index) {
            return Ok(true);
        }
        let held = self.entries(id.index, id.index + 1, 1).await?;
        Ok(held.first().is_some_and(|entry| entry.log_id == *id))
    }

    /// The first entries of `start..end`, up to `max_bytes`, but at least one if the log has one.
    pub(crate) async fn entries(&self, start: u64, end: u64, max_bytes: usize) -> io::Result<Vec<Entry>> {
        loop {
            let (start, stored_end, mut entries, bytes, cuts) = {
                let state = lock(&self.0.state);
                let (start, end) = (start.max(state.first), end.min(state.end()));
                if start >= end {
                    return Ok(Vec::new());
                }
                let stored_end = state.recent.first().unwrap_or(u64::MAX).min(end);
                // The entries before these are read from the file, and may fill the batch alone.
                let (entries, bytes) = take(state.recent.range(stored_end.max(start), end).cloned(), max_bytes);
                (start, stored_end, entries, bytes, (state.cutting, state.cuts))
            };
            if start >= stored_end {
                return Ok(entries);
            }
            let read = self.0.reader.entries(start, stored_end, max_bytes).await;
            let now = {
                let state = lock(&self.0.state);
                (state.cutting, state.cuts)
            };
            if now.0 > 0 || now != cuts {
                tokio::time::sleep(Duration::from_millis(1)).await;
                continue;
            }
            let (mut stored, stored_bytes) = read?;
            let next = stored.last().map_or(start, |entry| entry.log_id.index + 1);
            if next == stored_end && stored_bytes.saturating_add(bytes) <= max_bytes {
                stored.append(&mut entries);
            } else if stored.is_empty() || (next < stored_end && stored_bytes < max_bytes) {
                return Err(io::Error::new(
                    io::ErrorKind::InvalidData,
                    format!("consensus.db: entry {next} is missing; do not edit this file, start this node anew"),
                ));
            }
            return Ok(stored);
        }
    }

    /// Why nothing is written any more, if a write has failed.
    pub(crate) fn failure(&self) -> Option<String> {
        lock(&self.0.state).failure.clone()
    }

    /// Finds out whether the file can be written and synced now. It changes nothing, and does not end a failure.
    pub(crate) async fn try_writing(&self) -> io::Result<()> {
        self.written(Write::Probe).await
    }

    async fn send(&self, write: Write) -> io::Result<()> {
        self.0.writer.send(write).await.map_err(|_| gone())
    }

    async fn written(&self, write: impl FnOnce(oneshot::Sender<io::Result<()>>) -> Write) -> io::Result<()> {
        let (done, written) = oneshot::channel();
        self.send(write(done)).await?;
        written.await.map_err(|_| gone())?
    }

    /// Writes everything that waits, and closes the file.
    pub(crate) async fn close(&self) {
        // Failed writes were reported to their callers already.
        let _ = self.written(Write::Close).await;
        self.0.reader.close().await;
        // If this fails, the file is unlocked when the last clone is dropped.
        let _ = self.0.lock.as_ref().map(File::unlock);
    }
}

/// The envelopes of the entries at these indexes. The entries in between have no accepted command.
fn leaves_among(indexes: &[u64], entries: Vec<Entry>) -> Vec<Submission> {
    let mut wanted = indexes.iter().peekable();
    let leaf = |entry: Entry| match entry.payload {
        EntryPayload::Normal(command) => {
            wanted.next_if(|index| **index == entry.log_id.index).map(|_| command.submission().clone())
        }
        EntryPayload::Blank | EntryPayload::Membership(_) => None,
    };
    entries.into_iter().filter_map(leaf).collect()
}

/// As many entries as fit, but at least one, and their size in bytes.
fn take(entries: impl Iterator<Item = Entry>, max_bytes: usize) -> (Vec<Entry>, usize) {
    let (mut taken, mut bytes) = (Vec::new(), 0usize);
    for entry in entries {
        let size = entry_bytes(&entry);
        if !taken.is_empty() && bytes.saturating_add(size) > max_bytes {
            break;
        }
        bytes = bytes.saturating_add(size);
        taken.push(entry);
    }
    (taken, bytes)
}

#[cfg(test)]
mod archive_tests;
#[cfg(test)]
mod power_cut_tests;
#[cfg(test)]
mod purge_tests;
#[cfg(test)]
mod tests;
