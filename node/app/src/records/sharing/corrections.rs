//! Corrections of shared records. Unlike an edit, they wait for another person and keep the shares with their terms.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{Correction, RecordAction};
use comity_core::approvals::outcome::Outcome;
use comity_core::messages::reason::Reason;
use comity_core::records::document::{Document, LinkTarget};
use comity_core::{Cause, RecordId, SpiffeId, VersionId, Violations};
use comity_store::records::{RecordState, Revision, StoredRecord};

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::plan::{PlanContext, PlanResult};
use crate::records::sharing::RecordSharing;
use crate::records::sharing::plans::{RecordPlan, holders};
use crate::records::waiting_document::{document_of, waiting_document};
use crate::records::{ROWS_PER_PAGE, ensure_not_taken_back};

impl RecordSharing {
    /// Replaces the document of an own record, and keeps its shares. If it has any, nothing changes yet, and the request
    /// for another person's approval is returned. The same document changes nothing.
    ///
    /// # Errors
    /// As [`RecordEditor::update_record`], or the marking differs by more than further parties, or a share is paused so that it would carry no new version.
    #[boxed]
    pub async fn correct_record(
        &self,
        author: &SpiffeId,
        id: RecordId,
        expected: VersionId,
        document: &[u8],
    ) -> Result<Option<ApprovalRequest>, AppError> {
        let row = self.visibility.current(author, id, Some(expected)).await?;
        if !id.kind().can_be_corrected() {
            let problem = Cause::RecordKind.explained("expected a proposal, an incident or an evidence reference");
            return Err(Violations::one("id", problem).into());
        }
        ensure_not_taken_back(&row)?;
        let document = self.editor.edited_document(author, &row, document).await?;
        // INVARIANT: people decided on each share under one marking, so another marking needs new decisions. A further
        // party in it gets nothing without a share of its own.
        if !document.marking().only_adds_parties_to(row.document.marking()) {
            let problem = format!(
                "a correction can only add states to the marking of {id}. For any other change of the marking, end its \
                 shares, and share it again"
            );
            return Err(AppError::Precondition { reason: Reason::SharesWouldEnd, problem });
        }
        if document == row.document {
            return self.cautions.ensure_may_leave(&row).map(|()| None);
        }
        let correction = Correction {
            record: id,
            replaces: row.version,
            document: Some(String::from_utf8_lossy(&document.to_json()).into_owned()),
            changed_links: changed_links(&row.document, &document),
            parties: holders(&row),
            version: fresh::version()?,
            salts: [fresh::salt()?, fresh::salt()?],
        };
        let context = PlanContext::Request(author);
        let plan = self.plan_correction(context, &correction).await?;
        if correction.parties.is_empty() {
            return self.commit(context, plan).await.map(|()| None);
        }
        // INVARIANT: a party gets only versions on which two people decided.
        let summary = format!("correct {id}, {}, and keep its shares", document.marking());
        Ok(Some(ApprovalRequest::new(
            author,
            RecordAction::Correction(Box::new(correction)),
            summary,
            Some(row.version),
        )))
    }

    pub(crate) async fn plan_correction(
        &self,
        context: PlanContext<'_>,
        correction: &Correction,
    ) -> PlanResult<RecordPlan> {
        let Correction { record, replaces, version, salts, .. } = *correction;
        let row = self.stored_row(record).await?;
        if self.store.records().version(record, version).await.map_err(InternalError::Store)?.is_some() {
            if !context.is_open() {
                self.ensure_version_may_leave(&row, version)?;
            }
            return Ok(RecordPlan::Nothing);
        }
        self.ensure_version_may_leave(&row, replaces)?;
        let document = match context.approval() {
            Some(approval) => waiting_document(approval)?,
            None => document_of(correction)?,
        };
        let document = match document {
            Some(document) => document,
            None if context.is_open() => return Err(AppError::NotFound(record.kind().as_str()).into()),
            // It was refused, so nothing is left to plan.
            None => return Ok(RecordPlan::Nothing),
        };
        let author = context.author().clone();
        let revision = Revision { version, document, author, at: comity_system::now(), salts };
        self.plan_revision(row, revision, &correction.parties).await
    }

    /// Refuses to table a proposal while a correction of its present version waits for approval. The members would
    /// get the text that is known to be wrong, and a tabled proposal cannot be corrected.
    ///
    /// A proposal has no links, so whoever may see it may also see its correction.
    pub(crate) async fn ensure_no_waiting_correction(&self, row: &StoredRecord) -> Result<(), AppError> {
        // A draft has no shares, so it is corrected without an approval.
        if row.state == RecordState::Draft {
            return Ok(());
        }
        let approvals = self.store.approvals().undecided_about(&row.id.to_string(), ROWS_PER_PAGE).await;
        for approval in approvals.map_err(InternalError::Store)? {
            let action = approval.action().map_err(InternalError::Store)?;
            let is_of_this_version = action.correction().is_some_and(|correction| correction.replaces == row.version);
            if is_of_this_version && !approval.has_expired(comity_system::now()) {
                let problem = format!(
                    "a correction of {} waits for approval, and must be decided first: comity approve show {}",
                    row.id, approval.id
                );
                return Err(AppError::Precondition { reason: Reason::CorrectionWaits, problem });
            }
        }
        Ok(())
    }

    pub(crate) async fn outcome_of_correction(
        &self,
        author: &SpiffeId,
        correction: &Correction,
    ) -> Result<Outcome, AppError> {
        let Correction { record, version, .. } = *correction;
        let mut parties = Vec::new();
        let mut without = BTreeMap::new();
        for party in holders(&self.stored_row(record).await?) {
            match self.policies.causes(author, party, &[record]).await?.remove(&record) {
                Some(cause) => without.extend([(party, cause)]),
                None => parties.push(party),
            }
        }
        Ok(Outcome::Corrected { record, version, parties, without })
    }
}

/// The records to which only one of the two documents links.
fn changed_links(before: &Document, after: &Document) -> Vec<RecordId> {
    let [before, after] = [before, after].map(|document| BTreeSet::from_iter(document.links()));
    let records = before.symmetric_difference(&after).filter_map(|link| match link {
        LinkTarget::Record(record) => Some(*record),
        LinkTarget::Entry(_) => None,
    });
    records.collect()
}
