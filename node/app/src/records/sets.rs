//! Access checks for all proposals of a set at once.

use std::collections::BTreeMap;

use comity_core::{Marking, RecordId, SpiffeId};
use comity_store::records::{RecordState, StoredRecord};
use comity_store::titles::UntabledProposal;

use crate::error::{AppError, InternalError};
use crate::records::view::RecordStanding;
use crate::records::{ROWS_PER_PAGE, Records};

/// What a task says of a draft.
pub(crate) struct DraftProposal {
    pub(crate) id: RecordId,
    pub(crate) author: SpiffeId,
    pub(crate) title: String,
    pub(crate) marking: Marking,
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
    ) -> Result<Vec<DraftProposal>, AppError> {
        let mut drafts = Vec::new();
        let mut to_read = Vec::new();
        for proposal in self.store.titles().untabled_proposals().await.map_err(InternalError::Store)? {
            let UntabledProposal { id, author, version, title_of_draft } = proposal;
            match title_of_draft {
                _ if !is_wanted(&id) || self.ballot_of(id).is_some() => {}
                Some(_) if !self.may_see_own_version(person, id, &version.marking, version.since) => {}
                Some(title) => drafts.push(DraftProposal { id, author, title, marking: version.marking }),
                None => to_read.push(id),
            }
        }
        for ids in to_read.chunks(ROWS_PER_PAGE) {
            let rows = self.visible_rows(person, ids).await?.into_values();
            let (unshared, shared): (Vec<_>, Vec<_>) = rows.partition(|row| row.state == RecordState::Draft);
            let shared = self.own_all(person, shared).await?.into_iter();
            let unsent = shared.filter(|own| own.standing() == RecordStanding::Draft).map(|own| own.row);
            drafts.extend(unsent.chain(unshared).map(DraftProposal::from));
        }
        Ok(drafts)
    }
}

impl From<StoredRecord> for DraftProposal {
    fn from(row: StoredRecord) -> Self {
        Self { id: row.id, title: row.document.title(), marking: row.document.marking().clone(), author: row.author }
    }
}
