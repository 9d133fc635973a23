//! The zone in which pages show times and read days.

use std::sync::OnceLock;

use jiff::tz::TimeZone;

/// A node serves one console, so the whole process has one.
static CONFIGURED: OnceLock<TimeZone> = OnceLock::new();

/// The first zone stays until the process ends.
pub(crate) fn configure(zone: TimeZone) {
    CONFIGURED.get_or_init(|| zone);
}

/// The configured zone, or that of this machine.
pub(crate) fn local() -> TimeZone {
    CONFIGURED.get().cloned().unwrap_or_else(TimeZone::system)
}
