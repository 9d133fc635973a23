//! Sends the messages of openraft to other nodes.
//!
//! Answers are checked before openraft gets them, because openraft trusts them, and some answers would stop this node.
//! Every call has a time limit here: openraft ends none, and sends a node no heartbeat until the last one has ended.

use std::future::Future;
use std::time::Duration;

use comity_core::values::fault::{self, Fault};
use futures::Stream;
use openraft::base::{BoxFuture, BoxStream};
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Timeout, Unreachable};
use openraft::network::{Backoff, NetBackoff, NetSnapshot, NetStreamAppend, NetTransferLeader, NetVote, RPCOption};
use openraft::raft::{AppendResult, SnapshotResponse};
use openraft::{BasicNode, OptionalSend, RPCTypes, RaftNetworkFactory};
use tonic::metadata::MetadataValue;

use crate::log_store::LogStore;
use crate::reads::list_age::QuorumAge;
use crate::replication::pipeline::{self, Follower};
use crate::runtime::random::jitter;
use crate::snapshots::snapshot::{Snapshot, SnapshotData};
use crate::transport::bandwidth::SendWindow;
use crate::transport::peers::{CallError, Peers};
use crate::transport::wire::{
    self, AppendRequest, AppendResponse, InvalidMessage, SnapshotAnswer, SnapshotOffer, TransferRequest,
    TransferResponse, VoteRequest, VoteResponse,
};
use crate::types::{NodeId, TypeConfig, Vote};
use crate::validation::peer_answer::{self, ImplausibleAnswer, SentEntries};

/// How long a message with entries may take. The time for a heartbeat would be too short for a large batch and a busy disk, and the batch
/// would be sent again.
const APPEND_TIMEOUT: Duration = Duration::from_secs(3);
/// How long the receiver of a snapshot may take to answer. Installing a large one takes a while.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(20);
/// The pause before it is asked again.
const SNAPSHOT_PAUSE: Duration = Duration::from_millis(200);
const BACKOFF_MAX_MS: u64 = 1_000;

type RpcError = RPCError<TypeConfig>;

/// Makes a [`PeerNetwork`] for each other node.
#[derive(Clone)]
pub(crate) struct PeerNetworks {
    pub(crate) peers: Peers,
    pub(crate) log: LogStore,
    pub(crate) quorum_age: QuorumAge,
}

impl RaftNetworkFactory<TypeConfig> for PeerNetworks {
    type Network = PeerNetwork;

    async fn new_client(&mut self, target: NodeId, _node: &BasicNode) -> PeerNetwork {
        let Self { peers, log, quorum_age } = self.clone();
        PeerNetwork { peers, log, quorum_age, target, window: SendWindow::default() }
    }
}

/// Sends messages to one other node.
#[derive(Clone)]
pub(crate) struct PeerNetwork {
    peers: Peers,
    log: LogStore,
    quorum_age: QuorumAge,
    target: NodeId,
    /// It outlives each stream of entries, so that the next one does not begin slowly.
    window: SendWindow,
}

impl PeerNetwork {
    fn rpc_error(&self, action: RPCTypes, error: CallError) -> RpcError {
        match error {
            CallError::TimedOut { timeout_ms, .. } => RPCError::Timeout(Timeout {
                action,
                id: self.peers.own().node,
                target: self.target,
                timeout: Duration::from_millis(u64::try_from(timeout_ms).unwrap_or(u64::MAX)),
            }),
            error => RPCError::Unreachable(Unreachable::new(&error)),
        }
    }

    fn nonsense(&self, problem: InvalidMessage) -> RpcError {
        RPCError::Unreachable(Unreachable::new(&CallError::Nonsense { node: self.target, problem }))
    }

    fn implausible(&self, error: ImplausibleAnswer) -> RpcError {
        tracing::warn!(node = self.target, %error, "a peer's answer was not believed");
        RPCError::Unreachable(Unreachable::new(&error))
    }

    /// Offers a snapshot until the receiver has installed it. The receiver fetches the missing commands meanwhile.
    async fn offer(&self, offer: &SnapshotOffer) -> Result<SnapshotResponse<TypeConfig>, RpcError> {
        loop {
            let message = wire::from_snapshot_offer(self.peers.own(), offer);
            let answer = self
                .peers
                .call(self.target, SNAPSHOT_TIMEOUT, message, |mut client, request| async move {
                    client.install_snapshot(request).await
                })
                .await
                .map_err(|error| self.rpc_error(RPCTypes::InstallSnapshot, error))?;
            match wire::snapshot_answer(answer).map_err(|problem| self.nonsense(problem))? {
                SnapshotAnswer::Pulling(commands) => {
                    tracing::info!(node = self.target, commands, "a peer is pulling the snapshot");
                    tokio::time::sleep(SNAPSHOT_PAUSE).await;
                }
                SnapshotAnswer::Vote(vote) => {
                    peer_answer::vote_answer(&offer.vote, &vote).map_err(|error| self.implausible(error))?;
                    if vote <= offer.vote {
                        let asked = SentEntries::snapshot(offer.vote, &offer.last);
                        let confirmed = self.peers.check_answer(self.target, &asked, &AppendResponse::Success);
                        confirmed.map_err(|error| self.implausible(error))?;
                    }
                    return Ok(SnapshotResponse::new(vote));
                }
            }
        }
    }

