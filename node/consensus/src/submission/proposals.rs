//! The commands that a leader has added to the log and not applied yet.
//!
//! INVARIANT: a command that is submitted again meanwhile is not added again. Every node resubmits a command that takes long, and every
//! entry goes to every node, so a slow leader would get work that grows with the square of the members.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_core::values::canonical::Hex32;
use tokio::sync::watch;

/// A proposal without a result is forgotten after this time, so that the command can be proposed again. The time that
/// its text may spend on slow lines is added.
const UNDERWAY_MAX: Duration = Duration::from_secs(15);

type Results<T> = BTreeMap<Hex32, watch::Receiver<Option<T>>>;

/// The proposals that are under way, by leaf hash. Clones share them.
#[derive(Clone)]
pub(crate) struct Proposals<T>(Arc<Mutex<Results<T>>>);

impl<T: Clone + Send + Sync + 'static> Proposals<T> {
    pub(crate) fn new() -> Self {
        Self(Arc::default())
    }

    fn results(&self) -> MutexGuard<'_, Results<T>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Where the result of each command will be. `propose` gets the positions of those that are not under way, and
    /// returns their results. It continues if the caller stops waiting.
    pub(crate) fn join<F: Future<Output = Vec<T>> + Send + 'static>(
        &self,
        leaf_hashes: impl Iterator<Item = Hex32>,
        on_lines: Duration,
        propose: impl FnOnce(Vec<usize>) -> F,
    ) -> Vec<Proposal<T>> {
        let mut new = Vec::new();
        let mut joined = Vec::new();
        let mut results = self.results();
        for (at, leaf_hash) in leaf_hashes.enumerate() {
            let result = results.entry(leaf_hash).or_insert_with(|| {
                let (sender, receiver) = watch::channel(None);
                new.push((at, leaf_hash, sender));
                receiver
            });
            joined.push(Proposal(result.clone()));
        }
        drop(results);
        if !new.is_empty() {
            let proposed = propose(new.iter().map(|(at, ..)| *at).collect());
            let proposals = self.clone();
            tokio::spawn(async move {
                let results = tokio::time::timeout(UNDERWAY_MAX + on_lines, proposed).await;
                let mut results = results.into_iter().flatten();
                for (_, leaf_hash, sender) in new {
                    proposals.results().remove(&leaf_hash);
                    sender.send_replace(results.next());
                }
            });
        }
        joined
    }
}

/// One command that is under way.
pub(crate) struct Proposal<T>(watch::Receiver<Option<T>>);

impl<T: Clone> Proposal<T> {
    /// `None` if it has taken too long.
    pub(crate) async fn result(mut self) -> Option<T> {
        self.0.wait_for(Option::is_some).await.ok().and_then(|result| Option::clone(&result))
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::{sleep, timeout};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_command_is_proposed_once_while_it_is_under_way() {
        let proposals = Proposals::new();
        let propose = |command: u8, index: u64, seconds: u64| {
            let write = move |_| async move {
                sleep(Duration::from_secs(seconds)).await;
                vec![index]
            };
            proposals.join([Hex32([command; 32])].into_iter(), Duration::ZERO, write).remove(0).result()
        };
        assert!(timeout(Duration::from_secs(3), propose(1, 10, 5)).await.is_err());
        assert_eq!(tokio::join!(propose(1, 11, 5), propose(2, 12, 5)), (Some(10), Some(12)));
        // A refused command can be submitted again, and so can one whose proposal was lost.
        assert_eq!(propose(1, 13, 0).await, Some(13));
        assert_eq!((propose(1, 14, 3_600).await, propose(1, 15, 0).await), (None, Some(15)));
    }

    #[tokio::test]
    async fn a_batch_proposes_only_what_is_new_and_each_command_gets_its_own_result() {
        let proposals = Proposals::new();
        let hashes = |commands: &'static [u8]| commands.iter().map(|command| Hex32([*command; 32]));
        proposals.join(hashes(&[2]), Duration::ZERO, |_| async { vec![99] });
        let joined = proposals.join(hashes(&[1, 2, 3, 1]), Duration::ZERO, |new| async move { new });
        assert_eq!(futures::future::join_all(joined.into_iter().map(Proposal::result)).await, [0, 99, 2, 0].map(Some));
    }
}
