//! Undoes what keyboards and spreadsheets do to a number.

use std::borrow::Cow;

/// Restores the number of a document or registration: expands `9.10001E+05` if no digit is lost, removes the decimals
/// of `478882.0`, and converts digits to 0 to 9.
pub fn number_as_issued(text: &str) -> Cow<'_, str> {
    if let Some(number) = exact_number(text) {
        return Cow::Owned(number);
    }
    match plain_digits(text) {
        Cow::Borrowed(text) => Cow::Borrowed(whole_number(text)),
        Cow::Owned(text) => Cow::Owned(whole_number(&text).to_owned()),
    }
}

/// The whole number for `9.10001E+05`, `7.70E+01` or `9.10001E5`. `None` if digits are lost.
pub fn exact_number(text: &str) -> Option<String> {
    let (number, exponent) = text.split_once(['E', 'e'])?;
    let (first, rest) = number.split_once(['.', ',']).unwrap_or((number, ""));
    // Without a sign, `1E5` may be an id of letters and digits.
    let exponent = exponent.strip_prefix('+').or((!rest.is_empty()).then_some(exponent))?;
    let (digits, decimals) = rest.split_at_checked(exponent.parse().ok()?)?;
    let is_exact =
        first.len() == 1 && is_digits(first) && is_digits(digits) && decimals.bytes().all(|byte| byte == b'0');
    is_exact.then(|| format!("{first}{digits}"))
}

/// Removes the decimals that a spreadsheet added to a whole number: `910001.0`.
pub fn whole_number(text: &str) -> &str {
    let whole = text.strip_suffix(".0").or_else(|| text.strip_suffix(",0"));
    whole.filter(|whole| !whole.is_empty() && whole.bytes().all(|byte| byte.is_ascii_digit())).unwrap_or(text)
}

/// A number, a date or an id with the digits 0 to 9 in place of those of Arabic, Persian, Indian or Chinese keyboards.
pub fn plain_digits(text: &str) -> Cow<'_, str> {
    /// The digit zero in each script that people type. The digits 1 to 9 follow it.
    const ZEROS: [char; 5] = ['\u{660}', '\u{6F0}', '\u{966}', '\u{9E6}', '\u{FF10}'];
    let digit = |c: char| {
        let value =
            ZEROS.iter().filter_map(|zero| u32::from(c).checked_sub(u32::from(*zero))).find(|value| *value < 10);
        value.and_then(|value| char::from_digit(value, 10)).unwrap_or(c)
    };
    if text.is_ascii() { Cow::Borrowed(text) } else { text.chars().map(digit).collect::<String>().into() }
}

/// Whether it has nothing but the digits 0 to 9.
pub fn is_digits(text: &str) -> bool {
    text.bytes().all(|byte| byte.is_ascii_digit())
}
