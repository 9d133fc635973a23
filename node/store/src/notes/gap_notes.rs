//! The notes on dismissed and reopened gaps.
//!
//! INVARIANT: such a note has no copy of the subject's name, and goes when its entry is annulled.

use std::collections::BTreeSet;

use comity_core::list::EntryId;
use comity_core::values::canonical;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::{ErasedBy, NoteKind, NoteStore, StoredNote, insert, read};
use crate::boxed::boxed;
use crate::database::columns;
use crate::database::sql::{query, select_in};
use crate::database::{Connection, Database};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;

/// The name of the entry in `store_note` that says that notes may still have the subject's name.
const HAS_NAMES: &str = "gap_notes_have_names";

/// The document of a note on a gap.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct GapNote {
    pub id: String,
    /// The kind of the gap. It keeps a delisting from readers who are not cleared to recognise its subject.
    pub kind: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub entry: Option<EntryId>,
    /// Why it was dismissed or reopened.
    pub because: String,
    /// `false` if it was reopened.
    pub is_dismissed: bool,
}

/// The same document as releases up to 0.8.0 wrote it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct NamedGapNote {
    id: String,
    kind: String,
    #[serde(default)]
    entry: Option<EntryId>,
    #[serde(rename = "subject")]
    _subject: String,
    #[serde(rename = "what")]
    _what: String,
    because: String,
    is_dismissed: bool,
}

impl NoteStore {
    /// Deletes the notes about these entries, which are annulled.
    #[boxed]
    pub async fn erase_for_annulled(&self, annulled: &BTreeSet<EntryId>) -> Result<(), StoreError> {
        let mut ids = Vec::new();
        for kind in NoteKind::all_erased_by(ErasedBy::Annulment) {
            let notes = readable::<GapNote>(&mut self.database.read().await?, &self.sealer, kind).await?;
            let of_annulled =
                notes.iter().filter(|(_, gap)| gap.entry.as_ref().is_some_and(|it| annulled.contains(it)));
            ids.extend(of_annulled.map(|(note, _)| note.id()));
        }
        if ids.is_empty() {
            return Ok(());
        }
        self.database.write(move |connection| Box::pin(async move { delete(connection, &ids).await })).await
    }
}

/// Completes migration 33 in one transaction. Each note keeps its position, author and time, and gets a new key.
pub(crate) async fn remove_names(database: &Database, sealer: &Sealer) -> Result<(), StoreError> {
    let is_due = query("SELECT name FROM store_note WHERE name = $1").bind(HAS_NAMES);
    if is_due.fetch_optional(&mut database.writer().await?).await?.is_none() {
        return Ok(());
    }
    let sealer = sealer.clone();
    let written = database.write(move |connection| {
        Box::pin(async move {
            let notes = readable::<NamedGapNote>(connection, &sealer, NoteKind::Gap).await?;
            let ids: Vec<String> = notes.iter().map(|(note, _)| note.id()).collect();
            delete(connection, &ids).await?;
            for (note, NamedGapNote { id, kind, entry, because, is_dismissed, .. }) in notes {
                let gap = GapNote { id, kind, entry, because, is_dismissed };
                insert(connection, &sealer, StoredNote { document: canonical::to_vec(&gap), ..note }).await?;
            }
            query("DELETE FROM store_note WHERE name = $1").bind(HAS_NAMES).execute(connection).await.map(drop)
        })
    });
    written.await
}

/// All notes of a kind, including the superseded ones. A damaged one is left out, because nobody can read its text.
async fn readable<T: DeserializeOwned>(
    connection: &mut Connection,
    sealer: &Sealer,
    kind: NoteKind,
) -> Result<Vec<(StoredNote, T)>, StoreError> {
    let rows = query("SELECT * FROM judgement WHERE kind = $1").bind(kind.as_str()).fetch_all(connection).await?;
    let mut notes = Vec::new();
    for row in &rows {
        match read(sealer, kind, row).and_then(|note| Ok((columns::document(&note.document, "document")?, note))) {
            Ok((gap, note)) => notes.push((note, gap)),
            Err(error) if error.is_damage() => {}
            Err(error) => return Err(error),
        }
    }
    Ok(notes)
}

async fn delete(connection: &mut Connection, ids: &[String]) -> Result<(), StoreError> {
    select_in(connection, "DELETE FROM judgement WHERE id IN ", None, ids, "").await?;
    if !ids.is_empty() {
        connection.note_erasure();
    }
    Ok(())
}
