//! What the partners get by a share, a grant, an answer, a handover or a correction that waits for approval.

use comity_core::approvals::action::Action;
use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::transfer::{Transfer, TransferRole};
use comity_core::records::document::Document;
use comity_core::sharing::release::Share;
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::{RecordId, SpiffeId};
use comity_store::approvals::Approval;

use crate::approvals::Approvals;
use crate::approvals::shown::ShownAction;
use crate::error::{AppError, InternalError};
use crate::policies::releases::{InactivePartyRule, ProposedChange};
use crate::records::waiting_document::waiting_document;

impl Approvals {
    /// What each party of an action gets of the records on a page.
    pub(super) async fn release_previews(
        &self,
        reader: &SpiffeId,
        shown: ShownAction<'_>,
        page: &[RecordId],
        inactive: InactivePartyRule,
    ) -> Result<Vec<ReleasePreview>, AppError> {
        let Some(transfer) = transfer_to_parties(shown.action) else { return Ok(Vec::new()) };
        let waiting = waiting_text(shown.approval, shown.action)?;
        let proposed = proposed_by(&transfer, waiting.as_ref());
        let mut records = transfer.sent();
        // Only shares and replies have several records, which are shown in pages.
        if matches!(proposed, ProposedChange::Share(Share { granted: false, .. })) {
            records.retain(|record| page.contains(record));
        }
        self.policies.preview_releases(reader, transfer.receivers(), &records, proposed, inactive).await
    }

    /// What an action changes only when a rule ends, or when a party is readmitted. For a policy, also the last
    /// copies that it ends.
    pub(super) async fn later_changes(
        &self,
        reader: &SpiffeId,
        approval: &Approval,
        action: &Action,
    ) -> Result<Vec<CautionCode>, AppError> {
        if let Action::Policy(action) = action {
            return self.policies.cautions_of_policy(reader, action).await;
        }
        let Some(transfer) = transfer_to_parties(action) else { return Ok(Vec::new()) };
        let waiting = waiting_text(approval, action)?;
        let proposed = proposed_by(&transfer, waiting.as_ref());
        self.policies.later_gains(transfer.receivers(), &transfer.sent(), proposed).await
    }
}

pub(super) fn transfer_to_parties(action: &Action) -> Option<Transfer> {
    action.transfer().filter(|transfer| !transfer.receivers().is_empty())
}

/// What the policies are asked about. `waiting` is the text of a correction.
fn proposed_by<'a>(transfer: &Transfer, waiting: Option<&'a Document>) -> ProposedChange<'a> {
    if transfer.has_role(TransferRole::Corrected) || transfer.has_role(TransferRole::HandedOver) {
        ProposedChange::Revision(waiting)
    } else {
        ProposedChange::Share(Share { until: transfer.terms.until, granted: transfer.terms.purpose.is_some() })
    }
}

/// The stored action is read again only for a correction, because that of a batch is large.
fn waiting_text(approval: &Approval, action: &Action) -> Result<Option<Document>, InternalError> {
    if action.correction().is_some() { waiting_document(approval) } else { Ok(None) }
}
