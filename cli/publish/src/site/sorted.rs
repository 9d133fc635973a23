//! The list, sorted by name, country, state and incident.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::entry_graph::EntryGraph;
use comity_core::list::export::PublicEntry;
use comity_core::list::{DecidedBy, EntryId, PublishedEvent};
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::subject::CountryCode;
use comity_core::{MemberId, Timestamp};

use super::incidents::{self, Incident};
use super::letter_page::{LetterPage, SortedEntry, divide_by_letters};
use super::measures::states_in_force;
use crate::index::Counts;
use crate::proven::ProvenList;

/// The data for all pages.
pub(crate) struct Site<'a> {
    pub(super) proven: &'a ProvenList,
    /// List time. The status of each measure is that at this time.
    pub(super) now: Timestamp,
    pub(super) counts: Counts,
    /// Former ones too, by number.
    pub(super) entries: Vec<&'a PublicEntry>,
    pub(super) network: EntryGraph,
    /// See [`EntryGraph::relistings`].
    pub(super) relistings: BTreeMap<EntryId, BTreeSet<EntryId>>,
    pub(super) names: Vec<LetterPage<'a>>,
    pub(super) countries: BTreeMap<CountryCode, Vec<LetterPage<'a>>>,
    pub(super) states: BTreeMap<MemberId, Vec<LetterPage<'a>>>,
    pub(super) incidents: BTreeMap<String, (Incident<'a>, Vec<LetterPage<'a>>)>,
}

impl<'a> Site<'a> {
    pub(crate) fn new(proven: &'a ProvenList) -> Self {
        let now = proven.list().list.list_time();
        let mut countries: BTreeMap<CountryCode, Vec<SortedEntry<'a>>> = BTreeMap::new();
        let mut states: BTreeMap<MemberId, Vec<SortedEntry<'a>>> = BTreeMap::new();
        let mut names = Vec::new();
        for entry in proven.list().list.entries() {
            // A state that ever had a measure has a page, even if the entry is gone.
            let members = members_of(entry);
            for member in &members {
                states.entry(*member).or_default();
            }
            let earlier: Vec<PublicPart> = proven.earlier_texts(entry);
            let sorted_entries = SortedEntry::under_all_names(proven, entry, &earlier);
            if sorted_entries.is_empty() {
                continue;
            }
            let (now_of, in_force) = (countries_of(entry), states_in_force(entry, now).collect::<BTreeSet<_>>());
            let ever_of: BTreeSet<CountryCode> =
                earlier.iter().flat_map(countries_in).chain(now_of.iter().copied()).collect();
            let shown_if = |condition: bool| sorted_entries.iter().map(move |sorted| sorted.shown_if(condition));
            for country in ever_of {
                countries.entry(country).or_default().extend(shown_if(now_of.contains(&country)));
            }
            for member in members {
                states.entry(member).or_default().extend(shown_if(in_force.contains(&member)));
            }
            names.extend(sorted_entries);
        }
        let all = |entries: Vec<SortedEntry<'a>>| {
            let count = entries.len();
            divide_by_letters(entries, count)
        };
        let incidents = incidents::all(proven).into_iter().map(|(name, incident)| {
            let named = incident.named.iter().flat_map(|entry| {
                let is_listed = incident.is_listed(entry);
                let sorted_entries = SortedEntry::under_all_names(proven, entry, &proven.earlier_texts(entry));
                sorted_entries.into_iter().map(move |sorted| sorted.shown_if(is_listed))
            });
            let pages = all(named.collect());
            (name, (incident, pages))
        });
        let network = EntryGraph::of(&proven.list().list);
        Self {
            proven,
            now,
            counts: Counts::of(proven),
            entries: proven.entries(),
            relistings: network.relistings(),
            network,
            // Annulled entries count, too: counting needs no text.
            names: divide_by_letters(names, proven.list().list.entries().len()),
            countries: countries.into_iter().map(|(country, entries)| (country, all(entries))).collect(),
            states: states.into_iter().map(|(member, entries)| (member, all(entries))).collect(),
            incidents: incidents.collect(),
        }
    }

    /// The name of a present or former entry, unless it is erased.
    pub(super) fn name_of(&self, id: &EntryId) -> Option<&'a str> {
        self.proven.name_of(id)
    }

    pub(super) fn is_annulled(&self, id: &EntryId) -> bool {
        self.proven.list().list.is_annulled(id)
    }
}

/// The members that have or had a measure on an entry. The measures of a merged entry belong to the entry that it was merged into.
pub(super) fn members_of(entry: &PublicEntry) -> BTreeSet<MemberId> {
    let attached = entry.history.iter().filter_map(|(_, publication)| match (&publication.event, &publication.by) {
        (PublishedEvent::MeasureAttached { .. }, DecidedBy::Member(consent)) => Some(consent.member),
        _ => None,
    });
    entry.measures.iter().map(|(member, ..)| *member).chain(attached).collect()
}

/// The countries of an entry's nationalities and addresses.
pub(super) fn countries_of(entry: &PublicEntry) -> BTreeSet<CountryCode> {
    entry.whole_text().into_iter().flat_map(|text| countries_in(text)).collect()
}

pub(super) fn countries_in(part: &PublicPart) -> impl Iterator<Item = CountryCode> {
    let subject = &part.subject;
    subject.nationalities.iter().copied().chain(subject.addresses.iter().filter_map(|address| address.country))
}
