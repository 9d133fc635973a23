//! Access checks for all proposals of a set at once.

use std::collections::BTreeMap;

use comity_core::release::{Action as View, RecordHeader};
use comity_core::{RecordId, SpiffeId};
use comity_store::records::StoredRecord;

use crate::error::{AppError, InternalError};
use crate::records::Records;

impl Records {
    /// Those of these own records that exist and that this person may see.
    pub(crate) async fn visible_rows(
        &self,
        person: &SpiffeId,
        ids: &[RecordId],
    ) -> Result<BTreeMap<RecordId, StoredRecord>, AppError> {
        let rows = self.store.records().get_many(ids).await.map_err(InternalError::Store)?;
        Ok(rows.into_iter().filter(|row| self.may_see_own(person, row)).map(|row| (row.id, row)).collect())
    }

    /// Whether a person may see every one of these own proposals.
    pub(crate) async fn may_see_all_proposals(&self, person: &SpiffeId, ids: &[RecordId]) -> Result<bool, AppError> {
        let markings = self.store.records().markings(ids).await.map_err(InternalError::Store)?;
        if markings.len() < ids.len() && !self.may_see_lost(person) {
            return Ok(false);
        }
        Ok(markings.into_iter().all(|(id, marking, written)| {
            let tier = self.policies.equivalences.tier(id.originator(), &marking, written);
            self.policies.may_see(
                person,
                View::ReadSources,
                &RecordHeader { tier, ..RecordHeader::new(id, marking) },
                None,
            )
        }))
    }
}
