//! Submits a command from any node, and waits until it is decided here.

use std::time::Duration;

use comity_core::list::{AcceptedCommand, Refusal, Submission};
use tokio::time::Instant;

use crate::consensus::{Consensus, Inner};
use crate::reads::read::Observes;
use crate::reads::unreachable_nodes::Unheard;
use crate::runtime::boxed::boxed;
use crate::runtime::random::jitter;
use crate::state::applied::CommandWaiter;
use crate::state::verify;
use crate::submission::forwarding::{Attempt, Priority};
use crate::submission::pool::{Origin, is_urgent};
use crate::types::Command;

/// How long submitting may take in all, beyond the time that the slowest line needs for the text.
pub const SUBMIT_TIMEOUT: Duration = Duration::from_secs(15);
/// Pauses between two attempts, in milliseconds.
const RETRY_MIN_MS: u64 = 20;
const RETRY_MAX_MS: u64 = 400;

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

impl Consensus {
    /// Submits a command and waits until this node has applied it, so that the result can be read here at once. The same envelope can be
    /// submitted again: it is accepted once, and the answer says at which leaf.
    ///
    /// # Errors
    /// It is refused, or was not decided in time.
    #[boxed]
    pub async fn submit(&self, submission: Submission) -> Result<AcceptedCommand, SubmitError> {
        self.submit_as(submission, Priority::Single).await
    }

    /// As [`Self::submit`], for one of many commands that are submitted at once. Single commands overtake it.
    ///
    /// # Errors
    /// It is refused, or was not decided in time.
    #[boxed]
    pub async fn submit_in_batch(&self, submission: Submission) -> Result<AcceptedCommand, SubmitError> {
        self.submit_as(submission, Priority::InBatch).await
    }

    async fn submit_as(&self, submission: Submission, priority: Priority) -> Result<AcceptedCommand, SubmitError> {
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
            return Ok(AcceptedCommand { leaf: used.leaf, command: id, events: Vec::new(), repeated: true });
        }
        let priority = if is_urgent(checked.command()) { priority.min(Priority::UrgentInBatch) } else { priority };
        let permit =
            if priority == Priority::InBatch { &inner.batch_submissions } else { &inner.submissions }.try_acquire();
        let _permit = permit.map_err(|_| SubmitError::Busy { limit: Inner::MAX_SUBMISSIONS })?;

        inner.pool.add(command.clone(), &inner.applied, Origin::Own);
        let started = Instant::now();
        let mut problem = String::from("no leader is known");
        let timeout = SUBMIT_TIMEOUT + command.time_to_carry();
        match tokio::time::timeout(timeout, inner.drive(command, priority, &mut waiting, &mut problem)).await {
            Ok(decided) => decided,
            Err(_) => Err(inner.not_decided(started.elapsed(), problem)),
        }
    }
}

impl Inner {
    /// How many commands are submitted at one time, and how many more in batches.
    pub(crate) const MAX_SUBMISSIONS: usize = 1_024;

    /// Tries until the command is decided here. The caller limits the time.
    async fn drive(
        &self,
        command: Command,
        priority: Priority,
        waiting: &mut CommandWaiter,
        problem: &mut String,
    ) -> Result<AcceptedCommand, SubmitError> {
        let mut delay_ms = RETRY_MIN_MS;
        loop {
            let leader = self.leader();
            // The result is what this node applies, whichever node proposed the command.
            let attempt = tokio::select! {
                decided = waiting.decided() => return self.answer(decided),
                attempt = self.attempt(&command, priority) => attempt?,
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

    fn answer(&self, decided: Option<Result<AcceptedCommand, Refusal>>) -> Result<AcceptedCommand, SubmitError> {
        decided.ok_or_else(|| SubmitError::Stopped("it was shut down".to_owned()))?.map_err(SubmitError::Refused)
    }

    pub(crate) async fn attempt(&self, command: &Command, priority: Priority) -> Result<Attempt, SubmitError> {
        if let Some(fatal) = self.stopped() {
            return Err(SubmitError::Stopped(fatal));
        }
        let Some(leader) = self.leader() else { return Ok(Attempt::Again("no leader is known".to_owned())) };
        let forward = self.forwarder.forward(leader, command.clone(), priority);
        if leader == self.peers.own().node {
            return Ok(forward.await);
        }
        let attempt = self.pool.spaced(command, forward).await;
        Ok(attempt.unwrap_or_else(|| Attempt::Again("its text is on the way to the leader".to_owned())))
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
