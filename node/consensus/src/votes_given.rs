//! The votes that simulated nodes gave in elections. A node that forgets one after a crash could elect two leaders.

use std::cell::RefCell;
use std::collections::BTreeMap;

use crate::types::{NodeId, Vote};

#[derive(Default)]
struct VotesGiven {
    /// The highest vote that each node has given: the term and the candidate.
    highest: BTreeMap<NodeId, (u64, NodeId)>,
    /// A description of the first case in which a node gave a lower vote after a higher one.
    broken: Option<String>,
}

thread_local! {
    static VOTES: RefCell<VotesGiven> = RefCell::default();
}

/// Forgets all votes, because another simulation begins in this thread.
pub(crate) fn reset() {
    VOTES.with_borrow_mut(|votes| *votes = VotesGiven::default());
}

/// Notes that a node answered with a vote for a candidate.
pub(crate) fn note(node: NodeId, vote: &Vote) {
    let given = (vote.leader_id.term, vote.leader_id.node_id);
    VOTES.with_borrow_mut(|votes| {
        let before = votes.highest.entry(node).or_insert(given);
        if given < *before {
            let (term, candidate) = *before;
            votes.broken = Some(format!(
                "node {node} voted for node {} in term {}, after it had voted for node {candidate} in term {term}",
                given.1, given.0
            ));
        }
        *before = given.max(*before);
    });
}

/// Which node gave a lower vote after a higher one, if any did.
pub fn broken_promise() -> Option<String> {
    VOTES.with_borrow(|votes| votes.broken.clone())
}
