//! Sends the commands of the pool to the other nodes, and submits them again, until they are decided.

use std::collections::BTreeSet;
use std::time::Duration;

use comity_core::WeakKnownSync;
use comity_core::list::CommandId;
use comity_proto::v1;
use futures::StreamExt as _;
use openraft::async_runtime::WatchReceiver as _;
use tokio::time::Instant;

use crate::consensus::{Consensus, Inner};
use crate::submission::forwarding::Priority;
use crate::submission::pool::{PendingCommand, RESUBMIT_MAX_COMMANDS};
use crate::transport::wire::{self, ANNOUNCE_MAX_COMMANDS, BATCH_MAX_BYTES};
use crate::types::Command;

/// How often the pool is checked.
const TICK: Duration = Duration::from_millis(50);
const ANNOUNCE_TIMEOUT: Duration = Duration::from_secs(3);
/// How often the leader asks the other nodes for undecided commands. They may be unable to reach it although it can reach them.
const ASK_EVERY: Duration = Duration::from_secs(5);

impl Consensus {
    /// The undecided commands that this node knows.
    pub fn pending_commands(&self) -> Vec<PendingCommand> {
        self.part.as_ref().map(|part| part.pool.pending()).unwrap_or_default()
    }

    /// Stops sending these commands of this member. They can still commit if another node or the log has them.
    pub fn stop_sending(&self, ids: &BTreeSet<CommandId>) {
        if let Some(part) = &self.part {
            part.pool.drop_own(ids);
        }
    }
}

/// Sends and submits the commands that are due, until this node stops.
pub(crate) async fn run(consensus: WeakKnownSync<Inner>) {
    let mut asked = Instant::now();
    loop {
        tokio::time::sleep(TICK).await;
        let Some(inner) = consensus.upgrade() else { return };
        if inner.stopped().is_some() {
            return;
        }
        if asked.elapsed() >= ASK_EVERY {
            asked = Instant::now();
            if inner.raft.server_metrics().borrow_watched().current_leader == Some(inner.peers.own().node) {
                let inner = inner.clone();
                tokio::spawn(async move { inner.ask_for_overdue().await });
            }
        }
        if inner.pool.is_empty() {
            continue;
        }
        inner.pool.sweep(&inner.applied);
        let now = Instant::now();
        tokio::join!(inner.announce(inner.pool.announce_due(now)), inner.resubmit(now));
    }
}

impl Inner {
    /// Sends commands to every other voting node. A node that cannot be reached gets them from the leader, if at all.
    async fn announce(&self, commands: Vec<Command>) {
        let own = self.peers.own();
        let mut rest = commands.as_slice();
        while !rest.is_empty() {
            let (mut count, mut bytes) = (0, 0);
            while let Some(command) = rest.get(count).filter(|_| count < ANNOUNCE_MAX_COMMANDS) {
                bytes += command.size_bytes();
                if count > 0 && bytes > BATCH_MAX_BYTES {
                    break;
                }
                count += 1;
            }
            let (now, later) = rest.split_at(count);
            rest = later;
            let message = v1::AnnounceRequest {
                sender: Some(own.into()),
                commands: now.iter().map(wire::from_command).collect(),
            };
            let others = self.peers.others();
            let calls = others.into_iter().map(|node| {
                let call = self.peers.call(node, ANNOUNCE_TIMEOUT, message.clone(), |mut client, request| async move {
                    client.announce(request).await
                });
                async move {
                    if let Err(error) = call.await {
                        tracing::debug!(node, %error, "commands could not be made known");
                    }
                }
            });
            futures::future::join_all(calls).await;
        }
    }

    /// Asks every other voting node for undecided commands, and adds them to the pool.
    async fn ask_for_overdue(&self) {
        let message = v1::AnnounceRequest { sender: Some(self.peers.own().into()), commands: Vec::new() };
        let asked = self.peers.others().into_iter().map(|node| {
            let call = self.peers.call(node, ANNOUNCE_TIMEOUT, message.clone(), |mut client, request| async move {
                client.announce(request).await
            });
            async move {
                let Ok(answer) = call.await else { return };
                if !answer.commands.is_empty()
                    && let Some(from) = self.peers.member_of(node)
                    && let Err(error) = self.pool.take_announced(answer.commands, from, &self.applied).await
                {
                    tracing::debug!(node, %error, "what a node says is not decided cannot be taken");
                }
            }
        });
        futures::future::join_all(asked).await;
    }

    /// Submits the commands that are due again. Their results are seen when they are applied.
    async fn resubmit(&self, now: Instant) {
        if self.raft.server_metrics().borrow_watched().current_leader.is_none() {
            return;
        }
        let due = futures::stream::iter(self.pool.resubmit_due(now));
        due.for_each_concurrent(RESUBMIT_MAX_COMMANDS, |command| async move {
            if let Err(error) = self.attempt(&command, Priority::Single).await {
                tracing::debug!(%error, "a command could not be handed in again");
            }
        })
        .await;
    }
}
