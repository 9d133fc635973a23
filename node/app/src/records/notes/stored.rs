//! What this node remembers about its drafts beside their documents. No partner gets it.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::list::EntryId;
use comity_core::subjects::subject::SourceRecord;
use comity_core::values::canonical;
use comity_core::values::canonical::Hex32;
use comity_core::{Marking, RecordId, RecordKind, SpiffeId, VersionId};
use comity_store::NationalStore;
use comity_store::notes::{NoteKind, StoredNote};
use comity_store::records::{RecordState, StoredRecord};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::error::{AppError, InternalError};
use crate::policies::annulled::Amends;
use crate::records::notes::RecordNotes;

/// The document of a stored judgement. Its key is a proposal's id, unless its type names another.
pub(crate) trait Note: Serialize + DeserializeOwned {
    const KIND: NoteKind;

    fn to_stored(&self, key: String, author: &SpiffeId) -> StoredNote {
        StoredNote {
            position: 0,
            kind: Self::KIND,
            matter: key,
            document: canonical::to_vec(self),
            author: author.clone(),
            at: comity_system::now(),
        }
    }
}

impl Note for Amends {
    const KIND: NoteKind = NoteKind::Amends;
}

/// The text of an entry from which an amendment was drafted, or with which a person has compared it.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Base {
    pub(crate) entry: EntryId,
    pub(crate) text: Hex32,
}

impl Note for Base {
    const KIND: NoteKind = NoteKind::AmendmentBase;
}

/// An approver struck this version of a draft from a set.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExcludedFromBatch {
    pub(crate) approval: String,
    pub(crate) version: VersionId,
}

impl Note for ExcludedFromBatch {
    const KIND: NoteKind = NoteKind::Struck;
}

/// A filter left a draft out, because this marking was higher than that of most others.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct LeftOut {
    pub(crate) marking: Marking,
}

impl LeftOut {
    /// Only what makes a filter leave a draft out counts: a new partner in `releasable_to` does not.
    pub(crate) fn holds_for(&self, marking: &Marking) -> bool {
        !is_within(marking, &self.marking) || is_within(&self.marking, marking)
    }
}

impl Note for LeftOut {
    const KIND: NoteKind = NoteKind::LeftOut;
}

/// The official records of a draft that a person joined by name alone.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct JoinedByName {
    pub(crate) pairs: Vec<(SourceRecord, SourceRecord)>,
}

impl Note for JoinedByName {
    const KIND: NoteKind = NoteKind::JoinedByName;
}

/// One page of an export. Its key is the export's name.
#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ExportedPage {
    pub(crate) drafts: Vec<RecordId>,
}

impl Note for ExportedPage {
    const KIND: NoteKind = NoteKind::Exported;
}

/// Whether one person may see each set that was looked at so far, by its id.
pub(crate) type VisibleBatches = BTreeMap<String, bool>;

impl RecordNotes {
    /// Whether the set from which a draft was struck may be named to a person.
    pub(crate) async fn may_see_batch(
        &self,
        person: &SpiffeId,
        id: &str,
        known: &mut VisibleBatches,
    ) -> Result<bool, AppError> {
        if !known.contains_key(id)
            && let Some(set) = self.store.approvals().get(id).await.map_err(InternalError::Store)?
        {
            let action = set.action().map_err(InternalError::Store)?;
            known.insert(id.to_owned(), self.visibility.visible_basis(person, &set, &action).await?.is_some());
        }
        Ok(known.get(id) == Some(&true))
    }

    /// Stores all of them or none.
    pub(crate) async fn add_notes<K: ToString, T: Note>(
        &self,
        author: &SpiffeId,
        notes: Vec<(K, T)>,
    ) -> Result<(), AppError> {
        if notes.is_empty() {
            return Ok(());
        }
        let notes = notes.into_iter().map(|(key, note)| note.to_stored(key.to_string(), author)).collect();
        Ok(self.store.notes().add(notes, None).await?)
    }

    /// The newest notes with a key, newest first.
    pub(crate) async fn notes<T: Note>(&self, key: &str, limit: usize) -> Result<Vec<T>, AppError> {
        let notes = self.store.notes().history(T::KIND, key, None, limit).await.map_err(InternalError::Store)?;
        notes.iter().map(read).collect()
    }

    pub(crate) async fn note<T: Note>(&self, proposal: RecordId) -> Result<Option<T>, AppError> {
        Ok(self.notes(&proposal.to_string(), 1).await?.pop())
    }

    /// The newest note with each of these keys.
    pub(crate) async fn note_of_each<T: Note>(&self, keys: &[String]) -> Result<BTreeMap<String, T>, AppError> {
        last_notes(&self.store, keys).await
    }

    /// The newest note with each key.
    pub(crate) async fn all_notes<T: Note>(&self) -> Result<BTreeMap<String, T>, AppError> {
        let notes = self.store.notes().in_force(T::KIND).await.map_err(InternalError::Store)?;
        notes.iter().map(|note| Ok((note.matter.clone(), read(note)?))).collect()
    }

    /// Selects the drafts that a filter has left out, and whose marking nobody has lowered since.
    pub(crate) async fn left_out_among(&self, rows: &[StoredRecord]) -> Result<BTreeSet<RecordId>, AppError> {
        let notes = self.notes_on_proposals::<LeftOut>(rows).await?.into_iter();
        Ok(notes.filter(|(row, note)| note.holds_for(row.document.marking())).map(|(row, _)| row.id).collect())
    }

    /// The sets from which approvers struck these drafts as they are now.
    pub(crate) async fn struck_among(&self, rows: &[StoredRecord]) -> Result<BTreeMap<RecordId, String>, AppError> {
        let mut notes = self.notes_on_proposals::<ExcludedFromBatch>(rows).await?;
        notes.retain(|(row, note)| {
            note.version == row.version && matches!(row.state, RecordState::Draft | RecordState::Shared)
        });
        Ok(notes.into_iter().map(|(row, note)| (row.id, note.approval)).collect())
    }

    async fn notes_on_proposals<'a, T: Note>(
        &self,
        rows: &'a [StoredRecord],
    ) -> Result<Vec<(&'a StoredRecord, T)>, AppError> {
        let proposals: Vec<_> = rows.iter().filter(|row| row.document.kind() == RecordKind::Proposal).collect();
        let keys: Vec<String> = proposals.iter().map(|row| row.id.to_string()).collect();
        let mut notes = self.note_of_each(&keys).await?;
        Ok(proposals.into_iter().zip(&keys).filter_map(|(row, key)| Some((row, notes.remove(key)?))).collect())
    }
}

/// The newest note with each of these keys.
pub(super) async fn last_notes<T: Note>(
    store: &NationalStore,
    keys: &[String],
) -> Result<BTreeMap<String, T>, AppError> {
    let notes = store.notes().last_of(T::KIND, keys).await.map_err(InternalError::Store)?;
    notes.iter().map(|note| Ok((note.matter.clone(), read(note)?))).collect()
}

fn read<T: Note>(note: &StoredNote) -> Result<T, AppError> {
    let corrupt = |problem| InternalError::Corrupt { what: "note on a draft", problem };
    canonical::from_slice(&note.document).map_err(|error| corrupt(error.to_string()).into())
}

/// Whether a marking has no higher tier than another, and no caveat or compartment that the other lacks.
pub(crate) fn is_within(marking: &Marking, other: &Marking) -> bool {
    marking.tier <= other.tier
        && marking.caveats.is_subset(&other.caveats)
        && marking.compartments.is_subset(&other.compartments)
}
