//! Submits many commands without waiting for each.

use std::sync::atomic::{AtomicBool, Ordering};

use comity_core::dsse::EnvelopeSignature;
use futures::StreamExt as _;

use crate::ballots::Ballots;
use crate::ballots::commands::Prepared;
use crate::error::AppError;

/// The most commands on their way at once. Consensus protects 64 of each member against a leader that withholds them, and a few
/// places stay free for this member's other commands.
pub(super) const UNDERWAY_MAX: usize = 60;
/// The default of `peer.max_calls`. The leader divides it among the members, and refuses and records each call beyond a member's share.
const LEADER_CALLS: usize = 1_024;
/// How many calls of the share stay free for cosigning, witnessing and the exchange.
const OTHER_CALLS: usize = 8;

/// How many commands are on their way at once in a federation of this size.
fn underway(members: usize) -> usize {
    (LEADER_CALLS / members.max(1)).saturating_sub(OTHER_CALLS).clamp(OTHER_CALLS, UNDERWAY_MAX)
}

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
        let members = self.members.roster(|roster| roster.active().count());
        let mut results = futures::stream::iter(submissions).buffer_unordered(underway(members));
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_set_stays_within_the_members_share_of_the_leaders_calls() {
        assert_eq!([1, 5, 20, 40, 200].map(underway), [60, 60, 43, 17, 8]);
    }
}