    async fn ask_for_vote(&self, rpc: VoteRequest, option: RPCOption, pre: bool) -> Result<VoteResponse, RpcError> {
        let message = wire::from_vote_request(self.peers.own(), &rpc);
        let answer = self
            .peers
            .call(self.target, option.hard_ttl(), message, |mut client, request| async move {
                if pre { client.pre_vote(request).await } else { client.vote(request).await }
            })
            .await
            .map_err(|error| self.rpc_error(RPCTypes::Vote, error))?;
        let answer = wire::vote_response(answer).map_err(|problem| self.nonsense(problem))?;
        peer_answer::vote_answer(&rpc.vote, &answer.vote).map_err(|error| self.implausible(error))?;
        Ok(answer)
    }
}

impl Follower for PeerNetwork {
    async fn append(
        &self,
        mut rpc: AppendRequest,
        option: RPCOption,
        follows: bool,
    ) -> Result<AppendResponse, RpcError> {
        // After a restart, openraft sends no committed position until an entry of the new term is committed. This node knows it from its
        // log. Without it, followers would not accept commands whose text was erased.
        rpc.leader_commit = rpc.leader_commit.max(self.log.committed());
        let timeout = if rpc.entries.is_empty() && !follows { option.hard_ttl() } else { APPEND_TIMEOUT };
        let mut message = wire::from_append_request(self.peers.own(), &rpc);
        message.quorum_age_ms = self.quorum_age.ms();
        let answer = self
            .peers
            .call(self.target, timeout, message, move |mut client, mut request| async move {
                request.metadata_mut().insert(wire::TAKES_BATCHES, MetadataValue::from_static("1"));
                if follows {
                    request.metadata_mut().insert(wire::FOLLOWS, MetadataValue::from_static("1"));
                }
                client.append_entries(request).await
            })
            .await;
        if answer.is_err() && fault::is(Fault::CommitWithoutQuorum) {
            return Ok(AppendResponse::Success);
        }
        let answer = answer.map_err(|error| self.rpc_error(RPCTypes::AppendEntries, error))?;
        wire::append_response(answer).map_err(|problem| self.nonsense(problem))
    }

    fn check_answer(&self, asked: &SentEntries, answer: &AppendResponse) -> Result<(), RpcError> {
        self.peers.check_answer(self.target, asked, answer).map_err(|error| self.implausible(error))
    }
}

impl NetStreamAppend<TypeConfig> for PeerNetwork {
    fn stream_append<'s, S>(
        &'s mut self,
        input: S,
        option: RPCOption,
    ) -> BoxFuture<'s, Result<BoxStream<'s, Result<AppendResult<TypeConfig>, RpcError>>, RpcError>>
    where
        S: Stream<Item = AppendRequest> + OptionalSend + Unpin + 'static,
    {
        let follower = self.clone();
        let answers: BoxStream<'s, _> = Box::pin(pipeline::answers(follower, &mut self.window, input, option));
        Box::pin(std::future::ready(Ok(answers)))
    }
}

impl NetVote<TypeConfig> for PeerNetwork {
    async fn vote(&mut self, rpc: VoteRequest, option: RPCOption) -> Result<VoteResponse, RpcError> {
        self.ask_for_vote(rpc, option, false).await
    }

    async fn pre_vote(&mut self, rpc: VoteRequest, option: RPCOption) -> Result<VoteResponse, RpcError> {
        self.ask_for_vote(rpc, option, true).await
    }
}

impl NetSnapshot<TypeConfig> for PeerNetwork {
    type SnapshotData = SnapshotData;

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: Snapshot,
        cancel: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        _option: RPCOption,
    ) -> Result<SnapshotResponse<TypeConfig>, StreamingError<TypeConfig>> {
        let Some(last) = snapshot.meta.last_log_id else {
            return Err(StreamingError::Unreachable(Unreachable::from_string("an empty snapshot is not sent")));
        };
        let offer = SnapshotOffer { vote, last, membership: snapshot.meta.last_membership, data: snapshot.snapshot };
        tokio::select! {
            closed = cancel => Err(closed.into()),
            answer = self.offer(&offer) => answer.map_err(StreamingError::from),
        }
    }
}

impl NetTransferLeader<TypeConfig> for PeerNetwork {
    async fn transfer_leader(&mut self, req: TransferRequest, option: RPCOption) -> Result<TransferResponse, RpcError> {
        let message = wire::from_transfer_request(self.peers.own(), &req);
        let answer = self
            .peers
            .call(
                self.target,
                option.hard_ttl().max(Duration::from_secs(1)),
                message,
                |mut client, request| async move { client.transfer_leader(request).await },
            )
            .await
            .map_err(|error| self.rpc_error(RPCTypes::TransferLeader, error))?;
        wire::transfer_response(&req, answer).map_err(|problem| self.nonsense(problem))
    }
}

impl NetBackoff<TypeConfig> for PeerNetwork {
    fn backoff(&self) -> Option<Backoff> {
        let doubling = std::iter::successors(Some(50u64), |ms| Some((ms * 2).min(BACKOFF_MAX_MS)));
        Some(Backoff::new(doubling.map(|ms| Duration::from_millis(jitter(ms)))))
    }
}
