//! Links from evidence to a number that no entry has yet. Whoever gets the number would get the evidence.

use std::collections::BTreeSet;

use comity_core::approval::Attention;
use comity_core::calendar::days_after;
use comity_core::document::{Document, LinkTarget};
use comity_core::list::EntryId;
use comity_core::{RecordId, SpiffeId, Timestamp};
use comity_store::records::StoredRecord;
use serde::{Deserialize, Serialize};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::Records;
use crate::records::notes::Note;
use crate::records::shown::ShownRecord;

/// The numbers that a record has linked to before they existed. Its key is the record's id.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct EarlyLinks {
    entries: BTreeSet<EntryId>,
}

impl Note for EarlyLinks {
    const KIND: &'static str = "early_links";
}

impl Records {
    /// A caution for each number in a document's links that no entry has. A node without the list has none.
    pub(crate) fn unknown_entries(&self, document: &Document) -> Vec<Attention> {
        self.unknown_numbers(document).into_iter().map(|entry| Attention::UnknownEntry { entry }).collect()
    }

    fn unknown_numbers(&self, document: &Document) -> BTreeSet<EntryId> {
        let numbers = numbers(document).filter(|_| self.agreed_list.ensure_holds_list().is_ok());
        self.consensus.read(|list| numbers.filter(|entry| list.entry(entry).is_none()).cloned().collect())
    }

    /// Remembers the unknown numbers of a version that was just stored.
    ///
    /// # Errors
    /// The store cannot be written.
    #[boxed]
    pub async fn note_unknown_entries(&self, author: &SpiffeId, record: &ShownRecord) -> Result<(), AppError> {
        let Some(document) = record.own_document() else { return Ok(()) };
        self.note_unknown_numbers(author, record.id, document).await
    }

    pub(super) async fn note_unknown_numbers(
        &self,
        author: &SpiffeId,
        record: RecordId,
        document: &Document,
    ) -> Result<(), AppError> {
        let mut entries = self.unknown_numbers(document);
        if entries.is_empty() {
            return Ok(());
        }
        entries.extend(self.note::<EarlyLinks>(record).await?.unwrap_or_default().entries);
        self.add_notes(author, vec![(record, EarlyLinks { entries })]).await
    }

    /// Whether a record linked to a number before the entry was listed under it.
    pub(crate) async fn was_linked_before(
        &self,
        row: &StoredRecord,
        entry: &EntryId,
        listed: Timestamp,
    ) -> Result<bool, AppError> {
        if self.note::<EarlyLinks>(row.id).await?.is_some_and(|note| note.entries.contains(entry)) {
            return Ok(true);
        }
        // Versions before 0.5.0 made no note. List time is not this node's clock, so a day is allowed between them.
        let is_early = |at: Timestamp| days_after(at, 1) < listed;
        if !is_early(row.created) {
            return Ok(false);
        }
        let records = self.store.records();
        for early in records.versions(row.id).await.map_err(InternalError::Store)?.iter().filter(|it| is_early(it.at)) {
            let document = records.version(row.id, early.version).await.map_err(InternalError::Store)?;
            if document.is_some_and(|document| numbers(&document).any(|it| it == entry)) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

pub(crate) fn numbers(document: &Document) -> impl Iterator<Item = &EntryId> {
    document.links().iter().filter_map(|link| if let LinkTarget::Entry(entry) = link { Some(entry) } else { None })
}
