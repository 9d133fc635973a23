//! What amendments have removed from an entry. Before a text is erased, the node notes keyed digests of that.

use comity_core::list::EntryId;
use comity_core::list::entry_graph::EntryGraph;
use comity_core::official::gaps::{RemovedDetails, RemovedDigests};
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical::{self, Hex32};
use comity_store::notes::{NoteKind, StoredNote};

use crate::agreed_list::AgreedList;
use crate::error::{AppError, InternalError};
use crate::fresh;

/// The kind of the stored note. Its key is the digest of the erased text.
const KIND: NoteKind = NoteKind::RemovedDetails;

impl AgreedList {
    /// What the earlier texts of an entry had, and `present` lacks.
    pub(crate) async fn removed_from(
        &self,
        entry: &EntryId,
        present: &PublicPart,
        network: &EntryGraph,
    ) -> Result<RemovedDetails, AppError> {
        let texts = self.consensus.read(|list| list.entry_texts(entry));
        let mut removed = RemovedDetails::default();
        for text in texts.digests.iter().take(texts.superseded()) {
            let digests = match self.parsed_text(*text).await? {
                Some(earlier) => Some(RemovedDigests::of(&earlier, present, network, *text)),
                None => self.noted_removals(*text).await?,
            };
            removed.is_incomplete |= digests.is_none();
            removed.from_texts.extend(digests);
        }
        Ok(removed)
    }

    /// To be called before an earlier text of an entry is deleted. A former entry is never amended, and needs no note.
    pub(super) async fn note_removals(&self, text: Hex32) -> Result<(), AppError> {
        let Some(earlier) = self.parsed_text(text).await? else { return Ok(()) };
        let present = self.consensus.read(|list| {
            let mut listed = list.entries_after(None).filter(|entry| entry.is_listed());
            Some(listed.find(|entry| list.entry_texts(&entry.id).digests.contains(&text))?.public_part)
        });
        let Some(present) = present else { return Ok(()) };
        let Some(present) = self.parsed_text(present).await? else { return Ok(()) };
        let digests = RemovedDigests::of(&earlier, &present, &*self.network().await?, fresh::salt()?);
        let note = StoredNote {
            position: 0,
            kind: KIND,
            matter: text.to_string(),
            document: canonical::to_vec(&digests),
            author: self.members.node_id()?,
            at: comity_system::now(),
        };
        Ok(self.store.notes().add(vec![note], None).await?)
    }

    async fn noted_removals(&self, text: Hex32) -> Result<Option<RemovedDigests>, AppError> {
        let notes = self.store.notes().history(KIND, &text.to_string(), None, 1).await;
        let note = notes.map_err(InternalError::Store)?.pop();
        Ok(note.and_then(|note| canonical::from_slice(&note.document).ok()))
    }

    /// `None` if it is erased, or has not arrived.
    pub(crate) async fn parsed_text(&self, text: Hex32) -> Result<Option<PublicPart>, AppError> {
        Ok(PublicPart::from_json(&self.public_bytes(text).await?).ok())
    }
}
