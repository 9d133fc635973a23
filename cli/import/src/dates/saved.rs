//! A date as spreadsheets and databases save it: in the order of its column, with the year first, with the name of the month, or as the number of
//! days since 1900.

use comity_core::values::edtf::PartialDate;

use super::day_order::DayOrder;
use super::numbers::{is_serial, of_serial, three_numbers, without_time};
use super::parts::{date, digits, is_of_this_calendar, plain, unambiguous_parts};

/// A date of birth. It may have only a month and a year.
pub(crate) fn parse_saved_birth_date(text: &str, order: DayOrder) -> Option<PartialDate> {
    read(text, order, false)
}

/// The day on which a list changed: the year of `3/26/26` is 2026.
pub(crate) fn parse_saved_listing_date(text: &str, order: DayOrder) -> Option<PartialDate> {
    read(text, order, true)
}

/// Reads a date whose order of day and month is unknown. `None` if the two orders give different days.
pub(crate) fn in_any_order(text: &str, read: fn(&str, DayOrder) -> Option<PartialDate>) -> Option<PartialDate> {
    read(text, DayOrder::DayFirst).filter(|day| read(text, DayOrder::MonthFirst) == Some(*day))
}

fn read(text: &str, order: DayOrder, is_of_list: bool) -> Option<PartialDate> {
    let text = plain(text);
    let text = without_time(text.trim());
    // Most files have this form.
    if text.len() == 10
        && let Ok(day) = text.parse()
    {
        return Some(day).filter(is_of_this_calendar);
    }
    if let Some((first, second, year)) = three_numbers(text) {
        let year = year_of(year, is_of_list)?;
        let (first, second) = (first.parse::<i8>().ok()?, second.parse::<i8>().ok()?);
        // A number above 12 is the day, whatever the order of the column is.
        let is_day_first = first > 12 || (second <= 12 && order == DayOrder::DayFirst);
        let (day, month) = if is_day_first { (first, second) } else { (second, first) };
        return date(year, Some(month), Some(day), false);
    }
    if text.bytes().all(|byte| byte.is_ascii_digit()) {
        return match text.len() {
            8 => without_hyphens(text),
            // A serial number of four digits is older than any list.
            4 if is_of_list => None,
            _ if is_serial(text) => of_serial(text.parse().ok()?, false),
            _ => None,
        };
    }
    let (year, month, day) = unambiguous_parts(text)?;
    // `Mar-05` may be a day of any year.
    let is_clear = day.is_some() || year.parse::<i16>().is_ok_and(|year| year > 31);
    date(year_of(year, is_of_list)?, Some(month?), day, false).filter(|_| is_clear)
}

/// `19610702`, as databases write a day (ISO 8601, basic format).
fn without_hyphens(text: &str) -> Option<PartialDate> {
    let (year, rest) = text.split_at_checked(4)?;
    let (month, day) = rest.split_at_checked(2)?;
    date(year.parse().ok()?, Some(month.parse().ok()?), Some(day.parse().ok()?), false)
}

/// Reads a year of four digits, or of two if its century is certain: spreadsheets show `61`. For a birth, the years of this century are
/// ambiguous. For a date of the list they are not, because nobody was listed a hundred years ago.
fn year_of(text: &str, is_of_list: bool) -> Option<i16> {
    const FIRST_OF_TWO_DIGITS: i16 = 30;
    let year = digits(text, 4)?.parse().ok()?;
    match text.len() {
        4 => Some(year),
        2 if year >= FIRST_OF_TWO_DIGITS => Some(1900 + year),
        2 if is_of_list => Some(2000 + year),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_is_read_as_spreadsheets_save_it() {
        for (text, order, expected) in [
            ("7/2/61", DayOrder::MonthFirst, Some("1961-07-02")),
            ("07.02.61", DayOrder::DayFirst, Some("1961-02-07")),
            ("7-Feb-61", DayOrder::DayFirst, Some("1961-02-07")),
            ("Feb-61", DayOrder::DayFirst, Some("1961-02")),
            ("Feb-05", DayOrder::DayFirst, None),
            ("February 7, 1961", DayOrder::DayFirst, Some("1961-02-07")),
            ("1961/02/07", DayOrder::MonthFirst, Some("1961-02-07")),
            ("19610207", DayOrder::DayFirst, Some("1961-02-07")),
            ("22660", DayOrder::DayFirst, Some("1962-01-14")),
            ("8818", DayOrder::DayFirst, Some("1924-02-21")),
            // A year of the Hebrew calendar, and a filler.
            ("5721", DayOrder::DayFirst, None),
            ("9999", DayOrder::DayFirst, None),
            ("19611307", DayOrder::DayFirst, None),
            ("2/7/1961 12:00:00 AM", DayOrder::MonthFirst, Some("1961-02-07")),
            ("1961-02-07T00:00:00+00:00", DayOrder::DayFirst, Some("1961-02-07")),
            ("7-févr.-61", DayOrder::DayFirst, Some("1961-02-07")),
            ("7-juil-61", DayOrder::DayFirst, Some("1961-07-07")),
            ("7. červen 1961", DayOrder::DayFirst, Some("1961-06-07")),
            ("7 października 1961", DayOrder::DayFirst, Some("1961-10-07")),
            // October in Croatian, November in Polish; `srp` is July and August.
            ("7. listopada 1961", DayOrder::DayFirst, None),
            ("7. srp 1961", DayOrder::DayFirst, None),
            // June or July.
            ("7-jui-61", DayOrder::DayFirst, None),
            ("07. März 1961", DayOrder::DayFirst, Some("1961-03-07")),
            ("7 февраля 1961", DayOrder::DayFirst, Some("1961-02-07")),
            ("7. července 1961", DayOrder::DayFirst, Some("1961-07-07")),
            ("7 września 1961", DayOrder::DayFirst, Some("1961-09-07")),
            // 2005 or 1905.
            ("7/2/05", DayOrder::DayFirst, None),
            ("7/2/161", DayOrder::DayFirst, None),
            // Iran's calendar, and Thailand's.
            ("7/2/1340", DayOrder::DayFirst, None),
            ("07/02/2504", DayOrder::DayFirst, None),
        ] {
            assert_eq!(parse_saved_birth_date(text, order).map(|d| d.to_string()).as_deref(), expected, "{text}");
        }
        let listed = parse_saved_listing_date("3/26/26", DayOrder::DayFirst).map(|day| day.to_string());
        assert_eq!(listed.as_deref(), Some("2026-03-26"));
    }

    #[test]
    fn a_date_of_unknown_order_is_read_only_if_unambiguous() {
        for (text, expected) in [("25.3.2026", Some("2026-03-25")), ("3/25/26", Some("2026-03-25")), ("4.3.2026", None)]
        {
            let day = in_any_order(text, parse_saved_listing_date).map(|day| day.to_string());
            assert_eq!(day.as_deref(), expected, "{text}");
        }
    }
}
