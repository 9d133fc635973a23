//! Makes stand-ins for the restrictions that a restore has lost. The file `erasures` names them, without their texts.

use comity_core::approvals::action::{Action, RecordAction};
use comity_core::approvals::approval::ApprovalKind;
use comity_core::records::clearance::Clearance;
use comity_core::sharing::dossier::{Addressee, Selection};
use comity_core::values::canonical;
use comity_core::{RecordId, SpiffeId, Timestamp, VersionId};
use comity_store::NationalStore;
use comity_store::approvals::NewApproval;
use comity_store::records::StoredRecord;
use comity_store::restore::restriction_lines::{GivenDossier, Restriction, RestrictionLine, unknown_person};
use comity_store::restore::restrictions::StandIn;

use crate::dossiers::given::DossierWrittenNote;
use crate::error::{AppError, InternalError};
use crate::records::notes::stored::{ExcludedFromBatch, Note as _};
use crate::records::services::RecordServices;

pub(crate) struct StandIns<'a> {
    store: &'a NationalStore,
    records: &'a RecordServices,
    author: SpiffeId,
}

impl<'a> StandIns<'a> {
    /// INVARIANT: this comes before the node serves, so that nothing is read or released without its restrictions.
    pub(crate) async fn make_all(store: &'a NationalStore, records: &'a RecordServices) -> Result<(), AppError> {
        let stand_ins = Self { store, records, author: unknown_person().map_err(InternalError::Store)? };
        let unreadable = |problem: String| InternalError::Corrupt { what: "file of erasures", problem };
        for line in store.restrictions().lacking().await.map_err(|error| unreadable(error.to_string()))? {
            let stand_in = stand_ins.of(&line).await?;
            store.restrictions().stand_in(line, stand_in).await.map_err(InternalError::Store)?;
        }
        Ok(())
    }

    async fn of(&self, line: &RestrictionLine) -> Result<StandIn, AppError> {
        match &line.restriction {
            Restriction::Condition { record } => self.condition(*record).await,
            Restriction::Dossier(dossier) => self.dossier(dossier, line.at).await,
            Restriction::Excluded { record, version, approval } => {
                self.exclusion(*record, *version, approval, line.at).await
            }
            Restriction::MarkingRaised { .. } => Ok(StandIn::Marking(self.records.visibility.marking_of_lost())),
            // The store has made these when it was opened.
            Restriction::Retention { .. } | Restriction::RetentionEnded { .. } => Ok(StandIn::Nothing),
        }
    }

    async fn condition(&self, record: RecordId) -> Result<StandIn, AppError> {
        let Some(row) = self.row(record).await? else { return Ok(StandIn::Nothing) };
        let mut conditions = self.records.notes.stored_conditions(record).await?;
        conditions.add_lost(self.records.notes.marking_of_condition(&row));
        Ok(StandIn::Note(conditions.to_stored(record.to_string(), &self.author)))
    }

    async fn exclusion(
        &self,
        record: RecordId,
        excluded: VersionId,
        approval: &str,
        at: Timestamp,
    ) -> Result<StandIn, AppError> {
        // The excluded version may be lost. Then the one before it counts, which nobody has reworked either.
        let row = self.row(record).await?.filter(|row| row.version == excluded || row.written <= at);
        let note = row.map(|row| ExcludedFromBatch { approval: approval.to_owned(), version: row.version });
        Ok(note.map_or(StandIn::Nothing, |note| StandIn::Note(note.to_stored(record.to_string(), &self.author))))
    }

    async fn dossier(&self, given: &GivenDossier, at: Timestamp) -> Result<StandIn, AppError> {
        let GivenDossier { approval, requested, entry, intended_use, list_size, network, exhibits } = given.clone();
        let first = self.records.notes.notes::<DossierWrittenNote>(&approval, 1).await?.pop();
        let mut written = first.unwrap_or(DossierWrittenNote { at, list_size, network: [].into() });
        written.network.extend(network);
        // The case has the approval's id, so that two lost dossiers do not count as those of one authority.
        let to =
            Addressee { authority: "an unknown authority".to_owned(), case: format!("{approval}, lost in a restore") };
        let summary = format!("give a dossier on {entry} to {to}");
        let clearance = Clearance { tier: self.records.visibility.marking_of_lost().tier, compartments: [].into() };
        let resource = entry.to_string();
        let selection = Selection { entry, to, intended_use, clearance, exhibits, left_out: Vec::new() };
        let new = NewApproval {
            id: approval.clone(),
            kind: ApprovalKind::Dossier,
            author: self.author.clone(),
            author_chain: String::new(),
            payload: canonical::to_vec(&Action::from(RecordAction::Dossier(Box::new(selection)))),
            summary,
            resource,
            resource_version: None,
            created: requested,
            expires: at,
        };
        Ok(StandIn::Dossier(Box::new(new), written.to_stored(approval, &self.author)))
    }

    /// `None` also for a damaged record, which nobody can read or release.
    async fn row(&self, record: RecordId) -> Result<Option<StoredRecord>, AppError> {
        Ok(self.store.records().get_many(&[record]).await.map_err(InternalError::Store)?.pop())
    }
}

#[cfg(test)]
#[path = "stand_ins_tests.rs"]
mod tests;
