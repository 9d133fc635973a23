//! The form in which identifiers are compared.

use comity_core::subject::typed_number::{is_digits, number_as_issued};
use comity_core::subject::{is_country_code, is_filler, is_rounded};

use crate::letters::as_latin;

/// Shorter identifiers are often equal by chance.
pub(crate) const MIN_CHARS: usize = 5;
/// A shorter word of a longer text is no number of its own.
const WORD_MIN_BYTES: usize = 7;

/// An identifier's letters and digits, without `IMO`, the `XXX` of a bank's head office, and the leading zeros, which
/// spreadsheets remove.
pub(crate) fn plain(identifier: &str) -> String {
    with_zeros(identifier).trim_start_matches('0').to_owned()
}

/// [`plain`], if that says enough for a hit.
pub(crate) fn comparable(identifier: &str) -> Option<String> {
    let all = with_zeros(identifier);
    // Of the codes without digits, only a BIC is surely more than a word such as "unknown".
    let is_code = all.contains(|c: char| c.is_ascii_digit())
        || is_bic(&all)
        || (matches!(all.len(), 8 | 11) && all == identifier);
    let is_usable = is_code && all.len() >= MIN_CHARS && !is_filler(identifier) && !is_rounded(identifier);
    is_usable.then(|| plain(identifier))
}

/// Every comparable number that a customer's text may stand for: `478882.00`, `Passport AB483920, X1234987`.
pub(crate) fn readings(text: &str) -> Vec<String> {
    let words = text.split([' ', ',', ':']).filter(|word| word.len() >= WORD_MIN_BYTES);
    let mut readings = Vec::new();
    for typed in text.split([';', '\n']).map(str::trim).chain(words) {
        let issued = number_as_issued(typed);
        let forms = [Some(typed), Some(&*issued), without_zero_decimals(&issued)];
        readings.extend(forms.into_iter().flatten().filter_map(comparable));
    }
    readings.sort_unstable();
    readings.dedup();
    readings
}

/// The whole number of `478882.00` or `478,882.00`.
fn without_zero_decimals(number: &str) -> Option<&str> {
    let (whole, decimals) = number.rsplit_once(['.', ','])?;
    let mark = number.strip_prefix(whole)?.chars().next()?;
    let is_number = !whole.contains(mark) && whole.split(['.', ',', ' ', '\'']).all(is_digits);
    (is_number && !decimals.is_empty() && decimals.bytes().all(|digit| digit == b'0')).then_some(whole)
}

pub(crate) fn with_zeros(identifier: &str) -> String {
    let latin = if identifier.is_ascii() { None } else { as_latin(identifier) };
    let kept = latin.as_deref().unwrap_or(identifier).chars().filter(|c| c.is_alphanumeric());
    let all: String = kept.flat_map(char::to_uppercase).collect();
    let bank = all.strip_suffix("XXX").filter(|bank| is_bic(bank)).unwrap_or(&all);
    bank.strip_prefix("IMO").unwrap_or(bank).to_owned()
}

/// Whether capitals and digits have the form of ISO 9362: the bank, its country, its place, and perhaps a branch.
pub(crate) fn is_bic(code: &str) -> bool {
    matches!(code.len(), 8 | 11) && code.is_ascii() && code.get(4..6).is_some_and(is_country_code)
}
