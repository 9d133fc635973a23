//! A simulated peer that sends what a test tells it to.

use std::sync::{Arc, Mutex};

use comity_core::list::Submission;
use comity_core::members::roster::node_id;
use comity_core::signatures::merkle;
use comity_core::testing::History;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Role};
use comity_proto::v1;
use comity_proto::v1::consensus_service_client::ConsensusServiceClient;
use comity_proto::v1::consensus_service_server::ConsensusService;
use tokio_stream::StreamExt as _;
use tonic::transport::Channel;
use tonic::{Request, Response, Status};

use super::World;

pub(crate) fn wire(submission: &Submission) -> v1::RaftCommand {
    let text =
        |text: &comity_core::list::PublicText| v1::PublicText { salt: text.salt.0.to_vec(), text: text.bytes.clone() };
    v1::RaftCommand { envelope: submission.envelope.clone(), public_text: submission.public_text.as_ref().map(text) }
}

/// The data that a fake peer serves, and the requests that it received.
#[derive(Default)]
pub(crate) struct FakeState {
    pub(crate) leaves: Vec<Submission>,
    /// A false root for the leaves before the requested ones.
    pub(crate) root_before: Option<Hex32>,
    /// How many leaves it sends before the connection breaks.
    pub(crate) breaks_after: Option<usize>,
    /// The first leaf of each request.
    pub(crate) asked: Vec<u64>,
    pub(crate) announced: Vec<v1::RaftCommand>,
}

#[derive(Clone, Default)]
pub(crate) struct Fake {
    pub(crate) told: Arc<Mutex<FakeState>>,
}

impl Fake {
    pub(crate) fn tell(&self, tell: impl FnOnce(&mut FakeState)) {
        tell(&mut self.told.lock().unwrap());
    }

    pub(crate) fn asked(&self) -> Vec<u64> {
        std::mem::take(&mut self.told.lock().unwrap().asked)
    }
}

type Pages = std::pin::Pin<Box<dyn tokio_stream::Stream<Item = Result<v1::ReadCommandsResponse, Status>> + Send>>;

fn not_said<T>() -> Result<Response<T>, Status> {
    // With this code the peer is called again. Other codes would mean that it cannot be reached.
    Err(Status::invalid_argument("it says nothing to that"))
}

#[tonic::async_trait]
impl ConsensusService for Fake {
    async fn append_entries(
        &self,
        _: Request<v1::AppendEntriesRequest>,
    ) -> Result<Response<v1::AppendEntriesResponse>, Status> {
        not_said()
    }

    async fn vote(&self, _: Request<v1::VoteRequest>) -> Result<Response<v1::VoteResponse>, Status> {
        not_said()
    }

    async fn pre_vote(&self, _: Request<v1::VoteRequest>) -> Result<Response<v1::VoteResponse>, Status> {
        not_said()
    }

    async fn transfer_leader(
        &self,
        _: Request<v1::TransferLeaderRequest>,
    ) -> Result<Response<v1::TransferLeaderResponse>, Status> {
        not_said()
    }

    async fn submit(&self, _: Request<v1::SubmitRequest>) -> Result<Response<v1::SubmitResponse>, Status> {
        not_said()
    }

    async fn install_snapshot(
        &self,
        _: Request<v1::InstallSnapshotRequest>,
    ) -> Result<Response<v1::InstallSnapshotResponse>, Status> {
        not_said()
    }

    type ReadCommandsStream = Pages;

    async fn read_commands(&self, request: Request<v1::ReadCommandsRequest>) -> Result<Response<Pages>, Status> {
        let request = request.into_inner();
        let mut told = self.told.lock().unwrap();
        told.asked.push(request.first_leaf);
        let first = request.first_leaf as usize;
        let (before, rest) = told.leaves.split_at(first.min(told.leaves.len()));
        let root = told
            .root_before
            .unwrap_or_else(|| merkle::root_of(before.iter().map(|leaf| merkle::leaf_hash(&leaf.envelope))));
        let give = told.breaks_after.unwrap_or(usize::MAX).min(request.max as usize);
        // A short log has several pages, too.
        let page_leaves = (told.leaves.len() / 10).max(3);
        let mut pages: Vec<Result<v1::ReadCommandsResponse, Status>> = Vec::new();
        for (n, page) in rest[..give.min(rest.len())].chunks(page_leaves).enumerate() {
            pages.push(Ok(v1::ReadCommandsResponse {
                first_leaf: (first + n * page_leaves) as u64,
                commands: page.iter().map(wire).collect(),
                root_before: if n == 0 { root.0.to_vec() } else { Vec::new() },
            }));
        }
        if told.breaks_after.is_some() {
            pages.push(Err(Status::unavailable("the line broke")));
        }
        Ok(Response::new(Box::pin(tokio_stream::iter(pages).map(|page| page))))
    }

    async fn read_index(&self, _: Request<v1::ReadIndexRequest>) -> Result<Response<v1::ReadIndexResponse>, Status> {
        not_said()
    }

    async fn announce(&self, request: Request<v1::AnnounceRequest>) -> Result<Response<v1::AnnounceResponse>, Status> {
        self.told.lock().unwrap().announced.extend(request.into_inner().commands);
        Ok(Response::new(v1::AnnounceResponse::default()))
    }
}

/// Calls a node in a member's name.
pub(crate) struct Speaker<'a> {
    world: &'a World,
    node_id: u64,
    pub(crate) client: ConsensusServiceClient<Channel>,
}

impl<'a> Speaker<'a> {
    pub(crate) fn new(world: &'a World, from: MemberId, to: MemberId) -> Self {
        let channel = world.channel(world.credentials(from, Role::Node), to);
        let node_id = node_id(from, 1);
        Self { world, node_id, client: ConsensusServiceClient::new(channel) }
    }

    pub(crate) fn sender(&self) -> Option<v1::ConsensusSender> {
        let federation = self.world.federation.genesis.federation().0.to_vec();
        Some(v1::ConsensusSender { federation, node_id: self.node_id })
    }

    /// An offer of a snapshot of a history, at the entry `index` of the term.
    pub(crate) fn offer(&self, history: &History, term: u64, index: u64) -> v1::InstallSnapshotRequest {
        let mut voters: Vec<MemberId> = self.world.federation.voters();
        voters.sort();
        let ids = || voters.iter().map(|member| node_id(*member, 1));
        let nodes = ids().zip(&voters).map(|(node_id, member)| v1::RaftNode { node_id, member: member.to_string() });
        v1::InstallSnapshotRequest {
            sender: self.sender(),
            vote: Some(v1::RaftVote { term, node_id: self.node_id, committed: true }),
            last_log_id: Some(v1::RaftLogId { term, node_id: self.node_id, index }),
            membership: Some(v1::RaftMembership {
                configs: vec![v1::RaftVoters { node_ids: ids().collect() }],
                nodes: nodes.collect(),
            }),
            membership_log_id: Some(v1::RaftLogId { term: 0, node_id: 0, index: 0 }),
            commands: history.state.commands().size(),
            root: history.state.commands().root().0.to_vec(),
        }
    }
}
