//! A clock that a test moves.

use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use comity_core::Timestamp;
use jiff::SignedDuration;

thread_local! {
    static CLOCK: RefCell<Clock> = RefCell::default();
}

/// Clones are the same clock. Each thread chooses its own, so that tests in one process do not disturb each other.
#[derive(Debug, Clone, Default)]
pub struct Clock {
    seconds_ahead: Arc<AtomicI64>,
}

impl Clock {
    /// Makes [`crate::now`] read this clock.
    pub fn use_on_this_thread(&self) {
        CLOCK.set(self.clone());
    }

    /// Moves it by whole seconds, and backwards if they are negative.
    pub fn advance(&self, by: SignedDuration) {
        self.seconds_ahead.fetch_add(by.as_secs(), Ordering::SeqCst);
    }

    /// Lets it run on from this time, or from up to two seconds later.
    pub fn set(&self, time: Timestamp) {
        self.seconds_ahead.store(time.as_seconds() + 1 - jiff::Timestamp::now().as_second(), Ordering::SeqCst);
    }
}

pub(crate) fn ahead() -> SignedDuration {
    CLOCK.with_borrow(|clock| SignedDuration::from_secs(clock.seconds_ahead.load(Ordering::SeqCst)))
}
