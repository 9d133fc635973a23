//! The `ConsensusService` of the peer port. It checks the messages of other nodes before openraft gets them.

use std::sync::Arc;
use std::time::Duration;

use comity_core::KnownSync;
use comity_core::list::ListState;
use comity_identity::Peer;
use comity_proto::v1;
use comity_proto::v1::consensus_service_server::{ConsensusService, ConsensusServiceServer};
use openraft::EntryPayload;
use openraft::async_runtime::WatchReceiver as _;
use tokio::sync::{Mutex, MutexGuard, RwLock, Semaphore};
use tokio::time::Instant;
use tonic::metadata::MetadataValue;
use tonic::{Request, Response, Status};

use crate::reads::list_age::LeaderContact;
use crate::reads::read_index::{self, ReadIndex};
use crate::snapshots::pages::{self, Pages};
use crate::snapshots::pull::{Puller, SnapshotProgress};
use crate::snapshots::snapshot::Snapshot;
use crate::state::applied::AppliedList;
use crate::state::state_machine::Raft;
use crate::state::verify;
use crate::submission::pool::Pool;
use crate::submission::proposer::{self, Proposer};
use crate::transport::sender::KnownSender;
use crate::transport::wire::{
    self, AppendRequest, AppendResponse, BATCH_MAX_BYTES, MESSAGE_MAX_BYTES, SnapshotAnswer, SnapshotOffer,
};
use crate::types::{Keys, Membership, TypeConfig, Vote};
use crate::validation::guard::{Guard, commands_of};
use crate::validation::rejection::PeerRejection;

/// The service for the peer port. The sender is the [`Peer`] in the extensions of the request.
#[derive(Clone)]
pub struct PeerConsensus(KnownSync<Inner>);

pub(crate) struct Inner {
    pub(crate) raft: Raft,
    pub(crate) guard: Guard,
    pub(crate) proposer: Proposer,
    pub(crate) applied: AppliedList,
    pub(crate) pool: Pool,
    pub(crate) puller: Puller,
    pub(crate) leader_contact: LeaderContact,
    pub(crate) pages: Arc<Semaphore>,
    /// Held while a message with entries is processed.
    pub(crate) taking_entries: Mutex<()>,
    /// Held for reading while entries are added, and for writing while a snapshot is installed, so that the log does not change after the
    /// snapshot was checked.
    pub(crate) placing: RwLock<()>,
    /// Held while a snapshot is fetched and installed.
    pub(crate) taking: Mutex<()>,
}

impl PeerConsensus {
    pub(crate) fn new(inner: Inner) -> Self {
        Self(KnownSync::new(inner))
    }

    /// The tonic service with its message limits.
    pub fn into_server(self) -> ConsensusServiceServer<Self> {
        ConsensusServiceServer::new(self)
            .max_decoding_message_size(MESSAGE_MAX_BYTES)
            .max_encoding_message_size(MESSAGE_MAX_BYTES)
    }

    fn own_vote(&self) -> Vote {
        self.0.raft.server_metrics().borrow_watched().vote
    }

    fn term(&self) -> u64 {
        self.own_vote().leader_id.term
    }
}

fn stopped_rejection(error: impl std::fmt::Display) -> PeerRejection {
    PeerRejection::Stopped(error.to_string())
}

fn append_response(answer: &AppendResponse) -> Response<v1::AppendEntriesResponse> {
    let mut response = Response::new(wire::from_append_response(answer));
    response.metadata_mut().insert(wire::IN_ORDER, MetadataValue::from_static("1"));
    response
}

