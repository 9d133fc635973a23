//! The dates that do not count as working days in a silence rule.

use std::fmt;
use std::str::FromStr;

use jiff::civil::Date;
use serde::de::Error as _;
use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// The earliest possible date. Days are counted from it.
const FIRST: Date = Date::constant(2000, 1, 1);

/// The earliest date first.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct DaysOff {
    /// Days since [`FIRST`]. Unused places are 0.
    days: [u16; Self::MAX],
    count: u8,
}

/// Why dates cannot be used in a rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum InvalidDaysOff {
    #[error("expected dates such as 2027-01-01, from 2000-01-02 to 2178-12-31")]
    Date,
    #[error("expected each date once, the earliest first")]
    Order,
    #[error("at most {max} dates: leave out those that have passed", max = DaysOff::MAX)]
    TooMany,
}

impl Default for DaysOff {
    fn default() -> Self {
        Self { days: [0; Self::MAX], count: 0 }
    }
}

impl DaysOff {
    /// The most dates in one rule.
    pub const MAX: usize = 40;

    /// The dates must be in order.
    ///
    /// # Errors
    /// A date is not possible, the order is wrong, or there are too many.
    pub fn new(dates: impl IntoIterator<Item = Date>) -> Result<Self, InvalidDaysOff> {
        let mut off = Self::default();
        for date in dates {
            let day = u16::try_from((date - FIRST).get_days()).ok().filter(|day| *day > 0 && date.year() < 2179);
            let day = day.ok_or(InvalidDaysOff::Date)?;
            if off.numbers().last().is_some_and(|last| *last >= day) {
                return Err(InvalidDaysOff::Order);
            }
            *off.days.get_mut(usize::from(off.count)).ok_or(InvalidDaysOff::TooMany)? = day;
            off.count += 1;
        }
        Ok(off)
    }

    fn numbers(&self) -> &[u16] {
        self.days.get(..usize::from(self.count)).unwrap_or_default()
    }

    /// The earliest date first.
    pub fn iter(&self) -> impl Iterator<Item = Date> {
        let date = |day: &u16| FIRST.checked_add(jiff::Span::new().days(i64::from(*day))).ok();
        self.numbers().iter().filter_map(date)
    }

    pub fn contains(&self, date: Date) -> bool {
        let day = u16::try_from((date - FIRST).get_days()).ok().filter(|day| *day > 0);
        day.is_some_and(|day| self.numbers().binary_search(&day).is_ok())
    }

    pub fn is_empty(&self) -> bool {
        self.count == 0
    }
}

impl fmt::Debug for DaysOff {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter().map(|date| date.to_string())).finish()
    }
}

/// The form in the text of a rule: `2027-01-01+2027-12-25`.
impl fmt::Display for DaysOff {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (n, date) in self.iter().enumerate() {
            write!(f, "{}{date}", if n == 0 { "" } else { "+" })?;
        }
        Ok(())
    }
}

/// The dates can be in any order, but each only once.
impl FromStr for DaysOff {
    type Err = InvalidDaysOff;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let mut dates = text.split('+').map(|date| read(date.trim())).collect::<Result<Vec<Date>, _>>()?;
        dates.sort_unstable();
        Self::new(dates)
    }
}

fn read(text: &str) -> Result<Date, InvalidDaysOff> {
    let date: Date = text.parse().map_err(|_| InvalidDaysOff::Date)?;
    // jiff accepts other forms, too.
    if date.to_string() == text { Ok(date) } else { Err(InvalidDaysOff::Date) }
}

impl Serialize for DaysOff {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_seq(self.iter().map(|date| date.to_string()))
    }
}

impl<'de> Deserialize<'de> for DaysOff {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        let texts = Vec::<String>::deserialize(d)?;
        let dates = texts.iter().map(|text| read(text)).collect::<Result<Vec<Date>, _>>().map_err(D::Error::custom)?;
        Self::new(dates).map_err(D::Error::custom)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_read_as_they_are_written() {
        let off: DaysOff = "2027-12-25+2027-01-01".parse().unwrap();
        assert_eq!(off.to_string(), "2027-01-01+2027-12-25");
        assert!(off.contains(Date::constant(2027, 12, 25)) && !off.contains(Date::constant(2027, 12, 24)));
        let json = serde_json::to_string(&off).unwrap();
        assert_eq!(json, r#"["2027-01-01","2027-12-25"]"#);
        assert_eq!(serde_json::from_str::<DaysOff>(&json).unwrap(), off);
    }

    #[test]
    fn invalid_lists_of_dates_are_refused() {
        for (text, expected) in [
            ("", InvalidDaysOff::Date),
            ("2027-02-29", InvalidDaysOff::Date),
            ("20270101", InvalidDaysOff::Date),
            ("2027-01-01T00:00", InvalidDaysOff::Date),
            ("1999-12-31", InvalidDaysOff::Date),
            ("2179-01-01", InvalidDaysOff::Date),
            ("2027-01-01+2027-01-01", InvalidDaysOff::Order),
        ] {
            assert_eq!(text.parse::<DaysOff>(), Err(expected), "{text}");
        }
        let days = |count: i64| (1..=count).map(|n| FIRST.checked_add(jiff::Span::new().days(n)).unwrap());
        assert_eq!(DaysOff::new(days(40)).unwrap().iter().count(), DaysOff::MAX);
        assert_eq!(DaysOff::new(days(41)), Err(InvalidDaysOff::TooMany));
        assert!(serde_json::from_str::<DaysOff>(r#"["2027-12-25","2027-01-01"]"#).is_err(), "one order, one form");
    }
}
