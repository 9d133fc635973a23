//! The attacks that entries name. Each has one page, even if entries write it in different letter case.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::edtf::DateRange;
use comity_core::export::{PublicEntry, PublishedStatus};
use comity_core::proposal::IncidentMention;
use comity_core::subject::CountryCode;

use super::words::Language;
use crate::proven::Proven;

/// How many characters of a place's name are used in an address.
const PLACE_MAX_CHARS: usize = 48;

pub(crate) struct Incident<'a> {
    pub(crate) date: DateRange,
    pub(crate) place: String,
    pub(crate) country: Option<CountryCode>,
    /// The agents that listed entries name, each text once.
    pub(crate) agents: BTreeSet<&'a str>,
    pub(crate) findings: BTreeSet<&'a str>,
    /// The entries that are listed for this incident.
    pub(crate) listed: Vec<&'a PublicEntry>,
    /// The listed entries, and all others that ever named it.
    pub(crate) named: Vec<&'a PublicEntry>,
}

impl Incident<'_> {
    pub(crate) fn is_listed(&self, entry: &PublicEntry) -> bool {
        // They are sorted by number.
        self.listed.binary_search_by(|listed| listed.id.cmp(&entry.id)).is_ok()
    }
}

/// All incidents that an entry ever named, by the name of their page. An incident keeps its page when no entry names it any more, unless
/// its entries were annulled.
pub(crate) fn all(proven: &Proven) -> BTreeMap<String, Incident<'_>> {
    let mut incidents = BTreeMap::new();
    for entry in proven.list().list.entries() {
        for part in proven.earlier_texts(entry) {
            for mention in &part.incidents {
                add(&mut incident(&mut incidents, mention).named, entry);
            }
        }
        for mention in entry.public_part.iter().flat_map(|part| &part.incidents) {
            let incident = incident(&mut incidents, mention);
            if entry.status == PublishedStatus::Listed {
                incident.agents.extend(mention.agent.as_deref());
                incident.findings.extend(mention.finding.as_deref());
                add(&mut incident.listed, entry);
            }
            add(&mut incident.named, entry);
        }
    }
    incidents
}

/// Adds an entry, unless it is already the last one.
fn add<'a>(entries: &mut Vec<&'a PublicEntry>, entry: &'a PublicEntry) {
    if entries.last().is_none_or(|last| last.id != entry.id) {
        entries.push(entry);
    }
}

fn incident<'i, 'a>(
    incidents: &'i mut BTreeMap<String, Incident<'a>>,
    mention: &IncidentMention,
) -> &'i mut Incident<'a> {
    incidents.entry(page_name(mention)).or_insert_with(|| Incident {
        date: mention.date,
        place: mention.place.clone(),
        country: mention.country,
        agents: BTreeSet::new(),
        findings: BTreeSet::new(),
        listed: Vec::new(),
        named: Vec::new(),
    })
}

/// `4 April 2017, Syria`.
pub(crate) fn day_and_country(date: &DateRange, country: Option<CountryCode>, language: Language) -> String {
    let country = country.map(|country| language.country(country).to_owned());
    language.listed(&std::iter::once(language.range(date)).chain(country).collect::<Vec<_>>())
}

/// `2017-04-04-sy-khan-shaykhun`. If the name of the place does not fit, a part of its hash makes the page's name unique.
pub(crate) fn page_name(mention: &IncidentMention) -> String {
    let words = |text: &str| {
        let latin = any_ascii::any_ascii(text).to_ascii_lowercase();
        latin.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty()).collect::<Vec<_>>().join("-")
    };
    let mut place = words(&mention.place);
    if place.is_empty() || place.len() > PLACE_MAX_CHARS {
        let hash = comity_core::canonical::Hex32(comity_core::sha256(mention.place.as_bytes())).to_string();
        place = format!("{:.*}-{:.8}", PLACE_MAX_CHARS, place, hash);
    }
    let country = mention.country.map(|country| country.as_str().to_lowercase());
    let parts = [Some(words(&mention.date.to_string())), country, Some(place)];
    parts.into_iter().flatten().collect::<Vec<_>>().join("-")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_attack_has_one_address_however_its_place_is_written() {
        let name = |place: &str, date: &str| {
            page_name(&IncidentMention {
                date: date.parse().unwrap(),
                place: place.into(),
                country: "SY".parse().ok(),
                agent: None,
                finding: None,
            })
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
