//! This node's part in the replicated list.

mod following;
pub(crate) mod history;
mod leaving;
pub(crate) mod opening;
pub(crate) mod status;

use std::collections::{BTreeSet, HashMap};
use std::io;
use std::sync::Arc;

use comity_core::list::{EntryId, ListState, PublicText};
use comity_core::members::genesis::Genesis;
use comity_core::members::roster::{Roster, member_of_node};
use comity_core::values::canonical::Hex32;
use comity_core::{KnownSync, MemberId};
use tokio::sync::{Semaphore, watch};
use tonic::transport::Channel;

use crate::config::{Timing, Tuning};
use crate::log_store::{AccessLogMark, LogStore, WitnessedHead};
use crate::reads::list_age::{LeaderContact, QuorumAge};
use crate::replication::server::PeerConsensus;
use crate::runtime::boxed::boxed;
use crate::snapshots::pull::Puller;
use crate::state::applied::{AppliedList, Position};
use crate::state::state_machine::Raft;
use crate::state::stored_states::StoredStates;
use crate::submission::forwarding::Forwarder;
use crate::submission::pool::Pool;
use crate::transport::peers::Peers;

/// This node's part in the replicated list. Cheap to clone.
///
/// A recipient's node takes no part in consensus. It has no log, because votes and holds are in the log. It only knows a roster, reaches
/// the nodes in it, and shows the list that came with the roster.
#[derive(Clone)]
pub struct Consensus {
    member: MemberId,
    pub(crate) applied: AppliedList,
    pub(crate) peers: Peers,
    pub(crate) part: Option<KnownSync<Inner>>,
}

pub(crate) struct Inner {
    pub(crate) member: MemberId,
    /// Whether this is a node of the genesis, which writes the first entry of the log.
    is_founder: bool,
    pub(crate) raft: Raft,
    pub(crate) log: LogStore,
    pub(crate) applied: AppliedList,
    pub(crate) peers: Peers,
    pub(crate) forwarder: Forwarder,
    /// One permit for each command that is being submitted.
    pub(crate) submissions: Semaphore,
    pub(crate) batch_submissions: Semaphore,
    pub(crate) pool: Pool,
    pub(crate) leader_contact: LeaderContact,
    pub(crate) quorum_age: QuorumAge,
    puller: Puller,
    service: PeerConsensus,
    pub(crate) timing: Timing,
    tuning: Tuning,
    pub(crate) states: StoredStates,
}

impl Consensus {
    /// Whether this is a recipient's node, which takes no part and holds no list of its own.
    pub fn observes(&self) -> bool {
        self.part.is_none()
    }

    /// How far the access log had been offered to the other members, according to `consensus.db` when it was opened. After the file was
    /// restored from a copy, this is less than the other members remember. The inner `None` means a new file, the outer one that this node
    /// takes no part.
    pub fn access_log_mark(&self) -> Option<Option<AccessLogMark>> {
        self.part.as_ref().map(|part| part.log.mark_before())
    }

    /// Remembers how far the access log is offered to the other members. INVARIANT: this is done before it is offered.
    ///
    /// # Errors
    /// It cannot be written.
    #[boxed]
    pub async fn mark_access_log(&self, mark: AccessLogMark) -> io::Result<()> {
        match &self.part {
            Some(part) => part.log.save_mark(mark).await,
            None => Ok(()),
        }
    }

    /// The last head of each member's access log that this node had cosigned when `consensus.db` was opened.
    pub fn witnessed_before(&self) -> &[WitnessedHead] {
        self.part.as_ref().map_or(&[], |part| part.log.witnessed_before())
    }

    /// Remembers a head of another member's access log. INVARIANT: this is done before the head is cosigned.
    ///
    /// # Errors
    /// It cannot be written.
    #[boxed]
    pub async fn remember_witnessed(&self, head: WitnessedHead) -> io::Result<()> {
        match &self.part {
            Some(part) => part.log.save_witnessed(head).await,
            None => Ok(()),
        }
    }

    /// The service that other nodes call on the peer port. `None` if this node takes no part.
    pub fn service(&self) -> Option<PeerConsensus> {
        self.part.as_ref().map(|part| part.service.clone())
    }

