//! Takes the steps that make Raft's membership follow the roster, while this node leads.

use std::collections::BTreeMap;
use std::time::Duration;

use comity_core::WeakKnownSync;
use comity_core::members::roster::member_of_node;
use openraft::ChangeMembers;
use openraft::async_runtime::WatchReceiver as _;

use crate::consensus::Inner;
use crate::members::membership::{Step, next_step, nodes_of, still_needed};
use crate::types::NodeId;

/// How long a node is still called at its old address. It moves only after it has heard that the command for that is committed, and
/// cannot start with its new keys before. This is time for two heartbeats.
const OLD_ADDRESS_KEPT: Duration = Duration::from_millis(1_500);

/// How often the membership is compared with the roster if nothing is applied.
const LOOK_EVERY: Duration = Duration::from_millis(500);

/// Makes the missing changes whenever this node leads, until it stops.
pub(crate) async fn follow(inner: WeakKnownSync<Inner>) {
    loop {
        let news = {
            let Some(inner) = inner.upgrade() else { return };
            if inner.stopped().is_some() || inner.is_retired().await {
                return;
            }
            inner.follow_once().await;
            inner.applied.position()
        };
        let mut news = news;
        // Also without new commands, because a step may have failed or another node may have caught up.
        let _ = tokio::time::timeout(LOOK_EVERY, news.changed()).await;
        tokio::time::sleep(LOOK_EVERY / 10).await;
    }
}

impl Inner {
    /// Stops this node if the roster names a newer node of this member. The others ignore the old one.
    async fn is_retired(&self) -> bool {
        let own = member_of_node(self.peers.own().node).map(|(_, incarnation)| incarnation);
        let now = self.applied.roster(|roster| roster.get(self.member).map(|standing| standing.incarnation));
        if now <= own {
            return false;
        }
        tracing::error!(?own, ?now, "the members count another node of this member: set up a new one as that");
        if let Err(error) = self.raft.try_shutdown().await {
            tracing::warn!(%error, "raft did not stop cleanly");
        }
        true
    }

    async fn follow_once(&self) {
        if self.applied.roster(|roster| self.peers.has_moved(roster)) {
            tokio::time::sleep(OLD_ADDRESS_KEPT).await;
        }
        let (leads, current, last, replicated) = {
            let metrics = self.raft.metrics();
            let now = metrics.borrow_watched();
            let last = now.last_log_index.unwrap_or_default();
            let replicated: BTreeMap<NodeId, Option<u64>> = now
                .replication
                .iter()
                .flatten()
                .map(|(node, matched)| (*node, matched.as_ref().map(|id| id.index)))
                .collect();
            let current = now.membership_config.membership().clone();
            (now.current_leader == Some(now.id), current, last, replicated)
        };
        let needed = self.applied.roster(|roster| {
            let needed = still_needed(roster.voters(), &current);
            self.peers.follow(roster, &needed);
            needed
        });
        self.applied.needs(needed);
        if !leads {
            return;
        }
        let behind = |node: NodeId| {
            let matched = replicated.get(&node).copied().flatten()?;
            Some(last.saturating_sub(matched))
        };
        let voters = self.applied.read(|list| list.roster().voters().clone());
        if !nodes_of(&voters).contains(&self.peers.own().node) {
            // The other nodes continue without this one, and accept nothing more from it.
            if let Some(successor) = self.successor()
                && self.raft.trigger().transfer_leader(successor).await.is_ok()
            {
                tracing::info!(successor, "this node does not decide any more, and hands leadership on");
            }
            return;
        }
        let Some(step) = next_step(&voters, &current, behind) else { return };
        tracing::info!(?step, "the membership follows the member list");
        let done = match step {
            Step::Learn(node, named) => self.raft.add_learner(node, named, false).await.map(drop),
            Step::Voters(nodes) => {
                self.raft.change_membership(ChangeMembers::ReplaceAllVoters(nodes), false).await.map(drop)
            }
            Step::Forget(nodes) => {
                self.raft.change_membership(ChangeMembers::RemoveNodes(nodes), false).await.map(drop)
            }
        };
        if let Err(error) = done {
            // Another node leads or another change is running. The next round tries again.
            tracing::debug!(%error, "a step of the membership was not taken");
        }
    }
}
