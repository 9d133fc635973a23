//! The old part of the command log on this node.

use std::io;

use comity_core::list::SEGMENT_COMMANDS;
use comity_core::values::canonical::Hex32;

use super::Consensus;
use crate::runtime::boxed::boxed;
use crate::state::old_roots;

/// How much of the command log this node has.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct History {
    /// The complete segments of the log.
    pub segments: u64,
    /// How many of them this node lacks. It fetches them from other nodes.
    pub missing: u64,
    /// The size of its archives.
    pub archive_bytes: u64,
}

impl Consensus {
    /// How much of the command log this node has. All zero on a recipient's node.
    pub fn history(&self) -> History {
        let Some(part) = &self.part else { return History::default() };
        let missing = part.log.missing_segments().len() as u64;
        // The segments below a snapshot are missing a moment before the snapshot is applied.
        let segments = missing.max(self.applied.position().borrow().commands / SEGMENT_COMMANDS);
        History { segments, missing, archive_bytes: part.log.archive_bytes() }
    }

    /// The root of the command log at an earlier size, which may need an archive. `None` if this node has applied fewer commands.
    ///
    /// # Errors
    /// The log cannot be read, or a segment is missing: see [`crate::MissingSegment::of`].
    #[boxed]
    pub async fn root_at(&self, size: u64) -> io::Result<Option<Hex32>> {
        match &self.part {
            Some(part) => old_roots::root_at(&part.log, &self.applied, size).await,
            None => Ok(self.applied.read(|list| list.commands().root_at(size))),
        }
    }
}
