//! The in-memory state of the exchange with each partner.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_core::messages::peer_problem::ExchangeProblem;
use comity_core::sharing::view::PAGE_MAX_ITEMS;
use comity_core::{RecordId, Timestamp, VersionId};
use comity_store::sharing::outbox::DeliveryCandidate;
use tokio::sync::Semaphore;
use tokio::time::Instant;

use crate::exchange::queue_reader::QueueReader;

/// How many refusals are recorded in one step.
const STEP: usize = 512;

/// The state of building pages for a partner.
#[derive(Debug)]
pub(super) struct PagingState {
    /// The last record sent. The next page starts after it.
    pub(super) after: Option<RecordId>,
    /// How many items fit in a page, estimated from the last ones. A numbered item that does not fit must be decided
    /// again.
    pub(super) fits: usize,
    pub(super) queue: QueueReader,
}

impl Default for PagingState {
    fn default() -> Self {
        Self { after: None, fits: PAGE_MAX_ITEMS, queue: QueueReader::default() }
    }
}

impl PagingState {
    pub(super) fn update_page_size(&mut self, count: usize, fitted: usize) {
        self.fits = if fitted < count { fitted.max(1) } else { (self.fits * 2).min(PAGE_MAX_ITEMS) };
    }
}

/// The status of the exchange with one peer.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PeerHealth {
    /// When its last message arrived, including one that says there is nothing new.
    pub last_heard: Option<Timestamp>,
    /// Whether it had nothing more to send at that time.
    pub up_to_date: bool,
    /// Why the last stream failed. Cleared when the next one works.
    pub problem: Option<ExchangeProblem>,
    /// How many of its records this node holds that its own store has lost, according to its last notice.
    pub lost: u64,
    /// When its store was restored from a copy or replaced by an empty one, according to its last notice.
    pub restored: Option<Timestamp>,
    /// Whether its last request had an unknown cursor and no position.
    pub is_position_unknown: bool,
    /// When it last signed a receipt, or reported that it has everything.
    pub last_confirmed: Option<Timestamp>,
}

/// What a partner's streams share.
#[derive(Debug)]
pub(crate) struct PartnerState {
    /// One page at a time: numbers are given in order.
    pub(super) paging: tokio::sync::Mutex<PagingState>,
    /// The streams that may be open at one time.
    pub(super) streams: Arc<Semaphore>,
    pub(super) refusals: Refusals,
}

/// The refused releases for a partner that are not yet recorded and removed from the queue.
#[derive(Debug, Default)]
pub(super) struct Refusals {
    waiting: Mutex<BTreeMap<RecordId, RefusedRelease>>,
    /// One at a time, so that nothing is recorded twice.
    pub(super) recording: tokio::sync::Mutex<()>,
    dismissals: AtomicU64,
}

#[derive(Debug, Clone)]
pub(super) struct RefusedRelease {
    pub(super) ticket: u64,
    pub(super) version: VersionId,
    pub(super) because: Vec<String>,
    pub(super) kind: Refusal,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Refusal {
    /// The partner never got the record. Its row leaves the queue once the refusal is recorded.
    Silent,
    /// The partner once got the record. Its row leaves the queue with the numbered retraction.
    Retraction,
}

impl Refusals {
    pub(super) fn waiting(&self) -> MutexGuard<'_, BTreeMap<RecordId, RefusedRelease>> {
        self.waiting.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Leaves out the rows that were refused already and not queued again since.
    pub(super) fn without(&self, mut pending: Vec<DeliveryCandidate>) -> Vec<DeliveryCandidate> {
        let waiting = self.waiting();
        let is_settled = |row: &DeliveryCandidate| {
            waiting.get(&row.record).is_some_and(|it| it.kind == Refusal::Silent && it.ticket == row.ticket)
        };
        pending.retain(|row| !is_settled(row));
        pending
    }

