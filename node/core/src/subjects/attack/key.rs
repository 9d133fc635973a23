//! The key of an attack.

use crate::records::proposal::IncidentMention;
use crate::sha256;
use crate::values::canonical::Hex32;

/// How many characters of a place's name are used in a key.
const PLACE_MAX_CHARS: usize = 48;

/// The key that all mentions of one attack have, and the name of its page: `2017-04-04-sy-khan-shaykhun`. If the name
/// of the place does not fit, a part of its hash makes the key unique.
///
/// INVARIANT: published files have it, so neither this rule nor the tables of `any_ascii` may change.
pub fn key(mention: &IncidentMention) -> String {
    let mut place = hyphenated(&mention.place);
    if place.is_empty() || place.len() > PLACE_MAX_CHARS {
        let hash = Hex32(sha256(mention.place.as_bytes())).to_string();
        place = format!("{:.*}-{:.8}", PLACE_MAX_CHARS, place, hash);
    }
    let country = mention.country.map(|country| country.as_str().to_lowercase());
    let parts = [Some(hyphenated(&mention.date.to_string())), country, Some(place)];
    parts.into_iter().flatten().collect::<Vec<_>>().join("-")
}

/// Whether two mentions have the same date and place. One of them may leave the country out.
pub fn is_same(one: &IncidentMention, other: &IncidentMention) -> bool {
    let without_country = |mention: &IncidentMention| key(&IncidentMention { country: None, ..mention.bare() });
    one.country.zip(other.country).is_none_or(|(one, other)| one == other)
        && one.date == other.date
        && without_country(one) == without_country(other)
}

/// The words of a text in small Latin letters, with hyphens between them.
pub(super) fn hyphenated(text: &str) -> String {
    let latin = any_ascii::any_ascii(text).to_ascii_lowercase();
    latin.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect::<Vec<_>>().join("-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_attack_has_one_address_however_its_place_is_written() {
        let name = |place: &str, date: &str| {
            key(&IncidentMention::new(date.parse().unwrap(), place.into(), "SY".parse().ok(), None))
        };
        assert_eq!(name("Khan Shaykhun", "2017-04-04"), "2017-04-04-sy-khan-shaykhun");
        assert_eq!(name("KHAN  SHAYKHUN.", "2017-04-04"), name("Khan Shaykhun", "2017-04-04"));
        assert_eq!(name("Douma", "2018-04~/2018-05"), "2018-04-2018-05-sy-douma");
        let long = |end: char| name(&format!("{}{end}", "x".repeat(500)), "2018");
        assert_ne!(long('a'), long('b'));
        assert_ne!(name("!", "2018"), name("?", "2018"));
        assert!(long('a').len() < 100);
    }
}
