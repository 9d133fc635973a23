//! A simulated disk in memory. It keeps its data when its node crashes, except data that was not synced.

use std::collections::{BTreeMap, HashSet};
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_core::list::{PublicText, Submission};
use comity_core::values::canonical::Hex32;
use comity_core::values::fault::{self, Fault};
use openraft::EntryPayload;
use tokio::sync::mpsc;

use super::commands::{CommandRows, PurgedLog};
use super::leaves::Leaves;
use super::owner::LogOwner;
use super::recent::{RecentEntries, entry_bytes};
use super::state::{State, lock};
use super::writer::Write;
use crate::runtime::random;
use crate::types::{Command, Entry, LogId, StoredMembership, Vote};

/// How slow and unreliable a disk is.
#[derive(Debug, Clone, Copy)]
pub struct DiskFaults {
    /// The longest time for a sync.
    pub sync_max_ms: u64,
    /// On average the node crashes in one of this many syncs, before or after the data is written. 0 means never.
    pub crashes_once_in: u64,
}

/// A simulated disk. Clones share its data.
#[derive(Clone)]
pub struct SimulatedDisk(Arc<Mutex<Disk>>);

struct Disk {
    faults: DiskFaults,
    /// Whether its node has stopped in a sync and must be crashed.
    crashed: bool,
    owner: Option<LogOwner>,
    vote: Option<Vote>,
    committed: Option<LogId>,
    entries: BTreeMap<u64, Entry>,
    /// The leaves whose entries are purged.
    commands: BTreeMap<u64, Command>,
    purged: Option<PurgedLog>,
    staged: BTreeMap<u64, Command>,
    erased: HashSet<Hex32>,
    texts: BTreeMap<Hex32, PublicText>,
}

impl SimulatedDisk {
    /// An empty disk.
    pub fn new(faults: DiskFaults) -> Self {
        Self(Arc::new(Mutex::new(Disk {
            faults,
            crashed: false,
            owner: None,
            vote: None,
            committed: None,
            entries: BTreeMap::new(),
            commands: BTreeMap::new(),
            purged: None,
            staged: BTreeMap::new(),
            erased: HashSet::new(),
            texts: BTreeMap::new(),
        })))
    }

    /// Changes the behaviour from now on.
    pub fn set_faults(&self, faults: DiskFaults) {
        self.disk().faults = faults;
    }

    /// Whether its node has stopped in a sync since the last call. The simulation must then crash it.
    pub fn take_crashed(&self) -> bool {
        std::mem::take(&mut self.disk().crashed)
    }

