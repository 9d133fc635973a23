//! The Merkle tree of the command log, in memory that hardly grows: a root for each segment, and the leaves of the last segments.

use std::collections::VecDeque;

use crate::signatures::merkle::{Frontier, MerkleLog, Subtree};
use crate::values::canonical::Hex32;

/// A segment is a complete subtree of this level.
const SEGMENT_LEVEL: u32 = 12;
/// How many commands a segment has. Segment `n` begins with leaf `n * SEGMENT_COMMANDS`.
pub const SEGMENT_COMMANDS: u64 = 1 << SEGMENT_LEVEL;
/// Of how many complete segments the leaves are kept.
const RECENT_SEGMENTS: usize = 4;

/// The tree over all accepted commands.
#[derive(Debug, Clone, Default)]
pub struct CommandLog {
    /// The root of each complete segment.
    segments: Vec<Hex32>,
    /// The last complete segments, the oldest first.
    recent: VecDeque<Segment>,
    /// The segment that the next leaf belongs to.
    current: Segment,
    frontier: Frontier,
}

#[derive(Debug, Clone, Default)]
struct Segment {
    /// The log before its first leaf.
    before: Frontier,
    leaves: MerkleLog,
}

impl CommandLog {
    /// A log of complete segments with these roots.
    pub(crate) fn of_segments(segments: Vec<Hex32>) -> Self {
        let frontier = after(&segments);
        let current = Segment { before: frontier.clone(), leaves: MerkleLog::default() };
        Self { segments, recent: VecDeque::new(), current, frontier }
    }

    /// The number of leaves.
    pub fn size(&self) -> u64 {
        self.frontier.size()
    }

    pub fn root(&self) -> Hex32 {
        self.frontier.root()
    }

    /// The root of each complete segment.
    pub fn segments(&self) -> &[Hex32] {
        &self.segments
    }

    /// The root over the leaves of one segment. `None` if it is not complete.
    pub fn segment_root(&self, segment: u64) -> Option<Hex32> {
        self.segments.get(usize::try_from(segment).ok()?).copied()
    }

    pub(crate) fn append(&mut self, leaf: Hex32) {
        self.frontier.push(leaf);
        self.current.leaves.append(leaf);
        if self.current.leaves.size() == SEGMENT_COMMANDS {
            self.segments.push(self.current.leaves.root());
            let next = Segment { before: self.frontier.clone(), leaves: MerkleLog::default() };
            self.recent.push_back(std::mem::replace(&mut self.current, next));
            if self.recent.len() > RECENT_SEGMENTS {
                self.recent.pop_front();
            }
        }
    }

    /// The hash of a leaf. `None` if the log is shorter, or the leaf is not in one of the last segments.
    pub fn leaf(&self, leaf: u64) -> Option<Hex32> {
        self.segment_of(leaf)?.leaves.subtree(Subtree { level: 0, n: leaf % SEGMENT_COMMANDS })
    }

    /// The root at an earlier size. `None` if the log is shorter, or if it needs the leaves of an old segment: see [`Self::root_with`].
    pub fn root_at(&self, size: u64) -> Option<Hex32> {
        if size > self.size() {
            return None;
        }
        let Some(segment) = self.segment_of(size) else { return self.root_with(size, &[]) };
        let mut frontier = segment.before.clone();
        for subtree in Subtree::covering(0, size % SEGMENT_COMMANDS) {
            frontier.push_subtree(subtree.level, segment.leaves.subtree(subtree)?);
        }
        Some(frontier.root())
    }

    /// The root at an earlier size, from the hashes of the leaves between the beginning of that segment and `size`. They are not checked.
    /// `None` if the log is shorter, or if their number is wrong.
    pub fn root_with(&self, size: u64, leaves: &[Hex32]) -> Option<Hex32> {
        if size > self.size() || leaves.len() as u64 != size % SEGMENT_COMMANDS {
            return None;
        }
        let mut frontier = after(self.segments.get(..usize::try_from(size / SEGMENT_COMMANDS).ok()?)?);
        leaves.iter().for_each(|leaf| frontier.push(*leaf));
        Some(frontier.root())
    }

    fn segment_of(&self, leaf: u64) -> Option<&Segment> {
        let first = leaf - leaf % SEGMENT_COMMANDS;
        self.recent.iter().chain([&self.current]).find(|segment| segment.before.size() == first)
    }
}

fn after(segments: &[Hex32]) -> Frontier {
    let mut frontier = Frontier::default();
    for root in segments {
        frontier.push_subtree(SEGMENT_LEVEL, *root);
    }
    frontier
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::signatures::merkle::{leaf_hash, root_of};

    #[test]
    fn roots_are_those_of_the_whole_tree() {
        let leaves: Vec<Hex32> = (0..6 * SEGMENT_COMMANDS + 77).map(|n| leaf_hash(&n.to_be_bytes())).collect();
        let (mut log, mut whole) = (CommandLog::default(), MerkleLog::default());
        for leaf in &leaves {
            log.append(*leaf);
            whole.append(*leaf);
        }
        assert_eq!((log.size(), log.root()), (whole.size(), whole.root()));
        assert_eq!(log.segment_root(1), Some(root_of(leaves[4_096..8_192].iter().copied())));
        assert_eq!(log.segment_root(6), None);
        for size in [0, 4_096, 8_192, 8_193, 12_287, 20_000, 24_576, log.size()] {
            assert_eq!(log.root_at(size), whole.root_at(size), "at {size}");
        }
        assert_eq!((log.leaf(8_192), log.leaf(log.size() - 1)), (Some(leaves[8_192]), leaves.last().copied()));
        assert_eq!((log.leaf(8_191), log.leaf(log.size())), (None, None));
        assert_eq!((log.root_at(8_191), log.root_at(log.size() + 1)), (None, None));
        assert_eq!(log.root_with(8_191, &leaves[4_096..8_191]), whole.root_at(8_191));
        assert_eq!(log.root_with(8_191, &leaves[4_096..8_190]), None);

        let mut restored = CommandLog::of_segments(log.segments().to_vec());
        leaves[24_576..].iter().for_each(|leaf| restored.append(*leaf));
        assert_eq!((restored.size(), restored.root()), (log.size(), log.root()));
    }
}
