//! The configuration of consensus.

use std::path::PathBuf;
use std::sync::Arc;

use comity_core::MemberId;
use comity_core::list::ListState;
use comity_core::members::genesis::Genesis;
use comity_identity::{Proxy, SharedCredentials, SharedTrust};

/// The configuration of consensus.
#[derive(Debug, Clone)]
pub struct ConsensusConfig {
    /// The folder with `consensus.db` and the stored states. It must be on a local disk.
    pub folder: PathBuf,
    /// The federation's genesis.
    pub genesis: Arc<Genesis>,
    /// The member whose node this is: a voting member, one that will become one, or a recipient.
    pub member: MemberId,
    /// Whether this is a recipient's node. It takes no part, and only knows the roster of the genesis or of `bootstrap`.
    pub observes: bool,
    /// Which of the member's nodes this is, from 1.
    pub incarnation: u32,
    /// A verified list from a file. Its roster says which nodes to trust and to reach until this node has caught up. A recipient's node
    /// never catches up.
    pub bootstrap: Option<Arc<ListState>>,
    /// The cosigned state in that file, if it has one. A node without commands fetches only the later ones before it takes part.
    pub start_state: Option<Arc<ListState>>,
    /// The node's certificate, for connections to other nodes.
    pub credentials: SharedCredentials,
    /// The certificate authority of each member.
    pub trust: SharedTrust,
    /// The proxy for connections to other nodes.
    pub proxy: Option<Proxy>,
    /// How fast failures are noticed.
    pub timing: Timing,
    /// How much is kept, and how often undecided commands are submitted again.
    pub tuning: Tuning,
}

/// How much is kept, and how often undecided commands are submitted again. Each node can have its own values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Tuning {
    /// After how many entries of the log a snapshot is made.
    pub snapshot_every_entries: u64,
    /// How many entries before the snapshot stay in the log. A node that is behind by fewer entries does not need the snapshot.
    pub keep_entries: u64,
    /// After how many milliseconds an undecided command is submitted again. The pause doubles each time.
    pub resubmit_ms: u64,
}

impl Default for Tuning {
    fn default() -> Self {
        Self { snapshot_every_entries: 20_000, keep_entries: 5_000, resubmit_ms: 2_000 }
    }
}

/// The longest round trip between two members' nodes for which the default timing works, in milliseconds.
pub const FARTHEST_ROUND_TRIP_MS: u64 = 400;

/// How fast failures are noticed, in milliseconds. All nodes must have the same values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Timing {
    /// How often a leader sends a heartbeat. It waits no longer than this for the answer. If a round trip takes
    /// longer, no node can lead.
    pub heartbeat_ms: u64,
    /// The shortest time without a heartbeat after which a node asks for an election. Also how long it waits for votes.
    pub election_min_ms: u64,
    /// The longest such time. No node votes for another leader until its last heartbeat is this old.
    pub election_max_ms: u64,
}

impl Default for Timing {
    /// These values work for members on all continents and for nodes on one busy machine. Only tests need others.
    fn default() -> Self {
        Self { heartbeat_ms: 600, election_min_ms: 1_300, election_max_ms: 2_600 }
    }
}

impl Timing {
    /// How long a follower on a busy machine needs to answer a heartbeat.
    const ANSWER_MS: u64 = 100;

    /// The longest round trip with which a leader with this timing can lead.
    pub fn reaches_ms(&self) -> u64 {
        self.heartbeat_ms.saturating_sub(Self::ANSWER_MS)
    }

    /// Whether the values fit together, independent of the distance between the nodes.
    pub fn is_consistent(&self) -> bool {
        self.heartbeat_ms >= 10
            && self.election_min_ms >= self.heartbeat_ms.saturating_mul(2)
            && self.election_max_ms > self.election_min_ms
    }

    /// Whether a leader with this timing and a follower with another one work together: the follower does not ask for an election between
    /// two heartbeats, and does not wait much longer than the others after the leader is lost.
    pub fn fits_follower(&self, follower: &Self) -> bool {
        // A partner's node may name any values.
        self.heartbeat_ms.saturating_mul(2) <= follower.election_max_ms.saturating_add(follower.election_min_ms)
            && follower.election_max_ms <= self.election_max_ms.saturating_mul(4)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_default_timing_allows_the_longest_round_trip() {
        let timing = Timing::default();
        assert!(timing.is_consistent());
        assert!(timing.reaches_ms() >= FARTHEST_ROUND_TRIP_MS);
        // Votes arrive within one round trip, plus the time to open a connection.
        assert!(timing.election_min_ms > 3 * FARTHEST_ROUND_TRIP_MS);
        assert!(timing.fits_follower(&timing));
        let endless = Timing { heartbeat_ms: u64::MAX, election_min_ms: u64::MAX, election_max_ms: u64::MAX };
        assert!(!timing.fits_follower(&endless) && !endless.fits_follower(&timing));
    }

    #[test]
    fn the_timing_of_earlier_versions_is_compatible_with_the_default() {
        let earlier = Timing { heartbeat_ms: 150, election_min_ms: 800, election_max_ms: 1_600 };
        assert!(earlier.is_consistent());
        assert!(earlier.reaches_ms() < FARTHEST_ROUND_TRIP_MS);
        assert!(earlier.fits_follower(&Timing::default()) && Timing::default().fits_follower(&earlier));
    }
}
