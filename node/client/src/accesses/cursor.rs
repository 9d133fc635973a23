//! How far a follower has read an access log. A restored log uses the numbers of its lost leaves again, so the cursor
//! remembers the times of leaves that it has seen, and continues after the last one that the log still has.

use comity_core::Timestamp;
use comity_proto::v1;
use serde::{Deserialize, Serialize};

use super::leaf::SentLeaf;
use crate::connection::Node;
use crate::refusal::CallError;

/// So many of the last leaves are all remembered. Of twice as many before them every second one is, and so on.
const DENSE: u64 = 64;

/// Some of the leaves that were read, the oldest first. A thousand stand for ten million.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Cursor(Vec<Mark>);

/// How many leaves were read before one, its number, and its time in microseconds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
struct Mark(u64, u64, i64);

impl Cursor {
    /// The leaf after the last one that was read.
    pub fn next(&self) -> Option<u64> {
        self.0.last().map(|Mark(_, leaf, _)| leaf.saturating_add(1))
    }

    /// Notes that a leaf was read.
    pub fn add(&mut self, leaf: u64, time: Option<jiff::Timestamp>) {
        let count = self.0.last().map_or(0, |Mark(count, ..)| count.saturating_add(1));
        self.0.push(Mark(count, leaf, time.map_or(0, |at| Timestamp::from_jiff(at).as_micros())));
        if count.is_multiple_of(DENSE) {
            let step = |age: u64| 1 << (age / DENSE).max(1).ilog2();
            self.0.retain(|Mark(its, ..)| its.is_multiple_of(step(count.saturating_sub(*its))));
        }
    }

    /// Forgets the leaves that the node's log has lost, and returns whether there were any.
    ///
    /// # Errors
    /// The node did not answer.
    pub async fn rewind(&mut self, node: &Node) -> Result<bool, CallError> {
        let all = self.0.len();
        // A log that has a leaf has all before it. It usually has the last one.
        let (mut kept, mut lost, mut tried) = (0, all, all.saturating_sub(1));
        while let Some(mark) = self.0.get(tried).filter(|_| kept < lost) {
            if has(node, *mark).await? {
                kept = tried + 1;
            } else {
                lost = tried;
            }
            tried = kept.midpoint(lost);
        }
        self.0.truncate(kept);
        Ok(kept < all)
    }
}

async fn has(node: &Node, Mark(_, leaf, micros): Mark) -> Result<bool, CallError> {
    let page = node.audit().read_access_leaves(v1::ReadAccessLeavesRequest { first: leaf, limit: 1 }).await?;
    let Some(sent) = page.into_inner().leaves.into_iter().find(|sent| sent.leaf == leaf) else { return Ok(false) };
    match SentLeaf::try_from(sent).map_err(|_| CallError::InvalidAnswer { field: "leaves" })? {
        SentLeaf::Whole(leaf) => Ok(leaf.read().is_ok_and(|record| record.at.as_micros() == micros)),
        // Reading again from before it would find nothing more.
        SentLeaf::Archived(_) => Ok(true),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_small_cursor_repeats_few_of_the_leaves_before_a_loss() {
        const LEAVES: u64 = 100_000;
        let mut cursor = Cursor::default();
        (0..LEAVES).for_each(|leaf| cursor.add(leaf, None));
        assert!(cursor.0.len() < 1_000 && cursor.next() == Some(LEAVES), "{}", cursor.0.len());
        for lost in [1, DENSE, 1_000, 54_321, LEAVES - 1] {
            let Mark(_, kept, _) = cursor.0.iter().rfind(|Mark(_, leaf, _)| *leaf < LEAVES - lost).unwrap();
            assert!(LEAVES - lost - (kept + 1) <= lost / (DENSE / 2) && (lost > DENSE || kept + 1 == LEAVES - lost));
        }
    }
}
