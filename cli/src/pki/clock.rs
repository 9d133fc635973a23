//! The time from which new certificates are valid.

use comity_core::Timestamp;

pub(crate) fn now() -> Timestamp {
    Timestamp::from_jiff(jiff::Timestamp::now())
}
