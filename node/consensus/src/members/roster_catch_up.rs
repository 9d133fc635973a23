//! Finds out who votes now, for a node that was away for long. Such a node rejects new members' nodes, because its roster does not have
//! them, and so it may know no leader. It asks the nodes that it knows for newer commands, and replays them.
//!
//! INVARIANT: the result only says which nodes to accept and to reach. The list itself comes only from the log. Only signed commands are
//! used.

use std::sync::Arc;
use std::time::Duration;

use comity_core::WeakKnownSync;
use comity_core::list::ListState;
use comity_proto::v1;
use openraft::async_runtime::WatchReceiver as _;

use crate::consensus::Inner;
use crate::snapshots::pull::PullError;
use crate::state::verify;
use crate::transport::wire::{self, InvalidMessage, PAGE_TIMEOUT};
use crate::types::{Keys, NodeId};

/// How long a node may take to begin its answer.
const CALL_TIMEOUT: Duration = Duration::from_secs(5);
/// How many leaves are requested at one time. The rest is requested the next time.
const CALL_MAX_LEAVES: u64 = 65_536;

/// Searches for newer commands whenever no leader was heard for `quiet`, until this node stops.
pub(crate) async fn run(inner: WeakKnownSync<Inner>, quiet: Duration) {
    loop {
        tokio::time::sleep(quiet).await;
        let Some(inner) = inner.upgrade() else { return };
        if inner.stopped().is_some() {
            return;
        }
        inner.applied.forget_what_is_behind();
        let leads = inner.raft.server_metrics().borrow_watched().current_leader == Some(inner.peers.own().node);
        let quiet_ms = u64::try_from(quiet.as_millis()).unwrap_or(u64::MAX);
        let is_led = leads || inner.leader_contact.ms_ago().is_some_and(|ago| ago < quiet_ms);
        if !is_led {
            inner.ask_all_for_newer().await;
        }
        // Either a leader says what is committed, or the others were asked.
        inner.applied.roster_checks().note_start_checked();
    }
}

impl Inner {
    /// Asks the other nodes in turn, until one has newer commands.
    async fn ask_all_for_newer(&self) {
        for node in self.peers.others() {
            let mut read = self.read_ahead(node).await;
            // The commands found earlier came from a node with another log. Start again from the applied list.
            if let Err(PullError::OtherHistory { own, .. }) = &read
                && self.applied.forget_ahead(*own)
            {
                read = self.read_ahead(node).await;
            }
            match read {
                Ok(None) => {}
                Ok(Some(list)) => {
                    let (commands, version) = (list.commands().size(), list.roster().version());
                    tracing::info!(node, commands, version, "no leader is heard: what was missed says who decides now");
                    self.applied.ahead(Arc::new(list));
                    break;
                }
                Err(problem) => tracing::debug!(node, %problem, "what was missed could not be read"),
            }
        }
    }

    /// The list after the newer commands of a peer. `None` if it has none.
    async fn read_ahead(&self, node: NodeId) -> Result<Option<ListState>, PullError> {
        let (first_leaf, own) = self.applied.furthest(|list| (list.commands().size(), list.commands().root()));
        let message =
            v1::ReadCommandsRequest { sender: Some(self.peers.own().into()), first_leaf, max: CALL_MAX_LEAVES };
        let mut pages = self
            .peers
            .call(node, CALL_TIMEOUT, message, |mut client, request| async move { client.read_commands(request).await })
            .await?;
        let mut list = None;
        loop {
            let commands = list.as_ref().map_or(first_leaf, |list: &ListState| list.commands().size());
            let broken = |problem: &str| PullError::Broken { commands, problem: problem.to_owned() };
            let message = match tokio::time::timeout(PAGE_TIMEOUT, pages.message()).await {
                Ok(Ok(Some(message))) => message,
                Ok(Ok(None)) => return Ok(list),
                // The commands received so far are valid by themselves.
                Ok(Err(_)) | Err(_) if list.is_some() => return Ok(list),
                Ok(Err(status)) => return Err(broken(status.message())),
                Err(_) => return Err(broken("the next page did not come in time")),
            };
            let page = wire::page(message)?;
            if page.first != commands {
                return Err(PullError::OtherLeaf { expected: commands, found: page.first });
            }
            if list.is_none() {
                let theirs = page.root_before.ok_or(InvalidMessage::Missing("root_before"))?;
                if theirs != own {
                    return Err(PullError::OtherHistory { commands, own: commands, ours: own, theirs });
                }
            }
            if page.commands.is_empty() {
                continue;
            }
            // The list is only cloned if there are commands for it.
            let mut replayed = match list.take() {
                Some(list) => list,
                None => self.applied.furthest(Clone::clone),
            };
            verify::all(&Keys::of(&replayed), page.commands.iter()).await;
            for command in &page.commands {
                let (leaf, keys) = (replayed.commands().size(), Keys::of(&replayed));
                let checked = command.check(&keys).map_err(Clone::clone);
                let accepted = checked.and_then(|checked| replayed.apply_checked(checked));
                let accepted = accepted.map_err(|refusal| PullError::NotAccepted { leaf, refusal })?;
                if accepted.repeated {
                    return Err(PullError::Repeated { leaf, earlier: accepted.leaf });
                }
            }
            // The state itself remembers the id of each command that could take effect again, and that suffices for a roster.
            replayed.drop_ids_below(replayed.commands().size());
            list = Some(replayed);
        }
    }
}
