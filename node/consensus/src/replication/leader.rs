//! Which node leads, as far as this node knows.

use openraft::async_runtime::WatchReceiver as _;

use crate::consensus::Inner;
use crate::types::NodeId;

impl Inner {
    /// The leader, if this node knows one.
    pub(crate) fn leader(&self) -> Option<NodeId> {
        self.raft.server_metrics().borrow_watched().current_leader
    }

    /// Waits until another node than `before` leads.
    pub(crate) async fn another_leads(&self, before: Option<NodeId>) {
        let mut metrics = self.raft.server_metrics();
        loop {
            let leader = metrics.borrow_and_update().current_leader;
            if leader.is_some() && leader != before {
                return;
            }
            if metrics.changed().await.is_err() {
                std::future::pending::<()>().await;
            }
        }
    }
}
