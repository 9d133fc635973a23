//! Makes identifiers of the labelled numbers in remarks and reasons: `Passport information: N0071`, `SWIFT/BIC: SORVRUMM`.
//!
//! The text stays as it is. A label counts only where it begins a statement, because a number within a sentence may be
//! somebody else's: `whose brother has passport N0071`.

use std::ops::Range;

use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{CountryCode, Identifier, NOTED_SCHEME, Subject, is_filler, is_rounded};
use comity_core::values::edtf::PartialDate;

use crate::label::Label;
use crate::{checked_number, countries};

/// Of terms that stand together, the first kind counts.
const KINDS: &[(&str, &[&str])] = &[
    ("swift_bic", &["swift", "bic"]),
    ("imo_number", &["imo"]),
    ("mmsi", &["mmsi"]),
    ("lei", &["lei", "legal entity identifier"]),
    ("passport", &["passport", "passports"]),
    ("vat_number", &["vat"]),
    ("tax_id", &["tax", "taxpayer", "inn", "tin", "fiscal code", "employer id", "employer identification"]),
    ("social_security_number", &["social security"]),
    ("driving_licence", &["driving licence", "drivers licence", "driver s licence", "driver s license"]),
    ("registration_number", &["company", "registration", "reg", "incorporation", "ogrn", "federal no", "gazette"]),
    ("other_id", &["military", "ration card"]),
    ("national_id", &["identification", "identity", "id", "nic", "tazkira"]),
];
/// The words that a label may have beside its terms and a country.
const FILLERS: &[&str] = &[
    "no",
    "nos",
    "number",
    "numbers",
    "information",
    "code",
    "card",
    "booklet",
    "document",
    "national",
    "state",
    "civil",
    "personal",
    "diplomatic",
    "business",
    "registered",
    "government",
    "service",
    "alternate",
    "alt",
    "international",
    "maritime",
    "organization",
    "na",
    "is",
];
const LABEL_MAX_WORDS: usize = 10;
/// `Trinidad and Tobago`.
const COUNTRY_MAX_WORDS: usize = 4;
/// A shorter number is never compared.
const DIGITS_MIN: usize = 5;
/// As in `SE 012820`.
const SERIES_MAX_LETTERS: usize = 4;
const NUMBER_MAX_BYTES: usize = 30;

/// Adds the numbers that the subject does not have yet.
pub(crate) fn add_noted_numbers(designation: &mut Designation) {
    let Designation { subject, reasons, .. } = designation;
    let found = Vec::from_iter(subject.notes.iter().chain(&*reasons).flat_map(|text| find(text)));
    for mut identifier in found {
        checked_number::name(&mut identifier, subject.kind);
        let number = identifier.normal_form();
        let is_new = subject.identifiers.iter().all(|known| !known.normal_form().contains(&number));
        if is_new && subject.identifiers.len() < Subject::MAX_ITEMS {
            subject.identifiers.push(identifier);
        }
    }
}

/// The words before a number that say what it is.
#[derive(Default)]
struct NumberLabel {
    /// `None` if it only continues a list: `b) Libya number`.
    kind: Option<&'static str>,
    country: Option<CountryCode>,
}

