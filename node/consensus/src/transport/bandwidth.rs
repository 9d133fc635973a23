//! How much may be on its way to another node, so that a slow line only slows things down.
//!
//! All calls to a node share one connection, so whatever waits in it also delays heartbeats and greetings. A sender
//! therefore keeps only as much under way as the line has lately carried in [`QUEUE_TIME`].

use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use tokio::time::Instant;

/// The least bandwidth between two nodes that comity supports: 256 kbit/s.
const LEAST_BYTES_PER_SECOND: u64 = 32_000;
/// How long a message should take to be answered, with all that is before it. More than twice the longest round trip,
/// so that the line is never idle, and less than half of a leader's lease.
const QUEUE_TIME: Duration = Duration::from_secs(1);
/// What the slowest line carries in a little more than the longest round trip.
const WINDOW_MIN_BYTES: usize = 16 * 1024;
const WINDOW_MAX_BYTES: usize = 16 * 1024 * 1024;
/// A slow line may let a short burst through at once, so one quick answer proves only this much more.
const GROWTH_MAX: usize = 4;
/// So many messages fill a window, so that the others are under way while one is answered.
const MESSAGES_PER_WINDOW: usize = 4;
/// After this time a measurement says nothing about the line any more.
const MEASUREMENT_LASTS: Duration = Duration::from_secs(5);

/// How long the slowest supported line needs for these bytes.
pub const fn time_to_carry(bytes: usize) -> Duration {
    Duration::from_millis((bytes as u64).saturating_mul(1_000) / LEAST_BYTES_PER_SECOND)
}

/// How many bytes may be sent to one node and not be answered yet. It follows only from that node's answers.
#[derive(Debug, Clone, Copy, Default)]
pub struct SendWindow {
    /// The size, and when an answer last confirmed it.
    measured: Option<(usize, Instant)>,
}

impl SendWindow {
    /// The size of the window. The last message may exceed it.
    pub fn bytes(&self) -> usize {
        match self.measured {
            Some((bytes, at)) if at.elapsed() < MEASUREMENT_LASTS => bytes,
            _ => WINDOW_MIN_BYTES,
        }
    }

    /// The size at which a message is full.
    pub fn message_bytes(&self) -> usize {
        self.bytes() / MESSAGES_PER_WINDOW
    }

    /// Notes the answer to a message. `underway` bytes were unanswered when it was sent, with its own.
    pub fn answered(&mut self, in_flight: usize, took: Duration) {
        let in_queue_time = in_flight as u128 * QUEUE_TIME.as_micros() / took.as_micros().max(1);
        let proven = usize::try_from(in_queue_time).unwrap_or(usize::MAX).min(in_flight.saturating_mul(GROWTH_MAX));
        let proven = proven.clamp(WINDOW_MIN_BYTES, WINDOW_MAX_BYTES);
        // A quick answer to few bytes does not show that more would have been slow.
        if proven >= self.bytes() || took > QUEUE_TIME {
            self.measured = Some((proven, Instant::now()));
        }
    }
}

/// Counts a request as unanswered until it is dropped.
pub(crate) struct InFlightRequest<'a> {
    total: &'a AtomicUsize,
    bytes: usize,
}

impl<'a> InFlightRequest<'a> {
    pub(crate) fn new(total: &'a AtomicUsize, bytes: usize) -> Self {
        total.fetch_add(bytes, Ordering::Relaxed);
        Self { total, bytes }
    }

    /// How long the slowest line needs for this request and those before it.
    pub(crate) fn time_to_arrive(&self) -> Duration {
        time_to_carry(self.total.load(Ordering::Relaxed))
    }
}

impl Drop for InFlightRequest<'_> {
    fn drop(&mut self) {
        self.total.fetch_sub(self.bytes, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ROUND_TRIP: Duration = Duration::from_millis(400);

    /// Sends a whole window at once, some times, over a line of this speed.
    async fn fill(window: &mut SendWindow, bytes_per_second: u32, rounds: usize) {
        for _ in 0..rounds {
            let bytes = window.bytes();
            let took = ROUND_TRIP + Duration::from_secs(bytes as u64) / bytes_per_second;
            tokio::time::advance(took).await;
            window.answered(bytes, took);
        }
    }

    #[tokio::test(start_paused = true)]
    async fn the_window_keeps_any_line_busy_and_its_queue_short() {
        for bytes_per_second in [32_000, 125_000, 1_000_000, 10_000_000] {
            let mut window = SendWindow::default();
            fill(&mut window, bytes_per_second, 12).await;
            let queue = Duration::from_secs(window.bytes() as u64) / bytes_per_second;
            assert!(queue > ROUND_TRIP && queue < QUEUE_TIME, "{bytes_per_second}: {queue:?}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn the_window_shrinks_when_the_line_becomes_slow_or_was_not_used() {
        let mut fast = SendWindow::default();
        fill(&mut fast, 10_000_000, 12).await;
        let mut slowed = fast;
        slowed.answered(64_000, Duration::from_secs(2));
        assert_eq!(slowed.bytes(), 32_000);

        let before = fast.bytes();
        fast.answered(500, Duration::from_millis(1));
        assert_eq!(fast.bytes(), before);
        tokio::time::advance(MEASUREMENT_LASTS).await;
        assert_eq!(fast.bytes(), WINDOW_MIN_BYTES);
    }

    #[test]
    fn small_messages_that_pass_at_once_do_not_open_the_window() {
        let mut window = SendWindow::default();
        for _ in 0..1_000 {
            window.answered(2_000, Duration::ZERO);
        }
        assert_eq!(window.bytes(), WINDOW_MIN_BYTES);
    }
}
