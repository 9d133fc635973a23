//! Formats instants in the zone of this machine.

use jiff::Timestamp;
use jiff::tz::TimeZone;

/// Formats an instant in the local zone, with the zone's name.
pub fn local_instant(at: Timestamp) -> String {
    at.to_zoned_datetime(TimeZone::system()).strftime("%Y-%m-%d %H:%M:%S %Z").to_string()
}

/// Like [`local_instant`], for the core's type of instant.
pub fn local_core(at: comity_core::Timestamp) -> String {
    local_instant(at.to_jiff())
}

/// The day of a time that was written for people.
pub fn day_of(time: &str) -> String {
    time.split(' ').next().unwrap_or_default().to_owned()
}
