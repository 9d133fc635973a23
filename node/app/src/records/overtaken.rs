//! A refusal to delist says that an entry stays, which is false once it has left the list.

use comity_core::document::Document;
use comity_core::list::{EntryId, ListState, entry_of_ballot};
use comity_core::reason::Reason;
use comity_core::{RecordId, RecordKind};

use crate::error::{AppError, InternalError};
use crate::records::{ROWS_PER_PAGE, Records};

impl Records {
    /// Why these records cannot be shared, if one is a refusal that a delisting has overtaken.
    pub(super) async fn overtaken_refusal(&self, records: &[RecordId]) -> Result<Option<AppError>, AppError> {
        let ids = Vec::from_iter(records.iter().copied().filter(|id| id.kind() == RecordKind::DelistingRefusal.base()));
        for step in ids.chunks(ROWS_PER_PAGE) {
            for row in self.store.records().get_many(step).await.map_err(InternalError::Store)? {
                if let Document::DelistingRefusal(refusal) = row.document.upgraded()
                    && let Some(entry) = self.consensus.read(|list| former_entry_of(list, refusal.about))
                {
                    let problem = format!("{entry} is no longer listed: the request for its delisting needs no answer");
                    return Ok(Some(AppError::Precondition { reason: Reason::NotListed, problem }));
                }
            }
        }
        Ok(None)
    }
}

fn former_entry_of(list: &ListState, proposal: RecordId) -> Option<EntryId> {
    let entry = list.after_mergers(entry_of_ballot(list.ballot_of(proposal)?)?)?;
    (!entry.is_listed()).then(|| entry.id.clone())
}
