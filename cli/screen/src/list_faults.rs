//! When finding nothing in a list clears nobody: it is too old, or not whole.

use std::str::FromStr;

use comity_core::subjects::subject::SourceRecord;
use comity_core::{Timestamp, counted};
use comity_import::PossibleCut;
use comity_names::list_age::FRESH_DAYS;

use crate::lists::ListInfo;

/// Some authorities change their lists only every few weeks.
const OFFICIAL_DAYS: i64 = 60;

/// `LIST=DAYS`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MaxAge {
    /// `agreed`, `un-sc`, …
    pub list: String,
    days: u16,
}

/// A text is no [`MaxAge`].
#[derive(Debug, thiserror::Error)]
#[error("expected LIST=DAYS, such as agreed=14 or un-sc=90, with at most {} days", u16::MAX)]
pub struct InvalidMaxAge;

impl FromStr for MaxAge {
    type Err = InvalidMaxAge;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let (list, days) = text.split_once('=').ok_or(InvalidMaxAge)?;
        Ok(Self { list: list.trim().to_lowercase(), days: days.trim().parse().map_err(|_| InvalidMaxAge)? })
    }
}

/// Why somebody who is listed today may be missing from a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ListFault {
    /// `agreed`, `un-sc`, …
    pub list: String,
    /// What is wrong, for a program that advises on it.
    pub cause: ListFaultCause,
    /// What is wrong, with the list's name.
    pub words: String,
}

/// What is wrong with a list.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ListFaultCause {
    /// It is older than it may be.
    TooOld,
    /// Its time is missing, or lies in the future.
    UnknownAge,
    /// Some of its records cannot be read.
    UnreadRecords,
    /// Its files may have been cut.
    NotShownWhole,
}

impl ListInfo {
    /// All that keeps it from clearing anybody.
    pub fn faults(&self, limits: &[MaxAge], now: Timestamp) -> Vec<ListFault> {
        let name = self.in_words();
        let unread = (self.left_out > 0).then(|| {
            (ListFaultCause::UnreadRecords, format!("{} of {name} could not be read", counted(self.left_out, "record")))
        });
        let cuts = self.possible_cuts.iter().map(|cut| {
            let sign = match cut {
                PossibleCut::NoClosingMarks => "its files lack their closing marks",
                PossibleCut::RemarkWithoutContinuation => "a remark of 1,000 characters lacks its continuation",
            };
            (ListFaultCause::NotShownWhole, format!("{name} may have been cut, because {sign}"))
        });
        let faults = self.age_fault(limits, now).into_iter().chain(unread).chain(cuts);
        faults.map(|(cause, words)| ListFault { list: self.list.clone(), cause, words }).collect()
    }

    fn age_fault(&self, limits: &[MaxAge], now: Timestamp) -> Option<(ListFaultCause, String)> {
        // A firm changes its own list only when it has a reason.
        if self.list == Self::OWN {
            return None;
        }
        let Some(day) = self.fresh_on() else {
            return Some((ListFaultCause::UnknownAge, format!("the age of {} is unknown", self.title())));
        };
        let usual = if self.list == SourceRecord::AGREED { FRESH_DAYS } else { OFFICIAL_DAYS };
        let days = limits.iter().rfind(|limit| limit.list == self.list).map_or(usual, |limit| limit.days.into());
        let oldest = Timestamp::from_micros(now.as_micros() - days * 86_400_000_000)?;
        let words = format!("{} is more than {days} days old", self.in_words());
        day.is_before(oldest).then_some((ListFaultCause::TooOld, words))
    }
}
