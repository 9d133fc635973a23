//! The newest entries of the log, in memory, so that sending and applying them does not read the database.

use std::collections::VecDeque;

use comity_core::values::canonical::Hex32;
use openraft::EntryPayload;

use crate::types::{Command, Entry};

/// How many bytes of entries are kept after they are on the disk.
const KEEP_MAX_BYTES: usize = 4 * 1024 * 1024;
/// The memory that an entry needs besides its command.
const ENTRY_OVERHEAD_BYTES: usize = 256;

/// The last entries of the log, without a gap. Entries that are not on the disk yet are always included.
#[derive(Debug, Default)]
pub(super) struct RecentEntries {
    entries: VecDeque<Entry>,
    bytes: usize,
    /// The entries before this index are on the disk.
    durable_end: u64,
}

/// Roughly how much memory an entry takes.
pub(super) fn entry_bytes(entry: &Entry) -> usize {
    let command = match &entry.payload {
        EntryPayload::Normal(command) => command.size_bytes(),
        EntryPayload::Blank | EntryPayload::Membership(_) => 0,
    };
    ENTRY_OVERHEAD_BYTES + command
}

impl RecentEntries {
    /// Without entries, for a log on the disk that ends before `end`.
    pub(super) fn starting_at(end: u64) -> Self {
        Self { durable_end: end, ..Self::default() }
    }

    /// The index of the first entry here.
    pub(super) fn first(&self) -> Option<u64> {
        self.entries.front().map(|entry| entry.log_id.index)
    }

    pub(super) fn push(&mut self, entry: Entry) {
        self.bytes += entry_bytes(&entry);
        self.entries.push_back(entry);
    }

    /// Drops entries from `from` on.
    pub(super) fn truncate(&mut self, from: u64) {
        while let Some(entry) = self.entries.pop_back_if(|entry| entry.log_id.index >= from) {
            self.bytes -= entry_bytes(&entry);
        }
        self.durable_end = self.durable_end.min(from);
    }

    /// Notes that the entries before `end` are on the disk, and drops the oldest if there are too many.
    pub(super) fn mark_durable(&mut self, end: u64) {
        self.durable_end = self.durable_end.max(end);
        while self.bytes > KEEP_MAX_BYTES
            && let Some(entry) = self.entries.pop_front_if(|entry| entry.log_id.index < self.durable_end)
        {
            self.bytes -= entry_bytes(&entry);
        }
    }

    /// Drops the entries before `end`, which are purged on the disk.
    pub(super) fn purge(&mut self, end: u64) {
        self.durable_end = self.durable_end.max(end);
        while let Some(entry) = self.entries.pop_front_if(|entry| entry.log_id.index < end) {
            self.bytes -= entry_bytes(&entry);
        }
    }

    /// Removes a text from the entries before `end`.
    pub(super) fn erase(&mut self, digest: Hex32, end: u64) {
        for entry in self.entries.iter_mut().take_while(|entry| entry.log_id.index < end) {
            if let EntryPayload::Normal(command) = &mut entry.payload
                && command.has_text()
                && command.text_digest() == Some(digest)
            {
                self.bytes -= command.size_bytes();
                *command = command.without_text();
                self.bytes += command.size_bytes();
            }
        }
    }

    /// The entries of `start..end` that are in memory.
    pub(super) fn range(&self, start: u64, end: u64) -> impl Iterator<Item = &Entry> {
        let first = self.first().unwrap_or(u64::MAX);
        let skip = usize::try_from(start.saturating_sub(first)).unwrap_or(usize::MAX);
        self.entries.iter().skip(skip).take_while(move |entry| entry.log_id.index < end)
    }

    /// The commands that have a text, each with its digest, the newest first.
    pub(super) fn with_texts(&self) -> impl Iterator<Item = (Hex32, &Command)> {
        self.entries.iter().rev().filter_map(|entry| match &entry.payload {
            EntryPayload::Normal(command) if command.has_text() => Some((command.text_digest()?, command)),
            _ => None,
        })
    }
}
