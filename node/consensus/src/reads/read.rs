//! Waits until a read sees every command that was acknowledged before it.

use std::time::Duration;

use comity_proto::v1;

use crate::consensus::{Consensus, Inner};
use crate::reads::list_age::milliseconds;
use crate::reads::read_index::{self, ReadIndex};
use crate::reads::unreachable_nodes::Unheard;
use crate::runtime::boxed::boxed;
use crate::runtime::random::jitter;
use crate::transport::peers::CallError;
use crate::transport::wire;
use crate::types::NodeId;

/// How long the leader may take for one answer.
const CALL_TIMEOUT: Duration = Duration::from_secs(3);
/// The pauses between two attempts, in milliseconds.
const RETRY_MIN_MS: u64 = 20;
const RETRY_MAX_MS: u64 = 400;

/// Why the current list cannot be read.
#[derive(Debug, Clone, thiserror::Error)]
#[non_exhaustive]
pub enum ReadError {
    /// Too few nodes answer.
    #[error(
        "within {waited_ms} ms no quorum of the voting members' nodes confirmed what is current{unheard}: {problem}"
    )]
    NoQuorum {
        /// How long this node waited, in milliseconds.
        waited_ms: u64,
        /// The voting members whose nodes do not answer as they should.
        unheard: Unheard,
        /// The last problem.
        problem: String,
    },
    /// This node has stopped taking part.
    #[error("this node takes no part in consensus at present: {0}")]
    Stopped(String),
    /// A recipient's node never takes part.
    #[error(transparent)]
    Observes(#[from] Observes),
}

/// A recipient's node cannot do this, because it takes no part in consensus.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("a recipient holds no list and takes no part in what the members decide")]
pub struct Observes;

impl Consensus {
    /// Waits until [`Self::read`] shows everything that any node had acknowledged before this call.
    ///
    /// # Errors
    /// No quorum confirmed the current position in time, or this node has stopped.
    #[boxed]
    pub async fn read_barrier(&self, timeout: Duration) -> Result<(), ReadError> {
        let inner = self.part()?;
        let mut problem = String::from("no leader is known");
        let began = tokio::time::Instant::now();
        match tokio::time::timeout(timeout, inner.barrier(&mut problem)).await {
            Ok(result) => result.map(|()| inner.leader_contact.was_current(began)),
            Err(_) => {
                let unheard = inner.peers.unheard();
                Err(ReadError::NoQuorum { waited_ms: milliseconds(timeout), unheard, problem })
            }
        }
    }

    /// How old the shown list is at most, in milliseconds. On the leader: the time since a quorum last answered it. On another node: the
    /// time since a quorum last answered the leader, if everything committed by then is applied here. A read barrier that ended counts from its
    /// beginning. `None` if none of this has happened. A leader that lies can make it too small.
    pub fn age_ms(&self) -> Option<u64> {
        let part = self.part().ok()?;
        let applied = self.applied.position().borrow().applied;
        [part.quorum_age.ms(), part.leader_contact.age_ms(applied)].into_iter().flatten().min()
    }

    /// The parts of consensus, if this node takes part.
    pub(crate) fn part(&self) -> Result<&Inner, Observes> {
        self.part.as_deref().ok_or(Observes)
    }
}

impl Inner {
    /// Tries until it succeeds. The caller limits the time.
    async fn barrier(&self, problem: &mut String) -> Result<(), ReadError> {
        let mut delay_ms = RETRY_MIN_MS;
        let index = loop {
            if let Some(fatal) = self.stopped() {
                return Err(ReadError::Stopped(fatal));
            }
            let leader = self.leader();
            let answer = async {
                match leader {
                    None => Err("no leader is known".to_owned()),
                    Some(node) if node == self.peers.own().node => {
                        read_index::index(&self.raft).await.map_err(|rejection| rejection.to_string())
                    }
                    Some(node) => self.ask_index(node).await.map_err(|error| error.to_string()),
                }
            };
            let answer = tokio::select! {
                answer = answer => answer,
                // A lost leader would not answer.
                () = self.another_leads(leader), if leader.is_some() => Ok(ReadIndex::NotLeader(None)),
            };
            match answer {
                Ok(ReadIndex::At(index)) => break index,
                Ok(ReadIndex::NotLeader(_)) => "the leader is changing".clone_into(problem),
                Err(why) => *problem = why,
            }
            tokio::select! {
                () = self.another_leads(leader) => {}
                () = tokio::time::sleep(Duration::from_millis(jitter(delay_ms))) => {}
            }
            delay_ms = (delay_ms * 2).min(RETRY_MAX_MS);
        };
        "this node has not caught up with the others".clone_into(problem);
        let mut position = self.applied.position();
        match position.wait_for(|position| position.applied > index).await {
            Ok(_) => Ok(()),
            Err(_) => Err(ReadError::Stopped("it was shut down".to_owned())),
        }
    }

    async fn ask_index(&self, leader: NodeId) -> Result<ReadIndex, CallError> {
        use v1::read_index_response::Result as Answer;
        let message = v1::ReadIndexRequest { sender: Some(self.peers.own().into()) };
        let answer = self
            .peers
            .call(leader, CALL_TIMEOUT, message, |mut client, request| async move { client.read_index(request).await })
            .await?;
        match answer.result {
            Some(Answer::LogIndex(index)) => Ok(ReadIndex::At(index)),
            Some(Answer::NotLeader(other)) => {
                Ok(ReadIndex::NotLeader(Some(other.leader_node_id).filter(|node| *node != 0)))
            }
            None => Err(CallError::Nonsense { node: leader, problem: wire::InvalidMessage::Missing("result") }),
        }
    }
}
