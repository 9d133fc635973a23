//! Registration numbers with labels: `Russia TIN: 5504036333`, `(INN): 7704274402 (Russia)`, `OGRN 1027700092661`.

use comity_core::subject::{CountryCode, Identifier, Slug};

use crate::element::filled;
use crate::{countries, numbered};

/// With fewer digits, a number after a word may be part of a name.
const DIGITS_BEHIND_WORDS: usize = 5;
/// With fewer digits, numbers separated by a space may be groups of one number.
const DIGITS_BESIDE_BLANK: usize = 7;
/// The longest number with its label and country.
const PART_MAX_BYTES: usize = 200;

/// The numbers in a text, each with the label before it, which names its register.
pub(crate) fn identifiers(kind: &Slug, text: &str) -> Vec<Identifier> {
    let values = numbered::split(text).into_iter().flat_map(parts);
    let read = values.map(|value| {
        let (value, stated) = without_country(value.trim_end_matches('.'));
        let (label, value) = without_label(value);
        let named = label.as_deref().and_then(|label| label.split(' ').next()).and_then(countries::code);
        Identifier { kind: kind.clone(), value: value.to_owned(), country: stated.or(named), scheme: label }
    });
    read.collect()
}

/// Splits a text with several numbers: `INN: 7704274402; OGRN: 1027700092661`, `190950894 (Belarus), 7704734000 (Russia)`.
fn parts(text: &str) -> Vec<&str> {
    let labelled: Vec<&str> = text.split([';', ',']).filter_map(filled).collect();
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
        (!belongs_to_first && has_number(first) && has_number(rest)).then_some((first, rest))
    })
}

/// Whether no digit comes before the next comma or semicolon.
fn is_end_of_part(text: &str) -> bool {
    text.chars().find(|c| c.is_ascii_digit() || matches!(c, ',' | ';')).is_none_or(|c| !c.is_ascii_digit())
}

fn without_country(text: &str) -> (&str, Option<CountryCode>) {
    let found = text.strip_suffix(')').and_then(|text| text.rsplit_once('(')).and_then(|(before, name)| {
        let country = countries::code(name.trim()).or_else(|| countries::of_people(name.trim()))?;
        Some((filled(before)?, Some(country)))
    });
    found.unwrap_or((text, None))
}

fn without_label(text: &str) -> (Option<String>, &str) {
    let digits = |text: &str| text.bytes().filter(u8::is_ascii_digit).count();
    let found = text.rsplit_once(':').filter(|(_, value)| digits(value) > 0).or_else(|| {
        let (label, value) = text.rsplit_once(' ')?;
        let label = label.trim_end_matches([' ', '-', '–']);
        let is_label = label.chars().all(|c| c.is_alphabetic() || matches!(c, ' ' | '.' | '(' | ')' | '/'));
        (is_label && digits(value) >= DIGITS_BEHIND_WORDS).then_some((label, value))
    });
    let label = found.and_then(|(label, _)| filled(label.trim_matches(['(', ')', ':', ' '])));
    match (found, label) {
        (Some((_, value)), Some(label)) => (Some(label.to_owned()), filled(value).unwrap_or(value)),
        (Some((_, value)), None) => (None, filled(value).unwrap_or(value)),
        (None, _) => (None, text),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
