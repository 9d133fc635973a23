//! The feed's ticks, and when it compares all records.
//!
//! INVARIANT: a comparison begins only at times that were fixed before, whether or not others have run. Otherwise one
//! for a hidden change would postpone the next, and the follower could tell that from its delay.

use std::time::Duration;

use tokio::time::Instant;

/// INVARIANT: changes are noticed and sent only at these fixed ticks, so a hidden one does not shift a visible one.
pub(super) const TICK: Duration = Duration::from_millis(250);
/// How often all records are compared anyway, for what changes without a transaction, such as the end of a partner's
/// policy.
const REGULAR_EVERY: Duration = Duration::from_secs(300);
/// The period is this multiple of the time that a comparison takes, so comparisons use at most about a tenth of the
/// time.
const PERIOD_FACTOR: u32 = 10;

/// Why all records are compared.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Cause {
    /// The feed has opened, or five minutes have passed.
    Regular,
    /// Any record may have changed.
    Change,
}

pub(super) struct Schedule {
    period: Duration,
    pub(super) next_start: Instant,
    next_regular: Instant,
    pub(super) has_change: bool,
}

impl Schedule {
    /// A schedule whose first comparison is due at once.
    pub(super) fn new(now: Instant) -> Self {
        Self { period: TICK, next_start: now, next_regular: now, has_change: false }
    }

    pub(super) fn note_change(&mut self) {
        self.has_change = true;
    }

    /// Whether a comparison begins now. Call it at every tick at which none runs.
    pub(super) fn begin(&mut self, now: Instant) -> Option<Cause> {
        if now < self.next_start {
            return None;
        }
        while self.next_start <= now {
            self.next_start += self.period;
        }
        let has_change = std::mem::take(&mut self.has_change);
        if now >= self.next_regular {
            self.next_regular = now + REGULAR_EVERY;
            return Some(Cause::Regular);
        }
        has_change.then_some(Cause::Change)
    }

    /// Notes how long a comparison has worked. Only a regular one sets the period, because no hidden change causes it.
    pub(super) fn note_end(&mut self, cause: Cause, worked: Duration) {
        if cause == Cause::Regular {
            self.period = TICK.max(PERIOD_FACTOR * worked);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The seconds of the first six minutes at which comparisons begin, if there are changes at these seconds.
    fn starts(changes: &[u64]) -> Vec<u64> {
        let opened = Instant::now();
        let mut schedule = Schedule::new(opened);
        let mut starts = Vec::new();
        for second in 0..360 {
            if changes.contains(&second) {
                schedule.note_change();
            }
            if let Some(cause) = schedule.begin(opened + Duration::from_secs(second)) {
                let worked = Duration::from_secs(if cause == Cause::Regular { 1 } else { 2 });
                schedule.note_end(cause, worked);
                starts.push(second);
            }
        }
        starts
    }

    #[test]
    fn without_a_change_records_are_compared_on_opening_and_every_five_minutes() {
        assert_eq!(starts(&[]), [0, 301]);
    }

    #[test]
    fn an_earlier_change_does_not_shift_the_comparison_for_a_later_one() {
        for visible in 1..340 {
            let start = |changes: &[u64]| starts(changes).into_iter().find(|start| *start >= visible).unwrap();
            assert!(start(&[visible]) <= visible + 10);
            for hidden in visible.saturating_sub(25)..visible {
                assert_eq!(start(&[hidden, visible]), start(&[visible]), "{hidden}, then {visible}");
            }
        }
    }
}
