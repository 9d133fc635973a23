//! The request to erase several own records, and what its readers are told of each.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{BulkErasure, RecallAction};
use comity_core::messages::reason::Reason;
use comity_core::personal_data::erasure::{ErasureObstacle, ErasureResidue, ErasureStop, PlannedErasure};
use comity_core::records::document::Document;
use comity_core::sharing::recall::Answer;
use comity_core::{FieldProblem, Marking, RecordId, SpiffeId, VersionId, Violations, counted};
use comity_store::records::StoredRecord;

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::plan::PlanContext;
use crate::recalls::Recalls;
use crate::recalls::erasure::ensure_fit_reason;
use crate::recalls::uses::UsesFor;

/// What the erasure of several records would do, as far as one person may know.
#[derive(Debug, Clone)]
pub struct ErasuresPreview {
    /// Each record's plan, with the obstacles that would make the node refuse the request.
    pub records: Vec<(PlannedErasure, Vec<ErasureObstacle>)>,
    /// What remains of any of the records after their erasure.
    pub remains: Vec<ErasureResidue>,
    /// A marking that covers the records, and the other records and the dossiers that the preview names.
    pub marking: Option<Marking>,
}

impl Recalls {
    /// What the erasure of several own records would do, and what would remain. The caller adds the remaining
    /// approvals.
    #[boxed]
    pub(crate) async fn preview_erasures(
        &self,
        person: &SpiffeId,
        records: &BTreeSet<RecordId>,
    ) -> Result<ErasuresPreview, AppError> {
        let rows = self.chosen_rows(person, records).await?;
        self.preview_of(person, person, &versions(&rows), UsesFor::Requester(person)).await
    }

    /// Asks that several own records be erased, and first recalled if they have left.
    ///
    /// # Errors
    /// As the preview, or the reason is missing or names a subject, or a record has an obstacle that no recall ends.
    #[boxed]
    pub async fn request_erasures(
        &self,
        author: &SpiffeId,
        records: &BTreeSet<RecordId>,
        reason: String,
    ) -> Result<ApprovalRequest, AppError> {
        let rows = self.chosen_rows(author, records).await?;
        rows.iter().try_for_each(|row| ensure_fit_reason(&reason, row))?;
        let erasures = BulkErasure { records: versions(&rows), reason, seed: fresh::salt()? };
        self.plan_erasures(PlanContext::Request(author), &erasures).await?;
        let summary =
            format!("erase {} for good, and first recall those that have left", counted(rows.len(), "record"));
        Ok(ApprovalRequest::new(author, RecallAction::EraseMany(erasures), summary, None))
    }

    /// Refuses the request if any record has an obstacle. After the request, an obstacle stops only the erasure of its
    /// own record.
    pub(super) async fn plan_erasures(&self, context: PlanContext<'_>, erasures: &BulkErasure) -> Result<(), AppError> {
        let PlanContext::Request(author) = context else { return Ok(()) };
        let chosen = BTreeSet::from_iter(erasures.records.keys().copied());
        let ids: Vec<RecordId> = chosen.iter().copied().collect();
        let possible = self.possible_uses(UsesFor::Requester(author), &ids).await?;
        let mut problems = Vec::new();
        for record in &chosen {
            let row = self.record_visibility.own_row(author, *record).await?;
            let mut obstacles = self.obstacles(&row, &BTreeSet::new(), &possible).await?;
            obstacles.retain(|obstacle| !passes(obstacle, &row, &chosen));
            problems.extend(obstacles.iter().map(|obstacle| format!("{record}: {obstacle}")));
        }
        if problems.is_empty() {
            return Ok(());
        }
        let problem = format!("nothing was requested, because some cannot be erased yet. {}", problems.join("; "));
        Err(AppError::Precondition { reason: Reason::NotErasable, problem })
    }

