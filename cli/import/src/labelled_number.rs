//! Registration numbers with labels: `Russia TIN: 5504036333`, `(INN): 7704274402 (Russia)`, `OGRN 1027700092661`.

use comity_core::subjects::subject::{CountryCode, Identifier, Slug};

use crate::element::non_blank;
use crate::label::Label;
use crate::{countries, dates, numbered, run_together};

/// With fewer digits, a number after a word may be part of a name.
const DIGITS_BEHIND_WORDS: usize = 5;
/// With fewer digits, numbers separated by a space may be groups of one number.
const DIGITS_BESIDE_BLANK: usize = 7;
/// The longest number with its label and country.
const PART_MAX_BYTES: usize = 200;

/// The numbers in a text, each with the label before it, which names its register.
pub(crate) fn identifiers(kind: &Slug, text: &str) -> Vec<Identifier> {
    let values = numbered::split(text).into_iter().flat_map(run_together::split).flat_map(parts);
    let read = values.map(|value| {
        let (value, stated) = without_country(value.trim_matches(['\'', ' ']).trim_end_matches(['.', ';', ',']));
        let (label, value) = without_label(value);
        let named = label.as_deref().and_then(|label| label.split(' ').next()).and_then(countries::code);
        // Many firms were registered on the same day.
        let is_day =
            label.as_deref().is_some_and(|label| label.starts_with("Date")) && dates::day_first(value).is_some();
        let kind = "other_id".parse().ok().filter(|_| is_day).unwrap_or_else(|| kind.clone());
        Identifier { kind, value: value.to_owned(), country: stated.or(named), scheme: label }
    });
    let mut all: Vec<Identifier> = Vec::new();
    for mut number in read {
        // In `KPP 779901001 / 997450001` the label is that of both.
        let is_bare = number.scheme.is_none() && number.country.is_none();
        if let Some(last) =
            all.last().filter(|last| is_bare && last.scheme.is_some() && are_alike(&last.value, &number.value))
        {
            number = Identifier { value: number.value, ..last.clone() };
        }
        let values: Vec<&str> = number.value.split('/').map(str::trim).collect();
        if values.windows(2).all(|pair| matches!(pair, [one, other] if are_alike(one, other))) {
            all.extend(values.into_iter().map(|value| Identifier {
                kind: number.kind.clone(),
                value: value.to_owned(),
                country: number.country,
                scheme: number.scheme.clone(),
            }));
        } else {
            all.push(number);
        }
    }
    all
}

/// Whether both are long numbers of the same length.
fn are_alike(one: &str, other: &str) -> bool {
    one.len() >= DIGITS_BESIDE_BLANK && [digits(one), other.len(), digits(other)] == [one.len(); 3]
}

/// The kind of a person's document, if its label names one. It counts more than the field that the number is in.
pub(crate) fn document_kind(label: &str) -> Option<Slug> {
    const KINDS: &[(&str, &[&str])] = &[
        ("tax_id", &["tax", "taxpayer", "inn", "tin", "инн"]),
        ("social_security_number", &["social security", "snils"]),
        ("driving_licence", &["driving licence", "driving license", "driver s licence", "driver s license"]),
        ("passport", &["passport"]),
        ("national_id", &["national id", "national identification", "identity", "id card", "personal id", "id"]),
    ];
    Label::new(label).first_of(KINDS)?.parse().ok()
}

/// Splits a text with several numbers: `INN: 7704274402; OGRN: 1027700092661`, `190950894 (Belarus), 7704734000 (Russia)`.
fn parts(text: &str) -> Vec<&str> {
    let labelled: Vec<&str> = text.split([';', ',']).filter_map(non_blank).collect();
    let are_labelled = labelled.len() > 1 && labelled.iter().all(|part| without_label(part).0.is_some());
    let mut parts = Vec::new();
    for mut rest in if are_labelled { labelled } else { vec![text] } {
        while let Some((first, others)) = first_of_several(rest) {
            parts.push(first);
            rest = others;
        }
        parts.push(rest);
    }
    parts
}

