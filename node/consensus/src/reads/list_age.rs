//! How old the list that this node shows may be.

use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use openraft::Instant as _;
use openraft::async_runtime::WatchReceiver as _;
use tokio::time::Instant;

use crate::state::state_machine::Raft;

/// When a leader last sent a message, and how old the applied list is according to it.
#[derive(Debug, Clone, Default)]
pub(crate) struct LeaderContact(Arc<Mutex<ContactTimes>>);

#[derive(Debug, Default)]
struct ContactTimes {
    /// When a leader last sent a message.
    heard: Option<Instant>,
    /// The last time when a quorum answered the leader and everything committed by then is applied here.
    current: Option<Instant>,
    /// A later such time, which counts once this many entries are applied.
    next: Option<(Instant, u64)>,
    /// How many entries are committed, by the last message of a leader.
    committed: u64,
    /// Since when this node has known that so many entries are committed, without having applied them.
    lacking: Option<(Instant, u64)>,
}

impl ContactTimes {
    /// Uses the later time if enough entries are applied by now.
    fn applied(&mut self, applied: u64) {
        if let Some((at, _)) = self.next.take_if(|(_, needed)| *needed <= applied) {
            self.current = self.current.max(Some(at));
        }
    }
}

impl LeaderContact {
    fn times(&self) -> MutexGuard<'_, ContactTimes> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes a message of the leader. `quorum_age_ms` is the time since a quorum answered it, and the entries below `committed` were
    /// committed then.
    pub(crate) fn leader(&self, quorum_age_ms: Option<u64>, committed: u64, applied: u64) {
        let now = Instant::now();
        let mut times = self.times();
        times.heard = Some(now);
        times.committed = committed;
        times.lacking.take_if(|(_, needed)| *needed <= applied || *needed > committed);
        if applied < committed {
            times.lacking.get_or_insert((now, committed));
        }
        let quorum = quorum_age_ms.and_then(|age| now.checked_sub(Duration::from_millis(age)));
        if let Some(quorum) = quorum {
            times.applied(applied);
            // An earlier target is not replaced by a later one. Otherwise a node that is always a little behind would never reach it.
            times.next.take_if(|(_, needed)| *needed > committed);
            times.next.get_or_insert((quorum, committed));
            times.applied(applied);
        }
    }

    /// Notes that everything that was committed at this time is applied here.
    pub(crate) fn was_current(&self, at: Instant) {
        let mut times = self.times();
        times.current = times.current.max(Some(at));
    }

    /// How many entries are committed, by the last message of a leader.
    pub(crate) fn committed(&self) -> u64 {
        self.times().committed
    }

    /// For how long this node has lacked entries of which a leader has told it.
    pub(crate) fn lacking_for(&self, applied: u64) -> Duration {
        let lacking = self.times().lacking.filter(|(_, needed)| *needed > applied);
        lacking.map_or(Duration::ZERO, |(since, _)| since.elapsed())
    }

    /// The time since the last message of a leader.
    pub(crate) fn ms_ago(&self) -> Option<u64> {
        self.times().heard.map(|at| milliseconds(at.elapsed()))
    }

    /// How old the applied list is at most.
    pub(crate) fn age_ms(&self, applied: u64) -> Option<u64> {
        let mut times = self.times();
        times.applied(applied);
        times.current.map(|at| milliseconds(at.elapsed()))
    }
}

/// The time since a quorum last answered this node, if it leads. It uses only Raft's metrics and not Raft itself, which owns the network
/// that contains this.
#[derive(Clone, Default)]
pub(crate) struct QuorumAge(Arc<OnceLock<AgeOf>>);

type AgeOf = Box<dyn Fn() -> Option<u64> + Send + Sync>;

impl QuorumAge {
    pub(crate) fn follow(&self, raft: &Raft) {
        let metrics = raft.metrics();
        let age = move || {
            let now = metrics.borrow_watched();
            let leads = now.current_leader == Some(now.id);
            leads.then(|| now.last_quorum_acked.map(|at| milliseconds(at.elapsed()))).flatten()
        };
        // It is set only once.
        let _ = self.0.set(Box::new(age));
    }

    pub(crate) fn ms(&self) -> Option<u64> {
        self.0.get().and_then(|age| age())
    }
}

pub(crate) fn milliseconds(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
