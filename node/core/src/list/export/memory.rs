//! What a reader remembers of the lists that it has verified.
//!
//! INVARIANT: it only moves forward, unless a person compares a digest that contradicts it, or has it forget.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use crate::list::EntryId;
use crate::list::export::list_digest::ListDigest;
use crate::signatures::merkle::root_of;
use crate::values::canonical::Hex32;

/// The history that a reader has verified.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Memory {
    /// Each with the hashes of its leaves, which show what is a part of it. Version 0.4.0 kept none.
    pub positions: BTreeMap<ListDigest, Arc<[Hex32]>>,
    /// The entries that a verified list has withheld.
    pub withheld: BTreeSet<EntryId>,
}

impl Memory {
    pub(super) const EMPTY: Self = Self { positions: BTreeMap::new(), withheld: BTreeSet::new() };

    /// The longest history.
    pub fn newest(&self) -> Option<ListDigest> {
        self.positions.keys().next_back().copied()
    }

    /// Whether a position is a part of the remembered history. `None` if that cannot be told.
    pub fn has(&self, digest: ListDigest) -> Option<bool> {
        let mut same_size = self.positions.keys().filter(|position| position.size == digest.size).peekable();
        match same_size.peek() {
            Some(_) => Some(same_size.all(|position| *position == digest)),
            None => self.leaves(digest.size).map(|leaves| root_of(leaves.iter().copied()) == digest.root),
        }
    }

    /// The first leaves of the longest history whose leaves are kept and undamaged.
    fn leaves(&self, size: u64) -> Option<&[Hex32]> {
        self.positions.iter().rev().find_map(|(position, leaves)| {
            let first = leaves.get(..usize::try_from(size).ok()?)?;
            (leaves.len() as u64 == position.size && root_of(leaves.iter().copied()) == position.root).then_some(first)
        })
    }

    /// Forgets what follows a position. Nothing changes if the position is not within the remembered history.
    pub fn forget_after(&mut self, digest: ListDigest) {
        if self.newest().is_none_or(|newest| newest.size < digest.size) || self.has(digest) == Some(false) {
            return;
        }
        self.withheld.clear();
        let is_part = self.has(digest) == Some(true);
        let leaves: Arc<[Hex32]> = self.leaves(digest.size).filter(|_| is_part).unwrap_or_default().into();
        self.positions.retain(|position, _| is_part && position.size < digest.size);
        self.positions.insert(digest, leaves);
    }
}
