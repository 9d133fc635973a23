//! A time by two clocks. The monotonic one stands still while a laptop sleeps, and the wall clock can be set back.

use std::ops::Add;
use std::time::{Duration, Instant, SystemTime};

#[derive(Debug, Clone, Copy)]
pub(crate) struct Moment {
    monotonic: Instant,
    wall: SystemTime,
}

impl Moment {
    pub(crate) fn now() -> Self {
        Self { monotonic: Instant::now(), wall: SystemTime::now() }
    }

    /// By the clock that has advanced more.
    pub(crate) fn since(self, earlier: Self) -> Duration {
        let by_wall = self.wall.duration_since(earlier.wall).unwrap_or_default();
        self.monotonic.saturating_duration_since(earlier.monotonic).max(by_wall)
    }
}

impl Add<Duration> for Moment {
    type Output = Self;

    fn add(self, time: Duration) -> Self {
        Self { monotonic: self.monotonic + time, wall: self.wall + time }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn time_passes_during_sleep_and_when_the_clock_is_set_back() {
        let (begin, hour) = (Moment::now(), Duration::from_secs(3_600));
        assert_eq!(Moment { wall: begin.wall + hour, ..begin }.since(begin), hour);
        assert_eq!(Moment { monotonic: begin.monotonic + hour, wall: begin.wall - hour }.since(begin), hour);
    }
}
