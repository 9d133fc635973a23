//! What the two people are warned of before they give a dossier.

use comity_core::Timestamp;
use comity_core::approval::Attention;
use comity_core::dossier::Selection;
use comity_core::list::{Case, CaseId, EntryId};

use crate::dossiers::Dossiers;
use crate::error::{AppError, InternalError};
use crate::records::ROWS_PER_PAGE;
use crate::records::early_links::numbers;

impl Dossiers {
    /// The subject's other entries, whose evidence stays out, and the exhibits that had the entry's number too early.
    pub(crate) async fn cautions_of_dossier(&self, selection: &Selection) -> Result<Vec<Attention>, AppError> {
        let listed: Vec<(EntryId, Timestamp)> = self.consensus.read(|list| {
            let entries = Case::of(list, &CaseId::Entry(selection.entry.clone())).entries.into_iter();
            entries.filter_map(|id| list.entry(&id).map(|entry| (id, entry.listed_at))).collect()
        });
        let mut found = Vec::from_iter(self.records.other_entries(&selection.entry).await?);
        for step in selection.exhibits.chunks(ROWS_PER_PAGE) {
            let ids = Vec::from_iter(step.iter().map(|it| it.record));
            for row in self.store.records().get_many(&ids).await.map_err(InternalError::Store)? {
                for (entry, at) in listed.iter().filter(|(entry, _)| numbers(&row.document).any(|it| it == entry)) {
                    if self.records.was_linked_before(&row, entry, *at).await? {
                        found.push(Attention::LinkedBeforeListing { record: row.id, entry: entry.clone() });
                    }
                }
            }
        }
        Ok(found)
    }
}
