//! Splits cells with several values, and reads addresses.

use comity_core::subjects::subject::{Address, CountryCode};

use crate::countries::{code, of_people};
use crate::element::non_blank;
use crate::numbered;

/// Prefixes that only mark an item as one of several.
const LABELS: [&str; 3] = ["alternate address:", "alt POB:", "alt "];

/// Places that have the name of a country or a code of their own, each with the state that an address names after it.
const PLACES_IN: [(&str, &str); 9] = [
    ("HK", "CN"),
    ("MO", "CN"),
    ("TW", "CN"),
    ("GE", "US"),
    ("PR", "US"),
    ("JE", "GB"),
    ("GG", "GB"),
    ("IM", "GB"),
    ("LU", "BE"),
];

/// The parts of a cell: `a) Homs b) Aleppo`, `Homs; Aleppo`, `Homs; b) Aleppo`.
pub(super) fn items(text: &str) -> Vec<&str> {
    numbered::split(text).into_iter().flat_map(|text| text.split(';')).filter_map(item).collect()
}

fn item(text: &str) -> Option<&str> {
    let text = non_blank(text)?;
    let text = text.split_at_checked(2).filter(|(letter, _)| letter.ends_with(')')).map_or(text, |(_, rest)| rest);
    let text = text.trim_matches([',', ' ']);
    let label = LABELS.iter().find(|l| text.get(..l.len()).is_some_and(|start| start.eq_ignore_ascii_case(l)));
    non_blank(text.get(label.map_or(0, |label| label.len())..)?)
}

/// The addresses in one item: one for each country if it names only countries, as `Japan, Russia` does.
pub(super) fn addresses(text: &str) -> Vec<Address> {
    let countries: Option<Vec<CountryCode>> = text.trim_end_matches('.').split(',').map(|it| code(it.trim())).collect();
    let is_place_in = |pair: &[CountryCode]| match pair {
        [place, country] => place == country || PLACES_IN.contains(&(place.as_str(), country.as_str())),
        _ => false,
    };
    match countries.filter(|countries| !countries.windows(2).any(is_place_in)) {
        Some(countries) => {
            countries.into_iter().map(|it| Address { country: Some(it), ..Address::default() }).collect()
        }
        None => address(text).into_iter().collect(),
    }
}

/// Splits off the parts of an address that are certain: the country at the end, and a remark in brackets after it.
fn address(text: &str) -> Option<Address> {
    let (place, remark) = match text.strip_suffix(')').and_then(|text| text.split_once('(')) {
        Some((place, remark)) if !remark.contains('(') => (place.trim(), non_blank(remark)),
        _ => (text, None),
    };
    let place = place.trim_end_matches(['.', ',', ' ']);
    let (rest, last) = place.rsplit_once(',').map_or(("", place), |(rest, last)| (rest.trim(), last.trim()));
    let country = of_people(last);
    let rest = if country.is_some() { rest } else { place };
    // One or two words before the country are a town. A longer text may be anything.
    let is_town = !rest.contains(',') && !rest.contains(|c: char| c.is_ascii_digit());
    let (city, street) = if is_town { (non_blank(rest), None) } else { (None, non_blank(rest)) };
    let address = Address {
        street: street.map(str::to_owned),
        city: city.map(str::to_owned),
        country,
        remark: remark.map(str::to_owned),
        ..Address::default()
    };
    (address != Address::default()).then_some(address)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cells_are_split_at_letters_and_semicolons() {
        for (text, expected) in [
            ("a) Homs, Syria b) Aleppo, Syria", &["Homs, Syria", "Aleppo, Syria"] as &[&str]),
            ("Jaghatu District; b) Sharana District", &["Jaghatu District", "Sharana District"]),
            ("Moscow, Russia; alt POB: Beijing, China", &["Moscow, Russia", "Beijing, China"]),
            ("Square (a) 5, Dara’a", &["Square (a) 5, Dara’a"]),
            (" ;\n", &[]),
        ] {
            assert_eq!(items(text), expected, "{text}");
        }
    }

    #[test]
    fn several_countries_are_several_addresses_unless_one_is_a_place_in_the_next() {
        for (text, expected) in [
            ("Japan, Russia", &["JP", "RU"][..]),
            ("Pakistan, United Kingdom, India.", &["PK", "GB", "IN"]),
            ("Hong Kong, China", &["Hong Kong CN"]),
            ("Singapore, Singapore", &["Singapore SG"]),
            ("Moscow, Russia", &["Moscow RU"]),
        ] {
            let in_words =
                |it: Address| format!("{} {}", it.city.unwrap_or_default(), it.country.unwrap()).trim().to_owned();
            assert_eq!(Vec::from_iter(addresses(text).into_iter().map(in_words)), expected, "{text}");
        }
    }

    #[test]
    fn only_certain_address_parts_are_split_off() {
        for (text, expected) in [
            (
                "Barzeh St., P.O. Box 4470, Damascus, Syrian Arab Republic",
                "street=Barzeh St., P.O. Box 4470, Damascus SY",
            ),
            ("Moscow, Russia", "city=Moscow RU"),
            ("Spain (detained)", "ES (detained)"),
            ("Al-Waab", "city=Al-Waab"),
            ("Moscow Region, 143966 Russia", "street=Moscow Region, 143966 Russia"),
            ("Iraq.", "IQ"),
            ("()", "nothing"),
        ] {
            let told = address(text).map_or_else(
                || "nothing".to_owned(),
                |a| {
                    let parts = [
                        a.street.map(|s| format!("street={s}")),
                        a.city.map(|c| format!("city={c}")),
                        a.country.map(|c| c.to_string()),
                        a.remark.map(|r| format!("({r})")),
                    ];
                    parts.into_iter().flatten().collect::<Vec<_>>().join(" ")
                },
            );
            assert_eq!(told, expected, "{text}");
        }
    }
}
