//! Handovers of the material of an evidence reference. Unlike other changes, they keep the reference's shares.

use std::collections::BTreeSet;

use comity_core::action::RecordAction;
use comity_core::canonical::{self, Hex32};
use comity_core::document::{CustodyEvent, Document};
use comity_core::outcome::Outcome;
use comity_core::{Cause, FieldProblem, MemberId, RecordId, SpiffeId, VersionId, Violations};
use comity_store::records::{Revision, StoredRecord};

use crate::action::Asked;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::policies::terms::share_of;
use crate::records::sharing::joined;
use crate::records::{Records, changed, ensure_not_taken_back};

impl Records {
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
    ) -> Result<Option<Asked>, AppError> {
        let row = self.own_row(author, id).await?;
        let event: CustodyEvent = canonical::from_slice(event)
            .map_err(|error| Violations::one("event", FieldProblem::invalid(error.to_string())))?;
        let document = with_event(&row, &event)?;
        self.ensure_may_leave(&row)?;
        let (version, salts) = (fresh::version()?, [fresh::salt()?, fresh::salt()?]);
        let parties = holders(&row);
        if parties.is_empty() {
            let revision = Revision { version, document, author: author.clone(), at: comity_system::now(), salts };
            self.store.records().revise_for(id, row.version, revision, BTreeSet::new()).await?;
            return Ok(None);
        }
        self.policies.ensure_change_arrives(id, &parties).await?;
        // INVARIANT: a party gets only versions on which two people decided.
        let summary =
            format!("add a handover to {id}, {}, which stays shared with {}", document.marking(), joined(&parties));
        let action = RecordAction::Custody { record: id, event: Box::new(event), parties, version, salts };
        Ok(Some(Asked::new(author, action, summary, None)))
    }

    /// Adds an approved event to the present version, so that several handovers can wait at once.
    pub(crate) async fn hand_over(
        &self,
        author: &SpiffeId,
        (id, version): (RecordId, VersionId),
        event: &CustodyEvent,
        parties: &[MemberId],
        salts: [Hex32; 2],
    ) -> Result<Outcome, AppError> {
        let records = self.store.records();
        let row = records.get(id).await.map_err(InternalError::Store)?;
        let mut row = row.ok_or(AppError::NotFound(id.kind().as_str()))?;
        let is_done = records.version(id, version).await.map_err(InternalError::Store)?.is_some();
        if !is_done {
            if is_shared_beyond(&row, parties) {
                return Err(changed(id));
            }
            self.policies.ensure_change_arrives(id, &holders(&row)).await?;
            let document = with_event(&row, event)?;
            let revision = Revision { version, document, author: author.clone(), at: comity_system::now(), salts };
            row = records.revise_for(id, row.version, revision, parties.iter().copied().collect()).await?;
        }
        Ok(Outcome::HandoverAdded { record: id, parties: holders(&row) })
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
    ensure_not_taken_back(row)?;
    evidence.custody.push(event.clone());
    // Checks the size, too: the store reads no larger document.
    Ok(Document::from_json(row.id.kind(), &Document::Evidence(evidence).to_json())?)
}

/// The parties whose shares have not ended, whatever their policies allow now.
fn holders(row: &StoredRecord) -> Vec<MemberId> {
    let now = comity_system::now();
    row.shares.iter().filter(|(_, share)| share_of(share).holds(now)).map(|(party, _)| *party).collect()
}

/// Whether a record is shared with a party that is not among these.
pub(crate) fn is_shared_beyond(row: &StoredRecord, parties: &[MemberId]) -> bool {
    holders(row).iter().any(|party| !parties.contains(party))
}
