//! What people must sign for an approval, and who has signed it.

use comity_core::approvals::action::Action;
use comity_core::messages::reason::Reason;
use comity_store::approvals::{Approval, ApprovalState};

use crate::approvals::Approvals;
use crate::approvals::view::{SigningStatus, ToSign};
use crate::ballots::TabledBytes;
use crate::ballots::submission::commands::UnsignedCommand;
use crate::error::{AppError, InternalError};

/// How many different people must sign a deciding command.
pub(crate) const SIGNATURES_NEEDED: usize = 2;

impl Approvals {
    /// The command to sign and who has signed it; `None` if no personal signatures are needed.
    pub(crate) async fn signing(
        &self,
        approval: &Approval,
        action: &Action,
        whole: bool,
    ) -> Result<Option<SigningStatus>, AppError> {
        if action.commands().is_empty() || !self.ballots.submitter.needs_personal_signatures() {
            return Ok(None);
        }
        let Action::Command(command) = action else {
            let signed_by = self.store.approvals().item_signers(&approval.id).await.map_err(InternalError::Store)?;
            return Ok(Some(SigningStatus { command: None, needed: SIGNATURES_NEEDED, signed_by }));
        };
        let kept = self.store.approvals().signatures(&approval.id).await.map_err(InternalError::Store)?;
        let command = if whole && approval.state == ApprovalState::Pending {
            match self.ballots.submitter.prepare(command).await {
                Ok(prepared) => Some(self.to_sign(prepared).await?),
                // The proposal was edited. People must still be able to see, refuse or withdraw the approval.
                Err(AppError::Conflict { reason: Reason::VersionChanged, .. }) => None,
                Err(error) => return Err(error),
            }
        } else {
            None
        };
        let signed_by = kept.into_iter().map(|signature| signature.person).collect();
        Ok(Some(SigningStatus { command, needed: SIGNATURES_NEEDED, signed_by }))
    }

    pub(super) async fn to_sign(&self, prepared: UnsignedCommand) -> Result<ToSign, AppError> {
        let UnsignedCommand { command, text, .. } = prepared;
        let payload = command.to_payload();
        let tabled = match command.ballot() {
            Some(id) => match self.agreed_list.consensus().read(|list| list.ballot(&id).cloned()) {
                Some(ballot) => Some(self.ballots.reader.tabled(&ballot).await?),
                None => None,
            },
            None => text.map(|text| TabledBytes { payload: payload.clone(), text: Some(text) }),
        };
        Ok(ToSign { payload_type: command.payload_type().to_owned(), payload, tabled })
    }
}
