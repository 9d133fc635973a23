//! Handing leadership over, and stopping.

use std::time::Duration;

use comity_core::MemberId;
use openraft::async_runtime::WatchReceiver as _;

use super::{Consensus, Inner};
use crate::runtime::boxed::boxed;
use crate::types::NodeId;

impl Consensus {
    /// Hands leadership over if this node leads, and stops. Takes at most some seconds. Returns the new leader.
    #[boxed]
    pub async fn shutdown(&self) -> Option<MemberId> {
        let successor = self.stop().await;
        self.close().await;
        successor
    }

    /// Like [`Self::shutdown`], but leaves `consensus.db` open until [`Self::close`], because heads of the access log
    /// that are offered meanwhile must be stored in it.
    #[boxed]
    pub async fn stop(&self) -> Option<MemberId> {
        let part = self.part.as_ref()?;
        part.puller.stop();
        let successor = part.hand_over().await;
        // It has stopped in both cases.
        if let Err(error) = part.raft.try_shutdown().await {
            tracing::warn!(%error, "raft did not stop cleanly");
        }
        successor
    }

    /// Closes `consensus.db`.
    #[boxed]
    pub async fn close(&self) {
        if let Some(part) = &self.part {
            part.log.close().await;
        }
    }
}

impl Inner {
    pub(super) fn election_max(&self) -> Duration {
        Duration::from_millis(self.timing.election_max_ms)
    }

    async fn hand_over(&self) -> Option<MemberId> {
        let successor = self.successor()?;
        // Otherwise this node would stand for election again if the transfer expires, just before it stops.
        self.raft.runtime_config().elect(false);
        self.raft.trigger().transfer_leader(successor).await.ok()?;
        // This node stops even if that failed. The others then hold an election.
        let changed = self.raft.wait(Some(self.election_max()));
        changed.metrics(|m| m.current_leader == Some(successor), "handed over").await.ok()?;
        self.applied.member_of(successor)
    }

    /// If this node leads: the node of a voting member whose log is the longest. Of several, the one that answered last, because in an
    /// idle federation a node that is down has the whole log, too.
    pub(crate) fn successor(&self) -> Option<NodeId> {
        let metrics = self.raft.metrics();
        let now = metrics.borrow_watched();
        if now.current_leader != Some(now.id) {
            return None;
        }
        let deciding = now.membership_config.membership().get_joint_config().last()?;
        let others = now.replication.iter().flatten().filter(|(node, _)| {
            **node != now.id && deciding.contains(node) && self.applied.member_of(**node).is_some()
        });
        let answered = |node: &NodeId| *now.heartbeat.as_ref()?.get(node)?;
        others
            .max_by_key(|(node, matched)| (matched.as_ref().map(|id| id.index), answered(node)))
            .map(|(node, _)| *node)
    }

    /// Why this node has stopped taking part, if it has.
    pub(crate) fn stopped(&self) -> Option<String> {
        let fatal = self.raft.metrics().borrow_watched().running_state.clone().err();
        // Raft hears of a failed write only with its own next one.
        self.log.failure().or(fatal.map(|fatal| fatal.to_string()))
    }
}
