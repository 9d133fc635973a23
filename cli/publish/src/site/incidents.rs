//! The attacks that entries name. Each has one page, even if entries write it in different letter case.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::EntryId;
use comity_core::list::export::{PublicEntry, PublishedStatus};
use comity_core::records::proposal::IncidentMention;
use comity_core::subjects::attack;
use comity_core::subjects::subject::CountryCode;
use comity_core::values::edtf::DateRange;

use super::words::Language;
use crate::proven::ProvenList;

pub(crate) struct Incident<'a> {
    pub(crate) date: DateRange,
    pub(crate) place: String,
    pub(crate) country: Option<CountryCode>,
    /// The agents that listed entries name, each text once.
    pub(crate) agents: BTreeSet<&'a str>,
    pub(crate) findings: BTreeSet<&'a str>,
    /// The bodies that attributed it, each with the listed entries that cite it.
    pub(crate) attributed_by: BTreeMap<&'a str, BTreeSet<&'a EntryId>>,
    /// The listed entries that have each role.
    pub(crate) roles: BTreeMap<&'a str, BTreeSet<&'a EntryId>>,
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
pub(crate) fn all(proven: &ProvenList) -> BTreeMap<String, Incident<'_>> {
    let mut incidents = BTreeMap::new();
    for entry in proven.list().list.entries() {
        for part in proven.earlier_texts(entry) {
            for mention in &part.incidents {
                add(&mut incident(&mut incidents, mention).named, entry);
            }
        }
        for mention in proven.text_of(entry).into_iter().flat_map(|part| &part.incidents) {
            let incident = incident(&mut incidents, mention);
            if entry.status == PublishedStatus::Listed {
                incident.agents.extend(mention.agent.as_deref());
                incident.findings.extend(mention.finding.as_deref());
                // Mentions can differ in whether the date is approximate. It is if a listed entry says so.
                incident.date = if incident.listed.is_empty() { mention.date } else { incident.date.max(mention.date) };
                if let Some(body) = &mention.attributed_by {
                    incident.attributed_by.entry(body).or_default().insert(&entry.id);
                }
                for role in &mention.roles {
                    incident.roles.entry(role.as_str()).or_default().insert(&entry.id);
                }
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
    incidents.entry(attack::key(mention)).or_insert_with(|| Incident {
        date: mention.date,
        place: mention.place.clone(),
        country: mention.country,
        agents: BTreeSet::new(),
        findings: BTreeSet::new(),
        attributed_by: BTreeMap::new(),
        roles: BTreeMap::new(),
        listed: Vec::new(),
        named: Vec::new(),
    })
}

/// `4 April 2017, Syria`.
pub(crate) fn day_and_country(date: &DateRange, country: Option<CountryCode>, language: Language) -> String {
    let country = country.map(|country| language.country(country).to_owned());
    language.listed(&std::iter::once(language.range(date)).chain(country).collect::<Vec<_>>())
}
