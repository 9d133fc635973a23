//! Which nodes vote in Raft. This follows the roster: the leader changes the membership step by step, and a follower rejects a step that
//! the roster does not ask for.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use comity_core::list::ListState;
use comity_core::members::genesis::Genesis;
use comity_core::members::roster::{Voters, member_of_node, node_id};
use openraft::BasicNode;

use crate::types::{Membership, NodeId};

/// A new node gets a vote once it is behind by at most this many entries.
const CLOSE_ENTRIES: u64 = 1_000;
/// How many commands may be accepted between a change of the roster and the change of the membership. More than can be proposed at one
/// time.
const RECENT_LEAVES: u64 = 4_096;

/// The nodes that have a vote according to the roster.
pub(crate) fn nodes_of(voters: &Voters) -> BTreeSet<NodeId> {
    voters.values().map(|voter| voter.node_id).collect()
}

/// The same nodes with their names in the membership.
pub(crate) fn with_names(voters: &Voters) -> BTreeMap<NodeId, BasicNode> {
    voters.iter().map(|(member, voter)| (voter.node_id, BasicNode::new(member))).collect()
}

/// The voters of the genesis, with which every log begins.
pub(crate) fn founders(genesis: &Genesis) -> BTreeMap<NodeId, BasicNode> {
    genesis.voters().map(|row| (node_id(row.member, 1), BasicNode::new(row.member))).collect()
}

/// INVARIANT: the roster asks for this membership. A node that is added has a vote according to the roster, or had one within the last
/// [`RECENT_LEAVES`] commands, because the leader may not have seen the later ones. A node that is removed has no vote any more, or was
/// readmitted since then. A new member's node that was not started yet may be missing.
///
/// `list` is the result of everything committed before the step. `since` is the size of its command log when `current` was valid. A node
/// without a membership accepts one in which all those vote who always had a vote.
pub(crate) fn is_asked_for(list: &ListState, since: u64, current: &Membership, proposed: &Membership) -> bool {
    let roster = list.roster();
    let history: Vec<BTreeSet<NodeId>> = roster.voters_history().map(|voters| nodes_of(voters)).collect();
    let now = current.get_joint_config();
    let from = if now.is_empty() {
        0
    } else {
        let at = roster.voters_at(since.saturating_sub(RECENT_LEAVES));
        roster.voters_history().position(|voters| Arc::ptr_eq(voters, at)).unwrap_or_default()
    };
    let recent = || history.iter().skip(from);
    let deciding = now.last().cloned().unwrap_or_default();
    let stays: BTreeSet<NodeId> = if now.is_empty() {
        let always = |node: &NodeId| history.iter().all(|voters| voters.contains(node));
        history.iter().flatten().copied().filter(always).collect()
    } else {
        let readmitted = |node: &NodeId| {
            let left = history.iter().rposition(|voters| !voters.contains(node));
            left.is_some_and(|left| left >= from && history.iter().take(left).any(|voters| voters.contains(node)))
        };
        let votes = |node: &NodeId| history.last().is_some_and(|voters| voters.contains(node));
        deciding.iter().copied().filter(|node| votes(node) && !readmitted(node)).collect()
    };
    let joins = |node: &NodeId| deciding.contains(node) || recent().any(|voters| voters.contains(node));
    let fits = |voters: &BTreeSet<NodeId>| {
        now.contains(voters) || !voters.is_empty() && voters.is_superset(&stays) && voters.iter().all(joins)
    };
    let known: BTreeSet<NodeId> = recent().flatten().copied().chain(current.nodes().map(|(node, _)| *node)).collect();
    let steps = proposed.get_joint_config();
    !steps.is_empty()
        && steps.iter().all(fits)
        && proposed.nodes().all(|(node, named)| {
            known.contains(node) && member_of_node(*node).is_some_and(|(member, _)| member.as_str() == named.addr)
        })
}

/// The nodes that have no vote any more according to the roster, but without which the others cannot change the membership. There are none,
/// except when the number of members is halved. One of them may lead and have entries that the others lack. Its messages are accepted, in
/// consensus only, until it has handed over.
pub(crate) fn still_needed(voters: &Voters, current: &Membership) -> BTreeSet<NodeId> {
    let wanted = nodes_of(voters);
    let blocked = |config: &&BTreeSet<NodeId>| config.intersection(&wanted).count() < config.len() / 2 + 1;
    current.get_joint_config().iter().filter(blocked).flatten().copied().filter(|node| !wanted.contains(node)).collect()
}

/// The next change of the membership.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Step {
    /// Sends the log to a new node, so that it can get a vote.
    Learn(NodeId, BasicNode),
    /// Changes the voters.
    Voters(BTreeSet<NodeId>),
    /// Removes nodes that left before they had a vote.
    Forget(BTreeSet<NodeId>),
}

/// The next step from the current membership to the voters of the roster. `behind` returns how many entries a node lacks, or `None` if it
/// has not answered.
pub(crate) fn next_step(voters: &Voters, current: &Membership, behind: impl Fn(NodeId) -> Option<u64>) -> Option<Step> {
    let wanted = nodes_of(voters);
    let names: BTreeMap<NodeId, &BasicNode> = current.nodes().map(|(node, named)| (*node, named)).collect();
    if let Some((node, named)) = with_names(voters).into_iter().find(|(node, _)| !names.contains_key(node)) {
        return Some(Step::Learn(node, named));
    }
    let deciding = current.get_joint_config().last().cloned().unwrap_or_default();
    // A new node that is far behind would delay every decision, so it gets no vote yet.
    let close = |node: &NodeId| behind(*node).is_some_and(|entries| entries <= CLOSE_ENTRIES);
    let next: BTreeSet<NodeId> = wanted.iter().copied().filter(|node| deciding.contains(node) || close(node)).collect();
    if next.is_empty() {
        return None;
    }
    if next != deciding || current.get_joint_config().len() != 1 {
        return Some(Step::Voters(next));
    }
    let gone: BTreeSet<NodeId> = names.into_keys().filter(|node| !wanted.contains(node)).collect();
    (!gone.is_empty()).then_some(Step::Forget(gone))
}

#[cfg(test)]
#[path = "membership_tests.rs"]
mod tests;