    fn disk(&self) -> MutexGuard<'_, Disk> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn open(&self, owner: LogOwner) -> State {
        let mut disk = self.disk();
        let is_owner = |known: LogOwner| (known.federation, known.node) == (owner.federation, owner.node);
        assert!(disk.owner.is_none_or(is_owner), "another node's disk");
        disk.owner = Some(owner);
        disk.staged.clear();
        let purged = disk.purged.as_ref().map(|purged| purged.last);
        let last = disk.entries.last_key_value().map(|(_, entry)| entry.log_id).or(purged);
        State {
            vote: disk.vote,
            committed: disk.committed,
            recent: RecentEntries::starting_at(last.as_ref().map_or(0, |id| id.index + 1)),
            first: disk.purged.as_ref().map_or(0, PurgedLog::end),
            last,
            purged,
            erased: disk.erased.clone(),
            ..State::default()
        }
    }

    pub(super) fn purged(&self) -> Option<PurgedLog> {
        self.disk().purged.clone()
    }

    pub(super) fn commands(&self, leaves: Range<u64>) -> CommandRows {
        let (disk, end) = (self.disk(), leaves.end);
        (disk.commands.range(leaves).map(|(leaf, command)| (*leaf, disk.submission(command))).collect(), end)
    }

    /// Like on a real disk, the command does not remember the result of its check.
    pub(super) fn entries(&self, start: u64, end: u64, max_bytes: usize) -> (Vec<Entry>, usize) {
        let disk = self.disk();
        let (mut entries, mut bytes) = (Vec::new(), 0usize);
        for entry in disk.entries.range(start..end.max(start)).map(|(_, entry)| entry) {
            let size = entry_bytes(entry);
            if !entries.is_empty() && bytes.saturating_add(size) > max_bytes {
                return (entries, max_bytes);
            }
            bytes = bytes.saturating_add(size);
            entries.push(disk.read(entry));
        }
        (entries, bytes)
    }

    pub(super) fn text(&self, digest: Hex32) -> Option<PublicText> {
        self.disk().texts.get(&digest).cloned()
    }

    pub(super) fn text_digests(&self) -> HashSet<Hex32> {
        self.disk().texts.keys().copied().collect()
    }

    fn sync_time(&self) -> Duration {
        let most = self.disk().faults.sync_max_ms.saturating_mul(1_000);
        Duration::from_micros(random::number() % (most + 1))
    }

    /// Whether the node stops here.
    fn crashes(&self) -> bool {
        let mut disk = self.disk();
        let once_in = disk.faults.crashes_once_in;
        disk.crashed = once_in > 0 && random::number().is_multiple_of(once_in.saturating_mul(2));
        disk.crashed
    }

    /// Writes a whole batch at once, like a transaction.
    fn put(&self, batch: &[Write], state: &Mutex<State>, leaves: &Leaves) {
        let mut disk = self.disk();
        let before = disk.purged.as_ref().map(|purged| purged.last);
        for write in batch {
            match write {
                Write::Append { entries, .. } => entries.iter().for_each(|entry| disk.append(entry)),
                // A deliberate fault: the node remembers the leader, but not for whom it voted.
                Write::Vote { vote, .. } if !vote.committed && fault::is(Fault::ForgetVote) => {}
                Write::Vote { vote, .. } => disk.vote = Some(*vote),
                Write::Truncate { from, .. } => drop(disk.entries.split_off(from)),
                Write::Purge { upto, .. } => disk.purge(upto, leaves),
                Write::Stage { first, commands, .. } => disk.staged.extend((*first..).zip(commands.iter().cloned())),
                Write::ClearStaged(_) => disk.staged.clear(),
                Write::Install { snapshot, staged_from, erased, .. } => {
                    erased.iter().for_each(|digest| disk.erase(*digest));
                    disk.install(snapshot, *staged_from, leaves);
                }
                Write::Erase { digest, .. } => disk.erase(*digest),
                Write::Text { digest, text, .. } if !disk.erased.contains(digest) => {
                    disk.texts.insert(*digest, text.clone());
                }
                Write::Text { .. } | Write::Archive { .. } | Write::Compact(_) | Write::Probe(_) => {}
                Write::Committed | Write::Mark { .. } | Write::Witnessed { .. } | Write::Close(_) => {}
            }
        }
        let end = disk.entries.last_key_value().map_or(0, |(index, _)| index + 1);
        let end = end.max(disk.purged.as_ref().map_or(0, PurgedLog::end));
        let mut state = lock(state);
        // INVARIANT: the committed position is never after the last durable entry.
        if let Some(committed) = state.committed.filter(|id| id.index < end) {
            disk.committed = Some(committed);
        }
        if let Some(purged) = disk.purged.as_ref().filter(|purged| Some(purged.last) != before) {
            leaves.purged(purged.commands, purged.end());
            state.purged(purged.last);
        }
        state.recent.mark_durable(end);
    }
}

impl Disk {
    fn append(&mut self, entry: &Entry) {
        if let EntryPayload::Normal(command) = &entry.payload {
            self.keep_text(command);
        }
        self.entries.insert(entry.log_id.index, entry.clone());
    }

    fn keep_text(&mut self, command: &Command) {
        if let (Some(digest), Some(text)) = (command.text_digest(), &command.submission().public_text) {
            self.texts.insert(digest, text.clone());
        }
    }

