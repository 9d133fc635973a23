//! Detects that the leader's node has stopped, before the election timeout would.
//!
//! No node votes for another leader soon after a heartbeat, and the time for that is some seconds, because members are far apart and
//! connections break. But if a node has stopped, its machine refuses connections at once. Then this node accepts another leader
//! immediately. Nodes that still hear the leader do not.
//!
//! This relies on three things in openraft. A transfer of leadership ends the leader's lease on the node that handles it, whoever
//! the target is. Only the target waits for the log and starts an election. And `elect(true)` begins with a pre-vote, which nodes with a
//! valid lease refuse.

use std::time::Duration;

use comity_core::WeakKnownSync;
use comity_proto::v1;
use openraft::async_runtime::WatchReceiver as _;

use crate::consensus::Inner;
use crate::runtime::random::jitter;
use crate::transport::wire::TransferRequest;
use crate::types::{NodeId, Vote};

/// How often the last heartbeat is checked.
const TICK: Duration = Duration::from_millis(100);
/// How many elections are requested after a leader is lost. After that Raft requests them itself, less often, because
/// too few nodes may be running.
const ELECTIONS_MAX: u32 = 8;
/// The longest pause before an election, in milliseconds, so that not all nodes ask for one at the same moment.
const PAUSE_MAX_MS: u64 = 200;
/// No node has this id. Leadership is passed to nobody.
const NOBODY: NodeId = 0;

/// Checks whether the leader's node has stopped, until this node stops.
pub(crate) async fn run(inner: WeakKnownSync<Inner>) {
    let mut last: Option<(Vote, u32)> = None;
    loop {
        tokio::time::sleep(TICK).await;
        let Some(inner) = inner.upgrade() else { return };
        if inner.stopped().is_some() {
            return;
        }
        let Some((leader, vote)) = inner.silent_leader() else { continue };
        let elections = last.filter(|(lost, _)| *lost == vote).map_or(0, |(_, elections)| elections);
        if elections < ELECTIONS_MAX && inner.has_ended(leader).await {
            last = Some((vote, elections + 1));
            inner.give_up_leader(leader, vote).await;
        }
    }
}

impl Inner {
    /// The leader, if it is another node and its next heartbeat is late.
    fn silent_leader(&self) -> Option<(NodeId, Vote)> {
        let metrics = self.raft.server_metrics();
        let now = metrics.borrow_watched();
        let leader = now.current_leader.filter(|leader| *leader != self.peers.own().node)?;
        let is_silent = self.leader_contact.ms_ago().is_some_and(|ago| ago > self.timing.heartbeat_ms * 3 / 2);
        is_silent.then_some((leader, now.vote))
    }

    /// Calls the leader to see whether its machine refuses the connection.
    async fn has_ended(&self, leader: NodeId) -> bool {
        let timeout = Duration::from_millis(self.timing.heartbeat_ms * 2);
        let message = v1::AnnounceRequest { sender: Some(self.peers.own().into()), commands: Vec::new() };
        let answer = self
            .peers
            .call(leader, timeout, message, |mut client, request| async move { client.announce(request).await });
        answer.await.is_err() && self.peers.has_ended(leader)
    }

    /// Accepts votes for another leader from now on, and asks for an election. Other nodes vote for this one only if
    /// they have also found that the leader has stopped.
    async fn give_up_leader(&self, leader: NodeId, vote: Vote) {
        tracing::info!(leader, "the leader's node has ended: another is elected");
        // openraft treats this as a message of the leader that another one may be elected. If the vote has changed by now, it has no
        // effect.
        let given_up = self.raft.handle_transfer_leader(TransferRequest::new(vote, NOBODY, None)).await;
        tokio::time::sleep(Duration::from_millis(jitter(PAUSE_MAX_MS))).await;
        // Another node may have been elected meanwhile.
        let is_lost = self.raft.server_metrics().borrow_watched().vote == vote;
        if is_lost && let Err(fatal) = given_up.and(self.raft.trigger().elect(true).await) {
            tracing::debug!(%fatal, "no election");
        }
    }
}
