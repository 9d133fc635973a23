//! Submits many commands at once. Consensus sends them in batches, as fast as the line and the leader allow.

use comity_core::messages::reason::Reason;
use comity_core::signatures::dsse::EnvelopeSignature;
use futures::future::join_all;

use crate::ballots::submission::BallotSubmitter;
use crate::ballots::submission::commands::{Company, UnsignedCommand};
use crate::error::AppError;

/// How often a command is submitted while the nodes are too busy for it. Each time can take 15 seconds.
const BUSY_ATTEMPTS_MAX: usize = 40;
/// How long a batch waits while other sets fill this node's places for commands.
const BUSY_PAUSE: std::time::Duration = std::time::Duration::from_secs(2);

/// The results of [`BallotSubmitter::submit_all`].
pub(crate) struct SubmissionResults<K> {
    /// The commands that are decided: accepted at a leaf, or refused.
    pub(crate) decided: Vec<(K, Result<u64, AppError>)>,
    /// Why the others are not.
    pub(crate) stopped: Option<AppError>,
}

impl BallotSubmitter {
    /// Begins the commands in their order, but they can overtake each other. Overload slows them down, and does not
    /// stop them. The same command is accepted only once. [`Self::get_ready_for`] comes before it.
    pub(crate) async fn submit_all<K: Send + Sync>(
        &self,
        mut open: Vec<(K, UnsignedCommand, Vec<EnvelopeSignature>)>,
    ) -> SubmissionResults<K> {
        let mut submitted = SubmissionResults { decided: Vec::new(), stopped: None };
        for _ in 0..BUSY_ATTEMPTS_MAX {
            let applied_before = self.agreed_list.commands_applied();
            let mut attempts = Vec::new();
            for (_, prepared, people) in &open {
                attempts.push(self.sign_and_submit(prepared, people.clone(), Company::Batch));
            }
            let results = join_all(attempts).await;
            submitted.stopped = None;
            for (command, result) in std::mem::take(&mut open).into_iter().zip(results) {
                match result {
                    Err(error) if error.is_temporary() || matches!(error, AppError::Internal(_)) => {
                        submitted.stopped.get_or_insert(error);
                        open.push(command);
                    }
                    result => submitted.decided.push((command.0, result)),
                }
            }
            match &submitted.stopped {
                Some(AppError::Exhausted { reason: Reason::TooBusy, .. }) => tokio::time::sleep(BUSY_PAUSE).await,
                Some(AppError::NoQuorum(_)) if self.has_quorum(applied_before).await => {}
                _ => break,
            }
        }
        submitted
    }

    async fn has_quorum(&self, applied_before: u64) -> bool {
        #[cfg(test)]
        if self.quorum.is_lost() {
            return false;
        }
        self.agreed_list.commands_applied() != applied_before || self.agreed_list.read_barrier_for_batch().await.is_ok()
    }
}
