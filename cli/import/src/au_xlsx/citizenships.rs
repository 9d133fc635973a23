//! Citizenships as Australia writes them: names of countries and adjectives, several in one cell.

use comity_core::subjects::subject::CountryCode;

use super::places;
use crate::countries::of_people;

/// The countries in a text, and whether the text has nothing else.
pub(super) fn read(text: &str) -> (Vec<CountryCode>, bool) {
    let mut countries = Vec::new();
    let mut is_whole = true;
    for item in places::items(text) {
        // Some names contain "and": Trinidad and Tobago.
        let found = match of_people(item) {
            Some(country) => vec![Some(country)],
            None => item.split([',', '/']).flat_map(|part| part.split(" and ")).map(of_people).collect(),
        };
        is_whole &= found.iter().all(Option::is_some);
        countries.extend(found.into_iter().flatten());
    }
    (countries, is_whole)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn countries_and_adjectives_are_read() {
        for (text, expected, whole) in [
            ("Russian and Ukrainian", "RU UA", true),
            ("Moldovan, Russian and Ukrainian", "MD RU UA", true),
            ("a) Trinidad and Tobago b) United States of America", "TT US", true),
            ("Turkish/Jordanian", "TR JO", true),
            ("tunisian", "TN", true),
            ("Uzbek; Afghan", "UZ AF", true),
            ("a) Russian\u{A0} b) USSR (until 1991)", "RU", false),
            ("Possibly Ethiopian", "", false),
            ("Congolese", "", false),
        ] {
            let (countries, is_whole) = read(text);
            let told: Vec<&str> = countries.into_iter().map(CountryCode::as_str).collect();
            assert_eq!((told.join(" ").as_str(), is_whole), (expected, whole), "{text}");
        }
    }
}
