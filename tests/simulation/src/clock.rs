//! The wall clocks of the members' machines. They run fast, so that days pass in seconds, and each has an offset.

use std::time::Duration;

use comity_core::Timestamp;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Clock {
    /// The true time at the start of the simulation.
    pub(crate) epoch_micros: i64,
    /// Seconds of wall time per simulated second.
    pub(crate) rate: u32,
    /// Its offset from the true wall time.
    pub(crate) skew_micros: i64,
}

impl Clock {
    pub(crate) fn at(&self, elapsed: Duration) -> Timestamp {
        let passed = i64::try_from(elapsed.as_micros()).unwrap_or(i64::MAX).saturating_mul(i64::from(self.rate));
        let shown = self.epoch_micros.saturating_add(passed).saturating_add(self.skew_micros);
        Timestamp::from_micros(shown).unwrap_or_else(|| Timestamp::from_micros(0).expect("the epoch is an instant"))
    }
}
