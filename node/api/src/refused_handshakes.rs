//! Records refused handshakes in the access log. They are grouped by source, reason and minute, and limited by a quota,
//! so that unauthenticated callers cannot fill the disk.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use comity_app::Node;
use comity_core::audit::access::certificate::PRESENTED;
use comity_core::audit::access::{AccessRecord, AccessedResource, Outcome};
use comity_core::values::canonical;
use comity_identity::{PresentedCertificate, RefusedHandshakes};

use crate::quota::Quota;
use crate::table::Listener;

/// The most sources that are recorded separately in one minute. The rest share one leaf.
const SOURCES_MAX: usize = 256;
/// How long refused handshakes are gathered.
const COALESCE: Duration = Duration::from_secs(60);
/// The disk space of a leaf without its record: salt, hashes, and the columns and indices for searches.
const LEAF_OVERHEAD_BYTES: u64 = 640;

/// The disk quota for records of refused handshakes, shared by both listeners.
#[derive(Debug, Clone)]
pub struct RefusedHandshakeQuota {
    quota: Arc<Mutex<Quota>>,
    began: Instant,
}

impl RefusedHandshakeQuota {
    /// Allows a burst of `bytes_per_day`, and refills at that rate.
    pub fn new(bytes_per_day: u64) -> Self {
        Self { quota: Arc::new(Mutex::new(Quota::new(bytes_per_day))), began: Instant::now() }
    }

    fn take(&self, bytes: u64) -> bool {
        self.quota.lock().unwrap_or_else(PoisonError::into_inner).take(bytes, self.began.elapsed())
    }
}

/// The source, the reason and a revoked certificate, by which handshakes are grouped.
type Kind = (String, String, Option<Box<PresentedCertificate>>);

/// Records refused handshakes until the acceptor ends. The first of a kind is written at once; the rest of that minute
/// share one more leaf. Counts that cannot be written are kept for the next try.
pub(crate) async fn record_refused(
    node: Arc<Node>,
    listener: Listener,
    mut refused: RefusedHandshakes,
    quota: RefusedHandshakeQuota,
) {
    let mut gathered = UnwrittenRefusals::default();
    let mut flush = tokio::time::interval(COALESCE);
    loop {
        let next = tokio::select! {
            next = refused.recv() => next,
            _ = flush.tick() => {
                gathered.unnamed(refused.take_dropped());
                write_all(&node, listener, &mut gathered, &quota).await;
                continue;
            }
        };
        let Some(handshake) = next else {
            gathered.unnamed(refused.take_dropped());
            return write_all(&node, listener, &mut gathered, &quota).await;
        };
        let kind = (handshake.remote.ip().to_string(), handshake.reason, handshake.presented);
        if let Some(record) = gathered.refused(kind.clone(), listener, |bytes| quota.take(bytes))
            && !try_write(&node, record).await
        {
            gathered.add_back(kind, 1);
        }
    }
}

async fn write_all(node: &Node, listener: Listener, gathered: &mut UnwrittenRefusals, quota: &RefusedHandshakeQuota) {
    for (kind, record) in gathered.flush(listener, |bytes| quota.take(bytes)) {
        let count = record.count;
        if !try_write(node, record).await {
            gathered.add_back(kind, count);
        }
    }
}

async fn try_write(node: &Node, record: AccessRecord) -> bool {
    let written = node.access_log.record_access(record).await;
    if let Err(error) = &written {
        tracing::error!(%error, "a refused handshake could not be recorded yet");
    }
    written.is_ok()
}

/// What is still to be written.
#[derive(Debug, Default)]
struct UnwrittenRefusals {
    of_kind: BTreeMap<Kind, u64>,
    /// Handshakes without their own kind, because there are too many kinds or the quota is used up.
    others: u64,
}

impl UnwrittenRefusals {
    /// Counts a handshake. Returns a record to write at once if it is the first of its kind and the quota allows it.
    fn refused(&mut self, kind: Kind, listener: Listener, take: impl Fn(u64) -> bool) -> Option<AccessRecord> {
        if let Some(more) = self.of_kind.get_mut(&kind) {
            *more += 1;
            return None;
        }
        let record = record(listener, &kind, 1);
        if self.of_kind.len() >= SOURCES_MAX || !take(disk_bytes(&record)) {
            self.others += 1;
            return None;
        }
        self.of_kind.insert(kind, 0);
        Some(record)
    }

    /// Counts handshakes whose source is unknown.
    fn unnamed(&mut self, count: u64) {
        self.others += count;
    }

    /// Takes the pending records: one for each kind that the quota allows, and one for the rest, which needs no quota.
    fn flush(&mut self, listener: Listener, take: impl Fn(u64) -> bool) -> Vec<(Kind, AccessRecord)> {
        let mut records = Vec::new();
        for (kind, count) in std::mem::take(&mut self.of_kind) {
            let record = record(listener, &kind, count);
            if count > 0 && take(disk_bytes(&record)) {
                records.push((kind, record));
            } else {
                self.others += count;
            }
        }
        let others = std::mem::take(&mut self.others);
        if others > 0 {
            records.push((unnamed(), record(listener, &unnamed(), others)));
        }
        records
    }

