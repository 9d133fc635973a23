//! Whether a proven list can be relied on today, as one heading.

use std::fmt;

use comity_core::list::export::{KnownVoterRule, VerifiedList};
use comity_core::members::genesis::Genesis;
use comity_core::{Timestamp, counted};
use comity_names::list_age::FRESH_DAYS;
use serde::Serialize;

use crate::remark::Advice;
use crate::tone::Tone;

const DAY_S: i64 = 24 * 3_600;

/// For how many days after its cosignatures a reader takes a list for today's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub struct MaxAge(pub u32);

impl Default for MaxAge {
    fn default() -> Self {
        Self(FRESH_DAYS as u32)
    }
}

/// Why an authentic list is not shown to be current or whole. The gravest comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(tag = "code", rename_all = "snake_case")]
pub enum ListDoubt {
    /// The starting point and the reader's memory disagree, so one of them is forged.
    ContradictedStart,
    /// Too few of the starting point's voters have cosigned. It passes only by the reader's memory.
    UnmetStart,
    /// It was cosigned later than it is now, by the reader's clock.
    Future,
    /// A publisher or a mirror can hold back a newer one.
    Old { max_age_days: MaxAge },
    /// Another version made the pages of its folder.
    UnprovenPages,
}

impl ListDoubt {
    /// The doubts about the entries of a list that was verified with `known`.
    pub fn of(list: &VerifiedList, known: &KnownVoterRule, max_age: MaxAge, now: Timestamp) -> Vec<Self> {
        let is_contradicted = known.starting_point.is_some_and(|start| known.memory.has(start) == Some(false));
        let doubts = [
            (is_contradicted && list.overruled.is_empty()).then_some(Self::ContradictedStart),
            list.unmet_start().map(|_| Self::UnmetStart),
            Self::of_age(list.fresh_as_of(now), max_age, now),
        ];
        doubts.into_iter().flatten().collect()
    }

    fn of_age(fresh_as_of: Option<Timestamp>, max_age: MaxAge, now: Timestamp) -> Option<Self> {
        let Some(time) = fresh_as_of else { return Some(Self::Future) };
        let is_old = now.as_seconds() - time.as_seconds() > i64::from(max_age.0) * DAY_S;
        is_old.then_some(Self::Old { max_age_days: max_age })
    }

    pub const fn advice(self) -> Advice {
        match self {
            Self::ContradictedStart | Self::UnmetStart => Advice::RenewStartingPoint,
            Self::Future => Advice::Plain("check this computer's clock and time zone"),
            Self::Old { .. } => Advice::FetchOrAcceptAge,
            Self::UnprovenPages => Advice::FetchOrIgnorePages,
        }
    }
}

/// It continues a sentence about a list, such as "the list is authentic, but".
impl fmt::Display for ListDoubt {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::ContradictedStart => {
                f.write_str("your trusted checkpoint contradicts what this machine has verified")
            }
            Self::UnmetStart => f.write_str("too few voters of your trusted checkpoint have countersigned the list"),
            Self::Future => f.write_str("the list is dated in this computer's future"),
            Self::Old { max_age_days: MaxAge(days) } => write!(f, "the list is over {} old", counted(*days, "day")),
            Self::UnprovenPages => f.write_str("this version cannot prove the pages of its site"),
        }
    }
}

/// The verdict on a proven list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListStanding {
    pub doubts: Vec<ListDoubt>,
    /// Whether the reader has accepted it although a newer one is known.
    pub is_older: bool,
}

impl ListStanding {
    pub fn of(list: &VerifiedList, known: &KnownVoterRule, max_age: MaxAge, now: Timestamp) -> Self {
        Self { doubts: ListDoubt::of(list, known, max_age, now), is_older: list.older.is_some() }
    }

    pub fn tone(&self) -> Tone {
        if self.doubts.is_empty() { Tone::Good } else { Tone::Caution }
    }

    pub fn heading(&self, genesis: &Genesis) -> String {
        self.heading_of(&genesis.document().name)
    }

    /// INVARIANT: only a list that can be relied on is called PROVEN, because scripts look for that word.
    pub(crate) fn heading_of(&self, federation: &str) -> String {
        match self.doubts.first() {
            Some(doubt) => format!("NOT CONFIRMED: this is a list of {federation}, but {doubt}"),
            None if self.is_older => format!("PROVEN: an earlier list of {federation}"),
            None => format!("PROVEN: the list of {federation}"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_list_is_old_after_the_accepted_days() {
        let at = |seconds: i64| Timestamp::from_micros(seconds * 1_000_000).unwrap();
        let doubt = |days, age_s| ListDoubt::of_age(Some(at(DAY_S)), MaxAge(days), at(DAY_S + age_s));
        assert_eq!(MaxAge::default(), MaxAge(7));
        assert_eq!([doubt(7, 7 * DAY_S), doubt(7, -60), doubt(u32::MAX, 9_000 * DAY_S)], [None; 3]);
        assert_eq!(doubt(7, 7 * DAY_S + 1), Some(ListDoubt::Old { max_age_days: MaxAge(7) }));
        assert_eq!(ListDoubt::of_age(None, MaxAge(u32::MAX), at(0)), Some(ListDoubt::Future));
    }
}
