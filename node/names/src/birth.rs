//! Compares dates of birth.

use comity_core::values::edtf::{DateRange, PartialDate};

/// "About 1962" can be this many years off.
const APPROXIMATE_YEARS: i16 = 3;

/// How two dates agree, the best first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Agreement {
    SameDay,
    /// One of them is not known to the day, and includes the other.
    Fits,
    /// At most one year off, as when day and month are swapped.
    Near,
    /// Two years off, or the same day and month in any year: 1994 is easily typed for 1944.
    Different,
    /// They belong to two people.
    FarApart,
}

/// The listed date that agrees best. `None` if either side has no date that counts.
pub(crate) fn best(asked: &[DateRange], listed: &[DateRange]) -> Option<(Agreement, DateRange)> {
    let pairs =
        listed.iter().flat_map(|listed| asked.iter().map(move |asked| (agreement(asked, listed), asked, listed)));
    // INVARIANT: a placeholder excludes nobody.
    let pairs =
        pairs.filter(|(agreement, a, b)| *agreement <= Agreement::Near || !(is_placeholder(a) || is_placeholder(b)));
    pairs.map(|(agreement, _, listed)| (agreement, *listed)).min()
}

fn agreement(a: &DateRange, b: &DateRange) -> Agreement {
    let ((a_first, a_last), (b_first, b_last)) = (a.span(), b.span());
    let years = (a_first.0 - b_last.0).max(b_first.0 - a_last.0).max(0);
    let is_approximate = a.from.is_approximate() || b.from.is_approximate();
    match years - if is_approximate { APPROXIMATE_YEARS } else { 0 } {
        _ if a == b && is_day(a) => Agreement::SameDay,
        _ if a_first <= b_last && b_first <= a_last => Agreement::Fits,
        ..=1 => Agreement::Near,
        2 => Agreement::Different,
        _ if is_day(a) && is_day(b) && (a_first.1, a_first.2) == (b_first.1, b_first.2) => Agreement::Different,
        _ => Agreement::FarApart,
    }
}

/// Those that are known to the day.
pub(crate) fn days(dates: &[DateRange]) -> impl Iterator<Item = PartialDate> {
    dates.iter().filter(|date| is_day(date) && !is_placeholder(date)).map(|date| date.from)
}

/// The first of January does not count, because authorities and banks write it if they know only the year.
fn is_day(date: &DateRange) -> bool {
    let is_exact = date.to.is_none() && !date.from.is_approximate();
    date.from.month().zip(date.from.day()).is_some_and(|day| is_exact && day != (1, 1))
}

/// Whether people type it, or programs store it, for an unknown date. Somebody may still be born on it.
fn is_placeholder(date: &DateRange) -> bool {
    const USUAL: [(i16, i8, i8); 8] = [
        (1950, 1, 1),
        (1960, 1, 1),
        (1969, 12, 31),
        (1970, 1, 1),
        (1980, 1, 1),
        (1999, 9, 9),
        (1999, 12, 31),
        (2000, 1, 1),
    ];
    let (first @ (year, month, day), last) = date.span();
    let is_repeated = month == day && year % 100 == i16::from(day);
    last.0 < 1905 || (first == last && (is_repeated || USUAL.contains(&first)))
}
