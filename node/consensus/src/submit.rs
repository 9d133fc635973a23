//! Submits a command from any node, and waits until it is decided here.

use std::sync::atomic::Ordering;
use std::time::Duration;

use comity_core::list::{Accepted, Refusal, Submission};
use comity_core::reason::Reason;
use comity_proto::v1;
use tokio::time::Instant;

use crate::applied::Waiting;
use crate::boxed::boxed;
use crate::consensus::{Consensus, Inner};
use crate::peers::CallError;
use crate::pool::Origin;
use crate::random::jitter;
use crate::read::Observes;
use crate::rejection::PeerRejection;
use crate::server::{PROPOSE_TIMEOUT, Proposed};
use crate::types::{Command, NodeId};
use crate::unheard::Unheard;
use crate::verify;
use crate::wire;

/// How long submitting may take in all, beyond the time that the slowest line needs for the text.
pub const SUBMIT_TIMEOUT: Duration = Duration::from_secs(15);
/// Pauses between two attempts, in milliseconds.
const RETRY_MIN_MS: u64 = 20;
const RETRY_MAX_MS: u64 = 400;
/// A call to the leader may take a little longer than the leader has for it.
const CALL_TIMEOUT: Duration = Duration::from_millis(PROPOSE_TIMEOUT.as_millis() as u64 + 500);

/// Why a command was not accepted.
#[derive(Debug, Clone, thiserror::Error)]
#[non_exhaustive]
pub enum SubmitError {
    /// The command is refused.
    #[error(transparent)]
    Refused(#[from] Refusal),
    /// Too few nodes answer.
    #[error(
        "too few voting members' nodes answer to decide anything{unheard}: {problem}; it is not known whether the command will be decided, and handing it in again is safe"
    )]
    NoQuorum {
        /// The voting members whose nodes do not answer as they should.
        unheard: Unheard,
        /// The last problem.
        problem: String,
    },
    /// It was not decided in time.
    #[error("not decided within {waited_ms} ms: {problem}; it may still be decided, and handing it in again is safe")]
    Timeout {
        /// How long this node waited, in milliseconds.
        waited_ms: u64,
        /// The last problem.
        problem: String,
    },
    /// Too many commands are being submitted here.
    #[error("this node is handing in {limit} commands already: try again in a moment")]
    Busy {
        /// How many can be submitted at one time.
        limit: usize,
    },
    /// This node has stopped taking part.
    #[error("this node takes no part in consensus at present: {0}")]
    Stopped(String),
    /// A recipient's node never takes part.
    #[error(transparent)]
    Observes(#[from] Observes),
}

/// The result of an attempt that does not decide the command.
pub(crate) enum Attempt {
    Committed,
    Again(String),
}

impl Consensus {
    /// How often a leader has refused a command of this node because it had too many calls. Such a command is sent again.
    pub fn busy_answers(&self) -> u64 {
        self.part().map_or(0, |inner| inner.busy_answers.load(Ordering::Relaxed))
    }

    /// Submits a command and waits until this node has applied it, so that the result can be read here at once. The same envelope can be
    /// submitted again: it is accepted once, and the answer says at which leaf.
    ///
    /// # Errors
    /// It is refused, or was not decided in time.
    #[boxed]
    pub async fn submit(&self, submission: Submission) -> Result<Accepted, SubmitError> {
        let inner = self.part()?;
        let command = Command::arriving(submission);
        let keys = inner.applied.keys();
        verify::all(&keys, std::iter::once(&command)).await;
        let checked = command.check(&keys).map_err(Clone::clone)?;
        let (id, leaf_hash) = (checked.command().id(), checked.leaf_hash());
        inner.applied.ensure_rules_know(&command)?;
        // Before the look at the list, so that a command that is applied in between is not missed.
        let mut waiting = inner.applied.wait_for(leaf_hash, id);
        // INVARIANT: each command id is used once. A command that was accepted lately is answered without another entry in the log.
        if let Some(used) = inner.applied.read(|list| list.used_id(id)).filter(|used| used.hash == leaf_hash) {
            return Ok(Accepted { leaf: used.leaf, command: id, events: Vec::new(), repeated: true });
        }
        let permit = inner.submissions.try_acquire();
        let _permit = permit.map_err(|_| SubmitError::Busy { limit: Inner::MAX_SUBMISSIONS })?;

        inner.pool.add(command.clone(), &inner.applied, Origin::Own);
        let started = Instant::now();
        let mut problem = String::from("no leader is known");
        let timeout = SUBMIT_TIMEOUT + command.time_to_carry();
        match tokio::time::timeout(timeout, inner.drive(command, &mut waiting, &mut problem)).await {
            Ok(decided) => decided,
            Err(_) => Err(inner.not_decided(started.elapsed(), problem)),
        }
    }
}

