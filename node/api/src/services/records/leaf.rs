//! How a leaf of the access log names a record that was shown.

use comity_app::{Origin, ShownRecord};
use comity_core::access::Touched;

/// The shown version of a record and, for a partner's record, how much of it this member has.
pub(crate) fn seen(record: &ShownRecord) -> Touched {
    let touched = Touched::record(record.id, Some(record.version));
    match &record.origin {
        Origin::Own(_) => touched,
        Origin::Received(copy) => touched.by(copy.level),
    }
}
