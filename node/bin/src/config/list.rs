//! `[consensus]` and `[list]`.

use comity_consensus::{FARTHEST_ROUND_TRIP_MS, Timing};
use serde::Deserialize;

use super::error::Problem;

/// Raft's times, and how much of its log is kept. Leave the three times out: the defaults work over all distances.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Consensus {
    /// Between a leader's heartbeats.
    pub heartbeat_ms: Option<u64>,
    /// The shortest wait before an election.
    pub election_min_ms: Option<u64>,
    /// The longest.
    pub election_max_ms: Option<u64>,
    /// After how many entries of the log a snapshot is made.
    pub snapshot_every_entries: u64,
    /// How many entries before a snapshot stay in the log.
    pub keep_entries: u64,
    /// After how long a known command that is not decided is submitted again.
    pub resubmit_ms: u64,
}

/// Longer waits for an election leave members without decisions for too long.
const LONGEST_ELECTION_MS: u64 = 10_000;
/// With longer pauses between rounds of cosigning, decisions do not become binding for hours.
const LONGEST_COSIGN_INTERVAL_MS: u64 = 3_600_000;
/// The defaults that the sample configuration of comity 0.1.0 spelled out. They are replaced by today's defaults, because they fail with a
/// round trip of more than 100 ms.
const DEFAULT_OF_0_1: Timing = Timing { heartbeat_ms: 150, election_min_ms: 800, election_max_ms: 1_600 };

impl Consensus {
    /// How fast failures are noticed.
    pub fn timing(&self) -> Timing {
        let filled_from = |default: Timing| Timing {
            heartbeat_ms: self.heartbeat_ms.unwrap_or(default.heartbeat_ms),
            election_min_ms: self.election_min_ms.unwrap_or(default.election_min_ms),
            election_max_ms: self.election_max_ms.unwrap_or(default.election_max_ms),
        };
        let (today, before) = (filled_from(Timing::default()), filled_from(DEFAULT_OF_0_1));
        if before == DEFAULT_OF_0_1 {
            Timing::default()
        } else if before.is_consistent() && !today.is_consistent() {
            // A time that was chosen to fit the defaults of 0.1.0 must still start the node.
            before
        } else {
            today
        }
    }

    pub(super) fn check(&self) -> Result<(), Problem> {
        let (timing, default) = (self.timing(), Timing::default());
        if !timing.is_consistent() {
            let problem = format!(
                "heartbeat_ms = {}, election_min_ms = {}, election_max_ms = {}: expected heartbeat_ms >= 10, election_min_ms >= 2 * heartbeat_ms, \
                 election_max_ms > election_min_ms; leave the three out, or write {}, {} and {}",
                timing.heartbeat_ms,
                timing.election_min_ms,
                timing.election_max_ms,
                default.heartbeat_ms,
                default.election_min_ms,
                default.election_max_ms
            );
            return Err(("consensus", problem));
        }
        let fits = (100..=10_000_000).contains(&self.snapshot_every_entries)
            && self.keep_entries <= 10_000_000
            && (100..=600_000).contains(&self.resubmit_ms);
        match fits {
            true => Ok(()),
            false => Err((
                "consensus",
                "expected snapshot_every_entries 100 to 10000000, keep_entries 0 to 10000000, resubmit_ms 100 to 600000"
                    .into(),
            )),
        }
    }

    /// Why these times cannot work between continents, if they cannot.
    pub(super) fn unfit(&self) -> Option<String> {
        let (timing, default) = (self.timing(), Timing::default());
        let problem = if timing.reaches_ms() < FARTHEST_ROUND_TRIP_MS {
            format!(
                "heartbeat_ms = {}: a leader with it is followed by nodes up to {} ms away, and members are up to {FARTHEST_ROUND_TRIP_MS} ms apart",
                timing.heartbeat_ms,
                timing.reaches_ms()
            )
        } else if timing.election_max_ms < 2 * timing.heartbeat_ms + FARTHEST_ROUND_TRIP_MS {
            format!(
                "election_max_ms = {}: a leader is replaced as soon as one of its heartbeats gets lost; expected at least {}",
                timing.election_max_ms,
                2 * timing.heartbeat_ms + FARTHEST_ROUND_TRIP_MS
            )
        } else if timing.election_max_ms > LONGEST_ELECTION_MS {
            format!(
                "election_max_ms = {}: for so long nobody replaces a failed leader; expected at most {LONGEST_ELECTION_MS}",
                timing.election_max_ms
            )
        } else {
            return None;
        };
        Some(format!(
            "{problem}. Leave heartbeat_ms, election_min_ms and election_max_ms out, or write {}, {} and {}",
            default.heartbeat_ms, default.election_min_ms, default.election_max_ms
        ))
    }
}

impl Default for Consensus {
    fn default() -> Self {
        Self {
            heartbeat_ms: None,
            election_min_ms: None,
            election_max_ms: None,
            snapshot_every_entries: 20_000,
            keep_entries: 5_000,
            resubmit_ms: 2_000,
        }
    }
}

/// The list's checkpoints and time.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct List {
    /// Between rounds of cosigning, in milliseconds, while there is something new.
    pub cosign_interval_ms: u64,
    /// The longest time between this node's attestations of time, in seconds; 60 to 1800.
    pub attest_interval_s: u64,
}

impl Default for List {
    fn default() -> Self {
        Self { cosign_interval_ms: 500, attest_interval_s: 1_800 }
    }
}

impl List {
    pub(super) fn check(&self) -> Result<(), Problem> {
        // A member without an attestation for two hours does not consent by silence. This limit allows three in a row to be lost.
        if !(60..=1_800).contains(&self.attest_interval_s) {
            return Err(("list.attest_interval_s", "expected 60 to 1800".into()));
        }
        if self.cosign_interval_ms < 10 {
            return Err(("list.cosign_interval_ms", "expected at least 10".into()));
        }
        Ok(())
    }

    /// Why entries cannot become binding in time, if they cannot.
    pub(super) fn unfit(&self) -> Option<String> {
        (self.cosign_interval_ms > LONGEST_COSIGN_INTERVAL_MS).then(|| {
            format!(
                "cosign_interval_ms = {}: for so long this node may not know that an entry is binding; expected at most \
                 {LONGEST_COSIGN_INTERVAL_MS}. Leave it out, or write {}",
                self.cosign_interval_ms,
                Self::default().cosign_interval_ms
            )
        })
    }
}
