//! Counts the calls that have no access record of their own. The counts are merged, limited in number, and kept until
//! they are written to the access log.
//!
//! They are written at fixed intervals and when the node stops, so a killed node loses at most one interval. Counts of
//! refusals are also written when their connection ends.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError, Weak};
use std::time::Duration;

use comity_app::Node;
use comity_core::audit::access::routine::Combiner;
use comity_core::audit::access::{AccessRecord, Outcome};
use comity_core::{MemberId, SpiffeId};
use comity_identity::peer::Peer;
use tokio::sync::mpsc;
use tokio::time::{Instant, interval_at};

/// Above this many counters, further callers of one member share a counter.
const COUNTERS_MAX: usize = 4_096;
/// The same limit for the health port. It is low because every local user can call it.
const HEALTH_COUNTERS_MAX: usize = 16;
/// How long after a failure it is tried again.
const RETRY_AFTER: Duration = Duration::from_secs(1);

/// The key of a counter. It has no port, so that the connections of one caller share it.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct CounterKey {
    who: Option<SpiffeId>,
    member: Option<MemberId>,
    from: String,
    rpc: &'static str,
    allowed: bool,
}

/// The counts of connections that are open, by a number of their own.
type OpenConnections = Arc<Mutex<BTreeMap<u64, Weak<Counts>>>>;

/// Where connections leave their counts. Clones share it.
#[derive(Debug, Clone)]
pub struct Tally {
    counters: Arc<Mutex<Counters>>,
    open: OpenConnections,
    next: Arc<AtomicU64>,
    /// Signals that there are refusals to write. Closed when the last clone is dropped.
    wakeup: mpsc::Sender<()>,
}

/// The side of a [`Tally`] that writes the counts.
#[derive(Debug)]
pub struct TallyWriter {
    counters: Arc<Mutex<Counters>>,
    open: OpenConnections,
    wakeup: mpsc::Receiver<()>,
    combiner: Combiner,
}

impl Tally {
    /// An empty tally and its writer.
    pub fn new() -> (Self, TallyWriter) {
        Self::with_limit(COUNTERS_MAX)
    }

    /// A tally for the health port.
    pub(crate) fn of_health() -> (Self, TallyWriter) {
        Self::with_limit(HEALTH_COUNTERS_MAX)
    }

    fn with_limit(max: usize) -> (Self, TallyWriter) {
        let (wakeup, woken) = mpsc::channel(1);
        let counters = Arc::new(Mutex::new(Counters { max, counts: BTreeMap::new() }));
        let open = OpenConnections::default();
        let to_write = TallyWriter {
            counters: Arc::clone(&counters),
            open: Arc::clone(&open),
            wakeup: woken,
            combiner: Combiner::default(),
        };
        (Self { counters, open, next: Arc::default(), wakeup }, to_write)
    }

    pub(crate) fn number(&self) -> u64 {
        self.next.fetch_add(1, Ordering::Relaxed)
    }

    /// Registers an open connection, so that its counts are collected at each interval.
    pub(crate) fn follow(&self, number: u64, counts: &Arc<Counts>) {
        self.open.lock().unwrap_or_else(PoisonError::into_inner).insert(number, Arc::downgrade(counts));
    }

    pub(crate) fn forget(&self, number: u64) {
        self.open.lock().unwrap_or_else(PoisonError::into_inner).remove(&number);
    }

