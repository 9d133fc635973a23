//! A bounded buffer for records that the access log could not write. They are written as soon as it works again.
//!
//! None of these calls was answered. The buffer is only in memory: if the node is killed, only its diagnostic log names
//! them.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Mutex, PoisonError};

use comity_core::audit::access::{AccessRecord, AccessedResource, Outcome};
use comity_core::{MemberId, SpiffeId};
use tokio::sync::Notify;

/// The most records that are kept in full. Further ones are only counted.
const WHOLE_MAX: usize = 4_096;
/// The approximate size limit for the records kept in full.
const WHOLE_MAX_BYTES: usize = 16 * 1024 * 1024;
/// The most kinds of records that are counted separately.
const KINDS_MAX: usize = 1_024;
/// How many resources stay in a record that is too large for a leaf. The others are counted.
const NAMED_MAX: usize = 64;
/// The recorded reason for a call that was carried out but not answered.
const UNAVAILABLE: &str = "ACCESS_LOG_UNAVAILABLE";

/// Why the complete record of a call is not in the log. Such a call is not answered.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum RecordingError {
    /// The log cannot be written. The record is kept until it can.
    #[error("the access log cannot be written")]
    Unwritable,
    /// The record is too large for a leaf. A shortened one is written or buffered instead.
    #[error("the access record is too large")]
    TooLarge,
}

/// The records that are not written yet.
#[derive(Debug, Default)]
pub(super) struct UnwrittenRecords {
    pub(super) kept: Mutex<Buffer>,
    pub(super) added: Notify,
}

#[derive(Debug, Default)]
pub(super) struct Buffer {
    whole: VecDeque<AccessRecord>,
    bytes: usize,
    counted: BTreeMap<Kind, AccessRecord>,
}

/// Records that agree in these fields share one counter.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
struct Kind {
    who: Option<SpiffeId>,
    member: Option<MemberId>,
    action: String,
    outcome: Outcome,
    reason: Option<String>,
}

impl Buffer {
    /// INVARIANT: every record is kept or counted, however many there are.
    pub(super) fn keep(&mut self, record: AccessRecord) {
        let bytes = approximate_bytes(&record);
        if self.whole.len() >= WHOLE_MAX || self.bytes + bytes > WHOLE_MAX_BYTES {
            return self.count(record);
        }
        self.bytes += bytes;
        self.whole.push_back(record);
    }

    pub(super) fn count(&mut self, record: AccessRecord) {
        let AccessRecord { who, member, action, outcome, reason, count, .. } = record;
        let mut kind = Kind { who, member, action, outcome, reason };
        if self.counted.len() >= KINDS_MAX && !self.counted.contains_key(&kind) {
            kind = Kind { who: None, member: None, action: "others".to_owned(), reason: None, ..kind };
        }
        let Kind { who, member, action, outcome, reason } = kind.clone();
        let from = record.from.rsplit_once(':').map_or(record.from.as_str(), |(host, _)| host);
        let first =
            AccessRecord { who, member, outcome, reason, count: 0, ..AccessRecord::new(record.at, from, action) };
        let sum = self.counted.entry(kind).or_insert(first);
        if sum.from != from {
            sum.from = "several addresses".to_owned();
        }
        sum.count = sum.count.saturating_add(count);
    }

    pub(super) fn take(&mut self) -> Option<AccessRecord> {
        let Some(record) = self.whole.pop_front() else { return self.counted.pop_first().map(|(_, record)| record) };
        self.bytes = self.bytes.saturating_sub(approximate_bytes(&record));
        Some(record)
    }

    pub(super) fn put_back(&mut self, record: AccessRecord) {
        self.bytes += approximate_bytes(&record);
        self.whole.push_front(record);
    }
}

/// About how many bytes of memory a record takes.
fn approximate_bytes(record: &AccessRecord) -> usize {
    let touched = |touched: &AccessedResource| {
        let view = touched.view.as_ref().map_or(0, String::len);
        128 + touched.resource.len() + view + touched.because.iter().map(|id| 24 + id.len()).sum::<usize>()
    };
    512 + record.action.len() + record.touched.iter().map(touched).sum::<usize>()
}

