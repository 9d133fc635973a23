//! How old a list may be before finding nothing in it is worth nothing.

use std::str::FromStr;

use comity_core::Timestamp;
use comity_core::subject::SourceRecord;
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

impl ListInfo {
    /// That it is too old, in words. A file without a date never is.
    pub fn overage(&self, limits: &[MaxAge], now: Timestamp) -> Option<String> {
        let usual = if self.list == SourceRecord::AGREED { FRESH_DAYS } else { OFFICIAL_DAYS };
        let days = limits.iter().rfind(|limit| limit.list == self.list).map_or(usual, |limit| limit.days.into());
        let oldest = Timestamp::from_micros(now.as_micros() - days * 86_400_000_000)?;
        match self.fresh_on() {
            Some(day) => day.is_before(oldest).then(|| format!("{} is more than {days} days old", self.in_words())),
            None => self.proof.as_ref().map(|_| format!("the age of {} is unknown", self.list)),
        }
    }
}
