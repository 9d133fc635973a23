//! Finds the numbers of passports and identity cards in a text: `Libyan passport number 542858, issued in Tripoli`.

use comity_core::subjects::subject::is_rounded;

use crate::run_together;

/// The longest number of a document.
const LONGEST_BYTES: usize = 40;
/// The most numbered documents in one text.
const NUMBERS_MAX: usize = 20;
/// Among other words, a document number needs at least this many digits.
const DIGITS_AMONG_WORDS: usize = 4;

/// The document numbers in a text: one, or one after each marker such as `(1)` or `(a)`.
pub(crate) fn find_all(text: &str) -> Vec<&str> {
    // The start and end of each marker.
    let mut counts = vec![(0, 0)];
    for word in text.split_whitespace().filter(|word| is_count(word)).take(NUMBERS_MAX) {
        let begin = offset(text, word);
        counts.push((begin, begin + word.find(')').map_or(0, |at| at + 1)));
    }
    let ends = counts.iter().skip(1).map(|(begin, _)| *begin).chain([text.len()]);
    let parts = counts.iter().zip(ends).filter_map(|((_, from), to)| text.get(*from..to));
    parts.flat_map(run_together::split).filter_map(find).collect()
}

/// `(2)`, `b)`, `(b)Libyan`.
fn is_count(word: &str) -> bool {
    let bare = word.strip_prefix('(').unwrap_or(word);
    let (number, _) = bare.split_once(')').unwrap_or(("", ""));
    let is_letter = number.len() == 1 && number.bytes().all(|byte| byte.is_ascii_alphabetic());
    is_letter || (matches!(number.len(), 1 | 2) && number.bytes().all(|byte| byte.is_ascii_digit()))
}

/// The first document number in a text. `None` if it has none, or only a date.
fn find(text: &str) -> Option<&str> {
    let mut before: Vec<&str> = Vec::new();
    for word in text.split_whitespace() {
        let at = offset(text, word) + without_label(word);
        let rest = text.get(at..)?;
        if !word.bytes().any(|byte| byte.is_ascii_digit()) {
            before.push(word);
            continue;
        }
        let last = before.last().copied();
        // A rounded number such as `2,87E+11` has lost the digits that identify a person.
        let is_date = last.is_some_and(is_date_word) || before.first().is_some_and(|word| *word == "Date");
        if is_date || begins_rounded(rest) {
            return None;
        }
        // `OP 0024910`, `JMM MDI 68A25`: a series belongs to the number.
        let series = before.iter().rev().take_while(|word| is_series(word)).last();
        let start = series.map_or(at, |series| offset(text, series));
        let number = text.get(start..at + length(rest))?;
        // `8208 No. 555627`: half of a number would identify somebody else.
        let mut after = text.get(start + number.len()..)?.split_whitespace();
        if after.next().is_some_and(is_label)
            && after.next().is_some_and(|word| word.starts_with(|c: char| c.is_ascii_digit()))
        {
            return None;
        }
        let digits = number.bytes().filter(u8::is_ascii_digit).count();
        let is_alone = start == 0 || last.is_some_and(is_label);
        let fits = number.len() <= LONGEST_BYTES && (is_alone || digits >= DIGITS_AMONG_WORDS);
        return (fits && digits > 0).then_some(number);
    }
    None
}

/// Whether a text begins with a rounded number, even one in two or three parts: `2.87 E+11`.
fn begins_rounded(text: &str) -> bool {
    (1..=3).any(|words| {
        let number: String = text.split_whitespace().take(words).collect();
        is_rounded(number.trim_end_matches(['.', ';', ',', ')']))
    })
}

/// Where a part of a text begins in it.
fn offset(text: &str, part: &str) -> usize {
    part.as_ptr().addr() - text.as_ptr().addr()
}

/// The length of the label in `number:F50859` or `no.205939411`.
fn without_label(word: &str) -> usize {
    let digit = word.find(|c: char| c.is_ascii_digit()).unwrap_or(word.len());
    let before = word.get(..digit).unwrap_or_default();
    let colon = before.rfind(':').map_or(0, |at| at + 1);
    let lower = before.to_ascii_lowercase();
    let label = if lower.starts_with("no.") { "no.".len() } else { 0 };
    colon.max(label).max(before.len() - before.trim_start_matches(['(', '#', '.']).len())
}