    /// Adds a connection's new counts, by RPC and by whether the call was allowed.
    pub(crate) fn add(&self, peer: &Peer, remote: SocketAddr, counts: BTreeMap<(&'static str, bool), u64>) {
        let mut counters = self.counters.lock().unwrap_or_else(PoisonError::into_inner);
        for ((rpc, allowed), count) in counts {
            let who = Some(peer.id.clone());
            counters
                .add(CounterKey { who, member: Some(peer.member), from: remote.ip().to_string(), rpc, allowed }, count);
            if !allowed {
                // If the channel is full, the writer is already signalled.
                self.wakeup.try_send(()).ok();
            }
        }
    }

    /// Counts a call of an unknown caller. The count is written when the interval is over.
    pub(crate) fn count(&self, from: String, rpc: &'static str, allowed: bool) {
        let key = CounterKey { who: None, member: None, from, rpc, allowed };
        self.counters.lock().unwrap_or_else(PoisonError::into_inner).add(key, 1);
    }
}

#[derive(Debug)]
struct Counters {
    max: usize,
    counts: BTreeMap<CounterKey, u64>,
}

impl Counters {
    /// INVARIANT: every call is counted exactly once. The number of counters per member is limited by the roster and
    /// the table of RPCs.
    fn add(&mut self, key: CounterKey, count: u64) {
        let has_room = self.counts.len() < self.max || self.counts.contains_key(&key);
        let key = if has_room { key } else { CounterKey { who: None, from: "several addresses".to_owned(), ..key } };
        let sum = self.counts.entry(key).or_default();
        *sum = sum.saturating_add(count);
    }
}

/// Writes the counts, and retries failed writes. Ends when the last [`Tally`] is dropped.
pub(crate) async fn record_connections(node: Arc<Node>, mut tally: TallyWriter, every: Duration) {
    let mut interval = interval_at(Instant::now() + every, every);
    let mut stopping = node.stopping();
    loop {
        let (open, only_refusals) = tokio::select! {
            woken = tally.wakeup.recv() => (woken.is_some(), woken.is_some()),
            _ = interval.tick() => {
                tally.gather();
                (true, false)
            }
            // One connection that hangs may keep its tally until the node is gone.
            Ok(()) = stopping.changed() => {
                tally.gather();
                (true, false)
            }
        };
        let mut leaves = tally.take(only_refusals);
        while let Err(error) = node.access_log.record_counts(&mut leaves).await {
            if !open {
                // The node stops, and its log cannot be written.
                return tracing::error!(%error, "what the last connections came to could not be recorded");
            }
            tracing::error!(%error, "what a connection came to could not be recorded yet");
            tokio::time::sleep(RETRY_AFTER).await;
        }
        if !open {
            return;
        }
    }
}

impl TallyWriter {
    /// Collects the counts of the open connections.
    fn gather(&self) {
        let open: Vec<Weak<Counts>> =
            self.open.lock().unwrap_or_else(PoisonError::into_inner).values().cloned().collect();
        open.iter().filter_map(Weak::upgrade).for_each(|counts| counts.hand_over());
    }

    /// Takes counts out of the tally, as leaves.
    fn take(&mut self, only_refusals: bool) -> Vec<AccessRecord> {
        let (now, mut counts) = (comity_system::now(), Vec::new());
        self.counters.lock().unwrap_or_else(PoisonError::into_inner).counts.retain(|key, count| {
            let stays = only_refusals && key.allowed;
            if !stays {
                counts.push(AccessRecord {
                    who: key.who.clone(),
                    member: key.member,
                    outcome: if key.allowed { Outcome::Allowed } else { Outcome::Denied },
                    count: *count,
                    ..AccessRecord::new(now, key.from.as_str(), key.rpc)
                });
            }
            stays
        });
        self.combiner.combine(counts)
    }
}

/// The calls of one connection that leave no record of their own.
#[derive(Debug)]
pub(crate) struct Counts {
    by_rpc: Mutex<BTreeMap<(&'static str, bool), u64>>,
    peer: Peer,
    remote: SocketAddr,
    number: u64,
    tally: Tally,
    /// Whether any call came on the connection.
    is_called: AtomicBool,
}

/// The action recorded for a connection without any readable call.
const CONNECTED: &str = "handshake";

impl Counts {
    /// Empty counts, registered with the tally.
    pub(crate) fn begin(peer: Peer, remote: SocketAddr, tally: Tally) -> Arc<Self> {
        let counts = Arc::new(Self {
            by_rpc: Mutex::default(),
            peer,
            remote,
            number: tally.number(),
            tally,
            is_called: AtomicBool::new(false),
        });
        counts.tally.follow(counts.number, &counts);
        counts
    }

    pub(crate) fn called(&self) {
        self.is_called.store(true, Ordering::Relaxed);
    }

    pub(crate) fn count(&self, rpc: &'static str, allowed: bool) {
        let mut counts = self.by_rpc.lock().unwrap_or_else(PoisonError::into_inner);
        *counts.entry((rpc, allowed)).or_default() += 1;
    }