#[tonic::async_trait]
impl ConsensusService for PeerConsensus {
    async fn append_entries(
        &self,
        request: Request<v1::AppendEntriesRequest>,
    ) -> Result<Response<v1::AppendEntriesResponse>, Status> {
        let Inner { raft, guard, pool, leader_contact, placing, .. } = &*self.0;
        let sender = wire::sender(request.get_ref().sender.as_ref()).map_err(PeerRejection::from)?;
        let from = guard.raft_sender(request.extensions().get::<Peer>(), sender)?;
        let quorum_age_ms = request.get_ref().quorum_age_ms;
        let follows = request.metadata().contains_key(wire::FOLLOWS);
        let message = wire::append_request(request.into_inner()).map_err(PeerRejection::from)?;
        let committed = message.leader_commit.as_ref().map_or(0, |id| id.index + 1);
        pool.reuse_checks(&message);
        let Some(_turn) = self.0.turn(&message, follows).await? else {
            return Ok(append_response(&AppendResponse::Conflict));
        };
        let _placing = placing.read().await;
        let mut answer = AppendResponse::Success;
        for mut part in before_memberships(message) {
            guard.append(from, &mut part, self.term()).await?;
            answer = match self.0.membership(from, &part).await? {
                Some(refused) => refused,
                None => raft.append_entries(self.0.without_known(part).await?).await.map_err(stopped_rejection)?.into(),
            };
            if !matches!(answer, AppendResponse::Success) {
                break;
            }
        }
        if matches!(answer, AppendResponse::Success | AppendResponse::Conflict) {
            // If entries are missing here, the list is not known to be current.
            let age = quorum_age_ms.filter(|_| matches!(answer, AppendResponse::Success));
            leader_contact.leader(age, committed, self.0.applied.position().borrow().applied);
        }
        Ok(append_response(&answer))
    }

    async fn vote(&self, request: Request<v1::VoteRequest>) -> Result<Response<v1::VoteResponse>, Status> {
        let Inner { raft, guard, .. } = &*self.0;
        let sender = wire::sender(request.get_ref().sender.as_ref()).map_err(PeerRejection::from)?;
        let from = guard.raft_sender(request.extensions().get::<Peer>(), sender)?;
        let message = wire::vote_request(request.into_inner(), self.own_vote()).map_err(PeerRejection::from)?;
        guard.vote_request(from, &message, self.term())?;
        #[cfg(feature = "simulation")]
        let asked = message.vote;
        let answer = raft.vote(message).await.map_err(stopped_rejection)?;
        #[cfg(feature = "simulation")]
        if answer.vote_granted {
            crate::votes_given::note(guard.own.node, &asked);
        }
        Ok(Response::new(wire::from_vote_response(&answer)))
    }

    async fn pre_vote(&self, request: Request<v1::VoteRequest>) -> Result<Response<v1::VoteResponse>, Status> {
        let Inner { raft, guard, .. } = &*self.0;
        let sender = wire::sender(request.get_ref().sender.as_ref()).map_err(PeerRejection::from)?;
        let from = guard.raft_sender(request.extensions().get::<Peer>(), sender)?;
        let message = wire::vote_request(request.into_inner(), self.own_vote()).map_err(PeerRejection::from)?;
        guard.vote_request(from, &message, self.term())?;
        let answer = raft.pre_vote(message).await.map_err(stopped_rejection)?;
        Ok(Response::new(wire::from_vote_response(&answer)))
    }

    async fn transfer_leader(
        &self,
        request: Request<v1::TransferLeaderRequest>,
    ) -> Result<Response<v1::TransferLeaderResponse>, Status> {
        let Inner { raft, guard, .. } = &*self.0;
        let sender = wire::sender(request.get_ref().sender.as_ref()).map_err(PeerRejection::from)?;
        let from = guard.raft_sender(request.extensions().get::<Peer>(), sender)?;
        let message = wire::transfer_request(request.into_inner()).map_err(PeerRejection::from)?;
        guard.transfer(from, &message, self.term())?;
        let answer = raft.handle_transfer_leader(message).await.map_err(stopped_rejection)?;
        Ok(Response::new(wire::from_transfer_response(&answer)))
    }

    async fn submit(&self, request: Request<v1::SubmitRequest>) -> Result<Response<v1::SubmitResponse>, Status> {
        let Inner { guard, proposer, .. } = &*self.0;
        let sender = wire::sender(request.get_ref().sender.as_ref()).map_err(PeerRejection::from)?;
        let from = guard.sender(request.extensions().get::<Peer>(), sender)?;
        let began = Instant::now();
        let v1::SubmitRequest { command, commands, .. } = request.into_inner();
        // A node of 0.8.0 sends a lone command in a field of its own, and expects its result in the same way.
        let is_single = commands.is_empty();
        let commands = wire::submitted_commands(if is_single { Vec::from_iter(command) } else { commands });
        let mut results = proposer.propose(from.member, commands.map_err(PeerRejection::from)?).await?;
        if is_single {
            let proposed = results.pop().ok_or(PeerRejection::from(wire::InvalidMessage::Missing("command")))??;
            return Ok(Response::new(proposer::answer(Ok(proposed))));
        }
        let results = results.into_iter().map(proposer::answer).collect();
        let wait_ms = u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
        Ok(Response::new(v1::SubmitResponse { results, wait_ms, ..Default::default() }))
    }

