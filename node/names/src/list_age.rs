//! When a screening warns that a list is old.

use comity_core::Timestamp;
use comity_core::values::edtf::PartialDate;

/// A list of more days ago is old.
pub const FRESH_DAYS: i64 = 7;

/// Whether a list of this date is old.
pub fn is_old(date: PartialDate, now: Timestamp) -> bool {
    Timestamp::from_micros(now.as_micros() - FRESH_DAYS * 86_400_000_000).is_some_and(|since| date.is_before(since))
}
