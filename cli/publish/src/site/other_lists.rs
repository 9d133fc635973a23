//! The other lists that an entry's text names: one dated line for each authority.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::citation::{KnownList, official_number};
use comity_core::export::PublicEntry;
use comity_core::list::PublishedEvent;
use comity_core::subject::{SourceRecord, Subject};

use super::facts::{Fact, Facts, Value};
use super::words::{Language, order_of};
use crate::proven::Proven;

/// What a text says of one authority's listing.
#[derive(Debug, Default, PartialEq)]
struct Listing {
    numbers: BTreeSet<String>,
    programmes: BTreeSet<String>,
}

/// A line for each authority, with the day since which the entry has said so. An amendment of anything else does not
/// renew that day, because nobody need have looked at the other list.
pub(super) fn lines(proven: &Proven, entry: &PublicEntry, language: Language) -> Vec<Fact<'static>> {
    let publications = entry.history.iter().rev().map(|(_, publication)| publication);
    let with_text =
        publications.filter(|it| matches!(it.event, PublishedEvent::Listed { .. } | PublishedEvent::Amended { .. }));
    let earlier = proven.earlier_texts(entry);
    let texts = entry.public_part.iter().chain(earlier.iter().rev()).map(|part| listings(&part.subject, language));
    let newest_first = Vec::from_iter(texts.zip(with_text.map(|publication| publication.list_time)));
    let mut facts = Facts::default();
    for (authority, listing) in newest_first.first().into_iter().flat_map(|(present, _)| present) {
        let unchanged = newest_first.iter().take_while(|(listings, _)| listings.get(authority) == Some(listing));
        let day = language.day(unchanged.last().map_or(entry.list_time, |(_, time)| *time));
        let details = Vec::from_iter(listing.numbers.iter().chain(&listing.programmes).map(String::as_str));
        let dated = format!("{} {day}", language.words().recorded_on);
        facts.add(authority.clone(), [Value::record(details.join(" · ")).noted(dated)]);
    }
    facts.0.sort_by_cached_key(|fact| order_of(&fact.label));
    facts.0
}

/// The listings of a subject, by the name of their authority.
fn listings(subject: &Subject, language: Language) -> BTreeMap<String, Listing> {
    let mut listings: BTreeMap<String, Listing> = BTreeMap::new();
    // Neither of these two is another authority's list.
    let is_authority = |id: &str| ![SourceRecord::AGREED, "ftm"].contains(&id);
    for record in subject.source_records.iter().filter(|it| is_authority(it.list.as_str())) {
        let list = KnownList::of(record.list.as_str()).map_or("", |list| list.abbreviation);
        let number = official_number(record).map(|number| format!("{list} {number}").trim_start().to_owned());
        listings.entry(authority(record.list.as_str(), language)).or_default().numbers.extend(number);
    }
    for programme in subject.programmes.iter().filter(|it| is_authority(&it.authority)) {
        listings
            .entry(authority(&programme.authority, language))
            .or_default()
            .programmes
            .insert(programme.code.clone());
    }
    listings
}

/// The name of the state or body behind a list's id, or behind a programme's authority such as `US-OFAC`. Any other
/// text stays as it is.
fn authority(written: &str, language: Language) -> String {
    let code = KnownList::of(written).map(|list| list.authority).or(written.split('-').next());
    let name = code.and_then(|code| match code {
        "UN" => Some(language.words().united_nations),
        "UK" => language.named("region", "GB"),
        code => language.named("region", code),
    });
    name.unwrap_or(written).to_owned()
}
