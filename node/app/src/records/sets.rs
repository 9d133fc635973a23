//! Access checks for all proposals of a set at once.

use std::collections::BTreeMap;

use comity_core::{Marking, RecordId, SpiffeId};
use comity_store::records::untabled::UntabledProposals;
use comity_store::records::{RecordState, StoredRecord};

use crate::error::{AppError, InternalError};
use crate::records::view::RecordStanding;
use crate::records::{ROWS_PER_PAGE, Records};

/// Drafts of proposals that have one author and one marking.
pub(crate) struct Drafts {
    pub(crate) author: SpiffeId,
    pub(crate) marking: Marking,
    /// In ascending order.
    pub(crate) ids: Vec<RecordId>,
}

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
    ) -> Result<Vec<Drafts>, AppError> {
        let mut drafts = Vec::new();
        for group in self.store.records().untabled_proposals().await.map_err(InternalError::Store)? {
            let UntabledProposals { author, marking, state, mut proposals } = group;
            proposals
                .retain(|(id, written)| is_wanted(id) && self.may_see_own_version(person, *id, &marking, *written));
            let mut ids: Vec<RecordId> = proposals.into_iter().map(|(id, _)| id).collect();
            self.consensus.read(|list| ids.retain(|id| list.ballot_of(*id).is_none()));
            if state == RecordState::Shared {
                ids = self.with_no_party(person, &ids).await?;
            }
            ids.sort_unstable();
            drafts.push(Drafts { author, marking, ids });
        }
        Ok(drafts)
    }

    /// Those of these shared records that no partner has or gets.
    async fn with_no_party(&self, person: &SpiffeId, shared: &[RecordId]) -> Result<Vec<RecordId>, AppError> {
        let mut found = Vec::new();
        for ids in shared.chunks(ROWS_PER_PAGE) {
            let rows = self.visible_rows(person, ids).await?.into_values().collect();
            let own = self.own_all(person, rows).await?;
            found.extend(own.iter().filter(|own| own.standing() == RecordStanding::Draft).map(|own| own.row.id));
        }
        Ok(found)
    }
}
