//! What the two people are warned of before they give a dossier.

use comity_core::approvals::approval::CautionCode;
use comity_core::list::{Case, CaseId};
use comity_core::records::document::LinkTarget;
use comity_core::sharing::dossier::Selection;

use crate::dossiers::Dossiers;
use crate::error::AppError;
use crate::records::reading::related::link_targets;

impl Dossiers {
    /// The subject's other entries, whose evidence stays out, and the exhibits that had the entry's number too early.
    /// Those were named, or were selected by a release up to 0.8.0.
    pub(crate) async fn cautions_of_dossier(&self, selection: &Selection) -> Result<Vec<CautionCode>, AppError> {
        let mut found = Vec::from_iter(self.record_cautions.other_entries(&selection.entry).await?);
        let case = self.consensus.read(|list| link_targets(Case::of(list, &CaseId::Entry(selection.entry.clone()))));
        let void = self.record_notes.void_links(&case).await?;
        for record in selection.exhibits.iter().map(|exhibit| exhibit.record) {
            for link in case.iter().filter(|link| void.has(record, link)) {
                if let LinkTarget::Entry(entry) = link {
                    found.push(CautionCode::LinkedBeforeListing { record, entry: entry.clone() });
                }
            }
        }
        Ok(found)
    }
}
