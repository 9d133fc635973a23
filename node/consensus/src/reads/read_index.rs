//! Which entry must be applied before a read is current, according to the leader.

use openraft::ReadPolicy;
use openraft::errors::{LinearizableReadError, RaftError};

use crate::state::state_machine::Raft;
use crate::types::NodeId;
use crate::validation::rejection::PeerRejection;

/// The answer of a node that was asked for this entry.
pub(crate) enum ReadIndex {
    /// This entry must be applied.
    At(u64),
    /// Another node leads, if the leader is known.
    NotLeader(Option<NodeId>),
}

/// Confirms with a quorum that this node leads, and returns the entry.
pub(crate) async fn index(raft: &Raft) -> Result<ReadIndex, PeerRejection> {
    match raft.get_read_log_id(ReadPolicy::ReadIndex).await {
        Ok((read, _)) => Ok(ReadIndex::At(read.log_id().index)),
        Err(RaftError::APIError(LinearizableReadError::ForwardToLeader(forward))) => {
            Ok(ReadIndex::NotLeader(forward.leader_id))
        }
        Err(RaftError::APIError(LinearizableReadError::QuorumNotEnough(missing))) => {
            Err(PeerRejection::NoQuorum(missing.to_string()))
        }
        Err(RaftError::Fatal(fatal)) => Err(PeerRejection::Stopped(fatal.to_string())),
    }
}
