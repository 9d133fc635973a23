//! Times in whole microseconds since 1970. This is the precision of PostgreSQL, so storing a time does not change it.

use std::fmt;
use std::str::FromStr;

use serde::{Deserialize, Deserializer, Serialize, Serializer};

/// A time in UTC. The text form is RFC 3339 with `Z`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Timestamp {
    micros: i64,
}

/// A text is not a time.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("expected an RFC 3339 instant such as 2026-11-23T09:00:00Z")]
pub struct InvalidTimestamp;

impl Timestamp {
    /// The latest possible time, for what has no end: the last whole second that jiff can convert.
    pub const MAX: Self = Self { micros: 253_402_207_200_000_000 };

    /// `None` if the year is outside the range of jiff, or the time is after [`Self::MAX`].
    pub fn from_micros(micros: i64) -> Option<Self> {
        let is_valid = micros <= Self::MAX.micros && jiff::Timestamp::from_microsecond(micros).is_ok();
        is_valid.then_some(Self { micros })
    }

    /// Removes fractions of a microsecond.
    pub fn from_jiff(instant: jiff::Timestamp) -> Self {
        // INVARIANT: every release has the same last time, although jiff has a fraction of a second more.
        Self { micros: instant.as_microsecond().min(Self::MAX.micros) }
    }

    /// Microseconds since 1970.
    pub fn as_micros(self) -> i64 {
        self.micros
    }

    /// Whole seconds since 1970.
    pub fn as_seconds(self) -> i64 {
        self.micros.div_euclid(1_000_000)
    }

    /// For showing the time in a time zone.
    pub fn to_jiff(self) -> jiff::Timestamp {
        // INVARIANT: every constructor checks the range.
        jiff::Timestamp::from_microsecond(self.micros).unwrap_or_default()
    }

    /// The year in UTC.
    pub fn year(self) -> i16 {
        self.to_jiff().to_zoned_datetime(jiff::tz::TimeZone::UTC).year()
    }

    /// In UTC.
    pub fn end_of_day(day: jiff::civil::Date) -> Self {
        let end = day.tomorrow().and_then(|next| next.to_zoned_datetime(jiff::tz::TimeZone::UTC));
        end.map_or(Self::MAX, |end| Self::from_jiff(end.timestamp()))
    }
}

impl fmt::Display for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.to_jiff().to_string())
    }
}

impl fmt::Debug for Timestamp {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.to_jiff())
    }
}

impl FromStr for Timestamp {
    type Err = InvalidTimestamp;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let instant: jiff::Timestamp = text.parse().map_err(|_| InvalidTimestamp)?;
        Ok(Self::from_jiff(instant))
    }
}

impl Serialize for Timestamp {
    fn serialize<S: Serializer>(&self, s: S) -> Result<S::Ok, S::Error> {
        s.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Timestamp {
    fn deserialize<D: Deserializer<'de>>(d: D) -> Result<Self, D::Error> {
        crate::values::canonical::parse_str(d)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn there_is_a_last_instant() {
        assert_eq!(Timestamp::from_micros(Timestamp::MAX.as_micros()), Some(Timestamp::MAX));
        assert_eq!(Timestamp::from_micros(Timestamp::MAX.as_micros() + 1), None);
        assert_eq!(Timestamp::from_jiff(jiff::Timestamp::MAX), Timestamp::MAX);
        assert_eq!(Timestamp::MAX.year(), 9999);
        for text in ["9999-12-30T22:00:00Z", "9999-12-30T22:00:00.5Z", "9999-12-30T22:00:00.999999999Z"] {
            let read: Timestamp = text.parse().unwrap();
            assert_eq!(read.to_string().parse(), Ok(read), "{text}");
        }
    }
}
