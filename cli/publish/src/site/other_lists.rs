//! The other lists that an entry's text names: one dated line for each authority.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::Timestamp;
use comity_core::list::PublishedEvent;
use comity_core::list::consolidated_text::ConsolidatedText;
use comity_core::list::export::PublicEntry;
use comity_core::official::citation::{KnownList, official_number};
use comity_core::subjects::subject::{SourceRecord, Subject};

use super::facts::{Fact, Facts, Value};
use super::words::{Language, order_of};
use crate::proven::ProvenList;

/// What a text says of one authority's listing.
#[derive(Debug, Default, PartialEq)]
struct AuthorityListing {
    is_known: bool,
    numbers: BTreeSet<String>,
    programmes: BTreeSet<String>,
}

/// An authority whose list an entry's text names.
pub(super) struct Citation {
    /// In the page's language.
    pub(super) authority: String,
    /// Whether that is the name of a state, the European Union or the United Nations, and not just any text.
    pub(super) is_known: bool,
    /// Numbers and programmes.
    details: String,
    /// Since when the entry has said so. An amendment of anything else does not renew that, because nobody need have
    /// looked at the other list.
    pub(super) recorded: Timestamp,
}

/// A dated line for each authority.
pub(super) fn lines(proven: &ProvenList, entry: &PublicEntry, language: Language) -> Vec<Fact<'static>> {
    let mut facts = Facts::default();
    for Citation { authority, details, recorded, .. } in citations(proven, entry, language) {
        let dated = format!("{} {}", language.words().recorded_on, language.day(recorded));
        facts.add(authority, [Value::record(details).noted(dated)]);
    }
    facts.0.sort_by_cached_key(|fact| order_of(&fact.label));
    facts.0
}

pub(super) fn citations(proven: &ProvenList, entry: &PublicEntry, language: Language) -> Vec<Citation> {
    let publications = entry.history.iter().rev().map(|(_, publication)| publication);
    let with_text =
        publications.filter(|it| matches!(it.event, PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. }));
    let earlier = proven.earlier_texts(entry);
    let texts = entry
        .whole_text()
        .map(ConsolidatedText::voted)
        .into_iter()
        .chain(earlier.iter().rev())
        .map(|part| listings(&part.subject, language));
    let newest_first = Vec::from_iter(texts.zip(with_text.map(|publication| publication.list_time)));
    let mut citations = Vec::new();
    for (authority, listing) in newest_first.first().into_iter().flat_map(|(present, _)| present) {
        let unchanged = newest_first.iter().take_while(|(listings, _)| listings.get(authority) == Some(listing));
        let recorded = unchanged.last().map_or(entry.list_time, |(_, time)| *time);
        let details = Vec::from_iter(listing.numbers.iter().chain(&listing.programmes).map(String::as_str));
        let details = details.join(" · ");
        citations.push(Citation { authority: authority.clone(), is_known: listing.is_known, details, recorded });
    }
    citations
}

/// The listings of a subject, by the name of their authority.
fn listings(subject: &Subject, language: Language) -> BTreeMap<String, AuthorityListing> {
    let mut listings: BTreeMap<String, AuthorityListing> = BTreeMap::new();
    // Neither of these two is another authority's list.
    let is_authority = |id: &str| ![SourceRecord::AGREED, "ftm"].contains(&id);
    for record in subject.source_records.iter().filter(|it| is_authority(it.list.as_str())) {
        let list = KnownList::of(record.list.as_str()).map_or("", |list| list.abbreviation);
        let number = official_number(record).map(|number| format!("{list} {number}").trim_start().to_owned());
        listing_of(&mut listings, record.list.as_str(), language).numbers.extend(number);
    }
    for programme in subject.programmes.iter().filter(|it| is_authority(&it.authority)) {
        listing_of(&mut listings, &programme.authority, language).programmes.insert(programme.code.clone());
    }
    listings
}

/// The listing of the state or body behind a list's id, or behind a programme's authority such as `US-OFAC`. Any other
/// text is its own name.
fn listing_of<'a>(
    listings: &'a mut BTreeMap<String, AuthorityListing>,
    written: &str,
    language: Language,
) -> &'a mut AuthorityListing {
    let code = KnownList::of(written).map(|list| list.authority).or(written.split('-').next());
    let name = code.and_then(|code| match code {
        "UN" => Some(language.words().united_nations),
        "UK" => language.named("region", "GB"),
        code => language.named("region", code),
    });
    let listing = listings.entry(name.unwrap_or(written).to_owned()).or_default();
    listing.is_known |= name.is_some();
    listing
}