    /// Like [`super::commands::purge`], in one step.
    fn purge(&mut self, upto: &LogId, leaves: &Leaves) {
        let before = self.purged.as_ref();
        if before.is_some_and(|purged| purged.last.index >= upto.index) {
            return;
        }
        let end = upto.index + 1;
        let of_entry = |entry: &Entry| match &entry.payload {
            EntryPayload::Membership(membership) => Some(StoredMembership::new(Some(entry.log_id), membership.clone())),
            _ => None,
        };
        let latest = self.entries.range(..end).rev().find_map(|(_, entry)| of_entry(entry));
        let membership = latest.or_else(|| before.map(|purged| purged.membership.clone())).unwrap_or_default();
        let commands = self.move_leaves(leaves, end);
        self.cut(end);
        self.purged = Some(PurgedLog { last: *upto, commands, membership });
    }

    /// Returns the number of leaves after it.
    fn move_leaves(&mut self, leaves: &Leaves, end: u64) -> u64 {
        let (first, indexes) = leaves.below(end);
        for (leaf, index) in (first..).zip(&indexes) {
            if let Some(EntryPayload::Normal(command)) = self.entries.get(index).map(|entry| &entry.payload) {
                self.commands.insert(leaf, command.clone());
            }
        }
        first + indexes.len() as u64
    }

    /// Like [`super::commands::cut`].
    fn cut(&mut self, end: u64) {
        self.entries = self.entries.split_off(&end);
        let in_log = self.entries.values().filter_map(|entry| match &entry.payload {
            EntryPayload::Normal(command) => command.text_digest(),
            _ => None,
        });
        let used: HashSet<Hex32> = in_log.chain(self.commands.values().filter_map(Command::text_digest)).collect();
        self.texts.retain(|digest, _| used.contains(digest));
    }

    /// Like [`super::commands::install`].
    fn install(&mut self, snapshot: &PurgedLog, staged_from: u64, leaves: &Leaves) {
        self.move_leaves(leaves, u64::MAX);
        drop(self.commands.split_off(&staged_from));
        let staged: Vec<(u64, Command)> =
            self.staged.range(staged_from..snapshot.commands).map(|(leaf, command)| (*leaf, command.clone())).collect();
        for (leaf, command) in staged {
            if command.text_digest().is_none_or(|digest| !self.erased.contains(&digest)) {
                self.keep_text(&command);
            }
            self.commands.insert(leaf, command);
        }
        if staged_from < snapshot.commands {
            self.staged.clear();
        }
        self.purged = Some(snapshot.clone());
        self.cut(snapshot.end());
    }

    fn erase(&mut self, digest: Hex32) {
        self.erased.insert(digest);
        self.texts.remove(&digest);
    }

    fn submission(&self, command: &Command) -> Submission {
        let public_text = command.text_digest().and_then(|digest| self.texts.get(&digest).cloned());
        Submission { envelope: command.submission().envelope.clone(), public_text }
    }

    fn read(&self, entry: &Entry) -> Entry {
        let EntryPayload::Normal(command) = &entry.payload else { return entry.clone() };
        Entry { log_id: entry.log_id, payload: EntryPayload::Normal(Command::settled(self.submission(command))) }
    }
}

/// Like the writer of `consensus.db`: it writes everything that waits together, and answers after the sync.
pub(super) async fn run(
    disk: SimulatedDisk,
    mut queue: mpsc::Receiver<Write>,
    state: Arc<Mutex<State>>,
    leaves: Leaves,
) {
    while let Some(write) = queue.recv().await {
        let mut batch = vec![write];
        while let Ok(write) = queue.try_recv() {
            batch.push(write);
        }
        if fault::is(Fault::AnswerBeforeSync) {
            batch = answer_early(batch);
        }
        tokio::time::sleep(disk.sync_time()).await;
        if disk.crashes() {
            return std::future::pending().await;
        }
        disk.put(&batch, &state, &leaves);
        if disk.crashes() {
            return std::future::pending().await;
        }
        let closing = batch.iter().any(|write| matches!(write, Write::Close(_)));
        batch.into_iter().for_each(|write| write.answer(Ok(())));
        if closing {
            return;
        }
    }
}

/// A deliberate fault: confirms entries that are not written yet.
fn answer_early(batch: Vec<Write>) -> Vec<Write> {
    let early = |write| match write {
        Write::Append { entries, done } => {
            done.io_completed(Ok(()));
            Write::Append { entries, done: openraft::storage::IOFlushed::noop() }
        }
        other => other,
    };
    batch.into_iter().map(early).collect()
}
