//! Personal signatures: where the member requires them, two different enrolled people sign each deciding command, the one who
//! asks and the one who approves.

use std::collections::BTreeSet;

use comity_core::approvals::action::Action;
use comity_core::members::roster::MemberState;
use comity_core::messages::reason::Reason;
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_core::{KeyId, SpiffeId};
use comity_store::approvals::ApprovalSignature;

use crate::approvals::to_sign::SIGNATURES_NEEDED;
use crate::approvals::view::ApprovalView;
use crate::approvals::{Approvals, is_batch};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

impl Approvals {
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
        let found = self.own_request(author, id).await?;
        if matches!(found.action, Action::Set(_)) {
            return Err(is_batch(id));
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

    /// An approval that this person requested, and so signs as its author.
    pub(super) async fn own_request(&self, author: &SpiffeId, id: &str) -> Result<ApprovalView, AppError> {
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
        Ok(found)
    }

    /// Verifies and stores a person's signature for a pending approval.
    pub(crate) async fn keep_signature(
        &self,
        who: &SpiffeId,
        waiting: &ApprovalView,
        signature: &EnvelopeSignature,
    ) -> Result<(), AppError> {
        let Action::Command(command) = &waiting.action else { return Ok(()) };
        let prepared = self.ballots.submitter.prepare(command).await?;
        let person = self.ballots.submitter.ensure_signed_by(who, &prepared.command, signature)?;
        let kept = ApprovalSignature { person, keyid: signature.keyid, sig: signature.sig, at: comity_system::now() };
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
        if !matches!(waiting.action, Action::Command(_)) || !self.ballots.submitter.needs_personal_signatures() {
            return Ok(Vec::new());
        }
        let id = &waiting.approval.id;
        let kept = self.store.approvals().signatures(id).await.map_err(InternalError::Store)?;
        self.signatures_of([&waiting.approval.author, approver], &kept, &self.enrolled_keys(), "")
    }

    /// The signature of each of two people among those that are kept. `what` ends the error's message.
    pub(super) fn signatures_of(
        &self,
        people: [&SpiffeId; SIGNATURES_NEEDED],
        kept: &[ApprovalSignature],
        enrolled: &BTreeSet<(String, KeyId)>,
        what: &str,
    ) -> Result<Vec<EnvelopeSignature>, AppError> {
        let valid: Vec<&ApprovalSignature> =
            kept.iter().filter(|kept| enrolled.contains(&(kept.person.clone(), kept.keyid))).collect();
        let mut signatures = Vec::with_capacity(SIGNATURES_NEEDED);
        for who in people {
            let signed = valid.iter().find(|kept| kept.person == who.name());
            let signed = signed.ok_or_else(|| AppError::Precondition {
                reason: Reason::SignatureMissing,
                problem: format!(
                    "{} requires two people's signatures, and {} has not signed{what}",
                    self.members.member(),
                    who.name()
                ),
            })?;
            signatures.push(EnvelopeSignature { keyid: signed.keyid, sig: signed.sig });
        }
        Ok(signatures)
    }

    /// The pseudonyms and keys of this member's enrolled people.
    pub(super) fn enrolled_keys(&self) -> BTreeSet<(String, KeyId)> {
        self.members.roster(|roster| {
            let people = roster.get(self.members.member()).into_iter().flat_map(MemberState::enrolled);
            people.map(|person| (person.name.to_string(), KeyId::of(&person.key.0))).collect()
        })
    }
}
