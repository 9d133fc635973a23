//! Links from evidence to a number that no entry had yet. They count for nothing, or whoever gets the number would get
//! the evidence.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::approval::CautionCode;
use comity_core::list::{EntryId, ListState};
use comity_core::members::calendar::days_after;
use comity_core::messages::news::may_precede;
use comity_core::records::document::{Document, LinkTarget};
use comity_core::sharing::view::{Change, LinksView, ViewName};
use comity_core::values::canonical;
use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId, Timestamp, Violations};
use comity_store::NationalStore;
use comity_store::copies::ReceivedPage;
use comity_store::notes::NoteKind;
use comity_store::records::StoredRecord;
use serde::{Deserialize, Serialize};

use crate::error::{AppError, InternalError};
use crate::records::ROWS_PER_PAGE;
use crate::records::notes::RecordNotes;
use crate::records::notes::stored::{Note, last_notes};
use crate::records::view::RecordView;

/// The unused numbers to which own evidence has linked, as releases up to 0.8.0 allowed. Its key is the record's id.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct EarlyLinks {
    entries: BTreeSet<EntryId>,
}

impl Note for EarlyLinks {
    const KIND: NoteKind = NoteKind::EarlyLinks;
}

/// The numbers that this node did not know when a partner's evidence first linked to them, each with that time. The
/// time tells an unused number from a node that was behind the list. Its key is the record's id.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct EarlyLinksOfCopy {
    since: BTreeMap<EntryId, Timestamp>,
}

impl Note for EarlyLinksOfCopy {
    const KIND: NoteKind = NoteKind::EarlyLinksOfCopy;
}

/// The links to some entries that count for nothing.
#[derive(Debug, Default)]
pub(crate) struct VoidLinks {
    listed_at: BTreeMap<EntryId, Timestamp>,
    known: BTreeSet<(RecordId, EntryId)>,
}

impl VoidLinks {
    pub(crate) fn has(&self, record: RecordId, link: &LinkTarget) -> bool {
        matches!(link, LinkTarget::Entry(entry) if self.known.contains(&(record, entry.clone())))
    }

    /// The links of a record that count.
    pub(crate) fn without(&self, record: &RecordView) -> Vec<LinkTarget> {
        let has_arrived_early = |link: &LinkTarget| match (record, link) {
            (RecordView::Received(copy), LinkTarget::Entry(entry)) => {
                self.listed_at.get(entry).is_some_and(|listed| is_long_before(copy.received, *listed))
            }
            _ => false,
        };
        let mut links = record.links();
        links.retain(|link| !self.has(record.id(), link) && !has_arrived_early(link));
        links
    }
}

/// For links that have no note. List time is not this node's clock, so a day is allowed between them.
fn is_long_before(at: Timestamp, listed: Timestamp) -> bool {
    days_after(at, 1) < listed
}

impl RecordNotes {
    /// Refuses a link that a document adds to a number that no entry has. A node without the list cannot know.
    pub(crate) async fn check_new_links(
        &self,
        author: &SpiffeId,
        before: Option<&StoredRecord>,
        document: &Document,
    ) -> Result<(), AppError> {
        let is_new = |entry: &&EntryId| before.is_none_or(|row| numbers(row.document.links()).all(|old| old != *entry));
        let added: BTreeSet<&EntryId> = numbers(document.links()).filter(is_new).collect();
        if let Some(entry) = self.unknown_numbers(document).iter().find(|entry| added.contains(entry)) {
            let problem = FieldProblem::LinkToNothing { entry: entry.to_string() };
            return Err(Violations::one("document.links", problem).into());
        }
        let Some(row) = before.filter(|_| !added.is_empty()) else { return Ok(()) };
        // A link that was removed, and is added again now that its entry exists, is meant for that entry.
        let EarlyLinks { mut entries } = self.note(row.id).await?.unwrap_or_default();
        if entries.extract_if(.., |entry| added.contains(entry)).count() > 0 {
            self.add_notes(author, vec![(row.id, EarlyLinks { entries })]).await?;
        }
        Ok(())
    }

    /// A caution for each link of a stored document that counts for nothing.
    pub(crate) async fn cautions_of_links(
        &self,
        id: RecordId,
        document: &Document,
    ) -> Result<Vec<CautionCode>, AppError> {
        let unknown = self.unknown_numbers(document).into_iter().map(|entry| CautionCode::UnknownEntry { entry });
        let mut found: Vec<CautionCode> = unknown.collect();
        let listed_at = self.listing_times(numbers(document.links()));
        if listed_at.is_empty() {
            return Ok(found);
        }
        for (record, entry) in self.early_among(&[id], &listed_at).await? {
            found.push(CautionCode::LinkedBeforeListing { record, entry });
        }
        Ok(found)
    }

    fn unknown_numbers(&self, document: &Document) -> BTreeSet<EntryId> {
        let numbers = numbers(document.links()).filter(|_| self.agreed_list.ensure_holds_list().is_ok());
        self.consensus.read(|list| numbers.filter(|entry| list.entry(entry).is_none()).cloned().collect())
    }