    async fn install_snapshot(
        &self,
        request: Request<v1::InstallSnapshotRequest>,
    ) -> Result<Response<v1::InstallSnapshotResponse>, Status> {
        let sender = wire::sender(request.get_ref().sender.as_ref()).map_err(PeerRejection::from)?;
        let from = self.0.guard.raft_sender(request.extensions().get::<Peer>(), sender)?;
        let offer = wire::snapshot_offer(request.into_inner()).map_err(PeerRejection::from)?;
        // In a task of its own, so that it continues if the caller does not wait.
        let inner = self.0.clone();
        let taking = tokio::spawn(async move { inner.take_snapshot(from, offer).await });
        let answer = taking.await.map_err(stopped_rejection)??;
        Ok(Response::new(wire::from_snapshot_answer(&answer)))
    }

    type ReadCommandsStream = Pages;

    async fn read_commands(&self, request: Request<v1::ReadCommandsRequest>) -> Result<Response<Pages>, Status> {
        let Inner { guard, applied, pages, .. } = &*self.0;
        let sender = wire::sender(request.get_ref().sender.as_ref()).map_err(PeerRejection::from)?;
        guard.raft_sender(request.extensions().get::<Peer>(), sender)?;
        let asked = request.into_inner();
        let permit =
            Arc::clone(pages).try_acquire_owned().map_err(|_| PeerRejection::Busy { limit: pages::MAX_STREAMS })?;
        Ok(Response::new(pages::of(guard.log.clone(), applied, asked.first_leaf, asked.max, permit)?))
    }

    async fn read_index(
        &self,
        request: Request<v1::ReadIndexRequest>,
    ) -> Result<Response<v1::ReadIndexResponse>, Status> {
        use v1::read_index_response::Result as Answer;
        let Inner { raft, guard, .. } = &*self.0;
        let sender = wire::sender(request.get_ref().sender.as_ref()).map_err(PeerRejection::from)?;
        guard.sender(request.extensions().get::<Peer>(), sender)?;
        let answer = match read_index::index(raft).await? {
            ReadIndex::At(log_index) => Answer::LogIndex(log_index),
            ReadIndex::NotLeader(leader) => {
                Answer::NotLeader(v1::SubmitNotLeader { leader_node_id: leader.unwrap_or_default() })
            }
        };
        Ok(Response::new(v1::ReadIndexResponse { result: Some(answer) }))
    }

    async fn announce(&self, request: Request<v1::AnnounceRequest>) -> Result<Response<v1::AnnounceResponse>, Status> {
        let sender = wire::sender(request.get_ref().sender.as_ref()).map_err(PeerRejection::from)?;
        let from = self.0.guard.sender(request.extensions().get::<Peer>(), sender)?;
        let announced = request.into_inner().commands;
        // Only a leader reads the answer, and it asks with an empty message.
        let overdue = if announced.is_empty() { self.0.pool.overdue(Instant::now()) } else { Vec::new() };
        self.0.pool.take_announced(announced, from.member, &self.0.applied).await?;
        let commands = overdue.iter().map(wire::from_command).collect();
        Ok(Response::new(v1::AnnounceResponse { commands }))
    }
}

/// Splits a message so that a membership is always the first entry of a part. Everything before a membership must be applied when it is
/// checked.
fn before_memberships(message: AppendRequest) -> Vec<AppendRequest> {
    let AppendRequest { vote, prev_log_id, entries, leader_commit } = message;
    let part = |prev_log_id, entries| AppendRequest { vote, prev_log_id, entries, leader_commit };
    let mut parts = vec![part(prev_log_id, Vec::new())];
    for entry in entries {
        let is_membership = matches!(entry.payload, EntryPayload::Membership(_));
        let Some(last) = parts.last_mut() else { continue };
        match last.entries.last().map(|before| before.log_id) {
            Some(before) if is_membership => parts.push(part(Some(before), vec![entry])),
            _ => last.entries.push(entry),
        }
    }
    parts
}

