//! The pages of one stream that have no receipt yet, and how much more may be sent.
//!
//! INVARIANT: the size of a page depends only on the earlier pages of this stream and on their receipts.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use comity_app::SentPage;
use comity_consensus::{SendWindow, time_to_carry};
use tokio::sync::Notify;
use tokio::time::Instant;

/// The most pages in flight without a receipt: enough to keep both sides busy over a round trip of 400 ms. This node
/// keeps only their numbers; the bytes wait in the HTTP/2 windows.
const PAGES_MAX: usize = 16;

pub(super) struct InFlightPages {
    state: Mutex<State>,
    receipt_timeout: Duration,
    pub(super) receipted: Notify,
}

struct State {
    pages: VecDeque<InFlightPage>,
    /// `None` for a partner that has not asked for paced pages.
    window: Option<SendWindow>,
}

struct InFlightPage {
    page: SentPage,
    bytes: usize,
    /// The bytes without a receipt when it was sent, with its own.
    in_flight: usize,
    sent_at: Instant,
}

impl State {
    fn bytes(&self) -> usize {
        self.pages.iter().map(|it| it.bytes).sum()
    }
}

impl InFlightPages {
    pub(super) fn new(is_paced: bool, receipt_timeout: Duration) -> Self {
        let state = State { pages: VecDeque::new(), window: is_paced.then(SendWindow::default) };
        Self { state: Mutex::new(state), receipt_timeout, receipted: Notify::new() }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn is_empty(&self) -> bool {
        self.state().pages.is_empty()
    }

    pub(super) fn pages(&self) -> Vec<SentPage> {
        self.state().pages.iter().map(|it| it.page).collect()
    }

    /// Whether another page may be made. `ready_bytes` is the size of one that is made and not yet sent.
    pub(super) fn has_room(&self, ready_bytes: Option<usize>) -> bool {
        let state = self.state();
        let count = state.pages.len() + usize::from(ready_bytes.is_some());
        let bytes = state.bytes() + ready_bytes.unwrap_or(0);
        count < PAGES_MAX && state.window.is_none_or(|window| bytes < window.bytes())
    }

    /// The size at which the line wants the next page to end.
    pub(super) fn page_bytes(&self) -> usize {
        self.state().window.map_or(usize::MAX, |window| window.message_bytes())
    }

    pub(super) fn add(&self, page: SentPage, bytes: usize) {
        let mut state = self.state();
        let in_flight = state.bytes() + bytes;
        state.pages.push_back(InFlightPage { page, bytes, in_flight, sent_at: Instant::now() });
    }

    /// Until when the oldest page waits for its receipt.
    pub(super) fn overdue(&self) -> Option<Instant> {
        let state = self.state();
        let oldest = state.pages.front()?;
        let on_the_line = state.window.map_or(Duration::ZERO, |_| time_to_carry(oldest.in_flight));
        Some(oldest.sent_at + on_the_line + self.receipt_timeout)
    }

    /// Everything up to this number has arrived.
    pub(super) fn arrived(&self, last: u64) {
        let mut state = self.state();
        while let Some(arrived) = state.pages.pop_front_if(|it| it.page.last_number <= last) {
            if let Some(window) = &mut state.window {
                window.answered(arrived.in_flight, arrived.sent_at.elapsed());
            }
        }
        self.receipted.notify_one();
    }
}

#[cfg(test)]
mod tests {
    use comity_core::values::canonical::Hex32;

    use super::*;

    /// Sends full pages while there is room. Returns how many.
    fn fill(in_flight: &InFlightPages) -> u64 {
        let mut count = 0;
        while in_flight.has_room(None) {
            count += 1;
            in_flight.add(SentPage { last_number: count, root: Hex32([0; 32]) }, in_flight.page_bytes().min(1 << 20));
        }
        count
    }

    #[tokio::test(start_paused = true)]
    async fn pages_grow_only_if_their_receipts_come_quickly() {
        for (receipt_ms, page_bytes) in [(10, 16_384), (2_000, 4_096)] {
            let in_flight = InFlightPages::new(true, Duration::from_secs(60));
            let last = fill(&in_flight);
            tokio::time::advance(Duration::from_millis(receipt_ms)).await;
            in_flight.arrived(last);
            assert!(in_flight.is_empty());
            assert_eq!((last, in_flight.page_bytes()), (4, page_bytes));
        }
    }

    #[test]
    fn a_partner_that_does_not_ask_for_pacing_gets_full_pages_at_once() {
        assert_eq!(fill(&InFlightPages::new(false, Duration::from_secs(60))), PAGES_MAX as u64);
    }
}
