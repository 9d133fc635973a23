//! The state of this node in consensus, for administrators.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::MemberId;
use comity_core::members::roster::member_of_node;
use openraft::Instant as _;
use openraft::async_runtime::WatchReceiver as _;

use super::Consensus;
use crate::transport::route::Detour;

/// The status of this node in consensus.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ListStatus {
    /// The member whose node leads, as far as this node knows.
    pub leader: Option<MemberId>,
    /// Raft's term.
    pub term: u64,
    /// Entries in this node's log.
    pub log_entries: u64,
    /// How many of them are committed, as far as this node knows.
    pub committed_entries: u64,
    /// How many of them this node has applied.
    pub applied_entries: u64,
    /// How many of them are purged. Their accepted commands are kept in another table.
    pub purged_entries: u64,
    /// Leaves of the command log.
    pub commands: u64,
    /// Leaves of the public log.
    pub publications: u64,
    /// If this node leads: how long ago a quorum last answered it, in milliseconds. A disconnected leader still reports
    /// itself as leader, but this value grows.
    pub quorum_age_ms: Option<u64>,
    /// The members whose nodes vote in consensus, and which of their nodes, as far as this node knows. They follow the roster: a new node
    /// votes once it has caught up.
    pub deciding: BTreeMap<MemberId, u32>,
    /// The members whose nodes receive the log and do not vote, because they are catching up or were not started yet.
    pub awaited: BTreeSet<MemberId>,
    /// Whether the set of voting nodes is changing. Until that ends, both the old and the new majority are needed.
    pub changing: bool,
    /// The voting members whose nodes this node cannot reach, and why.
    pub unreachable: BTreeMap<MemberId, String>,
    /// Why this node has stopped taking part, if it has.
    pub stopped: Option<String>,
}

impl Consensus {
    /// The detour to a member's node, if the connection to it has taken one for half a minute or longer.
    pub fn detour(&self, member: MemberId) -> Option<Detour> {
        self.peers.detour(member)
    }

    /// The current status of this node in consensus.
    pub fn status(&self) -> ListStatus {
        let position = *self.applied.position().borrow();
        let Some(part) = &self.part else {
            let (commands, publications) = (position.commands, position.publications);
            return ListStatus { commands, publications, ..ListStatus::default() };
        };
        let metrics = part.raft.metrics().borrow_watched().clone();
        let count = |index: Option<u64>| index.map_or(0, |index| index + 1);
        let membership = metrics.membership_config.membership();
        let deciding: BTreeMap<MemberId, u32> =
            membership.get_joint_config().iter().flatten().filter_map(|node| member_of_node(*node)).collect();
        let named = membership.nodes().filter_map(|(node, _)| member_of_node(*node));
        let awaited = named.filter(|(member, which)| deciding.get(member) != Some(which)).map(|(member, _)| member);
        ListStatus {
            leader: metrics.current_leader.and_then(|node| self.applied.member_of(node)),
            term: metrics.current_term,
            log_entries: count(metrics.last_log_index),
            committed_entries: count(metrics.local_committed.map(|id| id.index)),
            applied_entries: position.applied,
            purged_entries: count(metrics.purged.map(|id| id.index)),
            commands: position.commands,
            publications: position.publications,
            quorum_age_ms: metrics
                .last_quorum_acked
                .map(|at| u64::try_from(at.elapsed().as_millis()).unwrap_or(u64::MAX)),
            awaited: awaited.collect(),
            changing: membership.get_joint_config().len() > 1,
            deciding,
            unreachable: self.peers.problems(),
            stopped: part.stopped(),
        }
    }
}
