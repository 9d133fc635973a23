//! A quarter of a year, and the days that a quarter, a month or a year stands for.

use std::fmt;
use std::ops::RangeInclusive;
use std::str::FromStr;

use jiff::ToSpan as _;
use jiff::civil::Date;
use jiff::tz::TimeZone;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

use crate::values::edtf::PartialDate;
use crate::values::timestamp::Timestamp;

/// A calendar quarter, by its first day.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Quarter(Date);

/// The text is not a quarter.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected a quarter such as Q4 2026")]
pub struct InvalidQuarter;

impl Quarter {
    /// The one in which an instant lies, in UTC.
    pub fn of(at: Timestamp) -> Self {
        let month = at.to_jiff().to_zoned_datetime(TimeZone::UTC).date().first_of_month();
        Self(month.saturating_sub(((month.month() - 1) % 3).months()))
    }

    /// The one before it.
    #[must_use]
    pub fn previous(self) -> Self {
        Self(self.0.saturating_sub(3.months()))
    }

    /// From 1 to 4.
    pub fn number(self) -> i8 {
        (self.0.month() + 2) / 3
    }

    /// Its first and its last day.
    pub fn days(self) -> RangeInclusive<Date> {
        self.0..=self.0.saturating_add(2.months()).last_of_month()
    }

    /// When it ends in UTC.
    pub fn end(self) -> Timestamp {
        Timestamp::end_of_day(*self.days().end())
    }
}

/// The first and the last day of a year, a month or a day. `None` for an approximate date.
pub fn days_of(date: PartialDate) -> Option<RangeInclusive<Date>> {
    let first = Date::new(date.year(), date.month().unwrap_or(1), date.day().unwrap_or(1)).ok()?;
    let last = match (date.month(), date.day()) {
        (None, _) => first.last_of_year(),
        (Some(_), None) => first.last_of_month(),
        (Some(_), Some(_)) => first,
    };
    (!date.is_approximate()).then_some(first..=last)
}

/// Reads `Q4 2026`, `2026-Q4`, `4th quarter of 2026`, and in French `T4 2026` and `4e trimestre 2026`.
impl FromStr for Quarter {
    type Err = InvalidQuarter;

    fn from_str(text: &str) -> Result<Self, InvalidQuarter> {
        const NAMES: [&str; 4] = ["q", "t", "quarter", "trimestre"];
        const OTHERS: [&str; 11] = ["st", "nd", "rd", "th", "of", "e", "er", "ème", "eme", "de", ""];
        let text = text.to_lowercase();
        let words = text.split(|c: char| !c.is_alphabetic()).filter(|word| !OTHERS.contains(word));
        if !matches!(Vec::from_iter(words)[..], [name] if NAMES.contains(&name)) {
            return Err(InvalidQuarter);
        }
        let mut numbers = Vec::from_iter(text.split(|c: char| !c.is_ascii_digit()).filter(|it| !it.is_empty()));
        numbers.sort_by_key(|number| number.len());
        let [number, year] = numbers[..] else { return Err(InvalidQuarter) };
        match (number.parse::<i8>(), year.parse()) {
            (Ok(number @ 1..=4), Ok(year @ 1000..)) => Date::new(year, number * 3 - 2, 1).map(Self).ok(),
            _ => None,
        }
        .ok_or(InvalidQuarter)
    }
}

impl fmt::Display for Quarter {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Q{} {}", self.number(), self.0.year())
    }
}

impl Serialize for Quarter {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Quarter {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        crate::values::canonical::parse_str(deserializer)
    }
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;

    #[test]
    fn a_quarter_is_read_as_people_write_it() {
        for text in ["Q4 2026", "2026-q4", "2026Q4", "Q4/2026", "4th quarter of 2026", "T4 2026", "4ème trimestre 2026"]
        {
            assert_eq!(text.parse().map(Quarter::days), Ok(date(2026, 10, 1)..=date(2026, 12, 31)), "{text}");
        }
        for text in ["Q5 2026", "Q0 2026", "Q4", "Q4 26", "4 2026", "4th 2026", "4 May 2026", "2026-10-04T10:00", ""] {
            assert_eq!(text.parse::<Quarter>(), Err(InvalidQuarter), "{text}");
        }
        let first = Quarter::of("2027-03-31T23:59:59Z".parse().unwrap());
        assert_eq!([first, first.previous()].map(|it| it.to_string()), ["Q1 2027", "Q4 2026"]);
    }

    #[test]
    fn a_month_and_a_year_are_all_their_days() {
        let days = |text: &str| days_of(text.parse().unwrap());
        assert_eq!(days("2028-02"), Some(date(2028, 2, 1)..=date(2028, 2, 29)));
        assert_eq!(days("2026"), Some(date(2026, 1, 1)..=date(2026, 12, 31)));
        assert_eq!(days("2026~"), None);
    }
}
