//! Remembers which entry a draft is meant to amend. The request to table it must name the entry again.

use comity_core::list::EntryId;
use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId, Violations, canonical};
use comity_store::judgements::Judgement;
use serde::{Deserialize, Serialize};

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::records::Records;
use crate::records::view::OwnRecord;

/// The kind of the stored judgement. Its key is the proposal's id.
const KIND: &str = "amends";

/// The judgement's document.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
struct StoredAmendment {
    entry: EntryId,
}

impl Records {
    /// Like [`Records::create_record`], for a draft that amends an entry.
    ///
    /// # Errors
    /// There is no such entry, or the draft cannot be stored.
    #[boxed]
    pub async fn create_amendment(
        &self,
        author: &SpiffeId,
        document: &[u8],
        request_id: Option<String>,
        entry: &EntryId,
    ) -> Result<OwnRecord, AppError> {
        if self.consensus.read(|list| list.entry(entry).is_none()) {
            return Err(Violations::one("amends", FieldProblem::NotListed { entry: entry.to_string() }).into());
        }
        let created = self.create_record(author, RecordKind::Proposal, document, request_id).await?;
        self.note_amended(author, created.row.id, entry).await?;
        Ok(created)
    }

    /// Stores which entry a proposal amends.
    pub(crate) async fn note_amended(
        &self,
        author: &SpiffeId,
        proposal: RecordId,
        entry: &EntryId,
    ) -> Result<(), AppError> {
        // A repeated request changes nothing.
        if self.amended(proposal).await?.as_ref() == Some(entry) {
            return Ok(());
        }
        self.note_all_amended(author, &[(proposal, entry.clone())]).await
    }

    /// Stores for each proposal which entry it amends, in one transaction.
    pub(crate) async fn note_all_amended(
        &self,
        author: &SpiffeId,
        new: &[(RecordId, EntryId)],
    ) -> Result<(), AppError> {
        let note = |(proposal, entry): &(RecordId, EntryId)| Judgement {
            position: 0,
            kind: KIND,
            matter: proposal.to_string(),
            document: canonical::to_vec(&StoredAmendment { entry: entry.clone() }),
            author: author.clone(),
            at: fresh::now(),
        };
        Ok(self.store.judgements().add(new.iter().map(note).collect(), None).await?)
    }

    /// The entry that a proposal was drafted to amend. The caller must check first that the person may know of the
    /// proposal.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn amended(&self, proposal: RecordId) -> Result<Option<EntryId>, AppError> {
        let notes = self.store.judgements().history(KIND, &proposal.to_string(), None, 1).await;
        let notes = notes.map_err(InternalError::Store)?;
        let Some(note) = notes.first() else { return Ok(None) };
        let kept = canonical::from_slice::<StoredAmendment>(&note.document);
        let kept = kept.map_err(|error| InternalError::Corrupt { what: "amendment", problem: error.to_string() })?;
        Ok(Some(kept.entry))
    }
}
