//! Adds commands to the log, if this node leads. Those that come together are appended and synced together.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use comity_core::MemberId;
use comity_proto::v1;
use futures::StreamExt as _;
use openraft::errors::ClientWriteError;
use openraft::raft::WriteOption;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, timeout_at};

use crate::replication::copy_spacing::CROSSINGS;
use crate::state::applied::AppliedList;
use crate::state::state_machine::Raft;
use crate::state::verify;
use crate::submission::proposals::Proposals;
use crate::types::{Command, Keys, NodeId};
use crate::validation::rejection::PeerRejection;

/// How many commands this node proposes at one time for each member, so that none can use up the others' places.
const MAX_OF_MEMBER: usize = 2_048;
/// How long a proposal may take.
pub(crate) const PROPOSE_TIMEOUT: Duration = Duration::from_secs(3);

/// The result of a proposal.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum ProposalResult {
    /// It is committed at this index, or was accepted before it.
    Committed(u64),
    /// Another node leads, if the leader is known.
    NotLeader(Option<NodeId>),
}

/// The error says why Raft has stopped.
type RaftWriteResult = Result<ProposalResult, String>;

#[derive(Clone)]
pub(crate) struct Proposer {
    raft: Raft,
    applied: AppliedList,
    permits: Arc<Mutex<BTreeMap<MemberId, Arc<Semaphore>>>>,
    in_flight: Proposals<RaftWriteResult>,
}

impl Proposer {
    pub(crate) fn new(raft: Raft, applied: AppliedList) -> Self {
        Self { raft, applied, permits: Arc::default(), in_flight: Proposals::new() }
    }

    /// Checks and proposes the commands that a member's node has sent, and returns a result for each.
    pub(crate) async fn propose(
        &self,
        from: MemberId,
        commands: Vec<Command>,
    ) -> Result<Vec<Result<ProposalResult, PeerRejection>>, PeerRejection> {
        let permits = self.permits(from, commands.len())?;
        let keys = self.applied.keys();
        verify::all(&keys, commands.iter()).await;
        let known = Vec::from_iter(commands.iter().map(|command| self.known_result(from, command, &keys).transpose()));
        let open = Vec::from_iter(commands.iter().zip(&known).filter(|(_, known)| known.is_none()).map(|(it, _)| it));
        // A follower on a slow line may be needed for the quorum.
        let on_line: Duration = open.iter().map(|command| command.time_to_carry()).sum();
        let timeout = PROPOSE_TIMEOUT + on_line;
        let deadline = Instant::now() + timeout;
        let joined = self.in_flight.join(open.iter().map(|command| command.leaf_hash()), on_line * CROSSINGS, |new| {
            write(self.raft.clone(), new.iter().filter_map(|at| open.get(*at).copied().cloned()).collect(), permits)
        });
        let mut joined = joined.into_iter();
        let mut results = Vec::with_capacity(known.len());
        for known in known {
            if let Some(result) = known {
                results.push(result);
            } else if let Some(proposal) = joined.next() {
                results.push(match timeout_at(deadline, proposal.result()).await {
                    Ok(Some(written)) => written.map_err(PeerRejection::Stopped),
                    Ok(None) | Err(_) => Err(PeerRejection::TimedOut(timeout.as_millis())),
                });
            }
        }
        Ok(results)
    }

    fn permits(&self, from: MemberId, count: usize) -> Result<OwnedSemaphorePermit, PeerRejection> {
        let mut all = self.permits.lock().unwrap_or_else(PoisonError::into_inner);
        let own = Arc::clone(all.entry(from).or_insert_with(|| Arc::new(Semaphore::new(MAX_OF_MEMBER))));
        let permits = u32::try_from(count).ok().and_then(|count| own.try_acquire_many_owned(count).ok());
        permits.ok_or(PeerRejection::Busy { limit: MAX_OF_MEMBER })
    }

    /// `None` if the command needs an entry.
    fn known_result(
        &self,
        from: MemberId,
        command: &Command,
        keys: &Keys,
    ) -> Result<Option<ProposalResult>, PeerRejection> {
        // INVARIANT: nothing is proposed that followers would reject.
        let checked = command.check(keys).map_err(|refusal| PeerRejection::Refused(refusal.clone()))?;
        self.applied.ensure_rules_know(command).map_err(PeerRejection::Refused)?;
        // Each node that is behind resubmits the others' commands, and another entry would put it further behind. The
        // author's node may need one to recall an old id, and an entry with a text can supply a missing one.
        let is_needless = from != checked.command().member() && !command.has_text() && self.applied.holds(checked);
        Ok(is_needless.then(|| ProposalResult::Committed(self.applied.position().borrow().applied.saturating_sub(1))))
    }
}

async fn write(raft: Raft, commands: Vec<Command>, _permits: OwnedSemaphorePermit) -> Vec<RaftWriteResult> {
    let count = commands.len();
    let results = match raft.client_write_many(commands, WriteOption::default()).await {
        Ok(results) => results,
        Err(fatal) => return vec![Err(fatal.to_string()); count],
    };
    let written = results.map(|result| match result {
        Ok(Ok(response)) => Ok(ProposalResult::Committed(response.log_id.index)),
        Ok(Err(ClientWriteError::ForwardToLeader(forward) | ClientWriteError::LogEntryDiscarded(forward))) => {
            Ok(ProposalResult::NotLeader(forward.leader_id))
        }
        // The other errors are about memberships and conditions, which are not used here.
        Ok(Err(other)) => Err(other.to_string()),
        Err(fatal) => Err(fatal.to_string()),
    });
    written.collect().await
}

/// What the sender of one command is told.
pub(crate) fn answer(proposed: Result<ProposalResult, PeerRejection>) -> v1::SubmitResponse {
    use v1::submit_response::Result as Answer;
    let result = match proposed {
        Ok(ProposalResult::Committed(log_index)) => Answer::Committed(v1::SubmitCommitted { log_index }),
        Ok(ProposalResult::NotLeader(leader)) => {
            Answer::NotLeader(v1::SubmitNotLeader { leader_node_id: leader.unwrap_or_default() })
        }
        Err(rejection) => {
            let problem = tonic::Status::from(rejection).message().to_owned();
            return v1::SubmitResponse { problem, ..Default::default() };
        }
    };
    v1::SubmitResponse { result: Some(result), ..Default::default() }
}