    /// Builds the preview, without the records that are erased already.
    pub(crate) async fn preview_of(
        &self,
        person: &SpiffeId,
        author: &SpiffeId,
        versions: &BTreeMap<RecordId, VersionId>,
        whom: UsesFor<'_>,
    ) -> Result<ErasuresPreview, AppError> {
        let ids = Vec::from_iter(versions.keys().copied());
        let chosen = BTreeSet::from_iter(ids.iter().copied());
        let mut records = Vec::new();
        let mut remains = Vec::new();
        let mut markings = Vec::new();
        let possible = self.possible_uses(whom, &ids).await?;
        let mut addressees = self.dossiers.addressees(Some(person), &ids).await?;
        let mut addressees_for_author = self.dossiers.addressees(Some(author), &ids).await?;
        for row in self.store.records().get_many(&ids).await.map_err(InternalError::Store)? {
            let mut obstacles = self.obstacles(&row, &BTreeSet::new(), &possible).await?;
            obstacles.retain(|obstacle| !passes(obstacle, &row, &chosen));
            let answers = self.parties_of(row.id).await?;
            let mut parties = self.store.outbox().ever_received(row.id).await.map_err(InternalError::Store)?;
            parties
                .retain(|party| !answers.iter().any(|it| it.party == *party && it.answer == Some(Answer::Destroyed)));
            let is_kept = answers.iter().any(|it| it.answer.is_some_and(|answer| answer != Answer::Destroyed));
            let dossiers = addressees.remove(&row.id).unwrap_or_default();
            // The node stops at a dossier that is hidden from the author, which this reader may know of.
            let of_author = addressees_for_author.remove(&row.id).unwrap_or_default();
            let is_hidden_from_author = dossiers.markings.len() > of_author.markings.len();
            let has_changed = versions.get(&row.id) != Some(&row.version);
            let stops = [
                (has_changed, ErasureStop::Changed),
                (!obstacles.is_empty(), ErasureStop::InUse),
                (is_kept, ErasureStop::Kept),
                (is_hidden_from_author, ErasureStop::InDossier),
            ];
            let stop = stops.into_iter().find_map(|(applies, stop)| applies.then_some(stop));
            markings.extend(dossiers.markings.iter().chain([row.document.marking()]).cloned());
            remains.extend(self.remains_after_answers(Some(person), row.id).await?);
            let parties = parties.into_iter().collect();
            let authorities = dossiers.into_named();
            let planned = PlannedErasure { record: row.id, parties, authorities, is_stopped: stop.is_some(), stop };
            records.push((planned, obstacles));
        }
        for (other, marking) in self.remaining_records(person, &ids).await? {
            remains.push(other);
            markings.push(marking);
        }
        let marking = markings.into_iter().reduce(|all, next| all.combine(&next));
        Ok(ErasuresPreview { records, remains: each_once(remains), marking })
    }

    /// What remains after an erasure that waits until every party has answered its recall.
    pub(super) async fn remains_after_answers(
        &self,
        reader: Option<&SpiffeId>,
        record: RecordId,
    ) -> Result<Vec<ErasureResidue>, AppError> {
        let asked = self.parties_of(record).await?;
        let mut remains = self.remains(reader, record).await?;
        remains.retain(
            |it| !matches!(it, ErasureResidue::Unanswered { party } if asked.iter().any(|it| it.party == *party)),
        );
        Ok(remains)
    }

    /// Loads the chosen records. A recall of a chosen record is left out, because it is erased with that record.
    async fn chosen_rows(
        &self,
        person: &SpiffeId,
        records: &BTreeSet<RecordId>,
    ) -> Result<Vec<StoredRecord>, AppError> {
        if !(1..=BulkErasure::RECORDS_MAX).contains(&records.len()) {
            let problem = FieldProblem::none_or_too_many(records.len(), BulkErasure::RECORDS_MAX);
            return Err(Violations::one("records", problem).into());
        }
        let mut rows = Vec::new();
        for record in records {
            rows.push(self.record_visibility.own_row(person, *record).await?);
        }
        rows.retain(|row| !matches!(&row.document, Document::Recall(recall) if records.contains(&recall.about)));
        Ok(rows)
    }
}

/// Whether an obstacle ends by the record's recall, by the answers to that, or by the erasure of another chosen record.
pub(super) fn passes(obstacle: &ErasureObstacle, row: &StoredRecord, chosen: &BTreeSet<RecordId>) -> bool {
    match obstacle {
        ErasureObstacle::NotRecalled | ErasureObstacle::WritableDossier { .. } | ErasureObstacle::Unanswered { .. } => {
            true
        }
        ErasureObstacle::UntoldAuthority { .. } => row.recalled.is_some(),
        ErasureObstacle::PartOf { record } => chosen.contains(record),
        ErasureObstacle::OpenBallot { .. }
        | ErasureObstacle::ListedEntry { .. }
        | ErasureObstacle::EvidenceInUse { .. }
        | ErasureObstacle::WaitingApproval { .. } => false,
    }
}

pub(super) fn each_once(remains: Vec<ErasureResidue>) -> Vec<ErasureResidue> {
    let mut once = Vec::new();
    for remainder in remains {
        if !once.contains(&remainder) {
            once.push(remainder);
        }
    }
    once
}

fn versions(rows: &[StoredRecord]) -> BTreeMap<RecordId, VersionId> {
    rows.iter().map(|row| (row.id, row.version)).collect()
}

#[cfg(test)]
#[path = "many_erasures_tests.rs"]
mod tests;
