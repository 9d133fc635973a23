//! Numeric dates: `07/02/1961`, and spreadsheets' serial numbers of days.

use comity_core::values::edtf::PartialDate;
use jiff::ToSpan as _;
use jiff::civil::Date;

use super::parts::{date, digits};

/// `07/02/1961`, `7.2.1961`, `7-2-61`: the two numbers before the year, and the year.
pub(super) fn three_numbers(text: &str) -> Option<(&str, &str, &str)> {
    let mark = text.chars().find(|c| matches!(c, '/' | '.' | '-'))?;
    let mut parts = text.split(mark).map(str::trim);
    let (first, second, year) = (parts.next()?, parts.next()?, parts.next()?);
    let is_date = parts.next().is_none() && digits(first, 2).is_some() && digits(second, 2).is_some();
    (is_date && matches!(digits(year, 4)?.len(), 2 | 4)).then_some((first, second, year))
}

/// Programs write a day as an instant: `1961-07-02 00:00:00`, `7/2/1961 12:00:00 AM`.
pub(super) fn without_time(text: &str) -> &str {
    let Some(at) = text.find([' ', 'T']) else { return text };
    let (day, time) = text.split_at(at);
    let before_noon = time.strip_suffix(" AM").or_else(|| time.strip_suffix(" am"));
    let digits = before_noon.and_then(|time| time.strip_prefix(" 12:")).unwrap_or(time);
    let is_midnight =
        time.len() > 4 && digits.bytes().skip(1).all(|byte| matches!(byte, b'0' | b':' | b'.' | b'Z' | b'+'));
    if is_midnight && day.bytes().any(|byte| byte.is_ascii_digit()) { day } else { text }
}

/// Whether digits are a spreadsheet's serial number of a day. Four digits count only if they are too large for a year of any calendar,
/// which is from June 1916 on. `9999` is a filler.
pub(crate) fn is_serial(text: &str) -> bool {
    const BEYOND_YEARS: u16 = 6_000;
    text.len() == 5 || (text.len() == 4 && text.parse::<u16>().is_ok_and(|days| (BEYOND_YEARS..9_999).contains(&days)))
}

/// The day of a spreadsheet's number. Old Macintosh versions count from 1904.
pub(crate) fn of_serial(days: i32, is_from_1904: bool) -> Option<PartialDate> {
    // Day 60 is 29 February 1900. That day did not exist, but spreadsheets count it for compatibility with Lotus 1-2-3.
    let epoch = match (is_from_1904, days) {
        (true, _) => Date::constant(1904, 1, 1),
        (false, ..60) => Date::constant(1899, 12, 31),
        (false, 60) => return None,
        (false, _) => Date::constant(1899, 12, 30),
    };
    let day = epoch.checked_add(days.days()).ok()?;
    date(day.year(), Some(day.month()), Some(day.day()), false)
}
