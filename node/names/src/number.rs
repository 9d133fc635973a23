//! The form in which identifiers are compared.

use std::borrow::Cow;

use comity_core::subjects::subject::typed_number::{is_digits, number_as_issued};
use comity_core::subjects::subject::{Identifier, Subject, SubjectKind, is_country_code, is_filler, is_rounded};

use crate::letters::as_latin;

/// Shorter identifiers are often equal by chance.
pub(crate) const MIN_CHARS: usize = 5;
/// A shorter word of a longer text is no number of its own.
const WORD_MIN_BYTES: usize = 7;

/// The identifiers of a subject, and then what else identifies a craft: its call sign, and a name that is the
/// registration of an aircraft.
pub(crate) fn of_subject(subject: &Subject) -> Cow<'_, [Identifier]> {
    let call_sign = subject.craft.iter().filter_map(|craft| Some(("call_sign", craft.call_sign.as_ref()?)));
    let is_number = |name: &&String| is_registration(name) || (!name.contains(' ') && name.contains(char::is_numeric));
    let names = subject.names.iter().map(|name| &name.full).filter(|_| subject.kind == SubjectKind::Aircraft);
    let mut all = Cow::from(&subject.identifiers);
    for (kind, value) in call_sign.chain(names.filter(is_number).map(|name| ("tail_number", name))) {
        if let Ok(kind) = kind.parse()
            && !all.iter().any(|known| plain(&known.value) == plain(value))
        {
            all.to_mut().push(Identifier { kind, value: value.clone(), country: None, scheme: None });
        }
    }
    all
}

/// Whether a text has the form of an aircraft's registration: `EP-MMH`, `P-532`.
pub(crate) fn is_registration(text: &str) -> bool {
    let is_part = |part: &str| part.bytes().all(|byte| byte.is_ascii_alphanumeric());
    let Some((state, mark)) = text.split_once('-') else { return false };
    let has_lengths = matches!((state.len(), mark.len()), (1 | 2, 3..=5));
    has_lengths && is_part(state) && is_part(mark) && state.contains(char::is_alphabetic)
}

/// [`plain`], if it may be a registration, a call sign or a ticker: `EP-MMH`, `EQKF`, `QRVX.MM`. These are short and
/// need no digit, so a listed one is compared only if it is known to be such a code.
pub(crate) fn short_code(identifier: &str) -> Option<String> {
    let without_exchange = identifier.rsplit_once('.').filter(|(_, exchange)| matches!(exchange.len(), 1 | 2));
    let code = with_zeros(without_exchange.map_or(identifier, |(ticker, _)| ticker));
    let is_short = matches!(code.len(), 4 | 5) && code.is_ascii() && !is_digits(&code);
    (is_registration(identifier) || (is_short && !is_filler(identifier))).then(|| plain(identifier))
}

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
        readings.extend(short_code(typed));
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
