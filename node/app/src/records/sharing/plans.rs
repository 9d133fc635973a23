//! Plans what two people decide on own records, and stores it.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::SharedVersion;
use comity_core::list::EntryId;
use comity_core::{MemberId, RecordId, RecordKind, Timestamp, VersionId};
use comity_store::records::{NewRecord, NewShare, RecordError, Revision, StoredRecord, StoredShare};

use crate::error::{AppError, InternalError};
use crate::plan::{ActionObstacle, PlanContext, PlanResult};
use crate::policies::terms::share_of;
use crate::records::ROWS_PER_PAGE;
use crate::records::sharing::RecordSharing;

/// What an action on records has to write.
pub(crate) enum RecordPlan {
    /// It writes nothing, or an attempt before a crash has written all.
    Nothing,
    /// `new` is the grant or the reply that goes with the shares.
    Release { new: Vec<NewRecord>, shares: Vec<NewShare> },
    /// The version after `before`, which the parties in `kept` get on their present terms.
    Revision { before: Box<StoredRecord>, revision: Box<Revision>, kept: BTreeSet<MemberId> },
}

impl RecordSharing {
    pub(crate) async fn plan_share(
        &self,
        context: PlanContext<'_>,
        records: &[SharedVersion],
        parties: &[MemberId],
        until: Option<Timestamp>,
    ) -> PlanResult<RecordPlan> {
        let share = NewShare {
            records: records.iter().map(|shared| (shared.record, shared.version)).collect(),
            parties: parties.iter().copied().collect(),
            terms: StoredShare { until, onward: None },
            at: comity_system::now(),
        };
        let to_read = match context {
            PlanContext::Page { .. } => self.without_unchanged_evidence(&share.records).await?,
            PlanContext::Request(_) | PlanContext::Decision(_) => share.records.clone(),
        };
        for row in self.rows_that_may_leave(&to_read).await? {
            self.editor.check_links_to_proposals(Some(row.id), &row.document, parties).await?;
            if context.is_open() {
                self.ensure_support_is_for_present_text(&row).await?;
            }
            self.ensure_refusal_is_true(row)?;
        }
        self.ensure_no_later_decision(context, &share).await?;
        Ok(RecordPlan::Release { new: Vec::new(), shares: vec![share] })
    }

    /// Every list of approvals plans each pending share, and reading its records would take most of that time. The text
    /// of evidence or of an incident never stands in the way of a share.
    async fn without_unchanged_evidence(
        &self,
        records: &[(RecordId, VersionId)],
    ) -> Result<Vec<(RecordId, VersionId)>, AppError> {
        let ids = records.iter().map(|(id, _)| *id);
        let ids: Vec<RecordId> =
            ids.filter(|id| matches!(id.kind(), RecordKind::Evidence | RecordKind::Incident)).collect();
        let in_force = self.store.records().versions_in_force(&ids).await.map_err(InternalError::Store)?;
        Ok(records.iter().filter(|(id, version)| in_force.get(id) != Some(version)).copied().collect())
    }

    /// A new version that keeps the shares. `parties` are those that its author knew of.
    pub(super) async fn plan_revision(
        &self,
        row: StoredRecord,
        revision: Revision,
        parties: &[MemberId],
    ) -> PlanResult<RecordPlan> {
        let holders = holders(&row);
        if holders.iter().any(|party| !parties.contains(party)) {
            return Err(ActionObstacle::of_other_version(row.id));
        }
        row.expect_revisable_to(row.version, &revision.document, self.editor.unsuccessful_ballot(&row))?;
        self.editor.check_links_to_proposals(Some(row.id), &revision.document, &holders).await?;
        self.policies.ensure_change_arrives(&row, &revision.document, &holders).await?;
        let kept = parties.iter().copied().collect();
        Ok(RecordPlan::Revision { before: Box::new(row), revision: Box::new(revision), kept })
    }