/// Changes the outcome `Allowed` to `Withheld`. Other outcomes stay.
pub(super) fn withheld(mut record: AccessRecord) -> AccessRecord {
    if record.outcome == Outcome::Allowed {
        record.outcome = Outcome::Withheld;
        record.reason = Some(UNAVAILABLE.to_owned());
    }
    record
}

pub(super) fn shortened(mut record: AccessRecord) -> AccessRecord {
    let more = record.touched.len().saturating_sub(NAMED_MAX);
    record.touched.truncate(NAMED_MAX);
    if more > 0 {
        record.touched.push(AccessedResource::resource(format!("{more} more")));
    }
    record
}

impl UnwrittenRecords {
    pub(super) fn with(&self, change: impl FnOnce(&mut Buffer)) {
        change(&mut self.kept.lock().unwrap_or_else(PoisonError::into_inner));
        self.added.notify_one();
    }

    pub(super) fn is_empty(&self) -> bool {
        let kept = self.kept.lock().unwrap_or_else(PoisonError::into_inner);
        kept.whole.is_empty() && kept.counted.is_empty()
    }
}

#[cfg(test)]
mod tests {
    use comity_core::Timestamp;

    use super::*;

    fn act(n: usize) -> AccessRecord {
        AccessRecord {
            who: Some(format!("spiffe://fr.comity.example/operator/desk-{}", n % 2_000).parse().unwrap()),
            touched: vec![AccessedResource::resource(format!("FR-P-{n:016}"))],
            request_id: Some(n.to_string()),
            ..AccessRecord::new(Timestamp::from_micros(n as i64).unwrap(), "10.0.0.1:5", "RecordService/GetRecord")
        }
    }

    #[test]
    fn every_record_is_kept_or_counted_when_the_buffer_is_full() {
        let mut kept = Buffer::default();
        for n in 0..20_000 {
            kept.keep(withheld(act(n)));
        }
        assert!(kept.whole.len() <= WHOLE_MAX && kept.counted.len() <= KINDS_MAX + 1, "{}", kept.counted.len());
        let first = kept.take().unwrap();
        assert_eq!((first.outcome, first.request_id.as_deref()), (Outcome::Withheld, Some("0")));
        kept.put_back(first);
        let all: Vec<AccessRecord> = std::iter::from_fn(|| kept.take()).collect();
        assert_eq!(all.iter().map(|record| record.count).sum::<u64>(), 20_000);
        assert_eq!((kept.bytes, all[0].request_id.as_deref()), (0, Some("0")));
        assert!(all.iter().all(|record| record.outcome == Outcome::Withheld));
    }

    #[test]
    fn the_bytes_of_buffered_records_are_limited() {
        let mut kept = Buffer::default();
        for n in 0..2_000 {
            let touched = (0..500).map(|n| AccessedResource::resource(format!("{n:0200}"))).collect();
            kept.keep(AccessRecord { touched, ..act(n) });
        }
        assert!(kept.bytes <= WHOLE_MAX_BYTES && kept.whole.len() < 200, "{}", kept.whole.len());
    }

    #[test]
    fn a_refusal_keeps_its_outcome_and_a_shortened_record_counts_omitted_resources() {
        let denied = AccessRecord { outcome: Outcome::Denied, reason: Some("NOT_FOUND".into()), ..act(1) };
        assert_eq!(withheld(denied.clone()), denied);
        let touched =
            (0..1_000).map(|_| AccessedResource::resource("\u{1b}".repeat(256)).by("\u{1b}".repeat(256))).collect();
        let short = shortened(AccessRecord { touched, ..act(1) });
        assert_eq!(short.touched.last().unwrap().resource, "936 more");
        assert!(
            comity_core::values::canonical::to_vec(&short).len() < comity_store::audit::access_log::RECORD_MAX_BYTES
        );
    }
}
