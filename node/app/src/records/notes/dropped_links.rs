//! The links that edits have removed from own evidence. One person can edit, so a dossier still names the record.

use comity_core::records::document::{Document, LinkTarget};
use comity_core::values::canonical;
use comity_core::{Marking, RecordId, SpiffeId, Timestamp};
use comity_store::notes::NoteKind;
use comity_store::records::StoredRecord;
use serde::{Deserialize, Serialize};

use crate::error::{AppError, InternalError};
use crate::records::notes::RecordNotes;
use crate::records::notes::stored::Note;

/// Each link with the marking and the time of the last version that had it. Its key is the record's id.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct DroppedLinks {
    links: Vec<(LinkTarget, Marking, Timestamp)>,
}

impl Note for DroppedLinks {
    const KIND: NoteKind = NoteKind::DroppedLinks;
}

impl RecordNotes {
    /// This comes before the edit is stored.
    pub(crate) async fn note_dropped_links(
        &self,
        author: &SpiffeId,
        before: &StoredRecord,
        after: &Document,
    ) -> Result<(), AppError> {
        let dropped = Vec::from_iter(before.document.links().iter().filter(|link| !after.links().contains(link)));
        if dropped.is_empty() {
            return Ok(());
        }
        let mut note = self.note::<DroppedLinks>(before.id).await?.unwrap_or_default();
        note.links.retain(|(link, ..)| !dropped.contains(&link));
        note.links
            .extend(dropped.into_iter().map(|it| (it.clone(), before.document.marking().clone(), before.written)));
        self.add_notes(author, vec![(before.id, note)]).await
    }

    /// Those of versions that the person is cleared for. The caller must check that they may see the record as it is.
    pub(crate) async fn dropped_links(&self, person: &SpiffeId) -> Result<Vec<(RecordId, LinkTarget)>, AppError> {
        let mut found = Vec::new();
        for note in self.store.notes().in_force(DroppedLinks::KIND).await.map_err(InternalError::Store)? {
            let read = note.matter.parse().ok().zip(canonical::from_slice(&note.document).ok());
            let corrupt = || InternalError::Corrupt { what: "note on evidence", problem: note.position.to_string() };
            let (record, DroppedLinks { mut links }) = read.ok_or_else(corrupt)?;
            links.retain(|(_, marking, at)| self.policies.is_cleared(person, self.members.member(), marking, *at));
            found.extend(links.into_iter().map(|(link, ..)| (record, link)));
        }
        Ok(found)
    }
}
