//! Remembers which entry a draft is meant to amend.

use comity_core::list::EntryId;
use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId, Violations};

use crate::boxed::boxed;
use crate::error::AppError;
use crate::records::Records;
use crate::records::notes::Amends;
use crate::records::view::OwnRecord;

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
        self.add_notes(author, vec![(proposal, Amends { entry: entry.clone() })]).await
    }

    /// The entry that a proposal was drafted to amend. The caller must check first that the person may know of the
    /// proposal.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn amended(&self, proposal: RecordId) -> Result<Option<EntryId>, AppError> {
        Ok(self.note::<Amends>(proposal).await?.map(|note| note.entry))
    }
}
