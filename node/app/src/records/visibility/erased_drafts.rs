//! The gaps whose drafts two people have erased.
//!
//! INVARIANT: for a person who is not cleared for an erased draft, everything is as if it had never existed.

use std::collections::BTreeMap;

use comity_core::values::canonical;
use comity_core::{Marking, SpiffeId, Timestamp};
use comity_store::notes::{NoteKind, StoredNote};

use crate::error::{AppError, InternalError};
use crate::records::visibility::RecordVisibility;

/// How many erased drafts of one gap are looked at for one that a person may know of.
const DRAFTS_OF_GAP_MAX: usize = 100;

/// The note that the draft for a gap was erased.
#[derive(Debug, Clone)]
pub(crate) struct ErasedDraft {
    /// Its place among all notes.
    pub(crate) position: u64,
    pub(crate) at: Timestamp,
    /// Notes up to 0.8.0 have none, and everybody may know of them.
    pub(crate) marking: Option<Marking>,
}

impl RecordVisibility {
    /// The last erased draft that a person may know of, by the id of its gap.
    pub(crate) async fn erased_drafts(&self, person: &SpiffeId) -> Result<BTreeMap<String, ErasedDraft>, AppError> {
        let notes = self.store.notes();
        let mut found = BTreeMap::new();
        for last in notes.in_force(NoteKind::ErasedDraft).await.map_err(InternalError::Store)? {
            let mut known = self.if_known(person, &last)?;
            if known.is_none() {
                let history = notes.history(NoteKind::ErasedDraft, &last.matter, None, DRAFTS_OF_GAP_MAX).await;
                let history = history.map_err(InternalError::Store)?;
                known = history.iter().find_map(|note| self.if_known(person, note).transpose()).transpose()?;
            }
            found.extend(known.map(|draft| (last.matter, draft)));
        }
        Ok(found)
    }

    fn if_known(&self, person: &SpiffeId, note: &StoredNote) -> Result<Option<ErasedDraft>, InternalError> {
        let marking = (!note.document.is_empty()).then(|| canonical::from_slice::<Marking>(&note.document)).transpose();
        let marking = marking
            .map_err(|error| InternalError::Corrupt { what: "note on an erased draft", problem: error.to_string() })?;
        let is_cleared = |marking| self.policies.is_cleared(person, self.members.member(), marking, note.at);
        let may_know = marking.as_ref().is_none_or(is_cleared);
        Ok(may_know.then_some(ErasedDraft { position: note.position, at: note.at, marking }))
    }
}
