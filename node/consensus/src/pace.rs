//! How many commands are on their way at once to a leader before 0.6.0, which takes one in each call. It refuses calls
//! beyond a member's share of its `peer.max_calls`, which no other node knows.

const UNDERWAY_MAX: usize = 60;
const UNDERWAY_AT_FIRST: usize = 8;
const UNDERWAY_MIN: usize = 2;
/// Once the leader was busy, one more command is tried after so many that went well.
const CAREFUL_STEP: usize = 50;

#[derive(Debug)]
pub(crate) struct Pace {
    underway: usize,
    went_well: usize,
    slowdowns: u64,
}

impl Default for Pace {
    fn default() -> Self {
        Self { underway: UNDERWAY_AT_FIRST, went_well: 0, slowdowns: 0 }
    }
}

impl Pace {
    pub(crate) fn underway(&self) -> usize {
        self.underway
    }

    pub(crate) fn slowdowns(&self) -> u64 {
        self.slowdowns
    }

    /// Notes a command that began after so many `slowdowns`. Those that began at a higher pace say nothing about the present one.
    pub(crate) fn note(&mut self, slowdowns: u64, was_busy: bool) {
        if slowdowns != self.slowdowns {
            return;
        }
        self.went_well += 1;
        if was_busy {
            *self = Self { underway: (self.underway / 2).max(UNDERWAY_MIN), went_well: 0, slowdowns: slowdowns + 1 };
        } else if slowdowns == 0 || self.went_well >= CAREFUL_STEP {
            (self.underway, self.went_well) = ((self.underway + 1).min(UNDERWAY_MAX), 0);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_uses_more_than_half_of_any_share_and_is_rarely_refused() {
        for share in [8, 16, 25, 59, 341] {
            let (mut pace, mut sent, mut refused) = (Pace::default(), 0, 0);
            for _round in 0..200 {
                let (underway, slowdowns) = (pace.underway(), pace.slowdowns());
                (0..underway).for_each(|_| pace.note(slowdowns, underway > share));
                (sent, refused) = (sent + underway, refused + underway.saturating_sub(share));
                assert!(underway <= UNDERWAY_MAX);
            }
            assert!(sent > 100 * share.min(UNDERWAY_MAX) && refused * 50 < sent, "{share}: {refused} of {sent}");
        }
    }
}
