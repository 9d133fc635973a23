//! Submits many commands without waiting for each.

use std::sync::{MutexGuard, PoisonError};

use comity_core::dsse::EnvelopeSignature;
use futures::StreamExt as _;
use futures::stream::FuturesUnordered;

use crate::ballots::Ballots;
use crate::ballots::commands::Prepared;
use crate::ballots::pace::Pace;
use crate::error::AppError;
use crate::overload::{self, Quorum};

/// How often a command is submitted while the nodes are too busy for it. Each time can take 15 seconds.
const BUSY_ATTEMPTS_MAX: usize = 40;

/// The results of [`Ballots::submit_all`].
pub(super) struct Submitted<K> {
    /// The commands that are decided: accepted at a leaf, or refused.
    pub(super) decided: Vec<(K, Result<u64, AppError>)>,
    /// Why the others are not.
    pub(super) stopped: Option<AppError>,
    /// Those of the others that were never begun.
    pub(super) unsent: Vec<K>,
}

impl Ballots {
    /// Begins the commands in their order; those that are on their way together can overtake each other. After a failure that is not
    /// about one command, it begins no more.
    pub(super) async fn submit_all<K: Send>(
        &self,
        commands: Vec<(K, Prepared, Vec<EnvelopeSignature>)>,
    ) -> Submitted<K> {
        let (mut waiting, mut underway) = (commands.into_iter(), FuturesUnordered::new());
        let (mut decided, mut stopped) = (Vec::new(), None);
        loop {
            while stopped.is_none() && underway.len() < self.pace().underway() {
                let Some((key, prepared, people)) = waiting.next() else { break };
                underway.push(async move { (key, self.submit_paced(prepared, people).await) });
            }
            match underway.next().await {
                Some((_, Err(error))) if error.is_temporary() || matches!(error, AppError::Internal(_)) => {
                    stopped.get_or_insert(error);
                }
                Some(result) => decided.push(result),
                None => return Submitted { decided, stopped, unsent: waiting.map(|(key, ..)| key).collect() },
            }
        }
    }

    /// Overload slows the set down, and does not stop it. The same command is accepted only once.
    async fn submit_paced(&self, prepared: Prepared, people: Vec<EnvelopeSignature>) -> Result<u64, AppError> {
        let attempt = || async {
            let (slowdowns, busy_before) = (self.pace().slowdowns(), self.consensus.busy_answers());
            let applied_before = self.agreed_list.commands_applied();
            let began = tokio::time::Instant::now();
            let result = self.submit(prepared.clone(), people.clone()).await;
            let was_slow = matches!(result, Err(AppError::NoQuorum(_)))
                && (self.agreed_list.commands_applied() != applied_before
                    || self.agreed_list.read_barrier_for_set().await.is_ok());
            let was_busy = was_slow || self.consensus.busy_answers() != busy_before;
            let applied = self.agreed_list.commands_applied().saturating_sub(applied_before);
            let has_queued = self.pace().has_queued(began.elapsed(), applied);
            self.pace().note(slowdowns, was_busy || has_queued);
            (result, if was_busy { Quorum::Working } else { Quorum::Lost })
        };
        overload::outlast(BUSY_ATTEMPTS_MAX, attempt).await
    }

    fn pace(&self) -> MutexGuard<'_, Pace> {
        self.pace.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