fn find(text: &str) -> Vec<Identifier> {
    let mut found = Vec::new();
    let mut last_kind = None;
    for statement in text.split([';', '\n']) {
        let words = statement.split_inclusive([' ', ':', ',']).map(str::trim);
        let words = Vec::from_iter(words.filter(|word| !word.is_empty()));
        if words.is_empty() {
            continue;
        }
        // An enumeration goes on in a statement that begins with a number.
        let kind_before = last_kind.take();
        let mut last_number: Option<Range<usize>> = None;
        let mut at = 0;
        while at < words.len() && found.len() < Subject::MAX_ITEMS {
            let (before, rest) = words.split_at(at);
            let number = number_at(rest).and_then(|(value, count)| {
                let number = at..at + count;
                let is_next = match &last_number {
                    Some(last) => continues_enumeration(&words, last, &number),
                    None => at == 0,
                };
                let next = NumberLabel { kind: kind_before.filter(|_| at == 0), country: None };
                let label = label_before(before).or((is_next && !is_address(&words, &number)).then_some(next))?;
                Some((value, count, label))
            });
            let Some((value, count, label)) = number else {
                at += 1;
                continue;
            };
            at += count;
            // `Reg 204/2011` is a regulation.
            if before.last().is_some_and(|word| bare(word).eq_ignore_ascii_case("reg")) && value.contains('/') {
                continue;
            }
            last_number = Some(at - count..at);
            last_kind = label.kind.or(last_kind);
            let behind = words.get(at).filter(|next| next.starts_with('('));
            let country = label.country.or_else(|| countries::of_people(bare(behind?)));
            let fits = |kind: &&str| if *kind == "swift_bic" { is_bic(&value) } else { has_digits(&value) };
            let kind = last_kind.filter(fits).and_then(|kind| kind.parse().ok());
            found.extend(kind.map(|kind| Identifier { kind, value, country, scheme: Some(NOTED_SCHEME.to_owned()) }));
        }
        if statement.trim_end().ends_with(':') {
            last_kind = label_before(&words).and_then(|label| label.kind);
        }
    }
    found
}

/// Whether a number follows the last one as in `A (Syria, expired), B and C`.
fn continues_enumeration(words: &[&str], last: &Range<usize>, number: &Range<usize>) -> bool {
    let mut between = words.get(last.end..number.start).unwrap_or_default();
    if between.first().is_some_and(|word| word.starts_with('(')) {
        let Some(closing) = between.iter().position(|word| word.contains(')')) else { return false };
        between = between.split_at(closing + 1).1;
    }
    let is_conjunction = |word: &&str| ["and", "or", "&", "/", ","].contains(word);
    let is_alike = shape(words, last) == shape(words, number);
    match between {
        [] => is_alike || word_before(words, number.start).ends_with(','),
        [word] => is_conjunction(word),
        // `A issued in Homs and B`.
        [.., word] => is_alike && is_conjunction(word),
    }
}

/// For each character of a number, whether it is a digit.
fn shape(words: &[&str], number: &Range<usize>) -> Vec<bool> {
    let groups = words.get(number.clone()).unwrap_or_default().iter();
    groups.flat_map(|word| code_in(word).chars()).map(char::is_numeric).collect()
}

/// `101000 Moscow` begins a postal address, and `+7 495` a telephone number.
fn is_address(words: &[&str], number: &Range<usize>) -> bool {
    let first = words.get(number.start).copied().unwrap_or_default();
    let is_place = |next: &&str| next.starts_with(char::is_uppercase) && !is_label_word(next) && !has_digits(next);
    let is_postcode = first.starts_with(char::is_numeric)
        && word_before(words, number.end).ends_with(char::is_numeric)
        && words.get(number.end).is_some_and(is_place);
    is_postcode || first.starts_with('+')
}

fn word_before<'a>(words: &[&'a str], at: usize) -> &'a str {
    words.get(..at).and_then(<[_]>::last).copied().unwrap_or_default()
}

/// The number with which these words begin, and how many words it has: `L 191609`, `96 03 464086`.
fn number_at(words: &[&str]) -> Option<(String, usize)> {
    let is_series =
        |word: &str| word.len() <= SERIES_MAX_LETTERS && word.bytes().all(|it| it.is_ascii_uppercase() || it == b'-');
    let first = words.first()?.trim_start_matches("No.").trim_start_matches("no.");
    if !first.contains(|c: char| c.is_ascii_digit()) && !is_bic(code_in(first)) && (!is_series(first) || is_term(first))
    {
        return None;
    }
    let goes_on = |pair: &&[&str]| match pair {
        [before, next] => {
            let is_group =
                next.starts_with(|c: char| c.is_ascii_digit()) && !code_in(next).contains(char::is_alphabetic);
            let is_open = before.len() > 1 && before.ends_with('-');
            is_group && (is_open || (before.ends_with(char::is_alphanumeric) && !has_digits(before) && !is_bic(before)))
        }
        _ => false,
    };
    let count = 1 + words.windows(2).take_while(goes_on).count();
    let groups = std::iter::once(first).chain(words.iter().copied().take(count).skip(1));
    let value = Vec::from_iter(groups.map(code_in)).join(" ");
    let is_day = value.split(['.', '/']).count() == 3 && value.len() <= "31.12.2000".len();
    let is_day = is_day || (value.contains('-') && value.parse::<PartialDate>().is_ok());
    let is_false = is_day || is_filler(&value) || is_rounded(bare(first));
    ((has_digits(&value) && !is_false && value.len() <= NUMBER_MAX_BYTES) || is_bic(&value)).then_some((value, count))
}

