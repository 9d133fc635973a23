//! Messages that became false while they waited: a refusal to delist an entry that has left the list, and support for
//! a proposal that has changed.

use comity_core::RecordId;
use comity_core::list::{EntryId, ListState, entry_of_ballot};
use comity_core::messages::reason::Reason;
use comity_core::records::document::{Document, Opinion};
use comity_store::records::StoredRecord;

use crate::error::AppError;
use crate::plan::{ActionObstacle, PlanResult};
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

    /// An opinion names no version, so its proposer takes support for that of the text which it has at that time.
    pub(super) async fn ensure_support_is_for_present_text(&self, row: &StoredRecord) -> PlanResult<()> {
        let Document::Opinion(Opinion { about, stance, .. }) = row.document.clone().upgraded() else { return Ok(()) };
        if !stance.is_support() || about.originator() == self.members.member() {
            return Ok(());
        }
        if self.visibility.marking_history(about).await?.last().is_none_or(|newest| newest.since <= row.written) {
            return Ok(());
        }
        let problem = format!("{about} has changed since this support was written: read it, and give a new opinion");
        Err(ActionObstacle::of_changed(about, AppError::Precondition { reason: Reason::VersionChanged, problem }))
    }
}

fn former_entry_of(list: &ListState, proposal: RecordId) -> Option<EntryId> {
    let entry = list.after_mergers(entry_of_ballot(list.ballot_of(proposal)?)?)?;
    (!entry.is_listed()).then(|| entry.id.clone())
}
