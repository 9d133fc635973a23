//! Compares dates of birth.

use comity_core::edtf::DateRange;

/// "About 1962" can be this many years off.
const APPROXIMATE_YEARS: i16 = 3;
/// Dates that are further apart belong to two people.
const DIFFERENT_MAX_YEARS: i16 = 2;

/// How two dates agree, the best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Agreement {
    SameDay,
    /// One of them is not known to the day, and includes the other.
    Fits,
    /// One year off, day and month swapped, or only one of these two different.
    Slip,
    Different,
    FarApart,
}

/// The listed date that agrees best. `None` if either side has no date.
pub(crate) fn best(asked: &[DateRange], listed: &[DateRange]) -> Option<(Agreement, DateRange)> {
    listed.iter().flat_map(|listed| asked.iter().map(|asked| (agreement(asked, listed), *listed))).min()
}

fn agreement(a: &DateRange, b: &DateRange) -> Agreement {
    let ((a_first, a_last), (b_first, b_last)) = (a.span(), b.span());
    let years = (a_first.0 - b_last.0).max(b_first.0 - a_last.0).max(0);
    let is_approximate = a.from.is_approximate() || b.from.is_approximate();
    let is_slip = match day(a).zip(day(b)) {
        Some((a, b)) if years == 0 && a == b => return Agreement::SameDay,
        Some((a, b)) if years == 0 => a == (b.1, b.0) || a.0 == b.0 || a.1 == b.1,
        Some((a, b)) => years == 1 && (a == b || a == (b.1, b.0)),
        None if a_first <= b_last && b_first <= a_last => return Agreement::Fits,
        None => years <= if is_approximate { APPROXIMATE_YEARS } else { 1 },
    };
    match years - if is_approximate { APPROXIMATE_YEARS } else { 0 } {
        _ if is_slip => Agreement::Slip,
        ..=DIFFERENT_MAX_YEARS => Agreement::Different,
        _ => Agreement::FarApart,
    }
}

/// Month and day. The first of January does not count, because authorities and banks write it if they know only the year.
fn day(date: &DateRange) -> Option<(i8, i8)> {
    let is_exact = date.to.is_none() && !date.from.is_approximate();
    date.from.month().zip(date.from.day()).filter(|day| is_exact && *day != (1, 1))
}
