//! Finds the numbers of passports and ships in the additional information: `Tunisian passport number G737411`. The text is kept. Only
//! numbers that are certain are extracted, so that they can be compared.

use comity_core::subjects::subject::{CountryCode, Identifier, Subject};

use crate::countries::of_people;

/// Words between the kind of a number and the number.
const LABELS: [&str; 9] = ["", "no", "nos", "number", "numbers", "ship", "identification", "is", "alt"];

/// The numbers in a text.
pub(super) fn find(text: &str) -> Vec<Identifier> {
    let words: Vec<&str> = text.split_whitespace().collect();
    let mut found: Vec<Identifier> = Vec::new();
    for (at, word) in words.iter().enumerate() {
        // A subject with more is refused anyway.
        if found.len() > Subject::MAX_ITEMS {
            break;
        }
        let (before, after) = (words.get(..at).unwrap_or_default(), words.get(at + 1..).unwrap_or_default());
        let identifier = match bare(word).to_ascii_lowercase().as_str() {
            "passport" => passport(before, after),
            "imo" => imo_number(after),
            _ => None,
        };
        found.extend(identifier.filter(|identifier| !found.contains(identifier)));
    }
    found
}

fn passport(before: &[&str], after: &[&str]) -> Option<Identifier> {
    let mut country = named_country(before.iter().rev().take(2).rev().copied());
    let mut series = None;
    for (at, word) in after.iter().take(8).enumerate() {
        let word = number(word);
        if word.len() == 1 && word.bytes().all(|letter| letter.is_ascii_uppercase()) {
            series = Some(word);
        } else if is_number(word) {
            // `Passport 4067405 (Palestinian)`
            let next = after.get(at + 1).filter(|next| next.starts_with('('));
            country = country.or_else(|| named_country(next.copied()));
            let value = series.map_or_else(|| word.to_owned(), |series| format!("{series} {word}"));
            return Some(Identifier { kind: "passport".parse().ok()?, value, country, scheme: None });
        } else if let Some(named) = named_country([word]) {
            country = Some(named);
        } else if !is_label(word) {
            return None;
        }
    }
    None
}

fn imo_number(after: &[&str]) -> Option<Identifier> {
    let word = after.iter().take(4).map(|word| number(word)).find(|word| !is_label(word))?;
    let is_imo = word.len() == 7 && word.bytes().all(|digit| digit.is_ascii_digit());
    let kind = "imo_number".parse().ok()?;
    is_imo.then(|| Identifier { kind, value: word.to_owned(), country: None, scheme: None })
}

/// The country that these words name together, or the last of them alone.
fn named_country<'a>(words: impl IntoIterator<Item = &'a str>) -> Option<CountryCode> {
    let words: Vec<&str> = words.into_iter().map(bare).collect();
    of_people(&words.join(" ")).or_else(|| of_people(words.last()?))
}

fn bare(word: &str) -> &str {
    word.trim_matches(|c: char| !c.is_alphanumeric())
}

/// Removes a label that is attached to a number: `No.5344160`.
fn number(word: &str) -> &str {
    let word = bare(word);
    let label = word.get(..3).filter(|start| start.eq_ignore_ascii_case("no.") || start.eq_ignore_ascii_case("no:"));
    bare(word.get(label.map_or(0, str::len)..).unwrap_or(word))
}

fn is_label(word: &str) -> bool {
    LABELS.iter().any(|label| label.eq_ignore_ascii_case(word)) || (word.len() == 1 && word.is_ascii())
}

/// At least three digits, few letters, and not a year.
fn is_number(word: &str) -> bool {
    let digits = word.bytes().filter(u8::is_ascii_digit).count();
    let letters = word.chars().filter(|c| c.is_alphabetic()).count();
    let is_year = word.len() == 4 && digits == 4 && (word.starts_with("19") || word.starts_with("20"));
    digits >= 3 && letters <= digits && word.len() <= 20 && !is_year
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_certain_document_numbers_are_found() {
        for (text, expected) in [
            ("Passport no.: Tunisian passport number G737411, issued on 24 Oct. 1990", "passport G737411 TN"),
            ("Saudi Arabian passport number F654645, issued", "passport F654645 SA"),
            ("Moroccan Passport No.: M 271351 (issued on 24 October, 2000)", "passport M 271351 MA"),
            ("Passport No: Libya B/002210.  Listed", "passport B/002210 LY"),
            ("Passport 4067405 (Palestinian)", "passport 4067405 PS"),
            ("Passport no.:  a) 472320665  (Expires 26 Sep. 2017)", "passport 472320665"),
            ("Passport No.: 983.", "passport 983"),
            ("a) Jordanian passport K048787 b) Jordanian passport K048787", "passport K048787 JO"),
            ("issued in 2003 by Central Passport Department in Kabul", ""),
            ("May use a fake passport of a Syrian citizen, 1234567", ""),
            ("passport issued in 1999", ""),
            ("IMO Number: 5342883. The ship", "imo_number 5342883"),
            ("Maritime Organization (IMO) Ship No.5344160", "imo_number 5344160"),
            ("IMO 123", ""),
        ] {
            let told: Vec<String> = find(text)
                .iter()
                .map(|found| {
                    let country = found.country.map_or_else(String::new, |country| format!(" {country}"));
                    format!("{} {}{country}", found.kind, found.value)
                })
                .collect();
            assert_eq!(told.join(", "), expected, "{text}");
        }
    }
}
