//! Dates that consist of several elements.

use comity_core::values::edtf::{DateRange, PartialDate};

use crate::element::Element;
use crate::ofac;

/// A date from the elements for year, month and day.
pub(super) fn point(element: &Element) -> Option<PartialDate> {
    let part = |name: &str| element.child_text(name);
    let (month, day) = (part("Month").and_then(|m| m.parse().ok()), part("Day").and_then(|d| d.parse().ok()));
    PartialDate::new(part("Year")?.parse().ok()?, month, day, false).ok()
}

/// The date between the earliest beginning and the latest end.
pub(super) fn period(element: &Element) -> Option<DateRange> {
    let start = element.child("Start")?;
    let from = start.child("From").and_then(point)?;
    let end = element.child("End").unwrap_or(start);
    let to = end.child("To").and_then(point).unwrap_or(from);
    ofac::period(from, to, start.attribute("Approximate") == Some("true"))
}
