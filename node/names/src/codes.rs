//! Finds the codes in a text that may be identifiers: `PAY THRU KLMRSYDA`, `IMO 9074729`.

use comity_core::subjects::subject::typed_number::is_digits;

use crate::number;

/// Fewer digits without a letter are often equal by chance.
pub(crate) const DIGITS_MIN: usize = 7;
/// The letters before a passport's number.
const PREFIX_MAX_LETTERS: usize = 3;
/// A BIC without its branch.
const BANK_CHARS: usize = 8;
const CURRENCIES: [&str; 20] = [
    "EUR", "USD", "GBP", "CHF", "JPY", "CNY", "CAD", "AUD", "RUB", "INR", "AED", "TRY", "SEK", "NOK", "DKK", "PLN",
    "€", "$", "£", "¥",
];

/// Each code in the form in which the index has identifiers.
pub(crate) fn in_text(text: &str) -> Vec<String> {
    let words = Vec::from_iter(text.split_whitespace());
    let mut codes = Vec::new();
    let mut at = 0;
    for group in words.chunk_by(|left, right| belong_together(left, right)) {
        let before = words.get(..at).and_then(<[_]>::last);
        at += group.len();
        let has_currency = before.into_iter().chain(words.get(at)).any(|word| is_currency(word));
        if group.len() > 1 && !has_currency {
            add_whole(&group.join(" "), &mut codes);
        }
        // Of `4471 9074729 EUR`, only the last is an amount.
        for (n, word) in group.iter().enumerate() {
            let follows_currency = n == 0 && before.is_some_and(|word| is_currency(word));
            let precedes_currency = n + 1 == group.len() && words.get(at).is_some_and(|word| is_currency(word));
            if word.contains(char::is_alphabetic) || !(follows_currency || precedes_currency || has_sign(word)) {
                add_word(word, &mut codes);
            }
        }
    }
    codes.sort_unstable();
    codes.dedup();
    codes
}

/// Whether two words may be parts of one number: `AB 483920`, `1027 7000 92661`.
fn belong_together(left: &str, right: &str) -> bool {
    let has_digit = |word: &str| word.contains(|c: char| c.is_ascii_digit());
    let is_prefix = left.len() <= PREFIX_MAX_LETTERS && left.bytes().all(|byte| byte.is_ascii_uppercase());
    has_digit(right) && !left.ends_with([',', ';']) && (has_digit(left) || (is_prefix && !is_currency(left)))
}

/// Adds a word, the parts between its signs, and their runs of letters and digits: `/ACC/N48-2177`.
fn add_word(word: &str, codes: &mut Vec<String>) {
    if !add_whole(word, codes) || word.chars().all(char::is_alphanumeric) {
        return;
    }
    for part in word.split(['/', ':', ';', '=', '+', '#', '(', ')', '|', '_', '*']) {
        if add_whole(part, codes) {
            for run in part.split(|c: char| !c.is_alphanumeric()) {
                add_whole(run, codes);
            }
        }
    }
}

/// Returns `false` for an amount or a date.
fn add_whole(text: &str, codes: &mut Vec<String>) -> bool {
    let text = text.trim_matches(|c: char| !c.is_alphanumeric());
    if number::is_registration(text) && !text.contains(char::is_lowercase) {
        codes.push(number::plain(text));
    }
    if text.len() < number::MIN_CHARS {
        return true;
    }
    if is_amount(text) || is_date(text) {
        return false;
    }
    let written = number::with_zeros(text);
    if is_digits(&written) {
        // With its leading zeros, a short number is only that of a list which has them, too.
        let significant = written.trim_start_matches('0');
        let code = if significant.len() < DIGITS_MIN { &written } else { significant };
        codes.extend((code.len() >= DIGITS_MIN).then(|| code.to_owned()));
    } else {
        codes.extend(written.get(..BANK_CHARS).filter(|_| number::is_bic(&written)).map(str::to_owned));
        codes.extend(number::comparable(text));
    }
    true
}