/// The code with which a word begins. The next word may follow without a space: `9074729).Annex`, `712399678National`.
fn code_in(word: &str) -> &str {
    let word = bare(word);
    let end = word.find(|c: char| !(c.is_ascii_uppercase() || c.is_ascii_digit() || matches!(c, '-' | '/' | '.')));
    let (code, rest) = word.split_at(end.unwrap_or(word.len()));
    let without_capital = code.strip_suffix(char::is_uppercase).filter(|_| rest.starts_with(char::is_lowercase));
    bare(without_capital.unwrap_or(code))
}

/// The longest label with which these words end, if it begins a statement.
fn label_before(words: &[&str]) -> Option<NumberLabel> {
    let mut start = words.len();
    let mut country = None;
    while start > words.len().saturating_sub(LABEL_MAX_WORDS) {
        let before = words.get(..start)?;
        let last = before.last()?;
        if start < words.len() && last.ends_with('.') && !["no.", "reg."].contains(&last.to_lowercase().as_str()) {
            break;
        } else if is_label_word(last) {
            start -= 1;
        } else if let Some((named, count)) = country_at_end(before) {
            country = country.or(Some(named));
            start -= count;
        } else {
            break;
        }
    }
    let kind_from = |at: usize| Label::new(&words.get(at..)?.join(" ")).first_of(KINDS);
    let kind = kind_from(start);
    let begins_statement = |at: usize| {
        let before = at.checked_sub(1).and_then(|at| words.get(at));
        let follows_mark = before.is_none_or(|word| *word == "and" || word.ends_with(['.', ':', ',', '-', ')']));
        // The name of a ship often stands before `IMO` in the text about its owner.
        let is_capital =
            kind != Some("imo_number") && words.get(at).is_some_and(|it| it.starts_with(char::is_uppercase));
        (follows_mark || is_capital) && kind_from(at).is_some()
    };
    let continues_list = words.iter().skip(start).any(|word| is_marker(word));
    (continues_list || (start..words.len()).any(begins_statement)).then_some(NumberLabel { kind, country })
}

fn is_term(word: &str) -> bool {
    Label::new(word).first_of(KINDS).is_some()
}

fn is_label_word(word: &str) -> bool {
    let label = Label::new(word);
    let terms = Vec::from_iter(KINDS.iter().flat_map(|(_, terms)| terms.iter()).chain(FILLERS).copied());
    is_marker(word) || label.says_only(&terms)
}

/// `b)`.
fn is_marker(word: &str) -> bool {
    matches!(word.as_bytes(), [b'a'..=b'h', b')'])
}

/// The country that the last words name, and how many they are.
fn country_at_end(words: &[&str]) -> Option<(CountryCode, usize)> {
    (1..=COUNTRY_MAX_WORDS.min(words.len())).rev().find_map(|count| {
        let name = Vec::from_iter(words.iter().skip(words.len() - count).map(|word| bare(word))).join(" ");
        Some((countries::of_people(&name).filter(|_| name.len() > 2)?, count))
    })
}

fn bare(word: &str) -> &str {
    word.trim_matches(|c: char| !c.is_alphanumeric())
}

fn has_digits(text: &str) -> bool {
    text.bytes().filter(u8::is_ascii_digit).count() >= DIGITS_MIN
}