    /// Adds a count back after its record could not be written.
    fn add_back(&mut self, kind: Kind, count: u64) {
        if kind == unnamed() {
            self.others += count;
        } else {
            *self.of_kind.entry(kind).or_default() += count;
        }
    }
}

fn unnamed() -> Kind {
    ("others".to_owned(), "not_told_apart".to_owned(), None)
}

fn record(listener: Listener, (source, reason, presented): &Kind, count: u64) -> AccessRecord {
    let now = comity_system::now();
    // INVARIANT: it is not in `who`. Certificates are no secret, and this one was refused before its key had signed.
    let named = |it: &PresentedCertificate| {
        let name = it.id.as_ref().map(|id| AccessedResource::resource(id.to_string()));
        name.into_iter().chain(it.certificate.touched())
    };
    AccessRecord {
        touched: presented.as_deref().into_iter().flat_map(named).map(|it| it.by(PRESENTED)).collect(),
        outcome: Outcome::Denied,
        reason: Some(reason.clone()),
        count,
        ..AccessRecord::new(now, source.as_str(), format!("handshake {}", listener.as_str()))
    }
}

/// The part of the quota that a record uses.
fn disk_bytes(record: &AccessRecord) -> u64 {
    let bytes = u64::try_from(canonical::to_vec(record).len()).unwrap_or(u64::MAX);
    bytes.saturating_add(LEAF_OVERHEAD_BYTES)
}

#[cfg(test)]
mod tests {
    use std::cell::RefCell;

    use super::*;

    const PER_DAY: u64 = 1_000_000;

    fn kind(n: u64) -> Kind {
        (format!("10.{}.{}.{}", n >> 16, (n >> 8) & 255, n & 255), "not_tls".to_owned(), None)
    }

    /// Two days of handshakes, each from a new source. All are counted, and the quota is exceeded by at most one leaf a
    /// minute.
    #[test]
    #[ignore = "slow"]
    fn thousands_of_sources_stay_within_the_quota_and_all_are_counted() {
        let (mut gathered, quota) = (UnwrittenRefusals::default(), RefCell::new(Quota::new(PER_DAY)));
        let (mut refused, mut counted, mut bytes, mut unnamed_bytes) = (0, 0, 0, 0);
        let mut by_day = Vec::new();
        for minute in 0..2 * 1_440 {
            let now = minute as u32 * COALESCE;
            let take = |disk_bytes| quota.borrow_mut().take(disk_bytes, now);
            let mut write = |kind: &Kind, record: &AccessRecord| {
                counted += record.count;
                if *kind == unnamed() { unnamed_bytes += disk_bytes(record) } else { bytes += disk_bytes(record) }
            };
            for n in 0..300 {
                refused += 1;
                let kind = kind(minute * 300 + n);
                if let Some(record) = gathered.refused(kind.clone(), Listener::Peer, take) {
                    write(&kind, &record);
                }
            }
            let flushed = gathered.flush(Listener::Peer, take);
            assert!(flushed.iter().filter(|(kind, _)| *kind == unnamed()).count() <= 1);
            flushed.iter().for_each(|(kind, record)| write(kind, record));
            if (minute + 1) % 1_440 == 0 {
                by_day.push((bytes, unnamed_bytes));
            }
        }
        assert_eq!(counted, refused);
        let ((first, _), (second, unnamed)) = (by_day[0], by_day[1]);
        // Full at the beginning, and a day's refill.
        assert!(first > PER_DAY && first <= 2 * PER_DAY, "{first}");
        assert!(second - first <= PER_DAY + 1_000, "{}", second - first);
        assert!(unnamed <= 2 * 1_440 * 1_000, "{unnamed}");
    }

    #[test]
    fn the_first_refusal_is_written_at_once_and_later_ones_together() {
        let mut gathered = UnwrittenRefusals::default();
        let room = |_| true;
        let first = gathered.refused(kind(1), Listener::Operator, room).unwrap();
        assert_eq!((first.count, first.action.as_str(), first.from.as_str()), (1, "handshake operator", "10.0.0.1"));
        assert_eq!(gathered.refused(kind(1), Listener::Operator, room), None);
        assert_eq!(gathered.refused(kind(1), Listener::Operator, room), None);
        let flushed = gathered.flush(Listener::Operator, room);
        assert_eq!(
            flushed.iter().map(|(kind, record)| (kind.clone(), record.count)).collect::<Vec<_>>(),
            [(kind(1), 2)]
        );
        // A count that could not be written is added to the later ones.
        gathered.add_back(kind(1), 2);
        assert_eq!(gathered.refused(kind(1), Listener::Operator, room), None);
        gathered.unnamed(5);
        let flushed = gathered.flush(Listener::Operator, room);
        assert_eq!(flushed.iter().map(|(_, record)| record.count).collect::<Vec<_>>(), [3, 5]);
        assert!(gathered.flush(Listener::Operator, room).is_empty());
    }
}
