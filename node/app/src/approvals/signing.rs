//! Personal signatures: where the member requires them, two different enrolled people sign each deciding command, the one who
//! asks and the one who approves.

use std::collections::BTreeSet;

use comity_core::SpiffeId;
use comity_core::action::Action;
use comity_core::dsse::EnvelopeSignature;
use comity_core::reason::Reason;
use comity_core::roster::Standing;
use comity_store::approvals::{Approval, ApprovalSignature, ApprovalState};

use crate::approvals::Approvals;
use crate::approvals::view::{ApprovalView, Signing, ToSign};
use crate::ballots::Tabled;
use crate::ballots::commands::Prepared;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;

/// How many different people must sign a deciding command.
pub(crate) const SIGNATURES_NEEDED: usize = 2;

impl Approvals {
    /// The command to sign and who has signed it; `None` if no personal signatures are needed.
    pub(crate) async fn signing(
        &self,
        approval: &Approval,
        action: &Action,
        whole: bool,
    ) -> Result<Option<Signing>, AppError> {
        let Action::Command(command) = action else { return Ok(None) };
        if !self.ballots.needs_personal_signatures() {
            return Ok(None);
        }
        let kept = self.store.approvals().signatures(&approval.id).await.map_err(InternalError::Store)?;
        let command = if whole && approval.state == ApprovalState::Pending {
            match self.ballots.prepare(command).await {
                Ok(prepared) => Some(self.to_sign(prepared).await?),
                // The proposal was edited. People must still be able to see, refuse or withdraw the approval.
                Err(AppError::Conflict { reason: Reason::VersionChanged, .. }) => None,
                Err(error) => return Err(error),
            }
        } else {
            None
        };
        let signed_by = kept.into_iter().map(|signature| signature.person).collect();
        Ok(Some(Signing { command, needed: SIGNATURES_NEEDED, signed_by }))
    }

    async fn to_sign(&self, prepared: Prepared) -> Result<ToSign, AppError> {
        let Prepared { command, text, .. } = prepared;
        let payload = command.to_payload();
        let tabled = match command.ballot() {
            Some(id) => match self.agreed_list.consensus().read(|list| list.ballot(&id).cloned()) {
                Some(ballot) => Some(self.ballots.tabled(&ballot).await?),
                None => None,
            },
            None => text.map(|text| Tabled { payload: payload.clone(), text: Some(text) }),
        };
        Ok(ToSign { payload_type: command.payload_type().to_owned(), payload, tabled })
    }

    /// Adds the author's own signature to what they asked for.
    ///
    /// # Errors
    /// There is no such approval, somebody else asked for it, or the signature is not theirs.
    #[boxed]
    pub async fn sign_approval(
        &self,
        author: &SpiffeId,
        id: &str,
        signature: &EnvelopeSignature,
    ) -> Result<ApprovalView, AppError> {
        let found = self.approval(author, id).await?;
        if found.approval.author != *author {
            return Err(AppError::Forbidden {
                reason: Reason::NotTheAuthor,
                problem: format!(
                    "{} requested it, and only they add this signature: an approver signs when approving",
                    found.approval.author
                ),
            });
        }
        if !matches!(found.action, Action::Command(_)) {
            return Err(AppError::Precondition {
                reason: Reason::NothingToSign,
                problem: "it is done within this member: nobody signs it".into(),
            });
        }
        self.keep_signature(author, &found, signature).await?;
        self.approval(author, id).await
    }

    /// Verifies and stores a person's signature for a pending approval.
    pub(crate) async fn keep_signature(
        &self,
        who: &SpiffeId,
        waiting: &ApprovalView,
        signature: &EnvelopeSignature,
    ) -> Result<(), AppError> {
        let Action::Command(command) = &waiting.action else { return Ok(()) };
        let prepared = self.ballots.prepare(command).await?;
        let person = self.ballots.ensure_signed_by(who, &prepared.command, signature)?;
        let kept = ApprovalSignature { person, keyid: signature.keyid, sig: signature.sig, at: fresh::now() };
        self.store.approvals().sign(&waiting.approval.id, kept).await?;
        Ok(())
    }

    /// The signatures of author and approver. Their keys must still be enrolled.
    ///
    /// # Errors
    /// One is missing.
    pub(crate) async fn personal_signatures(
        &self,
        waiting: &ApprovalView,
        approver: &SpiffeId,
    ) -> Result<Vec<EnvelopeSignature>, AppError> {
        if !matches!(waiting.action, Action::Command(_)) || !self.ballots.needs_personal_signatures() {
            return Ok(Vec::new());
        }
        let id = &waiting.approval.id;
        let kept = self.store.approvals().signatures(id).await.map_err(InternalError::Store)?;
        let enrolled =
            self.members.roster(|roster| roster.get(self.members.member()).map(enrolled_keys).unwrap_or_default());
        let valid: Vec<&ApprovalSignature> =
            kept.iter().filter(|kept| enrolled.contains(&(kept.person.clone(), kept.keyid))).collect();
        let mut signatures = Vec::with_capacity(SIGNATURES_NEEDED);
        for who in [&waiting.approval.author, approver] {
            let signed = valid.iter().find(|kept| kept.person == who.name());
            let signed = signed.ok_or_else(|| AppError::Precondition {
                reason: Reason::SignatureMissing,
                problem: format!(
                    "{} requires two people's signatures, and {} has not signed",
                    self.members.member(),
                    who.name()
                ),
            })?;
            signatures.push(EnvelopeSignature { keyid: signed.keyid, sig: signed.sig });
        }
        Ok(signatures)
    }
}

fn enrolled_keys(own: &Standing) -> BTreeSet<(String, comity_core::KeyId)> {
    own.enrolled().map(|person| (person.name.to_string(), comity_core::KeyId::of(&person.key.0))).collect()
}
