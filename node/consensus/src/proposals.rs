//! The commands that a leader has added to the log and not applied yet.
//!
//! INVARIANT: a command that is submitted again meanwhile is not added again. Every node resubmits a command that takes long, and every
//! entry goes to every node, so a slow leader would get work that grows with the square of the members.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_core::canonical::Hex32;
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

    /// The result of the proposal of this command that is under way, or else of `propose`. That continues if the caller stops waiting.
    /// `None` if it takes too long.
    pub(crate) async fn join(
        &self,
        leaf_hash: Hex32,
        on_lines: Duration,
        propose: impl Future<Output = T> + Send + 'static,
    ) -> Option<T> {
        let spawn = || self.spawn(leaf_hash, UNDERWAY_MAX + on_lines, propose);
        let mut result = self.results().entry(leaf_hash).or_insert_with(spawn).clone();
        result.wait_for(Option::is_some).await.ok().and_then(|result| Option::clone(&result))
    }

    fn spawn(
        &self,
        leaf_hash: Hex32,
        limit: Duration,
        propose: impl Future<Output = T> + Send + 'static,
    ) -> watch::Receiver<Option<T>> {
        let (sender, receiver) = watch::channel(None);
        let proposals = self.clone();
        tokio::spawn(async move {
            let result = tokio::time::timeout(limit, propose).await.ok();
            proposals.results().remove(&leaf_hash);
            sender.send_replace(result);
        });
        receiver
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
            proposals.join(Hex32([command; 32]), Duration::ZERO, async move {
                sleep(Duration::from_secs(seconds)).await;
                index
            })
        };
        assert!(timeout(Duration::from_secs(3), propose(1, 10, 5)).await.is_err());
        assert_eq!(tokio::join!(propose(1, 11, 5), propose(2, 12, 5)), (Some(10), Some(12)));
        // A refused command can be submitted again, and so can one whose proposal was lost.
        assert_eq!(propose(1, 13, 0).await, Some(13));
        assert_eq!((propose(1, 14, 3_600).await, propose(1, 15, 0).await), (None, Some(15)));
    }
}
