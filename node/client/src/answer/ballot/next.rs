//! What happens next on an open ballot, and when. The commands, the console and the field `next` only choose words for it.

use comity_core::MemberId;
use jiff::Timestamp;

use super::{Ballot, Silence};

/// One part of what happens next. Times are in list time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Next {
    /// Votes decide, without a deadline.
    Votes { yes_missing: usize, waits_for: Vec<MemberId> },
    /// So many more members must acknowledge it in time, or it is rejected.
    NoticeNeeded { more: usize, until: Timestamp },
    /// Enough have acknowledged it. These will count as absent unless they do so in time.
    NoticeOpen { absent: Vec<MemberId>, until: Timestamp },
    /// Each holder with the latest end of its hold, and the working days of the period that are left afterwards.
    Held { holds: Vec<(MemberId, Option<Timestamp>)>, days_left: i32 },
    /// The silence period ends, or is extended if `Extended` follows. `None` if it is not known when.
    SilenceEnds { at: Option<Timestamp>, is_earliest: bool },
    /// The silence period waits for these members, whose nodes are not heard. Then they count as absent.
    Extended { unheard: Vec<MemberId> },
    /// The entry is delisted at `until`, unless all `others` vote to keep it. If `is_earliest`, none of them has agreed or can be reached,
    /// so the period is extended, and the delisting may fail.
    ReverseSilence {
        until: Timestamp,
        early_yes_missing: i32,
        keep: usize,
        others: usize,
        is_earliest: bool,
        is_former: bool,
    },
    /// The silence of these members is no agreement to a delisting, because their nodes are not heard.
    NotCounted { unheard: Vec<MemberId> },
}

impl Ballot {
    /// In the order in which it is said. Empty for a ballot that is not open.
    pub fn next_steps(&self) -> Vec<Next> {
        let unheard = Some(self.unheard.clone()).filter(|unheard| !unheard.is_empty());
        let steps = match (&self.silence, self.reverse_silence_until) {
            _ if !self.is_open() => Vec::new(),
            (Some(silence), _) => vec![
                notice(silence),
                Some(period(silence, unheard.is_some())),
                unheard.map(|unheard| Next::Extended { unheard }),
            ],
            (None, Some(until)) => {
                let (keep, others) = (self.others_against().count(), self.others().count());
                let is_earliest = unheard.is_some() && keep + self.unheard.len() >= others;
                let early_yes_missing = self.early_yes_missing;
                vec![
                    Some(Next::ReverseSilence {
                        until,
                        early_yes_missing,
                        keep,
                        others,
                        is_earliest,
                        is_former: self.former,
                    }),
                    unheard.map(|unheard| Next::NotCounted { unheard }),
                ]
            }
            (None, None) => {
                vec![Some(Next::Votes { yes_missing: self.yes_missing(), waits_for: self.silent().collect() })]
            }
        };
        steps.into_iter().flatten().collect()
    }
}

/// `None` if the deadline has passed, or all have acknowledged the ballot.
fn notice(silence: &Silence) -> Option<Next> {
    let until = silence.notice_until.filter(|_| !silence.notice_over)?;
    match silence.presence_missing() {
        0 if silence.absent.is_empty() => None,
        0 => Some(Next::NoticeOpen { absent: silence.absent.clone(), until }),
        more => Some(Next::NoticeNeeded { more, until }),
    }
}

fn period(silence: &Silence, has_unheard: bool) -> Next {
    let holds: Vec<_> = silence.active_holds().map(|hold| (hold.member, hold.until)).collect();
    if holds.is_empty() {
        Next::SilenceEnds { at: silence.complete_time, is_earliest: has_unheard }
    } else {
        Next::Held { holds, days_left: silence.days_left }
    }
}
