//! Keeps digests of each annulled subject, so that nobody relists it unnoticed.

use comity_core::list::{EntryId, PublicText};
use comity_core::official::same_subject::{SubjectDigests, SuppressionList};
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical;
use comity_store::notes::{NoteKind, StoredNote};

use crate::agreed_list::AgreedList;
use crate::error::{AppError, InternalError};
use crate::fresh;

/// The kind of the stored note. Its key is the number of the annulled entry.
const KIND: NoteKind = NoteKind::AnnulledSubject;

impl AgreedList {
    /// `texts` are those that the annulment has just erased.
    pub(crate) async fn suppress(&self, entry: &EntryId, texts: &[PublicText]) -> Result<(), AppError> {
        let subjects: Vec<_> =
            texts.iter().filter_map(|text| Some(PublicPart::from_json(&text.bytes).ok()?.subject)).collect();
        if subjects.is_empty() {
            return Ok(());
        }
        let key = match self.suppression_list().await?.key() {
            Some(key) => key,
            None => fresh::salt()?,
        };
        let note = StoredNote {
            position: 0,
            kind: KIND,
            matter: entry.to_string(),
            document: canonical::to_vec(&SubjectDigests::of(key, &subjects)),
            author: self.members.node_id()?,
            at: comity_system::now(),
        };
        Ok(self.store.notes().add(vec![note], None).await?)
    }

    pub(crate) async fn suppression_list(&self) -> Result<SuppressionList, AppError> {
        let corrupt = |problem: String| InternalError::Corrupt { what: "note on an annulment", problem };
        let mut list = SuppressionList::default();
        for note in self.store.notes().in_force(KIND).await.map_err(InternalError::Store)? {
            let entry = note.matter.parse::<EntryId>().map_err(|error| corrupt(error.to_string()))?;
            list.add(&entry, canonical::from_slice(&note.document).map_err(|error| corrupt(error.to_string()))?);
        }
        Ok(list)
    }
}
