//! A customer's values as people write them, in a file, an option or a request.

use comity_core::subjects::subject::{is_filler, is_rounded};
use comity_core::values::edtf::DateRange;
use comity_import::text::number_as_issued;
use comity_import::{DayOrder, Grid, is_formula_error};
use comity_names::Screener;

use crate::customer_field::CustomerField;

/// The most values of one field that are read for a party.
pub(crate) const VALUES_MAX: usize = 50;
/// The fewest digits of an account. Fewer are only the end of a number, as in `ending 4471`.
const ACCOUNT_DIGITS_MIN: usize = 6;
/// The length of Norway's IBANs, which are the shortest.
const IBAN_MIN_CHARS: usize = 15;

/// Reads a date of birth. `07/02/1961` gives both of its readings. `None` if it is no date.
pub(crate) fn birth_dates(text: &str) -> Option<Vec<DateRange>> {
    dates_in(&Grid::default(), None, text)
}

/// Like [`birth_dates`], in a table that may show the order of day and month.
pub(crate) fn dates_in(table: &Grid, order: Option<DayOrder>, text: &str) -> Option<Vec<DateRange>> {
    let read = |text: &str| {
        let both = [DayOrder::DayFirst, DayOrder::MonthFirst].into_iter().filter_map(|it| table.date(text, Some(it)));
        Some(table.date(text, order).map_or_else(|| both.collect(), |date| vec![date])).filter(|it| !it.is_empty())
    };
    read(text).or_else(|| read(text.split_once('T')?.0))
}

pub(crate) fn identifier(text: &str) -> Option<String> {
    Some(number_as_issued(text).into_owned()).filter(|it| Screener::compares_identifier(it))
}

/// The capitals and digits of an account. `None` if several accounts can have this text: it is masked, rounded or a
/// filler.
pub(crate) fn account(text: &str) -> Option<String> {
    let issued = number_as_issued(text);
    let is_plain = |c: char| c.is_ascii_alphanumeric() || c.is_whitespace() || "-/.".contains(c);
    let plain: String = issued.chars().filter(char::is_ascii_alphanumeric).map(|c| c.to_ascii_uppercase()).collect();
    let is_masked = !issued.chars().all(is_plain)
        || issued.starts_with(['x', 'X', '-'])
        || plain.contains("XX")
        || ["..", "--"].iter().any(|gap| issued.contains(gap));
    let digits: String = plain.matches(|c: char| c.is_ascii_digit()).collect();
    let is_number = digits.len() >= ACCOUNT_DIGITS_MIN && 2 * digits.len() > plain.len();
    // The check digits of an IBAN fit a filler, too: `DE36 0000 0000`.
    let is_filled = is_filler(&digits) || digits.get(2..).is_some_and(is_filler);
    (is_number && !is_masked && !is_filled && !is_rounded(&issued)).then_some(plain)
}

/// Whether an [`account`] begins with a country and check digits, and is long enough to name its bank.
pub(crate) fn has_form_of_iban(account: &str) -> bool {
    let start = matches!(account.as_bytes(), [b'A'..=b'Z', b'A'..=b'Z', b'0'..=b'9', b'0'..=b'9', ..]);
    start && account.len() >= IBAN_MIN_CHARS
}

/// The values that can be read. If there are others, their field is added to `unread`.
pub(crate) fn usable<T>(
    texts: &[impl AsRef<str>],
    field: CustomerField,
    unread: &mut Vec<CustomerField>,
    read: impl Fn(&str) -> Option<T>,
) -> Vec<T> {
    let first = texts.iter().map(AsRef::as_ref).take(VALUES_MAX);
    let values: Vec<T> = first.filter(|it| !is_formula_error(it)).filter_map(read).collect();
    unread.extend((values.len() < texts.len() && !unread.contains(&field)).then_some(field));
    values
}
