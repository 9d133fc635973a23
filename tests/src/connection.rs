//! A connection to a member's peer port, which sends commands as another member's node would.

use std::time::Duration;

use comity_core::members::genesis::Genesis;
use comity_core::members::roster::node_id;
use comity_core::{MemberId, Role};
use comity_demo::federation::Federation;
use comity_proto::v1;
use comity_proto::v1::consensus_service_client::ConsensusServiceClient;
use comity_testkit::wait_until;
use tonic::transport::Channel;
use tonic::{Request, Status};

use crate::Problem;
use crate::federation::{certificate, dial_lazily};
use crate::signed::Signed;

/// The answer of a node that has not refused a command.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Answer {
    /// The command is in the log.
    Committed,
    /// Another member's node is the leader, if it is known.
    NotLeader(Option<MemberId>),
}

/// A connection to one member's node. It is opened when it is used, and again after it has broken.
#[derive(Debug, Clone)]
pub struct NodeConnection {
    /// The member whose node it is.
    pub member: MemberId,
    client: ConsensusServiceClient<Channel>,
    sender: v1::ConsensusSender,
    nodes: Vec<(u64, MemberId)>,
}

impl NodeConnection {
    /// A connection to the node of `member`.
    ///
    /// # Errors
    /// A certificate cannot be read, or there is no such member.
    pub fn to(federation: &Federation, member: MemberId) -> Result<Self, Problem> {
        let nodes = nodes(&federation.genesis);
        let (node_id, speaker) = *nodes.iter().find(|(_, m)| *m != member).ok_or("a federation of one")?;
        let host = federation.host(member.as_str()).ok_or("no host")?;
        let path = certificate(federation, speaker.as_str(), Role::Node, "node-1");
        let channel = dial_lazily(federation, &host.peer, member, &path)?;
        let sender = v1::ConsensusSender { federation: federation.genesis.federation().0.to_vec(), node_id };
        Ok(Self { member, client: ConsensusServiceClient::new(channel), sender, nodes })
    }

    /// Connections to all members' nodes.
    ///
    /// # Errors
    /// As [`Self::to`].
    pub fn to_all(federation: &Federation) -> Result<Vec<Self>, Problem> {
        federation.voters().map(|host| Self::to(federation, host.member)).collect()
    }

    /// Sends a command once.
    ///
    /// # Errors
    /// The error of the node or of the connection.
    pub async fn hand_in(&self, command: &Signed, patience: Duration) -> Result<Answer, Status> {
        use v1::submit_response::Result as Wire;
        let message = v1::SubmitRequest {
            commands: Vec::new(),
            sender: Some(self.sender.clone()),
            command: Some(command.to_wire()),
        };
        let mut request = Request::new(message);
        request.set_timeout(patience);
        // The node knows the deadline. This one also ends the call if the node does not answer.
        let answer = tokio::time::timeout(patience, self.client.clone().submit(request)).await;
        let answer = answer.map_err(|_| Status::deadline_exceeded("no answer in time"))??.into_inner();
        match answer.result {
            Some(Wire::Committed(_)) => Ok(Answer::Committed),
            Some(Wire::NotLeader(other)) => {
                let leader = self.nodes.iter().find(|(node, _)| *node == other.leader_node_id);
                Ok(Answer::NotLeader(leader.map(|(_, member)| *member)))
            }
            None => Err(Status::internal("an answer without a result")),
        }
    }
}

/// The voting members in the genesis, with the ids of their nodes.
fn nodes(genesis: &Genesis) -> Vec<(u64, MemberId)> {
    genesis.voters().map(|row| (node_id(row.member, 1), row.member)).collect()
}

/// Asks a node who the leader is, until it knows.
///
/// # Errors
/// The node does not answer.
///
/// # Panics
/// It knows no leader in time.
pub async fn leader(federation: &Federation) -> Result<MemberId, Problem> {
    let host = federation.hosts.first().ok_or("no hosts")?;
    let path = certificate(federation, host.member.as_str(), Role::Admin, "ops-1");
    let channel = dial_lazily(federation, &host.operator, host.member, &path)?;
    let mut node = v1::node_service_client::NodeServiceClient::new(channel);
    wait_until("a leader", async || match node.get_node_status(v1::GetNodeStatusRequest {}).await {
        Ok(status) => status.into_inner().leader.parse().ok().map(Ok),
        Err(status) => Some(Err(status.into())),
    })
    .await
}
