//! Reads accepted commands from this node's own log, and parses them. Their signatures were verified before they were stored.

use std::io;

use comity_core::list::{CheckedCommand, Refusal, SEGMENT_COMMANDS, Submission, check_own};
use comity_core::values::canonical::Hex32;

use crate::log_store::LogStore;
use crate::runtime::off_thread::off_thread;
use crate::state::verify::PROCESSORS;

/// How much is read at a time. A segment of attestations fits, so that its archive is unpacked once.
const READ_MAX_BYTES: usize = 8 * 1024 * 1024;

/// Commands from `first` on, below `end`, and at most to the end of that segment.
pub(crate) async fn read(log: &LogStore, first: u64, end: u64) -> io::Result<Vec<Submission>> {
    let limit = end.saturating_sub(first).min(SEGMENT_COMMANDS - first % SEGMENT_COMMANDS);
    log.commands(first, usize::try_from(limit).unwrap_or(usize::MAX), READ_MAX_BYTES).await
}

/// Like [`read`], and parses them on all processors.
pub(crate) async fn read_and_parse(
    federation: Hex32,
    log: LogStore,
    first: u64,
    end: u64,
) -> io::Result<Vec<Result<CheckedCommand, Refusal>>> {
    let mut commands = read(&log, first, end).await?;
    let share = commands.len().div_ceil(*PROCESSORS);
    let mut parts = Vec::new();
    while !commands.is_empty() {
        let part: Vec<Submission> = commands.drain(..share.min(commands.len())).collect();
        parts.push(off_thread(move || {
            part.iter().map(|command| check_own(federation, &command.envelope)).collect::<Vec<_>>()
        }));
    }
    Ok(futures::future::try_join_all(parts).await?.into_iter().flatten().collect())
}