impl Inner {
    /// How many commands are submitted at one time.
    pub(crate) const MAX_SUBMISSIONS: usize = 1_024;

    /// Tries until the command is decided here. The caller limits the time.
    async fn drive(
        &self,
        command: Command,
        waiting: &mut Waiting,
        problem: &mut String,
    ) -> Result<Accepted, SubmitError> {
        let mut delay_ms = RETRY_MIN_MS;
        loop {
            let leader = self.leader();
            // The result is what this node applies, whichever node proposed the command.
            let attempt = tokio::select! {
                decided = waiting.decided() => return self.answer(decided),
                attempt = self.attempt(&command) => attempt?,
                // A lost leader would not answer.
                () = self.another_leads(leader), if leader.is_some() => Attempt::Again("the leader is changing".to_owned()),
            };
            match attempt {
                Attempt::Committed => {
                    *problem = "it is committed, and this node has not caught up with it".to_owned();
                    return self.answer(waiting.decided().await);
                }
                Attempt::Again(why) => *problem = why,
            }
            tokio::select! {
                decided = waiting.decided() => return self.answer(decided),
                () = self.another_leads(leader) => {}
                () = tokio::time::sleep(Duration::from_millis(jitter(delay_ms))) => {}
            }
            delay_ms = (delay_ms * 2).min(RETRY_MAX_MS);
        }
    }

    fn answer(&self, decided: Option<Result<Accepted, Refusal>>) -> Result<Accepted, SubmitError> {
        decided.ok_or_else(|| SubmitError::Stopped("it was shut down".to_owned()))?.map_err(SubmitError::Refused)
    }

    pub(crate) async fn attempt(&self, command: &Command) -> Result<Attempt, SubmitError> {
        if let Some(fatal) = self.stopped() {
            return Err(SubmitError::Stopped(fatal));
        }
        match self.leader() {
            None => Ok(Attempt::Again("no leader is known".to_owned())),
            Some(node) if node == self.peers.own().node => {
                match self.proposer.propose(command.clone(), PROPOSE_TIMEOUT).await {
                    Ok(Proposed::Committed(_)) => Ok(Attempt::Committed),
                    Ok(Proposed::NotLeader(_)) => Ok(Attempt::Again("this node does not lead any more".to_owned())),
                    Err(PeerRejection::Stopped(why)) => Err(SubmitError::Stopped(why)),
                    Err(other) => Ok(Attempt::Again(other.to_string())),
                }
            }
            Some(node) => match self.pool.spaced(command, self.forward(node, command)).await {
                None => Ok(Attempt::Again("its text is on the way to the leader".to_owned())),
                Some(Ok(Proposed::Committed(_))) => Ok(Attempt::Committed),
                Some(Ok(Proposed::NotLeader(_))) => Ok(Attempt::Again("the leader is changing".to_owned())),
                Some(Err(error)) => {
                    let is_busy = |reason: &str| [Reason::TooBusy.as_str(), crate::rejection::BUSY].contains(&reason);
                    if matches!(&error, CallError::Refused { reason, .. } if is_busy(reason)) {
                        self.busy_answers.fetch_add(1, Ordering::Relaxed);
                    }
                    Ok(Attempt::Again(error.to_string()))
                }
            },
        }
    }

    async fn forward(&self, leader: NodeId, command: &Command) -> Result<Proposed, CallError> {
        use v1::submit_response::Result as Answer;
        let sender = Some(self.peers.own().into());
        let message = v1::SubmitRequest { sender, command: Some(wire::from_command(command)) };
        let timeout = CALL_TIMEOUT + command.time_to_carry();
        let answer = self
            .peers
            .call(leader, timeout, message, |mut client, request| async move { client.submit(request).await })
            .await?;
        match answer.result {
            Some(Answer::Committed(committed)) => Ok(Proposed::Committed(committed.log_index)),
            Some(Answer::NotLeader(other)) => {
                Ok(Proposed::NotLeader(Some(other.leader_node_id).filter(|node| *node != 0)))
            }
            None => Err(CallError::Nonsense { node: leader, problem: wire::InvalidMessage::Missing("result") }),
        }
    }

    /// The error for a command that was not decided in time: `NoQuorum` if too few nodes answer.
    fn not_decided(&self, waited: Duration, problem: String) -> SubmitError {
        let unheard = self.peers.unheard();
        let voters = self.applied.roster(|roster| roster.voters().len());
        let reached = voters.saturating_sub(unheard.unreachable.len());
        let leaderless = self.leader().is_none();
        if leaderless || reached < voters / 2 + 1 {
            return SubmitError::NoQuorum { unheard, problem };
        }
        SubmitError::Timeout { waited_ms: u64::try_from(waited.as_millis()).unwrap_or(u64::MAX), problem }
    }
}
