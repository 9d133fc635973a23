//! The form in which identifiers are compared.

use comity_core::subject::{is_filler, is_rounded};

use crate::letters::as_latin;

/// Shorter identifiers are often equal by chance.
const MIN_CHARS: usize = 5;

/// An identifier's letters and digits, without `IMO` and the leading zeros, which spreadsheets remove.
pub(crate) fn plain(identifier: &str) -> String {
    with_zeros(identifier).trim_start_matches('0').to_owned()
}

/// [`plain`], if that says enough for a hit.
pub(crate) fn comparable(identifier: &str) -> Option<String> {
    let all = with_zeros(identifier);
    // Of the codes without digits, only a BIC is surely more than a word such as "unknown".
    let is_code = all.contains(|c: char| c.is_ascii_digit()) || (matches!(all.len(), 8 | 11) && all == identifier);
    let is_usable = is_code && all.len() >= MIN_CHARS && !is_filler(identifier) && !is_rounded(identifier);
    is_usable.then(|| plain(identifier))
}

fn with_zeros(identifier: &str) -> String {
    let latin = if identifier.is_ascii() { None } else { as_latin(identifier) };
    let kept = latin.as_deref().unwrap_or(identifier).chars().filter(|c| c.is_alphanumeric());
    let all: String = kept.flat_map(char::to_uppercase).collect();
    all.strip_prefix("IMO").unwrap_or(&all).to_owned()
}