/// The first number with its label and country, and the rest, if that has another number.
fn first_of_several(text: &str) -> Option<(&str, &str)> {
    const SEPARATORS: [char; 5] = [';', ',', '|', '\n', ' '];
    text.match_indices(SEPARATORS).take_while(|(at, _)| *at < PART_MAX_BYTES).find_map(|(at, _)| {
        let (first, after) = text.split_at_checked(at)?;
        let rest = after.trim_start_matches(SEPARATORS);
        let rest = ["and ", "/ "].into_iter().find_map(|word| rest.strip_prefix(word)).unwrap_or(rest);
        let is_blank_only = after.trim_start_matches(' ') == rest;
        // Brackets belong to the number before them, unless they hold the next label: `(INN): …`.
        let is_remark = rest.starts_with('(') && !rest.split(' ').next().is_some_and(|word| word.ends_with(':'));
        let is_in_brackets = first.matches('(').count() > first.matches(')').count();
        let least = if is_blank_only { DIGITS_BESIDE_BLANK } else { DIGITS_BEHIND_WORDS };
        let has_number = |text: &str| text.split(|c: char| !c.is_ascii_digit()).any(|digits| digits.len() >= least);
        let belongs_to_first = is_in_brackets || (is_blank_only && (is_remark || is_end_of_part(rest)));
        let are_numbers = !belongs_to_first && has_number(first) && has_number(rest);
        let has_value = || digits(first) >= DIGITS_BEHIND_WORDS || without_label(first).0.is_some();
        (are_numbers || (!is_in_brackets && begins_with_label(rest) && has_value())).then_some((first, rest))
    })
}

/// Whether no digit comes before the next comma or semicolon.
fn is_end_of_part(text: &str) -> bool {
    text.chars().find(|c| c.is_ascii_digit() || matches!(c, ',' | ';')).is_none_or(|c| !c.is_ascii_digit())
}

fn without_country(text: &str) -> (&str, Option<CountryCode>) {
    let found = text.strip_suffix(')').and_then(|text| text.rsplit_once('(')).and_then(|(before, name)| {
        let country = countries::code(name.trim()).or_else(|| countries::of_people(name.trim()))?;
        Some((non_blank(before)?, Some(country)))
    });
    found.unwrap_or((text, None))
}

fn digits(text: &str) -> usize {
    text.bytes().filter(u8::is_ascii_digit).count()
}

fn names_register(label: &str) -> bool {
    label.split(|c: char| !c.is_alphabetic()).any(run_together::is_abbreviation)
}

/// Whether a text can be the value after a label. A bank's SWIFT code has no digits.
fn is_value_of(label: &str, value: &str) -> bool {
    digits(value) > 0 || (names_register(label) && non_blank(value).is_some())
}

/// Whether a text begins with words, a colon or a dash, and a value: `Russia License No. - 415`.
fn begins_with_label(text: &str) -> bool {
    let text = text.get(..text.floor_char_boundary(PART_MAX_BYTES)).unwrap_or(text);
    let ends = [":", " - ", " – "].into_iter().filter_map(|end| text.split_once(end));
    ends.min_by_key(|(label, _)| label.len()).is_some_and(|(label, value)| {
        label.starts_with(char::is_uppercase) && digits(label) == 0 && is_value_of(label, value)
    })
}

/// `7704274402 (INN)`, `7704274402 - Russia INN`: the label and the number.
fn label_behind(text: &str) -> Option<(&str, &str)> {
    let (value, label) = text.split_at(text.find([' ', '('])?);
    let label = label.trim_start();
    let is_label = !value.is_empty() && digits(value) == value.len() && digits(label) == 0 && names_register(label);
    is_label.then(|| (label.trim_start_matches(['-', '–']), value))
}

