//! Works out the [`RosterStanding`], and when a node that has stopped following can start again.

use std::time::Duration;

use openraft::async_runtime::WatchReceiver as _;
use openraft::errors::Fatal;

use super::{Consensus, Inner};
use crate::members::roster_standing::RosterStanding;
use crate::runtime::boxed::boxed;

/// For how long the answer of a quorum confirms the roster. An election takes less.
const CONFIRMED_FOR: Duration = Duration::from_secs(5);
/// How long a node that works needs at most to apply what it has just heard of.
const APPLIED_WITHIN: Duration = Duration::from_millis(500);
/// How long a leader is asked, after the start, what is committed. `members/roster_catch_up.rs` takes over if there is none.
const START_BARRIER_TIMEOUT: Duration = Duration::from_secs(10);
/// The pause between two looks at what changes without a signal.
const POLL: Duration = Duration::from_millis(100);
/// The pause between two attempts to write `consensus.db` after a failure.
const WRITE_AGAIN_AFTER: Duration = Duration::from_secs(2);

impl Consensus {
    /// The standing at this moment. A busy node is often [`RosterStanding::Behind`] for some milliseconds.
    pub fn roster_standing(&self) -> RosterStanding {
        self.standing_with(self.known_committed())
    }

    /// The standing once this node has had a moment to apply what it knows to be committed now.
    #[boxed]
    pub async fn settled_roster_standing(&self) -> RosterStanding {
        let committed = self.known_committed();
        let mut position = self.applied.position();
        let applied = position.wait_for(|position| position.applied >= committed);
        // If the time runs out, the standing says so.
        let _ = tokio::time::timeout(APPLIED_WITHIN, applied).await;
        self.standing_with(committed)
    }

    /// Waits until the settled standing is one for which `is_wanted` holds, and returns it.
    pub async fn until_roster_standing(&self, is_wanted: impl Fn(RosterStanding) -> bool) -> RosterStanding {
        loop {
            let standing = self.settled_roster_standing().await;
            if is_wanted(standing) {
                return standing;
            }
            tokio::time::sleep(POLL).await;
        }
    }

    /// Ends [`RosterStanding::Starting`] as soon as this node has applied all that a leader confirms.
    #[boxed]
    pub async fn check_start_with_leader(&self) {
        if self.read_barrier(START_BARRIER_TIMEOUT).await.is_ok() {
            self.note_start_checked();
        }
    }

    /// Ends [`RosterStanding::Starting`], because whoever could tell what this node has missed was asked.
    pub fn note_start_checked(&self) {
        self.applied.roster_checks().note_start_checked();
    }

    /// Notes for how long nobody had confirmed the roster when this node started.
    pub fn note_unconfirmed_before_start(&self, lasted: Duration) {
        self.applied.roster_checks().note_unconfirmed_before_start(lasted);
    }

    /// Notes that a member has no newer roster than this recipient's node. That counts for the given time.
    pub fn note_roster_confirmed(&self, counts_for: Duration) {
        self.applied.roster_checks().note_confirmed_by_member(counts_for);
    }

    /// Returns the cause once this node has stopped following for at least `pause`, a new start can mend that, and
    /// `consensus.db` can be written again.
    ///
    /// INVARIANT: the log is not used again before it is opened anew. After a failed sync, what is in memory or in the
    /// system's cache may not be on the disk.
    #[boxed]
    pub async fn until_restart_helps(&self, pause: Duration) -> String {
        let Some(part) = &self.part else { return std::future::pending().await };
        let cause = loop {
            match part.stopped().filter(|_| part.can_start_again()) {
                Some(cause) => break cause,
                None => tokio::time::sleep(WRITE_AGAIN_AFTER / 2).await,
            }
        };
        tokio::time::sleep(pause).await;
        while part.log.try_writing().await.is_err() {
            tokio::time::sleep(WRITE_AGAIN_AFTER).await;
        }
        cause
    }

    /// How many entries are committed, as far as this node knows.
    fn known_committed(&self) -> u64 {
        let Some(part) = &self.part else { return 0 };
        let own = part.log.committed().map_or(0, |last| last.index + 1);
        own.max(part.leader_contact.committed())
    }

    fn standing_with(&self, committed: u64) -> RosterStanding {
        let checks = self.applied.roster_checks();
        let applied = self.applied.position().borrow().applied;
        let confirmed = match &self.part {
            None => checks.confirmed_by_member(),
            Some(part) if part.stopped().is_some() => return RosterStanding::Stopped,
            Some(part) if applied < committed => {
                return RosterStanding::Behind { lasts: part.leader_contact.lacking_for(applied) };
            }
            // No other node has to answer it, so the age of the last answer says nothing.
            Some(part) if part.decides_alone() => Some((Duration::ZERO, CONFIRMED_FOR)),
            Some(_) => self.age_ms().map(|age_ms| (Duration::from_millis(age_ms), CONFIRMED_FOR)),
        };
        if !checks.is_start_checked() {
            return RosterStanding::Starting;
        }
        let lasts = match confirmed {
            Some((age, counts_for)) if age <= counts_for => return RosterStanding::Confirmed,
            Some((age, _)) => age,
            None => checks.since_start(),
        };
        // Only without a leader, so that a node that shows commands which were never committed holds nothing up.
        if self.part.is_some() && self.applied.knows_newer_list() {
            return RosterStanding::Behind { lasts };
        }
        match confirmed {
            Some(_) => RosterStanding::Unconfirmed { lasts, is_since_start: false },
            None => checks.never_confirmed(),
        }
    }
}

impl Inner {
    fn decides_alone(&self) -> bool {
        let metrics = self.raft.server_metrics();
        let now = metrics.borrow_watched();
        let voters = now.membership_config.membership().get_joint_config();
        now.current_leader == Some(now.id) && voters.iter().flatten().all(|node| *node == now.id)
    }

    /// False for a node that was replaced, or that needs newer software for the members' rules.
    fn can_start_again(&self) -> bool {
        let was_shut_down = matches!(self.raft.metrics().borrow_watched().running_state, Err(Fatal::Stopped));
        !was_shut_down && self.applied.read(|list| list.ensure_known_rules().is_ok())
    }
}