fn is_currency(word: &str) -> bool {
    let word = word.trim_end_matches([',', '.', ';', ':']);
    CURRENCIES.iter().any(|currency| currency.eq_ignore_ascii_case(word))
}

/// `-9074729`, `€9074729`.
fn has_sign(word: &str) -> bool {
    word.starts_with(['-', '−']) || word.contains(['€', '$', '£', '¥'])
}

/// `9074729.50` or `9,074,729`. Spreadsheets add `.0` to any number.
fn is_amount(text: &str) -> bool {
    let groups = Vec::from_iter(text.split(['.', ',', '\'', ' ', '\u{a0}', '\u{202f}']));
    let [first, middle @ .., last] = groups.as_slice() else { return false };
    let has_decimal_mark = text.strip_suffix(last).is_some_and(|rest| rest.ends_with(['.', ',']));
    let has_decimals = has_decimal_mark && last.len() <= 2 && (*last != "0" || !middle.is_empty());
    let is_grouped = first.len() <= 3 && middle.iter().all(|group| group.len() == 3);
    groups.iter().all(|group| is_digits(group))
        && ((has_decimals && middle.is_empty()) || (is_grouped && (has_decimals || last.len() == 3)))
}

/// `2026-03-14`, `14.3.2026`, or such a day in eight digits.
fn is_date(text: &str) -> bool {
    let is_day = |parts: [&str; 3]| {
        let [Ok(first), Ok(second), Ok(third)] = parts.map(str::parse::<u16>) else { return false };
        matches!((first, second, third), (1900..2100, 1..=12, 1..=31))
            || matches!((first.min(second), first.max(second), third), (1..=12, 1..=31, 1900..2100))
    };
    if text.len() == 8 && is_digits(text) {
        let parts = |[second, third]: [usize; 2]| [0..second, second..third, third..8].map(|it| text.get(it));
        return [[4, 6], [2, 4]].into_iter().any(|starts| is_day(parts(starts).map(Option::unwrap_or_default)));
    }
    let mut parts = text.splitn(3, ['.', '-', '/']);
    is_day(std::array::from_fn(|_| parts.next().unwrap_or_default()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_is_found_however_a_text_sets_it_off() {
        for (text, code) in [
            ("/ACC/ PLS PAY THRU KLMRSYDA INV 4471", "KLMRSYDA"),
            ("bic:klmrsydaxxx", "KLMRSYDA"),
            ("/INS/KLMRSYDA123", "KLMRSYDA"),
            ("Freight (IMO9074729), May", "9074729"),
            ("IMO 9074729 2026", "9074729"),
            ("9074730,9074729", "9074729"),
            ("9074729.0", "9074729"),
            ("Lease of EP-ZQH, May", "EPZQH"),
            ("ship 9074729 500 EUR", "9074729"),
            ("Passport N 48-21/77.", "N482177"),
            ("reg. 1027 7000 92661", "1027700092661"),
            ("passport 000478882", "000478882"),
            ("to 0x7F367cC41522cE07553e823bf3be79A889DEbe1B;", "X7F367CC41522CE07553E823BF3BE79A889DEBE1B"),
        ] {
            assert!(in_text(text).contains(&code.to_owned()), "{text}: {:?}", in_text(text));
        }
    }

    #[test]
    fn amounts_dates_and_short_numbers_are_no_codes() {
        let texts = "9074729.50|9.074.729|9,074,729.00|9 074 729|EUR 9074729|9074729 usd|€9074729|-9074729|\
            AMT:9074729,00|2026-03-14|14.3.2026|03/14/2026|20260314|14032026|478882|rent 2026";
        for text in texts.split('|') {
            assert!(!in_text(text).iter().any(|code| is_digits(code)), "{text}: {:?}", in_text(text));
        }
    }
}