fn without_label(text: &str) -> (Option<String>, &str) {
    // In `Tax number: INN 7704274402` the label goes on after the colon.
    let goes_on =
        |value: &str| value.trim().split_once(' ').is_some_and(|(word, _)| run_together::is_abbreviation(word));
    let at_dash = || text.split_once(" - ").or_else(|| text.split_once(" – ")).filter(|(label, _)| digits(label) == 0);
    let at_sign =
        text.rsplit_once(':').or_else(at_dash).filter(|(label, value)| is_value_of(label, value) && !goes_on(value));
    let found =
        at_sign.or_else(|| label_behind(text)).or_else(|| run_together::label_without_space(text)).or_else(|| {
            let (label, value) = text.rsplit_once(' ')?;
            let label = label.trim_end_matches([' ', '-', '–']);
            let is_label = label.chars().all(|c| c.is_alphabetic() || matches!(c, ' ' | '.' | '(' | ')' | '/' | ':'));
            (is_label && digits(value) >= DIGITS_BEHIND_WORDS).then_some((label, value))
        });
    let label = found.and_then(|(label, _)| non_blank(label.trim_matches(['(', ')', ':', ' '])));
    match (found, label) {
        (Some((_, value)), Some(label)) => (Some(label.to_owned()), non_blank(value).unwrap_or(value)),
        (Some((_, value)), None) => (None, non_blank(value).unwrap_or(value)),
        (None, _) => (None, text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_day_is_no_registration_number() {
        let found = identifiers(&"registration_number".parse().unwrap(), "0012345678Date of registration: 12.03.2010");
        assert_eq!(found.iter().map(|it| it.kind.as_str()).collect::<Vec<_>>(), ["registration_number", "other_id"]);
    }

    #[test]
    fn labels_are_split_from_numbers() {
        let kind: Slug = "registration_number".parse().unwrap();
        for (text, expected) in [
            ("0012345678", "0012345678 - -"),
            ("Ruritania TIN: 0012345678", "0012345678 - Ruritania TIN"),
            ("Russia TIN: 0012345678.", "0012345678 RU Russia TIN"),
            ("(INN): 0012345678 (Russia)", "0012345678 RU INN"),
            ("INN:0012345678", "0012345678 - INN"),
            ("OGRN 1027700000000", "1027700000000 - OGRN"),
            ("INN: 0012345678; OGRN: 1027700000000", "0012345678 - INN, 1027700000000 - OGRN"),
            ("(1) INN: 0012345678 (2) HE 123456", "0012345678 - INN, 123456 - HE"),
            ("0012345678, 1027700000000", "0012345678 - -, 1027700000000 - -"),
            ("0012345678 1027700000000 and 55512", "0012345678 - -, 1027700000000 - -, 55512 - -"),
            ("INN: 0012345678 OGRN - 1027700000000", "0012345678 - INN, 1027700000000 - OGRN"),
            ("(INN): 190000894 (Belarus), 0012345678 (Hong Kong)", "190000894 BY INN, 0012345678 HK -"),
            ("0012345678 Homs; 55512", "0012345678 Homs - -, 55512 - -"),
            ("12345 67890", "12345 67890 - -"),
            ("0012345678, of 12.03.2010", "0012345678, of 12.03.2010 - -"),
            (
                "OGRN: 1027700000000KPP: 779901001INN: 0012345678",
                "1027700000000 - OGRN, 779901001 - KPP, 0012345678 - INN",
            ),
            ("Russia INN – 0012345678SWIFT/BIC - SORVRUMM", "0012345678 RU Russia INN, SORVRUMM - SWIFT/BIC"),
            ("Tax number: INN 0012345678", "0012345678 - Tax number: INN"),
            (
                "INN - 0012345678 SWIFT/BIC – SORVRUMM License No. - 415",
                "0012345678 - INN, SORVRUMM - SWIFT/BIC, 415 - License No.",
            ),
            ("0012345678 (INN)", "0012345678 - INN"),
            ("INN: 0012345678.OGRN: 1027700000000", "0012345678 - INN, 1027700000000 - OGRN"),
            ("1027700000000 (OGRN)0012345678(INN)", "1027700000000 - OGRN, 0012345678 - INN"),
            ("OGRN1027700000000INN0012345678", "1027700000000 - OGRN, 0012345678 - INN"),
            ("0012345678 Homs - Syria", "0012345678 Homs - Syria - -"),
            ("KPP 779901001 / 997450001", "779901001 - KPP, 997450001 - KPP"),
            (
                "Russia KPP: 779901001/997450001, 770101001",
                "779901001 RU Russia KPP, 997450001 RU Russia KPP, 770101001 RU Russia KPP",
            ),
            ("KPP 779901001, 1027700000000", "779901001 - KPP, 1027700000000 - -"),
            ("KPP 779901001, 190000894 (Belarus)", "779901001 - KPP, 190000894 BY -"),
            ("HE 12", "HE 12 - -"),
            ("12-345/67, Damascus", "12-345/67, Damascus - -"),
        ] {
            let shown = identifiers(&kind, text).into_iter().map(|i| {
                let country = i.country.map_or("-", CountryCode::as_str);
                format!("{} {country} {}", i.value, i.scheme.as_deref().unwrap_or("-"))
            });
            assert_eq!(shown.collect::<Vec<_>>().join(", "), expected, "{text}");
        }
    }
}