/// ISO 9362: four characters of the bank, its country, two of the place, and perhaps three of the branch.
fn is_bic(text: &str) -> bool {
    let is_of_bic = |byte: u8| byte.is_ascii_uppercase() || byte.is_ascii_digit();
    matches!(text.len(), 8 | 11) && text.bytes().all(is_of_bic) && text.get(4..6).and_then(countries::by_code).is_some()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_number_counts_if_its_label_begins_a_statement() {
        for (text, expected) in [
            ("Director; Passport information: N007104455", "passport N007104455"),
            ("under sanctions law; Passport information - 13AF00606 (France)", "passport 13AF00606 FR"),
            ("Listed by the UN. (Article 5(4) of Reg 204/2011 applies)", ""),
            ("SWIFT/BIC code: SORVRUMM", "swift_bic SORVRUMM"),
            ("A bank. SWIFT: SORVRUMM001. It pays.", "swift_bic SORVRUMM001"),
            ("Company identification number: 1027700000005;http://example.org/", "registration_number 1027700000005"),
            ("Tax ID No.: 7700000122 (Russia)\nFax: 7700000123", "tax_id 7700000122 RU"),
            ("Russian passport number 96 03 400086, issued on 12.03.2010", "passport 96 03 400086 RU"),
            ("Tunisian passport number L 190009 issued 28 Feb. 1996", "passport L 190009 TN"),
            (
                "Passport number: a) 010097 b) Libya number AA800825, issued. National identification no: a) 119800019",
                "passport 010097, passport AA800825 LY, national_id 119800019",
            ),
            ("Afghan identification card (tazkira) number 44003.", "national_id 44003 AF"),
            ("UN Ref KPe.000. IMO Number: 5342883. The ship", "imo_number 5342883"),
            ("(IMO number: 9074729).Annex XIV", "imo_number 9074729"),
            ("Afghan passport no. SE 010020 issued", "passport SE 010020 AF"),
            ("British passport no.205000411 (issued", "passport 205000411 GB"),
            ("Date:27.07.1992 - Tax Registration Number: 7700000236.", "tax_id 7700000236"),
            ("National identification number 35202- 4100048-7", "national_id 35202 4100048-7"),
            (
                "Passport numbers: N0071044, N0071055 and 4400871.",
                "passport N0071044, passport N0071055, passport 4400871",
            ),
            ("Passports: N0071044 (Syria) or R4400871 (Lebanon)", "passport N0071044 SY, passport R4400871 LB"),
            ("Passport nos. N0071044 (expires 2016); R440087; Tel: 963114471", "passport N0071044, passport R440087"),
            ("Passport numbers:\r\nN0071044\r\nN0071055\r\nTel:\r\n963114471", "passport N0071044, passport N0071055"),
            ("Passport numbers: N0071044 N0071055", "passport N0071044, passport N0071055"),
            ("Passport numbers: 656318471,778140644", "passport 656318471, passport 778140644"),
            ("Passports: N0071044 issued in Homs and N0071055", "passport N0071044, passport N0071055"),
            ("Passport: N0071044 listed under 13382 and 13662", "passport N0071044"),
            ("Tax ID: 7700000122; 101000 Moscow; 4951002030", "tax_id 7700000122"),
            ("Passport: 71 044 558", "passport 71 044 558"),
            ("Tax ID: 7700000122, 101000 Moscow, 4951002030", "tax_id 7700000122"),
            ("Tax ID: 7700000122, +74951002030", "tax_id 7700000122"),
            ("national_id: 2.81083E+11", ""),
            ("It owns the Silver Tern IMO 9074729", ""),
            ("whose brother has passport N0071044", ""),
            ("Tel: 963114471080. Executive Order 13662. Registration 12.03.2010", ""),
            ("SWIFT ACTION TAKEN. Passport: UNKNOWNS. Passport no: 11111111", ""),
            ("a) 1027700000005 b) 1027700000006", ""),
        ] {
            let shown = find(text).into_iter().map(|found| {
                let country = found.country.map(|country| format!(" {country}")).unwrap_or_default();
                format!("{} {}{country}", found.kind, found.value)
            });
            assert_eq!(Vec::from_iter(shown).join(", "), expected, "{text}");
        }
    }
}