    fn listing_times<'a>(&self, entries: impl Iterator<Item = &'a EntryId>) -> BTreeMap<EntryId, Timestamp> {
        self.consensus.read(|list| entries.filter_map(|id| Some((id.clone(), list.entry(id)?.listed_at))).collect())
    }

    /// The links to the entries among `targets` that were stored or received before their numbers were given.
    pub(crate) async fn void_links(&self, targets: &[LinkTarget]) -> Result<VoidLinks, AppError> {
        let listed_at = self.listing_times(numbers(targets));
        if listed_at.is_empty() {
            return Ok(VoidLinks::default());
        }
        let entries: Vec<LinkTarget> = listed_at.keys().cloned().map(LinkTarget::Entry).collect();
        let own = self.store.records().linking_to(&entries).await.map_err(InternalError::Store)?;
        let mut known = self.early_among(&own.into_iter().collect::<Vec<_>>(), &listed_at).await?;
        // These notes also cover the links that an edit has removed since.
        for (record, EarlyLinks { entries }) in self.all_notes().await? {
            known
                .extend(record.parse().into_iter().flat_map(|id| entries.iter().map(move |entry| (id, entry.clone()))));
        }
        for (record, EarlyLinksOfCopy { mut since }) in self.all_notes().await? {
            since.retain(|entry, since| listed_at.get(entry).is_some_and(|listed| may_precede(*since, *listed)));
            known.extend(record.parse().into_iter().flat_map(|id| since.keys().map(move |entry| (id, entry.clone()))));
        }
        Ok(VoidLinks { listed_at, known })
    }

    /// The links of these own records that are older than their entries.
    async fn early_among(
        &self,
        ids: &[RecordId],
        listed_at: &BTreeMap<EntryId, Timestamp>,
    ) -> Result<BTreeSet<(RecordId, EntryId)>, AppError> {
        let mut found = BTreeSet::new();
        for step in ids.chunks(ROWS_PER_PAGE) {
            let keys: Vec<String> = step.iter().map(RecordId::to_string).collect();
            let notes = self.note_of_each::<EarlyLinks>(&keys).await?;
            let created = self.store.records().creation_times(step).await.map_err(InternalError::Store)?;
            for (id, created) in created {
                let noted = notes.get(&id.to_string());
                for (entry, listed) in listed_at {
                    let is_noted = noted.is_some_and(|note| note.entries.contains(entry));
                    let may_be_early = is_long_before(created, *listed);
                    if is_noted || (may_be_early && self.has_linked_since(id, entry, *listed).await?) {
                        found.insert((id, entry.clone()));
                    }
                }
            }
        }
        Ok(found)
    }

    /// Whether every version has had a link since long before its entry was listed. Versions before 0.5.0 made no note.
    async fn has_linked_since(&self, id: RecordId, entry: &EntryId, listed: Timestamp) -> Result<bool, AppError> {
        let records = self.store.records();
        let mut versions = records.versions(id).await.map_err(InternalError::Store)?;
        versions.sort_by_key(|version| version.at);
        for version in versions.iter().rev() {
            let document = records.version(id, version.version).await.map_err(InternalError::Store)?;
            if !document.is_some_and(|document| numbers(document.links()).any(|linked| linked == entry)) {
                return Ok(false);
            }
            if is_long_before(version.at, listed) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// The numbers to which each evidence reference of a page links, by its id, each with whether the list has that entry.
pub(crate) fn numbers_in_page(list: &ListState, page: &ReceivedPage) -> BTreeMap<String, Vec<(EntryId, bool)>> {
    let mut found = BTreeMap::new();
    for item in page.items.iter().map(|received| &received.item) {
        let (RecordKind::Evidence, Change::Upsert(documents)) = (item.record.kind(), &item.change) else { continue };
        let views = documents.iter().filter(|document| document.view == ViewName::Links);
        let links: Vec<LinkTarget> = views
            .flat_map(|view| canonical::from_slice::<LinksView>(view.text.as_bytes()))
            .flat_map(|it| it.links)
            .collect();
        let entries = numbers(&links).map(|entry| (entry.clone(), list.entry(entry).is_some()));
        found.insert(item.record.to_string(), entries.collect());
    }
    found
}

/// Comes before a page is stored. A later version of a copy keeps the time of a link that it still has.
pub(crate) async fn note_early_links_of_copies(
    store: &NationalStore,
    node: &SpiffeId,
    linked: BTreeMap<String, Vec<(EntryId, bool)>>,
) -> Result<(), AppError> {
    let mut earlier = last_notes::<EarlyLinksOfCopy>(store, &linked.keys().cloned().collect::<Vec<_>>()).await?;
    let mut notes = Vec::new();
    for (record, entries) in linked {
        let old = earlier.remove(&record).unwrap_or_default();
        let since = |(entry, is_known): (EntryId, bool)| {
            let since = old.since.get(&entry).copied().or_else(|| (!is_known).then(comity_system::now))?;
            Some((entry, since))
        };
        let new = EarlyLinksOfCopy { since: entries.into_iter().filter_map(since).collect() };
        if new != old {
            notes.push(new.to_stored(record, node));
        }
    }
    if !notes.is_empty() {
        store.notes().add(notes, None).await?;
    }
    Ok(())
}

fn numbers(links: &[LinkTarget]) -> impl Iterator<Item = &EntryId> {
    links.iter().filter_map(|link| if let LinkTarget::Entry(entry) = link { Some(entry) } else { None })
}

#[cfg(test)]
mod tests;