    /// The records in their order, if each still has its version and may leave this member. The caller has checked
    /// that its person may see them.
    pub(crate) async fn rows_that_may_leave(&self, records: &[(RecordId, VersionId)]) -> PlanResult<Vec<StoredRecord>> {
        let mut rows = Vec::with_capacity(records.len());
        let mut obstacles = Vec::new();
        for step in records.chunks(ROWS_PER_PAGE) {
            let ids: Vec<RecordId> = step.iter().map(|(record, _)| *record).collect();
            let found = self.store.records().get_many(&ids).await.map_err(InternalError::Store)?;
            let mut found: BTreeMap<_, _> = found.into_iter().map(|row| (row.id, row)).collect();
            for &(record, version) in step {
                // A list leaves out what is damaged, and reading the one record says so.
                let row = match found.remove(&record) {
                    None => self.store.records().get(record).await.map_err(InternalError::Store)?,
                    row => row,
                };
                let Some(row) = row else {
                    obstacles.push(AppError::NotFound(record.kind().as_str()).into());
                    continue;
                };
                obstacles.extend(self.ensure_version_may_leave(&row, version).err());
                rows.push(row);
            }
        }
        ActionObstacle::ensure_none(obstacles).map(|()| rows)
    }

    /// An own record, for a caller that has checked who may see it.
    pub(crate) async fn stored_row(&self, record: RecordId) -> Result<StoredRecord, AppError> {
        let row = self.store.records().get(record).await.map_err(InternalError::Store)?;
        row.ok_or(AppError::NotFound(record.kind().as_str()))
    }

    pub(crate) fn ensure_version_may_leave(&self, row: &StoredRecord, version: VersionId) -> PlanResult<()> {
        self.cautions.ensure_may_leave(row).map_err(|error| ActionObstacle::of_changed(row.id, error))?;
        if row.version == version { Ok(()) } else { Err(ActionObstacle::of_other_version(row.id)) }
    }

    /// INVARIANT: an approval that was requested before a share was taken back, or got other terms, does not undo that.
    pub(crate) async fn ensure_no_later_decision(&self, context: PlanContext<'_>, share: &NewShare) -> PlanResult<()> {
        let Some(approval) = context.approval().filter(|_| context.is_open()) else { return Ok(()) };
        let later = self.store.records().later_decisions(share, approval.position).await;
        let first = later.map_err(InternalError::Store)?.into_iter().max_by_key(|later| later.kind);
        match first {
            Some(later) => Err(RecordError::from(later).into()),
            None => Ok(self.cautions.ensure_no_later_report(approval, share).await?),
        }
    }

    /// Writes a plan, unless a version or a share that it has read has changed since.
    pub(crate) async fn commit(&self, context: PlanContext<'_>, plan: RecordPlan) -> Result<(), AppError> {
        match plan {
            RecordPlan::Nothing => {}
            RecordPlan::Release { new, shares } => {
                // An expulsion that is noted only later would pause these shares, too.
                self.policies.note_expulsions().await?;
                let annulled = self.annulled_entries(&shares).await?;
                let approval = context.approval().map(|approval| approval.position);
                self.store.records().create_and_share(new, shares, annulled, approval).await?;
            }
            RecordPlan::Revision { before, revision, kept } => {
                self.notes.note_dropped_links(context.author(), &before, &revision.document).await?;
                let closed = self.editor.unsuccessful_ballot(&before);
                self.store.records().revise_for(before.id, before.version, *revision, kept, closed).await?;
            }
        }
        Ok(())
    }

    /// The annulled entry of each of the records to be shared. Their approver has been shown it, so its pause ends.
    async fn annulled_entries(&self, shares: &[NewShare]) -> Result<BTreeMap<RecordId, EntryId>, AppError> {
        let records: Vec<RecordId> = shares.iter().flat_map(|share| &share.records).map(|(id, _)| *id).collect();
        let annulled = self.cautions.annulled_among(None, &records).await?;
        Ok(annulled.into_iter().map(|(record, annulment)| (record, annulment.entry)).collect())
    }
}

/// The parties whose shares have not ended, whatever their policies allow now.
pub(crate) fn holders(row: &StoredRecord) -> Vec<MemberId> {
    let now = comity_system::now();
    row.shares.iter().filter(|(_, share)| share_of(share).holds(now)).map(|(party, _)| *party).collect()
}
