//! Working days, months and days in UTC. Saturdays, Sundays and the dates that the members have agreed on are not working days. The
//! public holidays of single members are not taken into account.

use jiff::civil::{Date, Weekday};
use jiff::tz::TimeZone;
use jiff::{Span, ToSpan as _};

use crate::members::rule::DaysOff;
use crate::values::timestamp::Timestamp;

fn date_of(instant: Timestamp) -> Date {
    instant.to_jiff().to_zoned_datetime(TimeZone::UTC).date()
}

fn is_working_day(date: Date, off: &DaysOff) -> bool {
    !matches!(date.weekday(), Weekday::Saturday | Weekday::Sunday) && !off.contains(date)
}

/// The end of the `days`-th working day after the day of `from`. The day of `from` does not count, whatever the time.
pub fn close_of_working_day(from: Timestamp, days: u32, closing_hour: u32, off: &DaysOff) -> Timestamp {
    let mut date = date_of(from);
    let mut left = days.max(1);
    while left > 0 {
        let Ok(next) = date.tomorrow() else { return Timestamp::MAX };
        date = next;
        left -= u32::from(is_working_day(date, off));
    }
    close_of(date, closing_hour)
}

fn close_of(date: Date, closing_hour: u32) -> Timestamp {
    let hour = i8::try_from(closing_hour.min(23)).unwrap_or(23);
    date.at(hour, 0, 0, 0)
        .to_zoned_datetime(TimeZone::UTC)
        .map_or(Timestamp::MAX, |at| Timestamp::from_jiff(at.timestamp()))
}

/// The time at which the given number of working days have ended after a time. The day of `from` counts if it has not ended yet.
pub fn nth_close_after(from: Timestamp, closes: u32, closing_hour: u32, off: &DaysOff) -> Timestamp {
    let mut date = date_of(from);
    let mut left = closes.max(1);
    loop {
        let close = close_of(date, closing_hour);
        left -= u32::from(is_working_day(date, off) && from < close);
        if left == 0 {
            return close;
        }
        let Ok(next) = date.tomorrow() else { return Timestamp::MAX };
        date = next;
    }
}

/// How many working days end after one time, up to and including another.
pub fn closes_between(from: Timestamp, until: Timestamp, closing_hour: u32, off: &DaysOff) -> u32 {
    let (mut date, last) = (date_of(from), date_of(until));
    let mut closes = 0;
    while date <= last {
        let close = close_of(date, closing_hour);
        closes += u32::from(is_working_day(date, off) && from < close && close <= until);
        let Ok(next) = date.tomorrow() else { break };
        date = next;
    }
    closes
}

/// The dates from the day after `from` to the day of `until` that would be working days without `off`.
pub fn days_left_out(from: Timestamp, until: Timestamp, off: &DaysOff) -> Vec<Date> {
    let (first, last) = (date_of(from), date_of(until));
    off.iter().filter(|date| *date > first && *date <= last && is_working_day(*date, &DaysOff::default())).collect()
}

/// The number of working days from the day after `from` to the day of `until`.
pub fn working_days_between(from: Timestamp, until: Timestamp, off: &DaysOff) -> u32 {
    let (mut date, last) = (date_of(from), date_of(until));
    let mut days = 0;
    while date < last {
        let Ok(next) = date.tomorrow() else { break };
        date = next;
        days += u32::from(is_working_day(date, off));
    }
    days
}

/// The same time of day, some months later. If that month is too short, its last day.
pub fn months_after(from: Timestamp, months: u32) -> Timestamp {
    after(from, i64::from(months).months())
}

/// The same time of day, some calendar days later.
pub fn days_after(from: Timestamp, days: u32) -> Timestamp {
    after(from, i64::from(days).days())
}

