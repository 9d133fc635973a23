//! Access checks for all proposals of a set at once.

use std::collections::BTreeMap;

use comity_core::{RecordId, SpiffeId};
use comity_store::records::{RecordState, StoredRecord};

use crate::error::{AppError, InternalError};
use crate::records::view::RecordStanding;
use crate::records::{ROWS_PER_PAGE, Records};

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

    /// The own proposals that are wanted, that this person may see, and whose present version no partner has or gets.
    pub(crate) async fn draft_proposals(
        &self,
        person: &SpiffeId,
        is_wanted: &(dyn Fn(&RecordId) -> bool + Sync),
    ) -> Result<Vec<StoredRecord>, AppError> {
        let mut ids = self.store.records().untabled_proposals().await.map_err(InternalError::Store)?;
        ids.retain(|id| is_wanted(id) && self.ballot_of(*id).is_none());
        let mut drafts = Vec::new();
        for ids in ids.chunks(ROWS_PER_PAGE) {
            let rows = self.visible_rows(person, ids).await?.into_values();
            let (unshared, shared): (Vec<_>, Vec<_>) = rows.partition(|row| row.state == RecordState::Draft);
            let shared = self.own_all(person, shared).await?.into_iter();
            drafts.extend(
                shared.filter(|own| own.standing() == RecordStanding::Draft).map(|own| own.row).chain(unshared),
            );
        }
        Ok(drafts)
    }
}