/// The length of the number at the beginning of a text. It can have several groups of digits.
fn length(text: &str) -> usize {
    let mut end = 0;
    for word in text.split_whitespace() {
        let is_number = |c: char| c.is_ascii_uppercase() || c.is_ascii_digit() || matches!(c, '-' | '/' | '.');
        if end > 0
            && !(word.bytes().any(|byte| byte.is_ascii_digit())
                && word.trim_end_matches([',', ';']).chars().all(is_number))
        {
            break;
        }
        let open = word.find(['(', ')', ';', ',']).unwrap_or(word.len());
        let bare = word.get(..open).unwrap_or(word).trim_end_matches(['.', ':']);
        end = offset(text, word) + bare.len();
        if bare.len() < word.len() {
            break;
        }
    }
    end
}

fn is_label(word: &str) -> bool {
    let word = word.trim_end_matches(['.', ':']).to_ascii_lowercase();
    ["no", "number", "nr", "#"].contains(&word.as_str())
}

fn is_series(word: &str) -> bool {
    (1..=3).contains(&word.len())
        && word.bytes().all(|byte| byte.is_ascii_uppercase())
        && !["NO", "ID", "NI", "NR"].contains(&word)
}

fn is_date_word(word: &str) -> bool {
    let word = word.trim_matches(['(', ',', '.', ':']).to_ascii_lowercase();
    let words = ["issued", "expired", "expires", "expiring", "expiry", "on", "in", "dated", "until", "since", "valid"];
    words.contains(&word.as_str()) || crate::dates::month(&word).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_are_found_among_their_details() {
        for (text, expected) in [
            ("N006478882", Some("N006478882")),
            ("D 000763 (Afghan). Issued on 9 Jan 1997", Some("D 000763")),
            ("DRC passport OP 0024910 (valid 21/03/2016 - expiry 20/03/2021)", Some("OP 0024910")),
            ("Passport No.: 516088643 (British passport issued on 7.1.2014)", Some("516088643")),
            ("British passport no.C00146605", Some("C00146605")),
            ("British passport no.205939411 (issued 21.07.2004)", Some("205939411")),
            ("Passport No. 563233049 expires 09 May 2018", Some("563233049")),
            ("Passport number:F50859", Some("F50859")),
            ("No: 101127200129", Some("101127200129")),
            ("Libyan passport number 542858", Some("542858")),
            ("381420754. Date of Issue 7 December 2011.", Some("381420754")),
            ("CV9157521(Pakistan) Issued 8.9.2008, expires on 7.9.2013", Some("CV9157521")),
            ("Civil ID no 1028745097 (Saudi Arabian)", Some("1028745097")),
            ("Afghan national identification card (tazkira) number 4414", Some("4414")),
            ("German travel document (“Reiseausweis”) A 0139243", Some("A 0139243")),
            ("1 63 08 4 01 001 005E", Some("1 63 08 4 01 001 005E")),
            ("Italian Fiscal Code BGHFCL66R28Z352G", Some("BGHFCL66R28Z352G")),
            ("96 03 464086, Russian passport, issued on 01/06/2003", Some("96 03 464086")),
            ("R00012098, South Sudan", Some("R00012098")),
            ("Libya B/002210", Some("B/002210")),
            ("240", Some("240")),
            ("Civil ID no 33", Some("33")),
            ("JMM MDI 68A25 Z352D", Some("JMM MDI 68A25 Z352D")),
            ("8208 No. 555627", None),
            ("N0499823Date of issue: 12.03.2010", Some("N0499823")),
            ("2.87E+11", None),
            ("2,87E+11 (Ruritania)", None),
            ("2.87 E+11", None),
            ("Passport no. 2.87 E +11, Ruritania", None),
            ("In Northern 77", None),
            ("(Eqypt). Issued 1993", None),
            ("issued in May 2001", None),
            ("unknown", None),
            ("", None),
        ] {
            assert_eq!(find_all(text), expected.into_iter().collect::<Vec<_>>(), "{text}");
        }
    }

    #[test]
    fn each_marker_begins_another_number() {
        for (text, expected) in [
            ("INN: 779912340512SNILS: 11299344595", vec!["779912340512", "11299344595"]),
            ("passport number (1) 349054 (2) 3490054", vec!["349054", "3490054"]),
            ("(a) 203037 (Libyan) issued in Tripoli. (b) Libyan passport number 347834", vec!["203037", "347834"]),
            ("(a) 9003213 issued in Iran/unknown (b)6620505 issued in Iran", vec!["9003213", "6620505"]),
        ] {
            assert_eq!(find_all(text), expected, "{text}");
        }
    }

    proptest::proptest! {
        #[test]
        fn found_numbers_are_substrings_with_a_digit(text in "\\PC{0,60}|([A-Z]{1,3}|[0-9/]{1,9}|no\\.?|[(:.,)]| ){0,12}") {
            for number in find_all(&text) {
                proptest::prop_assert!(text.contains(number) && number.bytes().any(|byte| byte.is_ascii_digit()));
            }
        }
    }
}
