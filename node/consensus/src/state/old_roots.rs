//! The root of the command log at an earlier size, also where the list has no leaf hashes any more.

use std::io;

use comity_core::list::SEGMENT_COMMANDS;
use comity_core::values::canonical::Hex32;

use crate::log_store::LogStore;
use crate::state::applied::AppliedList;

/// The root over the first `size` commands. `None` if fewer are applied.
pub(crate) async fn root_at(log: &LogStore, applied: &AppliedList, size: u64) -> io::Result<Option<Hex32>> {
    let number = size / SEGMENT_COMMANDS;
    let known = applied.read(|list| (list.commands().root_at(size), list.commands().segment_root(number)));
    let segment = match known {
        (None, Some(segment_root)) => log.segment(number, segment_root).await?,
        (root, _) => return Ok(root),
    };
    let leaves = segment.leaf_hashes().get(..(size % SEGMENT_COMMANDS) as usize).unwrap_or_default();
    // On a copy, so that the list is not locked while the leaves are hashed.
    let commands = applied.read(|list| list.commands().clone());
    Ok(commands.root_with(size, leaves))
}
