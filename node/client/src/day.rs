//! Deadlines that are a day in the reader's time zone.

use jiff::Timestamp;
use jiff::civil::Date;
use jiff::tz::TimeZone;

/// When a day ends in a time zone.
pub(crate) fn end_of(day: Option<Date>, zone: &TimeZone) -> Option<Timestamp> {
    Some(day?.tomorrow().ok()?.to_zoned_datetime(zone.clone()).ok()?.timestamp())
}
