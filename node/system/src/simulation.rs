//! A clock that a test moves forward.

use std::cell::RefCell;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

thread_local! {
    static CLOCK: RefCell<Clock> = RefCell::default();
}

/// Clones are the same clock. Each thread chooses its own, so that tests in one process do not disturb each other.
#[derive(Debug, Clone, Default)]
pub struct Clock {
    seconds_ahead: Arc<AtomicU64>,
}

impl Clock {
    /// Makes [`crate::now`] read this clock.
    pub fn use_on_this_thread(&self) {
        CLOCK.set(self.clone());
    }

    /// Moves it by whole seconds.
    pub fn advance(&self, by: Duration) {
        self.seconds_ahead.fetch_add(by.as_secs(), Ordering::SeqCst);
    }
}

pub(crate) fn ahead() -> Duration {
    CLOCK.with_borrow(|clock| Duration::from_secs(clock.seconds_ahead.load(Ordering::SeqCst)))
}