    /// INVARIANT: counts are moved to the tally, so none is counted twice.
    pub(crate) fn hand_over(&self) {
        let counts = std::mem::take(&mut *self.by_rpc.lock().unwrap_or_else(PoisonError::into_inner));
        if !counts.is_empty() {
            self.tally.add(&self.peer, self.remote, counts);
        }
    }
}

impl Drop for Counts {
    fn drop(&mut self) {
        self.tally.forget(self.number);
        if !self.is_called.load(Ordering::Relaxed) {
            self.count(CONNECTED, true);
        }
        self.hand_over();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(n: usize) -> CounterKey {
        CounterKey {
            who: Some(format!("spiffe://de.comity.example/node/n-{}", n % 20_000).parse().unwrap()),
            member: "DE".parse().ok(),
            from: format!("10.0.{}.{}", (n >> 8) & 255, n & 255),
            rpc: "ConsensusService/Vote",
            allowed: n.is_multiple_of(2),
        }
    }

    #[test]
    fn counters_are_limited_and_every_call_is_counted() {
        let mut counters = Counters { max: COUNTERS_MAX, counts: BTreeMap::new() };
        for n in 0..100_000 {
            counters.add(key(n), 3);
        }
        assert_eq!(counters.counts.values().sum::<u64>(), 300_000);
        assert!(counters.counts.len() <= COUNTERS_MAX + 2, "{}", counters.counts.len());
        // An early caller keeps its own counter.
        let before = counters.counts[&key(0)];
        counters.add(key(0), 1);
        assert_eq!(counters.counts[&key(0)], before + 1);
        let denied: u64 = counters.counts.iter().filter(|(key, _)| !key.allowed).map(|(_, count)| count).sum();
        assert_eq!(denied, 150_000);
    }

    fn peer() -> Peer {
        let id = "spiffe://de.comity.example/node/berlin-1".parse().unwrap();
        let not_after = comity_core::Timestamp::from_micros(0).unwrap();
        let logged = comity_core::audit::access::certificate::LoggedCertificate {
            key: comity_core::values::canonical::Hex32([0; 32]),
            serial: String::new(),
            issued: not_after,
        };
        Peer {
            member: "DE".parse().unwrap(),
            id,
            not_after,
            certificate_sha256: [0; 32],
            logged,
            chain: Arc::default(),
        }
    }

    fn written(to_write: &mut TallyWriter, only_refusals: bool) -> Vec<(String, u64)> {
        to_write.take(only_refusals).into_iter().map(|record| (record.action, record.count)).collect()
    }

    const VOTE: &str = "ConsensusService/Vote";

    #[tokio::test]
    async fn collected_counts_are_not_counted_again() {
        let (tally, mut to_write) = Tally::new();
        let counts = Counts::begin(peer(), "10.0.0.1:5".parse().unwrap(), tally);
        counts.called();
        (0..5).for_each(|_| counts.count(VOTE, true));
        to_write.gather();
        assert_eq!(written(&mut to_write, false), [(VOTE.to_owned(), 5)]);
        to_write.gather();
        assert!(written(&mut to_write, false).is_empty());
        counts.count(VOTE, true);
        drop(counts);
        to_write.gather();
        assert_eq!(written(&mut to_write, false), [(VOTE.to_owned(), 1)]);
        assert!(to_write.open.lock().unwrap().is_empty());
    }

    #[tokio::test]
    async fn only_refusals_are_written_when_a_connection_ends() {
        let (tally, mut to_write) = Tally::new();
        let call = |port: u16, allowed: bool| {
            let counts = Counts::begin(peer(), SocketAddr::from(([10, 0, 0, 1], port)), tally.clone());
            counts.called();
            counts.count(VOTE, allowed);
        };
        (1..=15).for_each(|port| call(port, true));
        assert!(to_write.wakeup.try_recv().is_err());
        call(16, false);
        assert!(to_write.wakeup.try_recv().is_ok());
        assert_eq!(written(&mut to_write, true), [(VOTE.to_owned(), 1)]);
        assert_eq!(written(&mut to_write, false), [(VOTE.to_owned(), 15)]);
    }

    #[tokio::test]
    async fn a_connection_without_calls_is_recorded() {
        let (tally, mut to_write) = Tally::new();
        drop(Counts::begin(peer(), "10.0.0.1:5".parse().unwrap(), tally));
        assert_eq!(written(&mut to_write, false), [("handshake".to_owned(), 1)]);
    }
}
