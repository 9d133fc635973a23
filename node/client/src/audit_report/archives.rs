//! Gives a report the archived leaves, from their files.
//!
//! INVARIANT: a leaf counts only if it has the hash that goes into the checkpoint. So no file needs to be trusted.

use std::iter::Peekable;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::sync::mpsc::{self, IntoIter};

use comity_core::audit::access::AccessLeaf;
use comity_core::values::canonical::Hex32;

use crate::accesses::in_file::each_leaf;

/// How many leaves are read ahead.
const AHEAD_LEAVES: usize = 256;

/// The leaves of some files, in order. Those that cannot be read are missing.
pub(super) struct ArchivedLeaves(Peekable<IntoIter<(u64, AccessLeaf)>>);

impl ArchivedLeaves {
    pub(super) fn read(mut files: Vec<PathBuf>) -> Self {
        let (sender, receiver) = mpsc::sync_channel(AHEAD_LEAVES);
        if !files.is_empty() {
            std::thread::spawn(move || {
                files.sort_by_cached_key(|file| {
                    each_leaf(file, |first, _| ControlFlow::Break(first)).ok()?.break_value()
                });
                let send =
                    |number, leaf| sender.send((number, leaf)).map_or(ControlFlow::Break(()), ControlFlow::Continue);
                for file in files {
                    if each_leaf(&file, send).is_ok_and(|flow| flow.is_break()) {
                        return;
                    }
                }
            });
        }
        Self(receiver.into_iter().peekable())
    }

    /// Ask in the order of the numbers.
    pub(super) fn take(&mut self, number: u64, hash: Hex32) -> Option<AccessLeaf> {
        let mut up_to_it = std::iter::from_fn(|| self.0.next_if(|(next, _)| *next <= number));
        up_to_it.find(|(its, leaf)| *its == number && leaf.hash() == hash).map(|(_, leaf)| leaf)
    }
}
