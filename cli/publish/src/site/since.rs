//! Finds the pages that cannot have changed since an earlier position. Changes are tracked by entry, link, name, country, state and incident. In
//! doubt, a page counts as changed.

use std::collections::{BTreeSet, HashSet};
use std::ops::Bound;

use comity_core::list::consolidated_text::ConsolidatedText;
use comity_core::list::entry_graph::{EntryGraph, LinkTargetStatus, LinkedText};
use comity_core::list::export::{PublicEntry, PublishedStatus};
use comity_core::list::{EntryId, PublishedEvent};
use comity_core::records::proposal::PublicPart;
use comity_core::subjects::attack;
use comity_core::subjects::subject::{CountryCode, SourceRecord};
use comity_core::{MemberId, Timestamp};
use comity_design::StateTable;

use super::files::{Page, SiteFile, SiteFileContent};
use super::letter_page::{LetterPage, letters};
use super::measures::{last_change_day, stands};
use super::single::CHANGES_ON_A_PAGE;
use super::sorted::{countries_in, members_of};
use crate::proven::ProvenList;

/// The parts of the site that may have changed since an earlier position.
pub(crate) struct Since {
    /// The size of the log at that position.
    size: u64,
    /// Whether the log has not grown. Then nothing has changed.
    is_same_position: bool,
    /// Whether the table of entries by states has a new page, to which all others link.
    has_new_table: bool,
    entries: BTreeSet<EntryId>,
    /// The entries whose ties have changed, at either end.
    tied: BTreeSet<EntryId>,
    /// The official records that the changed entries have or had.
    records: HashSet<SourceRecord>,
    /// The former entries with one of those records. Their pages lead to the listed entries that have it.
    relisted: BTreeSet<EntryId>,
    /// Whether an amendment may have changed events, which stand in any chain of command that has the entry.
    has_other_events: bool,
    /// The letters under which the changed entries are or were found.
    letters: BTreeSet<String>,
    countries: BTreeSet<CountryCode>,
    states: BTreeSet<MemberId>,
    incidents: BTreeSet<String>,
    /// Incidents whose name may now come from another text, with other capitals.
    renamed: BTreeSet<String>,
    /// The first positions of the pages of changes that mention these entries.
    changes_page_starts: BTreeSet<u64>,
}

impl Since {
    /// `None` if any page may have changed.
    pub(crate) fn new(proven: &ProvenList, size: u64) -> Option<Self> {
        let now = proven.list().list.list_time();
        let (_, last) = proven.publications(size.checked_sub(1)?).next()?;
        let then = last.list_time;
        let (mut entries, mut amended) = (BTreeSet::new(), BTreeSet::new());
        for (_, publication) in proven.publications(size) {
            match &publication.event {
                // An annulment erases earlier texts.
                PublishedEvent::Delisted { ground, .. } if ground.annuls() => return None,
                PublishedEvent::TextsErased { .. } => return None,
                PublishedEvent::Amended { entry } => drop(amended.insert(entry.clone())),
                PublishedEvent::Merged { into, .. } => drop(entries.insert(into.clone())),
                _ => {}
            }
            // A publication without an entry can change the addresses for the public.
            entries.insert(publication.event.entry()?.clone());
        }
        let list = &proven.list().list;
        let by_time =
            list.entries().filter(|entry| !entry.measures.is_empty() && changes_by_time(proven, entry, then, now));
        entries.extend(by_time.map(|entry| entry.id.clone()));
        // Entries that were merged are named on each other's pages.
        let entries = list.mergers().joined_with(&entries);

        let concerned: Vec<&PublicEntry> = entries.iter().filter_map(|id| list.get(id)).collect();
        let mut since = Self {
            size,
            is_same_position: size == proven.list().size,
            has_new_table: list.entries().step_by(StateTable::ROWS_MAX).any(|first| !existed(first, size)),
            tied: with_other_ties(proven, size, &entries),
            records: HashSet::new(),
            relisted: BTreeSet::new(),
            has_other_events: false,
            letters: BTreeSet::new(),
            countries: BTreeSet::new(),
            states: BTreeSet::new(),
            incidents: BTreeSet::new(),
            renamed: BTreeSet::new(),
            changes_page_starts: BTreeSet::new(),
            entries,
        };
        for entry in concerned {
            since.states.extend(members_of(entry));
            since.changes_page_starts.extend(entry.history.iter().map(|(leaf, _)| first_on_page(*leaf)));
            let earlier = proven.earlier_texts(entry);
            for part in earlier.iter().chain(entry.whole_text().map(ConsolidatedText::voted)) {
                since.add_text(part, amended.contains(&entry.id));
            }
        }
        for former in list.entries().filter(|entry| entry.status != PublishedStatus::Listed) {
            let mut records = former.whole_text().into_iter().flat_map(|part| &part.subject.source_records);
            if records.any(|record| since.records.contains(record)) {
                since.relisted.insert(former.id.clone());
            }
        }
        since.relisted = list.mergers().joined_with(&since.relisted);
        Some(since)
    }

