//! The search index for browsers, as a script that sets one variable: names, numbers, positions, countries, states,
//! incidents, reasons and events.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::EntryId;
use comity_core::list::export::{PublicEntry, PublishedStatus};
use comity_core::subjects::attack;
use comity_core::subjects::subject::NameKind;
use serde::Serialize;

use super::measures::states_in_force;
use super::proceedings;
use super::sorted::{Site, countries_of};
use super::words::Language;

/// Letters that a reader may type even if no name has them: Latin with marks, Greek, Cyrillic, Armenian, Hebrew, Arabic.
const TYPED: std::ops::Range<char> = '\u{C0}'..'\u{780}';

#[derive(Serialize)]
struct Index<'a> {
    /// The size and the root of the list, and its time in each language. A printed search names these, because its page may be older.
    position: (u64, String, [String; 3]),
    entries: Vec<Row<'a>>,
    /// The numbers of forged documents, by entry.
    forged: BTreeMap<String, Vec<&'a str>>,
    /// Each paragraph of the listed entries' reasons, with the entries that have it. A cohort shares most of its text.
    reasons: BTreeMap<&'a str, BTreeSet<&'a EntryId>>,
    /// The events of listed entries, in each language.
    events: BTreeMap<&'a EntryId, [String; 3]>,
    /// Page, place, day, country, agents.
    incidents: Vec<(&'a str, &'a str, String, &'static str, &'a BTreeSet<&'a str>)>,
    /// The names of the countries in the index, in each language.
    regions: BTreeMap<String, [&'static str; 3]>,
    /// The Latin spelling of letters of other scripts.
    letters: BTreeMap<char, &'static str>,
}

// The status of an entry, as the script of the search page expects it.
const LEFT: u8 = 0;
const LISTED: u8 = 1;
const MERGED: u8 = 2;
const ANNULLED: u8 = 3;
const WITHHELD: u8 = 4;

/// Number, status, names with the primary one first, identifiers, countries, states with a measure in force, positions
/// in `incidents`, dates of birth, and the subject's positions.
#[derive(Serialize)]
struct Row<'a>(
    String,
    u8,
    Vec<&'a str>,
    Vec<&'a str>,
    Vec<&'static str>,
    Vec<String>,
    Vec<usize>,
    Vec<String>,
    &'a [String],
);

pub(crate) fn index(site: &Site<'_>) -> String {
    let named = || site.incidents.iter().filter(|(_, (incident, _))| !incident.listed.is_empty());
    let places: BTreeMap<&str, usize> = named().map(|(name, _)| name.as_str()).zip(0..).collect();
    let entries: Vec<Row<'_>> = site.entries.iter().filter_map(|entry| row(site, entry, &places)).collect();
    let incidents = named().map(|(name, (incident, _))| {
        let country = incident.country.map_or("", |country| country.as_str());
        (name.as_str(), incident.place.as_str(), incident.date.to_string(), country, &incident.agents)
    });
    let incidents: Vec<_> = incidents.collect();
    let codes = entries.iter().flat_map(|row| row.4.iter().copied().chain(row.5.iter().map(String::as_str)));
    let codes: BTreeSet<&str> =
        codes.chain(incidents.iter().map(|(.., country, _)| *country)).filter(|code| !code.is_empty()).collect();
    let region = |code| Language::ALL.map(|language| language.named("region", code).unwrap_or_default());
    let names = entries.iter().flat_map(|row| &row.2);
    let letters: BTreeSet<char> =
        names.flat_map(|name| name.chars()).filter(|letter| !letter.is_ascii()).chain(TYPED).collect();
    let letters = letters.into_iter().map(|letter| (letter, any_ascii::any_ascii_char(letter)));
    let regions = codes.into_iter().map(|code| (code.to_owned(), region(code))).collect();
    let list = site.proven.list();
    let position = (list.size, list.root.to_string(), Language::ALL.map(|language| language.instant(site.now)));
    let index = Index {
        position,
        entries,
        forged: forged_numbers(site),
        reasons: reasons(site),
        events: events(site),
        incidents,
        regions,
        letters: letters.collect(),
    };
    // INVARIANT: this cannot fail, because all keys are strings.
    format!("var comityIndex = {};\n", serde_json::to_string(&index).unwrap_or_default())
}

fn reasons<'a>(site: &Site<'a>) -> BTreeMap<&'a str, BTreeSet<&'a EntryId>> {
    let mut reasons: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for entry in site.entries.iter().filter(|entry| entry.status == PublishedStatus::Listed) {
        let Some(part) = entry.whole_text() else { continue };
        let texts = part.translations.iter().map(|it| &it.statement_of_case).chain([&part.statement_of_case]);
        for paragraph in texts.flat_map(|text| text.split("\n\n")) {
            reasons.entry(paragraph).or_default().insert(&entry.id);
        }
    }
    reasons
}

fn events<'a>(site: &Site<'a>) -> BTreeMap<&'a EntryId, [String; 3]> {
    let listed = site.entries.iter().filter(|entry| entry.status == PublishedStatus::Listed);
    let lines = listed.map(|entry| (&entry.id, Language::ALL.map(|language| proceedings::in_full(entry, language))));
    lines.filter(|(_, [english, ..])| !english.is_empty()).collect()
}

fn forged_numbers<'a>(site: &Site<'a>) -> BTreeMap<String, Vec<&'a str>> {
    let listed = site.proven.list().list.entries().filter(|entry| entry.status == PublishedStatus::Listed);
    let of_entries = listed.filter_map(|entry| {
        let documents = entry.whole_text()?.subject.identifiers.iter();
        let numbers: Vec<&str> = documents.filter(|one| one.is_forged()).map(|one| one.value.as_str()).collect();
        (!numbers.is_empty()).then(|| (entry.id.to_string(), numbers))
    });
    of_entries.collect()
}

fn row<'a>(site: &Site<'a>, entry: &'a PublicEntry, places: &BTreeMap<&str, usize>) -> Option<Row<'a>> {
    let id = entry.id.to_string();
    if entry.status != PublishedStatus::Listed {
        let standing = match entry.status {
            _ if site.proven.list().list.is_withheld(&entry.id) => WITHHELD,
            _ if site.is_annulled(&entry.id) => ANNULLED,
            PublishedStatus::Merged(_) => MERGED,
            _ => LEFT,
        };
        // INVARIANT: an annulled entry has only its number.
        let names = Vec::from_iter(site.name_of(&entry.id));
        return Some(Row(id, standing, names, vec![], vec![], vec![], vec![], vec![], &[]));
    }
    let part = entry.whole_text()?;
    let subject = &part.subject;
    let others = subject.names.iter().filter(|name| name.kind != NameKind::Primary).map(|name| name.full.as_str());
    let states: BTreeSet<String> = states_in_force(entry, site.now).map(|member| member.to_string()).collect();
    Some(Row(
        id,
        LISTED,
        std::iter::once(subject.primary_name()).chain(others).collect(),
        subject.identifiers.iter().map(|identifier| identifier.value.as_str()).collect(),
        countries_of(entry).into_iter().map(|country| country.as_str()).collect(),
        states.into_iter().collect(),
        part.incidents.iter().filter_map(|mention| places.get(attack::key(mention).as_str()).copied()).collect(),
        subject.birth_dates.iter().map(ToString::to_string).collect(),
        &subject.positions,
    ))
}