/// How long a message that arrived too early waits for the one before it.
const OVERTAKEN_TIMEOUT: Duration = Duration::from_secs(2);
/// How long a new membership or a snapshot waits until everything committed before it is applied.
const APPLY_TIMEOUT: Duration = Duration::from_secs(10);

/// The permission to process entries. Only one message has it. Messages without entries do not need it.
struct Turn<'a>(#[allow(dead_code, reason = "held until it is dropped")] Option<MutexGuard<'a, ()>>);

impl Inner {
    /// Waits until a message may be processed. Messages with entries are processed one after the other, in the order of the log. A leader
    /// may send the next message before the last one is answered (`pipeline.rs`), and the next one may arrive first. Returns `None` if the
    /// one before it does not arrive. Heartbeats do not wait.
    ///
    /// INVARIANT: openraft gets entries in order, and only after it has answered the last ones. Otherwise it would stop.
    async fn turn(&self, message: &AppendRequest, follows: bool) -> Result<Option<Turn<'_>>, PeerRejection> {
        if message.entries.is_empty() && !follows {
            return Ok(Some(Turn(None)));
        }
        // The commands can be verified before that.
        verify::all(&self.applied.keys(), commands_of(message)).await;
        let mut metrics = self.raft.metrics();
        let mut missing_since = None;
        loop {
            // Marked as seen before the check, so that no later change is missed.
            metrics.borrow_and_update();
            let turn = self.taking_entries.lock().await;
            let is_next = match &message.prev_log_id {
                Some(previous) if follows => self.guard.log.holds(previous).await.map_err(PeerRejection::Log)?,
                _ => true,
            };
            if is_next {
                return Ok(Some(Turn(Some(turn))));
            }
            drop(turn);
            let until = *missing_since.get_or_insert_with(Instant::now) + OVERTAKEN_TIMEOUT;
            match tokio::time::timeout_at(until, metrics.changed()).await {
                Ok(changed) => changed.map_err(stopped_rejection)?,
                Err(_) => return Ok(None),
            }
        }
    }

    /// Removes the entries of a checked message if the last one is in the log already. An earlier attempt to send them may have succeeded.
    async fn without_known(&self, part: AppendRequest) -> Result<AppendRequest, PeerRejection> {
        let Some(last) = part.entries.last().map(|entry| entry.log_id) else { return Ok(part) };
        let is_here = self.guard.log.holds(&last).await.map_err(PeerRejection::Log)?;
        Ok(if is_here { AppendRequest { prev_log_id: Some(last), entries: Vec::new(), ..part } } else { part })
    }

    /// Checks the membership at the beginning of a part, if there is one, after everything committed before it is applied. Then the roster
    /// is the one for which the leader changed the membership. Returns the answer of openraft if it would reject the part anyway.
    async fn membership(
        &self,
        from: KnownSender,
        part: &AppendRequest,
    ) -> Result<Option<AppendResponse>, PeerRejection> {
        let Some(entry) = part.entries.first() else { return Ok(None) };
        let EntryPayload::Membership(proposed) = &entry.payload else { return Ok(None) };
        // A new leader sends entries again from where both logs agree. A membership that is in the log was checked already.
        if self.guard.log.holds(&entry.log_id).await.map_err(PeerRejection::Log)? {
            return Ok(None);
        }
        let committed = part.leader_commit.as_ref().map_or(0, |id| id.index + 1);
        let due = committed.min(entry.log_id.index);
        // An earlier message may say that more is committed than openraft knows.
        let told = AppendRequest { entries: Vec::new(), ..part.clone() };
        match self.raft.append_entries(told).await.map_err(stopped_rejection)?.into() {
            AppendResponse::Success => {}
            refused => return Ok(Some(refused)),
        }
        self.until_applied(due).await?;
        let current = self.current();
        let refused = match self.guard.membership(from, &current, proposed) {
            Err(refused) if self.applied.position().borrow().applied < entry.log_id.index => refused,
            judged => return judged.map(|()| None),
        };
        tracing::debug!(problem = %refused, "looked at once more by what the log leads to");
        // After a crash no node may know what was committed. The command that changed the roster is in the log, but not applied yet.
        let since = self.applied.read(|list| list.commands().size());
        let list_after = self.list_after(entry.log_id.index).await?;
        self.guard.check_future_membership(from, Some(&list_after), since, &current, proposed).map(|()| None)
    }

    /// Waits until the entries before `end` are applied.
    async fn until_applied(&self, end: u64) -> Result<(), PeerRejection> {
        let mut position = self.applied.position();
        let applied = position.wait_for(|position| position.applied >= end);
        if !matches!(tokio::time::timeout(APPLY_TIMEOUT, applied).await, Ok(Ok(_))) {
            return Err(PeerRejection::TimedOut(APPLY_TIMEOUT.as_millis()));
        }
        Ok(())
    }

    /// The list after all entries before `end` in this node's log.
    async fn list_after(&self, end: u64) -> Result<ListState, PeerRejection> {
        // Read before the list. Entries that are applied in between are applied twice, which changes nothing.
        let mut next = self.applied.position().borrow().applied;
        let mut list = self.applied.read(Clone::clone);
        while next < end {
            let entries = self.guard.log.entries(next, end, BATCH_MAX_BYTES).await.map_err(PeerRejection::Log)?;
            let Some(last) = entries.last() else { break };
            next = last.log_id.index + 1;
            for entry in &entries {
                if let EntryPayload::Normal(command) = &entry.payload
                    && let Ok(checked) = command.check(&Keys::of(&list))
                {
                    // Refused commands change nothing.
                    let _ = list.apply_checked(checked);
                }
            }
        }
        Ok(list)
    }

    /// The current membership.
    fn current(&self) -> Membership {
        let metrics = self.raft.metrics();
        let now = metrics.borrow_watched();
        now.membership_config.membership().clone()
    }

    /// Fetches the missing commands of a snapshot and installs it.
    ///
    /// INVARIANT: no other snapshot is fetched or installed meanwhile, so that the fetched commands are still there.
    async fn take_snapshot(&self, from: KnownSender, offer: SnapshotOffer) -> Result<SnapshotAnswer, PeerRejection> {
        let Self { raft, guard, puller, placing, taking, .. } = self;
        let _taking = taking.lock().await;
        let position = |state: &openraft::RaftState<TypeConfig>| (*state.vote_ref(), state.local_committed().copied());
        let (vote, committed) = raft.with_raft_state(position).await.map_err(stopped_rejection)?;
        guard.snapshot(from, &offer, vote.leader_id.term, committed)?;
        let mut data = offer.data.clone();
        // Otherwise the sender does not lead any more or this node is ahead, and openraft answers without using the data.
        if offer.vote >= vote && Some(offer.last) > committed {
            data = match puller.pull(from, &offer.data).await {
                Ok(SnapshotProgress::All(data)) => data,
                Ok(SnapshotProgress::SoFar(commands)) => return Ok(SnapshotAnswer::Pulling(commands)),
                Err(problem) => return Err(PeerRejection::Snapshot { peer: from.member, problem }),
            };
        }
        // The roster after the snapshot says who votes.
        let staged = data.staged.as_ref().map(|staged| &staged.list);
        let since = self.applied.read(|list| list.commands().size());
        guard.check_future_membership(from, staged, since, &self.current(), offer.membership.membership())?;
        let _placing = placing.write().await;
        let (vote, committed) = raft.with_raft_state(position).await.map_err(stopped_rejection)?;
        guard.snapshot(from, &offer, vote.leader_id.term, committed)?;
        // The applied list may have grown while the commands were fetched. It does not after this wait, because no entries are placed.
        if let Some(staged) = &data.staged {
            self.until_applied(committed.map_or(0, |id| id.index + 1)).await?;
            if !self.applied.read(|own| staged.goes_on_from(own)) {
                return Ok(SnapshotAnswer::Pulling(since));
            }
        }
        let snapshot = Snapshot { meta: offer.meta(), snapshot: data };
        let answer = raft.install_full_snapshot(offer.vote, snapshot).await.map_err(stopped_rejection)?;
        Ok(SnapshotAnswer::Vote(answer.vote))
    }
}
