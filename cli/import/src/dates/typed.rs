//! Dates as people type them.

use comity_core::values::edtf::DateRange;

use super::claim::parse;
use super::parts::{FIRST_YEAR, plain};
use super::saved::{in_any_order, parse_saved_birth_date};

/// Reads `4 March 1961`, `March 4, 1961`, `25.3.1961` or `1961/03/04`, in the digits of any script. `None` if the date is ambiguous, like
/// `4.3.1961`, or has no century.
pub fn typed_date(text: &str) -> Option<DateRange> {
    let text = plain(text.trim());
    if let Ok(date) = text.parse::<DateRange>() {
        return Some(date).filter(|date| date.from.year() >= FIRST_YEAR);
    }
    if let Some(date) = parse(&text) {
        return Some(date);
    }
    // Five digits would be read as a spreadsheet's serial number, which nobody types.
    let is_number = text.len() != 8 && text.bytes().all(|byte| byte.is_ascii_digit());
    let is_typed = !is_number && !has_short_year(&text);
    in_any_order(&text, parse_saved_birth_date).filter(|_| is_typed).map(DateRange::single)
}

fn has_short_year(text: &str) -> bool {
    !text.split(|c: char| !c.is_ascii_digit()).any(|number| matches!(number.len(), 4 | 8))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_typed_date_is_read_only_if_unambiguous() {
        for (text, expected) in [
            ("1961-03-04", Some("1961-03-04")),
            ("1961–03–04", Some("1961-03-04")),
            ("1960/1962", Some("1960/1962")),
            ("4 March 1961", Some("1961-03-04")),
            ("March 4, 1961", Some("1961-03-04")),
            ("4-Mar-1961", Some("1961-03-04")),
            ("Mar 1961", Some("1961-03")),
            ("circa 1961", Some("1961~")),
            ("25.3.1961", Some("1961-03-25")),
            ("1961/03/04", Some("1961-03-04")),
            ("25/03/1961", Some("1961-03-25")),
            ("03/25/1961", Some("1961-03-25")),
            ("١٩٦١-٠٣-٠٤", Some("1961-03-04")),
            ("۱۹۶۱", Some("1961")),
            ("04/03/1961", None),
            ("4.3.1961", None),
            ("4.3.61", None),
            ("4-Mar-61", None),
            ("22660", None),
            ("19610304", Some("1961-03-04")),
            ("4 mars 1961", Some("1961-03-04")),
            ("4. Dezember 1961", Some("1961-12-04")),
            ("1er janvier 1961", Some("1961-01-01")),
            ("1340-03-04", None),
            ("7 listopada 1961", None),
            ("31 February 1961", None),
            ("soon", None),
        ] {
            assert_eq!(typed_date(text).map(|date| date.to_string()).as_deref(), expected, "{text}");
        }
    }
}
