//! Submits many commands without waiting for each.

use std::sync::atomic::{AtomicBool, Ordering};

use comity_core::dsse::EnvelopeSignature;
use futures::StreamExt as _;

use crate::ballots::Ballots;
use crate::ballots::commands::Prepared;
use crate::error::AppError;

/// How many commands are on their way at once. Consensus protects 64 of each member against a leader that withholds them, and a few
/// places stay free for this member's other commands.
pub(super) const UNDERWAY_MAX: usize = 60;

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
        let is_stopped = &AtomicBool::new(false);
        let mut submissions = Vec::with_capacity(commands.len());
        for (key, prepared, people) in commands {
            submissions.push(async move {
                if is_stopped.load(Ordering::Relaxed) {
                    (key, None)
                } else {
                    (key, Some(self.submit(prepared, people).await))
                }
            });
        }
        let mut results = futures::stream::iter(submissions).buffer_unordered(UNDERWAY_MAX);
        let (mut decided, mut stopped, mut unsent) = (Vec::new(), None, Vec::new());
        while let Some(result) = results.next().await {
            match result {
                (_, Some(Err(error))) if error.is_temporary() || matches!(error, AppError::Internal(_)) => {
                    is_stopped.store(true, Ordering::Relaxed);
                    stopped.get_or_insert(error);
                }
                (key, Some(result)) => decided.push((key, result)),
                (key, None) => unsent.push(key),
            }
        }
        Submitted { decided, stopped, unsent }
    }
}
