//! Whether this node still follows the roster, which decides whether it may release records.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, OnceLock, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

/// For how long a node releases records under a roster that nobody confirms.
const RELEASES_UNCONFIRMED_FOR: Duration = Duration::from_secs(24 * 3_600);

/// What a node knows about its roster being the members' newest.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RosterStanding {
    /// A quorum has confirmed it a moment ago. For a recipient, a member has.
    Confirmed,
    /// Nobody confirms it, and nothing shows that it is outdated.
    Unconfirmed {
        /// For how long.
        lasts: Duration,
        /// It is counted from the node's start, so it may have lasted longer.
        is_since_start: bool,
    },
    /// The node has started, and is still asking what it has missed.
    Starting,
    /// The node knows of committed entries that it has not applied.
    Behind {
        /// For how long it has lacked the oldest of them.
        lasts: Duration,
    },
    /// The node takes no part in consensus any more.
    Stopped,
}

impl RosterStanding {
    /// INVARIANT: a node that may have missed an expulsion, and can know that, releases nothing new. One that merely
    /// finds no leader goes on for a day, because the members must be able to work together while too few nodes run.
    pub const fn allows_releases(self) -> bool {
        match self {
            Self::Confirmed => true,
            Self::Unconfirmed { lasts, .. } => lasts.as_secs() < RELEASES_UNCONFIRMED_FOR.as_secs(),
            Self::Starting | Self::Behind { .. } | Self::Stopped => false,
        }
    }
}

/// What this node has asked others about its roster.
#[derive(Debug)]
pub(crate) struct RosterChecks {
    started: Instant,
    /// For how long the roster had been unconfirmed at the start, if that is known.
    before_start: OnceLock<Duration>,
    /// Whether it has found out what it missed before its start, or has found nobody who can tell.
    is_start_checked: AtomicBool,
    /// When a member last confirmed a recipient's roster, and for how long that counts.
    by_member: Mutex<Option<(Instant, Duration)>>,
}

impl RosterChecks {
    pub(crate) fn new() -> Self {
        Self {
            started: Instant::now(),
            before_start: OnceLock::new(),
            is_start_checked: AtomicBool::new(false),
            by_member: Mutex::default(),
        }
    }

    pub(crate) fn note_unconfirmed_before_start(&self, lasted: Duration) {
        self.before_start.set(lasted).ok();
    }

    /// The standing of a roster that nobody has confirmed since the start.
    pub(crate) fn never_confirmed(&self) -> RosterStanding {
        let before = self.before_start.get().copied();
        let lasts = self.started.elapsed().saturating_add(before.unwrap_or_default());
        RosterStanding::Unconfirmed { lasts, is_since_start: before.is_none() }
    }

    pub(crate) fn since_start(&self) -> Duration {
        self.started.elapsed()
    }

    pub(crate) fn note_start_checked(&self) {
        self.is_start_checked.store(true, Ordering::Release);
    }

    pub(crate) fn is_start_checked(&self) -> bool {
        self.is_start_checked.load(Ordering::Acquire)
    }

    pub(crate) fn note_confirmed_by_member(&self, counts_for: Duration) {
        *self.by_member.lock().unwrap_or_else(PoisonError::into_inner) = Some((Instant::now(), counts_for));
    }

    /// How long ago a member confirmed the roster, and for how long that counts.
    pub(crate) fn confirmed_by_member(&self) -> Option<(Duration, Duration)> {
        let confirmed = *self.by_member.lock().unwrap_or_else(PoisonError::into_inner);
        confirmed.map(|(at, counts_for)| (at.elapsed(), counts_for))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn releases_wait_after_a_day_without_a_confirmed_roster_also_across_a_restart() {
        assert!(RosterChecks::new().never_confirmed().allows_releases());
        for (hours, allows) in [(23, true), (24, false)] {
            let checks = RosterChecks::new();
            checks.note_unconfirmed_before_start(Duration::from_secs(hours * 3_600));
            assert_eq!(checks.never_confirmed().allows_releases(), allows, "{hours}");
        }
    }
}