fn after(from: Timestamp, span: Span) -> Timestamp {
    let zoned = from.to_jiff().to_zoned_datetime(TimeZone::UTC).checked_add(span);
    zoned.map_or(Timestamp::MAX, |at| Timestamp::from_jiff(at.timestamp()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn at(text: &str) -> Timestamp {
        text.parse().unwrap()
    }

    #[test]
    fn weekends_do_not_count() {
        // 2026-11-20 is a Friday.
        for (from, days, close) in [
            ("2026-11-20T09:00:00Z", 1, "2026-11-23T17:00:00Z"),
            ("2026-11-20T23:59:59Z", 1, "2026-11-23T17:00:00Z"),
            ("2026-11-21T00:00:00Z", 1, "2026-11-23T17:00:00Z"),
            ("2026-11-22T12:00:00Z", 5, "2026-11-27T17:00:00Z"),
            ("2026-11-23T00:00:00Z", 10, "2026-12-07T17:00:00Z"),
        ] {
            assert_eq!(close_of_working_day(at(from), days, 17, &DaysOff::default()), at(close), "{from} {days}");
        }
    }

    #[test]
    fn working_days_are_counted_the_same_forwards_and_backwards() {
        for start in 0..14 {
            let from = days_after(at("2026-02-23T10:30:00Z"), start);
            for days in 1..30 {
                for off in [DaysOff::default(), "2026-02-27+2026-02-28+2026-03-02".parse().unwrap()] {
                    let close = close_of_working_day(from, days, 9, &off);
                    assert_eq!(working_days_between(from, close, &off), days, "{from} {days}");
                }
            }
        }
        let none = DaysOff::default();
        assert_eq!(working_days_between(at("2026-11-23T00:00:00Z"), at("2026-11-23T17:00:00Z"), &none), 0);
        assert_eq!(working_days_between(at("2026-11-24T00:00:00Z"), at("2026-11-23T17:00:00Z"), &none), 0);
    }

    #[test]
    fn days_off_are_not_working_days_and_are_listed() {
        // A Friday, a Saturday and the Monday after them.
        let off: DaysOff = "2026-12-25+2026-12-26+2026-12-28".parse().unwrap();
        let (from, close) = (at("2026-12-24T10:00:00Z"), at("2026-12-29T17:00:00Z"));
        assert_eq!(close_of_working_day(from, 1, 17, &off), close);
        let named: Vec<String> = days_left_out(from, close, &off).iter().map(ToString::to_string).collect();
        assert_eq!(named, ["2026-12-25", "2026-12-28"], "a Saturday is none anyway");
    }

    #[test]
    fn a_day_that_closes_is_counted_once() {
        let none = DaysOff::default();
        for (from, until, count) in [
            ("2026-11-23T10:00:00Z", "2026-11-23T17:00:00Z", 1),
            ("2026-11-23T10:00:00Z", "2026-11-23T16:59:59Z", 0),
            ("2026-11-23T17:00:00Z", "2026-11-24T17:00:00Z", 1),
            ("2026-11-23T10:00:00Z", "2026-11-25T09:00:00Z", 2),
            ("2026-11-20T18:00:00Z", "2026-11-23T17:00:00Z", 1),
            ("2026-11-21T10:00:00Z", "2026-11-30T17:00:00Z", 6),
        ] {
            assert_eq!(closes_between(at(from), at(until), 17, &none), count, "{from} {until}");
        }
    }

    #[test]
    fn a_month_later_is_the_last_day_of_a_shorter_month() {
        assert_eq!(months_after(at("2026-08-31T10:00:00Z"), 6), at("2027-02-28T10:00:00Z"));
        assert_eq!(days_after(at("2026-12-31T10:00:00Z"), 60), at("2027-03-01T10:00:00Z"));
    }

    #[test]
    fn the_last_possible_time_does_not_panic() {
        assert_eq!(close_of_working_day(Timestamp::MAX, 3, 17, &DaysOff::default()), Timestamp::MAX);
        assert_eq!(months_after(Timestamp::MAX, 3), Timestamp::MAX);
    }
}
