//! Countries by the names that official lists give them.

use std::borrow::Cow;
use std::collections::HashMap;
use std::sync::LazyLock;

use comity_core::subjects::subject::country_names::{NAMES, OTHER_NAMES, PEOPLES};
use comity_core::subjects::subject::{CountryCode, country_codes, is_country_code};

/// The country with this name. `None` for `Congo`, which is the name of two.
pub(crate) fn code(name: &str) -> Option<CountryCode> {
    look_up([NAMES, OTHER_NAMES], name)
}

/// The country of a name in the UN's list, which calls only the Republic of the Congo `Congo`.
pub(crate) fn of_un_name(name: &str) -> Option<CountryCode> {
    code(name).or_else(|| look_up([&[("Congo", "CG")]], name))
}

/// The country of a nationality, `Syria` or `Syrian`. `None` for `Congolese`, which fits two.
pub(crate) fn of_people(name: &str) -> Option<CountryCode> {
    let name = name.trim();
    let name = [" citizenship", " nationality", " national"]
        .into_iter()
        .find_map(|end| name.strip_suffix(end))
        .unwrap_or(name);
    look_up([PEOPLES], name).or_else(|| code(name))
}

/// The country of an address, and any other text in that field: `Syria (since 2013)`, `Region of Kandahar`.
pub(crate) fn of_address(text: &str) -> (Option<CountryCode>, Option<String>) {
    if let Some(code) = code(text) {
        return (Some(code), None);
    }
    let bare = text.split_once(" (").and_then(|(name, _)| code(name));
    (bare, Some(format!("country: {}", text.trim())))
}

/// The country that issued a document, from a remark: `(Afghan)`, `Libyan passport number …`, `Jordan 654781`. The remark must name one
/// nationality, or one country in brackets or at its beginning. The place of issue is worded differently.
pub(crate) fn issuer(text: &str) -> Option<CountryCode> {
    let in_brackets = text.split('(').skip(1).filter_map(|part| part.split(')').next());
    let begins = text.split(|c: char| c.is_ascii_digit()).next();
    let mut codes: Vec<CountryCode> = in_brackets.chain(begins).filter_map(of_people).collect();
    let words: Vec<&str> = text.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty()).collect();
    let mut at = 0;
    while let Some(word) = words.get(at) {
        let two = words.get(at + 1).and_then(|next| look_up([PEOPLES], &format!("{word} {next}")));
        at += if two.is_some() { 2 } else { 1 };
        codes.extend(two.or_else(|| look_up([PEOPLES], word)));
    }
    codes.sort_unstable();
    codes.dedup();
    codes.first().copied().filter(|_| codes.len() == 1)
}

/// Looks up a country code. This is faster than parsing, which searches all codes.
pub(crate) fn by_code(code: &str) -> Option<CountryCode> {
    static ALL: LazyLock<HashMap<&str, CountryCode>> =
        LazyLock::new(|| country_codes().filter_map(|code| Some((code, code.parse().ok()?))).collect());
    if is_country_code(code) { ALL.get(code).copied() } else { None }
}

fn look_up<const N: usize>(tables: [&[(&str, &str)]; N], name: &str) -> Option<CountryCode> {
    let name = name.trim();
    let name = if name.contains('’') { Cow::Owned(name.replace('’', "'")) } else { Cow::Borrowed(name) };
    let name = name.strip_prefix("The ").unwrap_or(&name);
    let find = |name: &str| tables.iter().copied().flatten().find(|(known, _)| known.eq_ignore_ascii_case(name));
    let found = find(name).or_else(|| find(name.strip_suffix('.')?));
    found.and_then(|(_, code)| by_code(code))
}

/// The first name of a country in these tables.
pub(crate) fn name(code: CountryCode) -> Option<&'static str> {
    NAMES.iter().find(|(_, known)| *known == code.as_str()).map(|(name, _)| *name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_name_has_a_code() {
        for (name, expected) in NAMES.iter().chain(OTHER_NAMES) {
            assert_eq!(code(name).map(CountryCode::as_str), Some(*expected), "{name}");
        }
        for (name, expected) in PEOPLES {
            assert_eq!(of_people(name).map(CountryCode::as_str), Some(*expected), "{name}");
        }
    }

    #[test]
    fn regions_have_no_country_code() {
        for text in ["", "Region: Crimea", "West Bank", "undetermined", "Netherlands Antilles", "SY", "Congo"] {
            assert_eq!(code(text), None, "{text}");
        }
        assert_eq!(of_un_name("Congo"), "CG".parse().ok());
        assert_eq!(code(" syria "), "SY".parse().ok());
        assert_eq!(code("The Netherlands"), "NL".parse().ok());
        assert_eq!(code("Democratic People’s Republic of Korea"), "KP".parse().ok());
    }

    #[test]
    fn extra_text_in_a_country_field_becomes_a_remark() {
        let remark = |text: &str| Some(format!("country: {text}"));
        assert_eq!(of_address("Syria"), ("SY".parse().ok(), None));
        assert_eq!(of_address("Syria (since 2013)"), ("SY".parse().ok(), remark("Syria (since 2013)")));
        assert_eq!(of_address("Africa"), (None, remark("Africa")));
    }

    #[test]
    fn uncertain_nationalities_have_no_country() {
        assert_eq!(of_people("Kuwaiti citizenship"), "KW".parse().ok());
        for text in ["Kuwaiti citizenship withdrawn in 2002", "Congolese", "USSR (until 1991)", "Sudanese by birth"] {
            assert_eq!(of_people(text), None, "{text}");
        }
    }

    #[test]
    fn issuers_are_found_among_the_details() {
        for (text, country) in [
            ("D 000763 (Afghan). Issued on 9 Jan 1997", Some("AF")),
            ("Passport No. 563233049 expires 09 May 2018", None),
            ("Libyan passport number 542858", Some("LY")),
            ("Civil ID no 1028745097 (Saudi Arabian)", Some("SA")),
        ] {
            assert_eq!(issuer(text).map(CountryCode::as_str), country, "{text}");
        }
    }
}