    pub(super) fn first(&self) -> Vec<(RecordId, RefusedRelease)> {
        self.waiting().iter().take(STEP).map(|(record, refused)| (*record, refused.clone())).collect()
    }

    /// How often refusals were recorded and their rows taken off the queue.
    pub(super) fn dismissals(&self) -> u64 {
        self.dismissals.load(Ordering::Relaxed)
    }

    pub(super) fn done(&self, recorded: &[(RecordId, RefusedRelease)]) {
        self.dismissals.fetch_add(1, Ordering::Relaxed);
        let mut waiting = self.waiting();
        for (record, refused) in recorded {
            if waiting.get(record).is_some_and(|waits| waits.ticket == refused.ticket) {
                waiting.remove(record);
            }
        }
    }
}

/// Delays answers that are not urgent to the next multiple of a tick, to hide how long they took to compute (Askarov,
/// Zhang, Myers: Predictive black-box mitigation of timing channels, CCS 2010, with one fixed prediction).
#[derive(Debug)]
pub(super) struct TimingPadding {
    start: Instant,
    every: Duration,
}

impl TimingPadding {
    pub(super) fn new(every: Duration) -> Self {
        Self { start: Instant::now(), every }
    }

    /// Waits for the tick of an answer whose work began at `began`. INVARIANT: work of up to half a tick does not change the tick. If the
    /// tick depended on the end of the work, the average of many answers would show how long that took.
    pub(super) async fn wait(&self, began: Instant) {
        let ready = Instant::now().max(began + self.every / 2);
        let (since, every) = (ready.duration_since(self.start).as_millis(), self.every.as_millis());
        let Some(ticks) = since.checked_div(every) else { return };
        let next = u64::try_from((ticks + 1) * every).unwrap_or(u64::MAX);
        tokio::time::sleep_until(self.start + Duration::from_millis(next)).await;
    }
}

#[cfg(test)]
mod tests {
    use comity_core::testing::{member, proposal_id};

    use super::*;

    #[test]
    fn pages_shrink_to_the_size_that_fitted_and_grow_again() {
        let mut paging = PagingState::default();
        let mut after = |count, fitted| {
            paging.update_page_size(count, fitted);
            paging.fits
        };
        assert_eq!([after(100, 0), after(1, 1)], [1, 2]);
        assert_eq!([after(PAGE_MAX_ITEMS, PAGE_MAX_ITEMS - 1), after(5, 5)], [PAGE_MAX_ITEMS - 1, PAGE_MAX_ITEMS]);
    }

    #[tokio::test(start_paused = true)]
    async fn short_work_does_not_change_when_an_answer_leaves() {
        let ms = Duration::from_millis;
        let answered = async |arrival, work| {
            let ticks = TimingPadding::new(ms(50));
            tokio::time::advance(ms(arrival)).await;
            let began = Instant::now();
            tokio::time::advance(ms(work)).await;
            ticks.wait(began).await;
            ticks.start.elapsed()
        };
        for arrival in 0..50 {
            assert_eq!(answered(arrival, 24).await, answered(arrival, 0).await, "asked {arrival} ms after a tick");
        }
        assert_eq!(answered(0, 120).await, ms(150));
    }

    #[test]
    fn a_record_that_is_refused_again_while_it_is_recorded_still_waits() {
        let [once, twice] = [1, 2].map(|serial| proposal_id(member("FR"), serial));
        let version = "cd".repeat(16).parse().unwrap();
        let refused = |ticket| RefusedRelease { ticket, version, because: Vec::new(), kind: Refusal::Silent };
        let refusals = Refusals::default();
        refusals.waiting().extend([(once, refused(1)), (twice, refused(2))]);
        let recorded = refusals.first();
        refusals.waiting().insert(twice, refused(3));
        refusals.done(&recorded);
        let left: Vec<_> = refusals.first().into_iter().map(|(record, refused)| (record, refused.ticket)).collect();
        assert_eq!(left, [(twice, 3)]);
    }
}
