//! The present state of the connections.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

/// From one node to another.
pub(super) type Pair = (usize, usize);

#[derive(Debug, Clone, Default)]
pub(super) struct Lines {
    /// How long data from one node to another takes.
    pub(super) delays: BTreeMap<Pair, Duration>,
    /// The same for callers that are not nodes.
    pub(super) others_delay: Duration,
    /// The connections that are cut, by who opened them.
    pub(super) cut: BTreeSet<Pair>,
    /// The directions in which all data is held back, whoever opened the connection.
    pub(super) silent: BTreeSet<Pair>,
    /// The connections that are broken, by who opened them.
    pub(super) refused: BTreeSet<Pair>,
    pub(super) chance: Chance,
    /// The nodes to which all others together can send only so much.
    pub(super) bottlenecks: BTreeMap<usize, Arc<Bottleneck>>,
}

/// A slow line to one node.
#[derive(Debug)]
pub(super) struct Bottleneck {
    bytes_per_second: u32,
    /// When it is free again, and how much it has taken.
    load: Mutex<(Instant, usize)>,
}

impl Bottleneck {
    pub(super) fn new(bytes_per_second: u32) -> Self {
        Self { bytes_per_second: bytes_per_second.max(1), load: Mutex::new((Instant::now(), 0)) }
    }

    /// Puts bytes into its queue. Returns when they will have passed.
    pub(super) fn take(&self, bytes: usize) -> Instant {
        let mut load = self.load.lock().unwrap_or_else(PoisonError::into_inner);
        let passed = load.0.max(Instant::now()) + Duration::from_secs(bytes as u64) / self.bytes_per_second;
        *load = (passed, load.1 + bytes);
        passed
    }

    pub(super) fn taken_bytes(&self) -> usize {
        self.load.lock().unwrap_or_else(PoisonError::into_inner).1
    }
}

/// What goes wrong at random on the connections between nodes. By default nothing does.
#[derive(Debug, Clone, Copy, Default)]
pub struct Chance {
    /// The same seed fails the same connections: they are numbered in the order in which each node opens them.
    pub seed: u64,
    /// Each second, one in so many open connections is broken. None if 0.
    pub broken_one_in: u64,
    /// One in so many pieces of data is lost and sent again, and everything after it waits. None if 0.
    pub lost_one_in: u64,
}

/// One direction of a connection.
#[derive(Debug, Clone, Copy)]
pub(super) struct Way {
    /// The node that opened the connection, and the node that accepted it.
    pub(super) opened: Pair,
    /// The sender and the receiver.
    pub(super) sent: Pair,
}

impl Lines {
    /// How long data takes. `None` means a caller that is not a node.
    pub(super) fn delay(&self, way: Option<Way>) -> Duration {
        match way {
            Some(way) => self.delays.get(&way.sent).copied().unwrap_or_default(),
            None => self.others_delay,
        }
    }

    pub(super) fn bottleneck(&self, way: Option<Way>) -> Option<Arc<Bottleneck>> {
        self.bottlenecks.get(&way?.sent.1).cloned()
    }

    /// Whether data can pass.
    pub(super) fn is_open(&self, way: Option<Way>) -> bool {
        way.is_none_or(|way| !self.cut.contains(&way.opened) && !self.silent.contains(&way.sent))
    }
}
