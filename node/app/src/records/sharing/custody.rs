//! Handovers of the material of an evidence reference. Like corrections, they keep the reference's shares.

use comity_core::approvals::action::RecordAction;
use comity_core::approvals::outcome::Outcome;
use comity_core::records::document::{CustodyEvent, Document};
use comity_core::values::canonical::{self, Hex32};
use comity_core::{Cause, FieldProblem, MemberId, RecordId, SpiffeId, VersionId, Violations};
use comity_store::records::{Revision, StoredRecord};

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::plan::{ActionObstacle, PlanContext, PlanResult};
use crate::records::sharing::RecordSharing;
use crate::records::sharing::plans::{RecordPlan, holders};
use crate::records::sharing::requests::joined;

impl RecordSharing {
    /// Adds a custody event, which is given as JSON. If the reference is shared, nothing changes yet, and the request for
    /// another person's approval is returned.
    ///
    /// # Errors
    /// There is no such reference, it was taken back, or the event is invalid.
    #[boxed]
    pub async fn add_custody_event(
        &self,
        author: &SpiffeId,
        id: RecordId,
        event: &[u8],
    ) -> Result<Option<ApprovalRequest>, AppError> {
        let row = self.visibility.own_row(author, id).await?;
        let event: CustodyEvent = canonical::from_slice(event)
            .map_err(|error| Violations::one("event", FieldProblem::invalid(error.to_string())))?;
        let version = fresh::version()?;
        let salts = [fresh::salt()?, fresh::salt()?];
        let parties = holders(&row);
        let context = PlanContext::Request(author);
        let plan = self.plan_handover(context, (id, version), &event, &parties, salts).await?;
        if parties.is_empty() {
            return self.commit(context, plan).await.map(|()| None);
        }
        // INVARIANT: a party gets only versions on which two people decided.
        let marking = row.document.marking();
        let summary = format!("add a handover to {id}, {marking}, which stays shared with {}", joined(&parties));
        let action = RecordAction::Custody { record: id, event: Box::new(event), parties, version, salts };
        Ok(Some(ApprovalRequest::new(author, action, summary, None)))
    }

    /// The event is added to the present version, so that several handovers can wait at once.
    pub(crate) async fn plan_handover(
        &self,
        context: PlanContext<'_>,
        (record, version): (RecordId, VersionId),
        event: &CustodyEvent,
        parties: &[MemberId],
        salts: [Hex32; 2],
    ) -> PlanResult<RecordPlan> {
        let row = self.stored_row(record).await?;
        let stored = self.store.records();
        if context.is_open() && stored.version(record, version).await.map_err(InternalError::Store)?.is_some() {
            return Ok(RecordPlan::Nothing);
        }
        self.cautions.ensure_may_leave(&row).map_err(|error| ActionObstacle::of_changed(record, error))?;
        let document = with_event(&row, event)?;
        let revision =
            Revision { version, document, author: context.author().clone(), at: comity_system::now(), salts };
        self.plan_revision(row, revision, parties).await
    }

    pub(crate) async fn outcome_of_handover(&self, record: RecordId) -> Result<Outcome, AppError> {
        Ok(Outcome::HandoverAdded { record, parties: holders(&self.stored_row(record).await?) })
    }
}

/// The document of a reference, with one more event.
fn with_event(row: &StoredRecord, event: &CustodyEvent) -> Result<Document, AppError> {
    let Document::Evidence(mut evidence) = row.document.clone() else {
        return Err(Violations::one(
            "id",
            Cause::RecordKind.explained("expected an evidence reference, such as FR-E-8K3M9QXT2V4N6R7W"),
        )
        .into());
    };
    evidence.custody.push(event.clone());
    // Checks the size, too: the store reads no larger document.
    Ok(Document::from_json(row.id.kind(), &Document::Evidence(evidence).to_json())?)
}
