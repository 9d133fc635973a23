//! Access checks for all proposals of a set at once.

use std::collections::BTreeMap;

use comity_core::{RecordId, SpiffeId};
use comity_store::records::StoredRecord;

use crate::error::{AppError, InternalError};
use crate::records::visibility::RecordVisibility;

impl RecordVisibility {
    /// Loads the own records among these that exist and that this person may see.
    pub(crate) async fn visible_rows(
        &self,
        person: &SpiffeId,
        ids: &[RecordId],
    ) -> Result<BTreeMap<RecordId, StoredRecord>, AppError> {
        let rows = self.store.records().get_many(ids).await.map_err(InternalError::Store)?;
        Ok(rows.into_iter().filter(|row| self.may_see_own(person, row)).map(|row| (row.id, row)).collect())
    }
}