    /// How fast this node notices failures. `None` if it takes no part.
    pub fn timing(&self) -> Option<Timing> {
        self.part.as_ref().map(|part| part.timing)
    }

    /// The federation's genesis.
    pub fn genesis(&self) -> &Arc<Genesis> {
        self.applied.genesis()
    }

    /// The member whose node this is.
    pub fn member(&self) -> MemberId {
        self.member
    }

    /// Calls `look` with the list as this node has applied it. Nothing can be applied meanwhile, so `look` must be short and must not wait.
    pub fn read<R>(&self, look: impl FnOnce(&ListState) -> R) -> R {
        self.applied.read(look)
    }

    /// Calls `look` with the roster of the applied list, or with the one that this node started with if that is newer. Nothing can be
    /// applied meanwhile.
    pub fn roster<R>(&self, look: impl FnOnce(&Roster) -> R) -> R {
        self.applied.roster(look)
    }

    /// Members that have no vote any more, but whose nodes are needed until they are removed from Raft's membership. There are none, except
    /// when the number of voting members is halved.
    pub fn still_needed(&self) -> BTreeSet<MemberId> {
        self.applied.needed().into_iter().filter_map(|node| Some(member_of_node(node)?.0)).collect()
    }

    /// How far this node has applied the log. The receiver is notified of changes.
    pub fn subscribe(&self) -> watch::Receiver<Position> {
        self.applied.position()
    }

    /// Waits for annulments, and returns each entry once, with the texts that this node had and erases. For one caller.
    #[boxed]
    pub async fn take_annulled(&self) -> Vec<(EntryId, Vec<PublicText>)> {
        self.applied.annulled().take().await
    }

    /// The text with this digest. `None` if it was erased or never tabled.
    ///
    /// # Errors
    /// The log cannot be read.
    #[boxed]
    pub async fn public_text(&self, digest: Hex32) -> io::Result<Option<PublicText>> {
        match &self.part {
            Some(part) => part.log.public_text(digest).await,
            None => Ok(None),
        }
    }

    /// Like [`Self::public_text`], for many digests. Only existing texts are in the result.
    ///
    /// # Errors
    /// The log cannot be read.
    #[boxed]
    pub async fn public_texts(&self, digests: &[Hex32]) -> io::Result<HashMap<Hex32, PublicText>> {
        match &self.part {
            Some(part) => part.log.public_texts(digests).await,
            None => Ok(HashMap::new()),
        }
    }

    /// The envelope at a leaf of the command log. Only an attestation is read from an archive.
    ///
    /// # Errors
    /// The log cannot be read, or a segment is missing: see [`crate::MissingSegment::of`].
    #[boxed]
    pub async fn envelope(&self, leaf: u64) -> io::Result<Option<Vec<u8>>> {
        Ok(self.envelopes(leaf, 1).await?.pop())
    }

    /// The envelopes at the leaves from `first` on: at most `limit`, and at most some megabytes.
    ///
    /// # Errors
    /// The log cannot be read, or a segment is missing: see [`crate::MissingSegment::of`].
    #[boxed]
    pub async fn envelopes(&self, first: u64, limit: usize) -> io::Result<Vec<Vec<u8>>> {
        let Some(part) = &self.part else { return Ok(Vec::new()) };
        let found = part.log.commands(first, limit, crate::transport::wire::MESSAGE_MAX_BYTES).await?;
        Ok(found.into_iter().map(|submission| submission.envelope).collect())
    }

    /// Deletes only a text: from memory, from the file and from its write-ahead log. If a later command contains it again, it is deleted
    /// again when that command is applied.
    ///
    /// To be called only after this node has applied the command by which nobody needs the text any more. Nodes that are behind then
    /// receive the older command without it.
    ///
    /// # Errors
    /// The log cannot be written.
    #[boxed]
    pub async fn erase_text(&self, digest: Hex32) -> io::Result<()> {
        match &self.part {
            Some(part) => part.log.erase_text(digest).await,
            None => Ok(()),
        }
    }

    /// The channel to the node of another member or recipient, for the other services of its peer port. Consensus uses the same one.
    pub fn channel(&self, member: MemberId) -> Option<Channel> {
        self.peers.channel(member)
    }
}

impl std::fmt::Debug for Consensus {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Consensus").field("member", &self.member).finish_non_exhaustive()
    }
}