    fn add_text(&mut self, part: &PublicPart, is_amended: bool) {
        self.letters.insert(letters(part.subject.primary_name()));
        self.countries.extend(countries_in(part));
        let incidents: BTreeSet<String> = part.incidents.iter().map(attack::key).collect();
        self.records.extend(part.subject.source_records.iter().cloned());
        if is_amended {
            self.has_other_events |= !part.events.is_empty();
            self.renamed.extend(incidents.iter().cloned());
        }
        self.incidents.extend(incidents);
    }

    pub(crate) fn is_same_position(&self) -> bool {
        self.is_same_position
    }

    /// Whether the description of an entry may have changed.
    pub(crate) fn concerns(&self, entry: &PublicEntry) -> bool {
        self.entries.contains(&entry.id)
    }

    /// Whether a file that was there at the earlier position is the same now.
    pub(crate) fn is_same(&self, file: &SiteFile<'_>) -> bool {
        if self.is_same_position {
            return true;
        }
        let SiteFileContent::Page(_, path, page) = &file.content else {
            return matches!(file.content, SiteFileContent::Fixed(_));
        };
        match page {
            Page::Entry(entry) | Page::Ties(entry, _) => {
                [&self.entries, &self.tied, &self.relisted].iter().all(|changed| !changed.contains(&entry.id))
            }
            Page::ByState(entries) => !self.has_new_table && !entries.iter().any(|entry| self.concerns(entry)),
            Page::ChangesFrom(from) => {
                from + CHANGES_ON_A_PAGE as u64 <= self.size && !self.changes_page_starts.contains(from)
            }
            Page::Names(letter_page) => !self.is_on(letter_page),
            Page::Country(country, letter_page) => !self.countries.contains(country) || !self.is_on(letter_page),
            Page::State(member, letter_page) => !self.states.contains(member) || !self.is_on(letter_page),
            // The chain of command can lead to any entry.
            Page::Incident(_, letter_page)
                if letter_page.prefix.is_empty() && (!self.tied.is_empty() || self.has_other_events) =>
            {
                false
            }
            Page::Incident(_, letter_page) => {
                let name = path.split('/').nth(1).unwrap_or_default();
                !self.incidents.contains(name) || (!self.renamed.contains(name) && !self.is_on(letter_page))
            }
            _ => false,
        }
    }

    /// Whether a changed entry is or was on this page, or on one below it.
    fn is_on(&self, letter_page: &LetterPage<'_>) -> bool {
        // In sorted order, the letters that begin with the prefix come directly after it.
        let next =
            self.letters.range::<str, _>((Bound::Included(letter_page.prefix.as_str()), Bound::Unbounded)).next();
        next.is_some_and(|letters| letters.starts_with(&letter_page.prefix))
    }
}

/// Compares the network with that at this size of the log. Only the entries in `changed` can have been different then.
fn with_other_ties(proven: &ProvenList, size: u64, changed: &BTreeSet<EntryId>) -> BTreeSet<EntryId> {
    let list = &proven.list().list;
    let now: Vec<_> = list.entries().map(|entry| EntryGraph::part_of(list, entry)).collect();
    let older = list.entries().zip(&now).filter(|(entry, _)| existed(entry, size));
    // An entry that had left the list has kept its text and its status since.
    let then =
        EntryGraph::new(older.map(
            |(entry, same)| match changed.get(&entry.id).and_then(|id| proven.standing(id, size)) {
                Some(listed) => (entry.id.clone(), LinkTargetStatus::Listed, LinkedText::of(&listed.part.subject)),
                None => same.clone(),
            },
        ));
    let now = EntryGraph::new(now);
    list.entries().map(|entry| &entry.id).filter(|id| then.ties(id) != now.ties(id)).cloned().collect()
}

fn existed(entry: &PublicEntry, size: u64) -> bool {
    entry.history.first().is_some_and(|(leaf, _)| *leaf < size)
}

fn first_on_page(leaf: u64) -> u64 {
    leaf - leaf % CHANGES_ON_A_PAGE as u64
}

/// Whether an entry's page differs between two list times although nothing was decided.
fn changes_by_time(proven: &ProvenList, entry: &PublicEntry, then: Timestamp, now: Timestamp) -> bool {
    let stands_otherwise =
        entry.measures.iter().any(|(_, measure, ended)| stands(measure, *ended, then) != stands(measure, *ended, now));
    let since = |at| proven.now(entry).and_then(|standing| last_change_day(&standing, at));
    stands_otherwise || since(then) != since(now)
}
