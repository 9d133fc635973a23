//! How soon a node may send the same text again.
//!
//! While a large text passes a slow line, heartbeats and their answers wait behind it. The leader's lease ends, so that
//! it refuses the text, or is replaced. If the next copy left at once, that would go on for ever. So the line is left
//! idle in between, for longer each time.

use std::time::Duration;

use tokio::time::Instant;

/// A text may need a slow line three times before it is decided: to the leader, back, and behind another one. Further
/// copies that left meanwhile would only compete with it.
pub(crate) const CROSSINGS: u32 = 3;
/// How often the pause is doubled at most.
const DOUBLINGS_MAX: u32 = 3;
/// A copy that is answered sooner has not ended a lease.
const HARMLESS: Duration = Duration::from_secs(1);

/// The pauses between the copies of one text.
#[derive(Debug)]
pub(crate) struct CopySpacing {
    /// How long the slowest line needs for the text.
    crossing: Duration,
    /// How many copies may have held up a line.
    slow_copies: u32,
    not_before: Option<Instant>,
}

impl CopySpacing {
    pub(crate) fn new(crossing: Duration) -> Self {
        Self { crossing, slow_copies: 0, not_before: None }
    }

    /// Whether a copy may be sent now.
    pub(crate) fn is_due(&self, now: Instant) -> bool {
        self.not_before.is_none_or(|at| at <= now)
    }

    /// Notes that a copy leaves.
    pub(crate) fn sent(&mut self, now: Instant) {
        let crossings = CROSSINGS << self.slow_copies.min(DOUBLINGS_MAX);
        self.not_before = Some(now + self.crossing * crossings);
        self.slow_copies = self.slow_copies.saturating_add(1);
    }

    /// Notes that the call with the last copy has ended. On a fast line, the next one need not wait.
    pub(crate) fn answered(&mut self, took: Duration) {
        if took < HARMLESS {
            *self = Self::new(self.crossing);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CROSSING: Duration = Duration::from_secs(6);

    #[test]
    fn a_slow_line_is_left_idle_for_longer_after_each_copy() {
        let start = Instant::now();
        let mut spacing = CopySpacing::new(CROSSING);
        let sent_at = (0..500).filter(|second| {
            let now = start + Duration::from_secs(*second);
            let is_due = spacing.is_due(now);
            if is_due {
                spacing.sent(now);
                spacing.answered(CROSSING);
            }
            is_due
        });
        assert_eq!(sent_at.collect::<Vec<u64>>(), [0, 18, 54, 126, 270, 414]);
    }

    #[test]
    fn nothing_waits_on_a_fast_line_or_without_a_text() {
        let now = Instant::now();
        let mut on_fast_line = CopySpacing::new(CROSSING);
        on_fast_line.sent(now);
        assert!(!on_fast_line.is_due(now), "the copy is on its way");
        on_fast_line.answered(Duration::from_millis(450));
        assert!(on_fast_line.is_due(now));

        let mut without_text = CopySpacing::new(Duration::ZERO);
        without_text.sent(now);
        assert!(without_text.is_due(now));
    }
}
