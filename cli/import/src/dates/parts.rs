//! Parts of dates: years, days, and the words between them.

use std::borrow::Cow;
use std::ops::RangeInclusive;

use comity_core::values::edtf::PartialDate;

use super::months::any_month;
use crate::text::{hyphened, plain_digits};

/// Nobody on a list was born earlier. Smaller numbers are years of other calendars, or not years.
pub(crate) const FIRST_YEAR: i16 = 1850;
/// Larger numbers are Buddhist years, or not years.
pub(crate) const LAST_YEAR: i16 = 2100;
const YEARS: RangeInclusive<i16> = FIRST_YEAR..=LAST_YEAR;

/// Words that are between the parts: `4 de marzo de 1961`, `1961 m. kovo 4 d.`, `4 marca 1961 r.`, `4 марта 1961 г.`
const BETWEEN: [&str; 18] = [
    "de",
    "del",
    "den",
    "the",
    "of",
    "le",
    "el",
    "il",
    "am",
    "m",
    "d",
    "r",
    "gada",
    "г",
    "года",
    "година",
    "р",
    "року",
];

/// A Gregorian date.
pub(super) fn date(year: i16, month: Option<i8>, day: Option<i8>, is_circa: bool) -> Option<PartialDate> {
    PartialDate::new(year, month, day, is_circa).ok().filter(is_of_this_calendar)
}

pub(super) fn is_of_this_calendar(date: &PartialDate) -> bool {
    // Spreadsheets and databases show an empty cell as day 0, which is one of these dates.
    let is_day_zero = matches!((date.year(), date.month(), date.day()), (1899, Some(12), Some(30 | 31)));
    YEARS.contains(&date.year()) && !is_day_zero
}

/// A text with the digits 0 to 9, hyphens for dashes, and `1961-3-4` for `1961年3月4日`.
pub(super) fn plain(text: &str) -> Cow<'_, str> {
    if text.is_ascii() {
        return Cow::Borrowed(text);
    }
    let text = plain_digits(text);
    let text = hyphened(&text);
    if text.contains(['年', '년']) {
        Cow::Owned(text.replace(['年', '년', '月', '월'], "-").replace(['日', '일'], ""))
    } else {
        Cow::Owned(text.into_owned())
    }
}

/// Reads the year, and the month and day if present, of a date whose order is certain because the year is first or the month has a name:
/// `March 4th, 1961`, `4 de marzo de 1961`, `1961. március 4.`, `1961/03/04`, `03/1961`.
pub(super) fn unambiguous_parts(text: &str) -> Option<(&str, Option<i8>, Option<i8>)> {
    let is_between = |c: char| c.is_whitespace() || matches!(c, ',' | '/' | '.' | '-');
    let mut words: Vec<&str> = text.split(is_between).filter(|word| !word.is_empty()).collect();
    if words.iter().all(|word| digits(word, 4).is_some()) {
        let number = |text: &str| digits(text, 2)?.parse().ok();
        return match *words.as_slice() {
            [year] => Some((year, None, None)),
            [year, month] if is_year(year) => Some((year, Some(number(month)?), None)),
            [month, year] if is_year(year) => Some((year, Some(number(month)?), None)),
            [year, month, day] if is_year(year) => Some((year, Some(number(month)?), Some(number(day)?))),
            _ => None,
        };
    }
    words.retain(|word| !BETWEEN.iter().any(|known| known.eq_ignore_ascii_case(word)));
    let named = |first: &str, second: &str| {
        any_month(second).zip(day_of_month(first)).or_else(|| any_month(first).zip(day_of_month(second)))
    };
    let (year, named) = match *words.as_slice() {
        [year] => return Some((year, None, None)),
        [year, month] if is_year(year) => return Some((year, Some(any_month(month)?), None)),
        [month, year] => return Some((year, Some(any_month(month)?), None)),
        [year, first, second] if is_year(year) => (year, named(first, second)),
        [first, second, year] => (year, named(first, second)),
        // Arabic names of two words: `4 تشرين الأول 1961`.
        [day, first, second, year] => (year, named(day, &format!("{first}{second}"))),
        _ => return None,
    };
    named.map(|(month, day)| (year, Some(month), Some(day)))
}

/// `4`, `1er`, `4th`, `1º`.
fn day_of_month(text: &str) -> Option<i8> {
    let end = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
    let (number, ordinal) = text.split_at(end);
    let is_ordinal = ["", "st", "nd", "rd", "th", "er", "e", "º", "°"].contains(&ordinal.to_lowercase().as_str());
    digits(number, 2).filter(|_| is_ordinal)?.parse().ok()
}

/// A Gregorian year in four digits.
pub(super) fn is_year(text: &str) -> bool {
    text.len() == 4 && text.parse().is_ok_and(|year| YEARS.contains(&year))
}

pub(super) fn digits(text: &str, most: usize) -> Option<&str> {
    ((1..=most).contains(&text.len()) && text.bytes().all(|b| b.is_ascii_digit())).then_some(text)
}
