//! A refusal to delist says that an entry stays, which is false once it has left the list.

use comity_core::RecordId;
use comity_core::list::{EntryId, ListState, entry_of_ballot};
use comity_core::messages::reason::Reason;
use comity_core::records::document::Document;
use comity_store::records::StoredRecord;

use crate::error::AppError;
use crate::records::sharing::RecordSharing;

impl RecordSharing {
    /// Refuses to share a refusal that a delisting has overtaken.
    pub(super) fn ensure_refusal_is_true(&self, row: StoredRecord) -> Result<(), AppError> {
        if let Document::DelistingRefusal(refusal) = row.document.upgraded()
            && let Some(entry) = self.consensus.read(|list| former_entry_of(list, refusal.about))
        {
            let problem = format!("{entry} is no longer listed: the request for its delisting needs no answer");
            return Err(AppError::Precondition { reason: Reason::NotListed, problem });
        }
        Ok(())
    }
}

fn former_entry_of(list: &ListState, proposal: RecordId) -> Option<EntryId> {
    let entry = list.after_mergers(entry_of_ballot(list.ballot_of(proposal)?)?)?;
    (!entry.is_listed()).then(|| entry.id.clone())
}
