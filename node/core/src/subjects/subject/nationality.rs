//! Countries by the adjective of their nationality, in English and French.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use super::country::CountryCode;

static BY_ADJECTIVE: LazyLock<BTreeMap<String, BTreeSet<CountryCode>>> = LazyLock::new(|| {
    let mut all: BTreeMap<String, BTreeSet<CountryCode>> = BTreeMap::new();
    for line in include_str!("../../../data/nationalities.tsv").lines() {
        let mut cells = line.split('\t');
        let (Some(Ok(country)), Some(english), Some(french)) =
            (cells.next().map(str::parse), cells.next(), cells.next())
        else {
            continue;
        };
        let french = french.split(',').flat_map(|masculine| [plain(masculine), plain(&feminine(masculine))]);
        for adjective in english.split(',').map(plain).chain(french) {
            all.entry(adjective).or_default().insert(country);
        }
    }
    all
});

impl CountryCode {
    /// The country of `Syrian` or `syrienne`. `None` for `Congolese`, which fits two.
    pub fn of_nationality(adjective: &str) -> Option<Self> {
        let mut countries = Self::with_nationality(adjective);
        countries.next().filter(|_| countries.next().is_none())
    }

    /// Every country that an adjective fits. Capitals, accents and hyphens make no difference.
    pub fn with_nationality(adjective: &str) -> impl Iterator<Item = Self> + use<> {
        BY_ADJECTIVE.get(&plain(adjective)).into_iter().flatten().copied()
    }
}

fn feminine(masculine: &str) -> String {
    match masculine {
        _ if masculine.ends_with('e') => masculine.to_owned(),
        _ if masculine.ends_with("en") => format!("{masculine}ne"),
        _ => format!("{masculine}e"),
    }
}

fn plain(text: &str) -> String {
    any_ascii::any_ascii(text.trim()).to_lowercase().replace('-', " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_nationality_names_its_country_in_both_languages_and_genders() {
        for (code, adjectives) in [
            ("SY", ["Syrian", "syrien", "SYRIENNE"]),
            ("KP", ["North Korean", "nord-coréenne", "nord coreen"]),
            ("NE", ["Nigerien", "nigérien", "nigérienne"]),
            ("NG", ["Nigerian", "nigérian", "nigériane"]),
            ("TR", ["Turkish", "turc", "turque"]),
        ] {
            assert_eq!(adjectives.map(CountryCode::of_nationality), [code.parse().ok(); 3]);
        }
        assert_eq!(["Congolese", "Atlantean", ""].map(CountryCode::of_nationality), [None; 3]);
    }

    #[test]
    fn every_state_has_one_and_few_are_ambiguous() {
        // The members of the United Nations, its two observers, the Cook Islands, Niue, Kosovo and Taiwan.
        assert_eq!(BY_ADJECTIVE.values().flatten().collect::<BTreeSet<_>>().len(), 199);
        let ambiguous: Vec<&str> =
            BY_ADJECTIVE.iter().filter(|(_, all)| all.len() > 1).map(|(it, _)| it.as_str()).collect();
        assert_eq!(ambiguous, ["congolais", "congolaise", "congolese", "coreen", "coreenne", "dominican", "korean"]);
    }
}
