//! Personal signatures of a batch: author and approver sign the command of each item.

use std::collections::BTreeMap;

use comity_core::approvals::action::{Action, BatchAction};
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_core::{FieldProblem, SpiffeId, Violations};
use comity_store::approvals::ApprovalSignature;

use crate::approvals::Approvals;
use crate::approvals::view::{ApprovalView, BatchDecision};
use crate::ballots::planning::batch_items::BatchItem;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

impl Approvals {
    /// Adds the author's own signatures to the items of a batch, by their numbers.
    ///
    /// # Errors
    /// There is no such set, somebody else asked for it, or a signature is not theirs. Then none is kept.
    #[boxed]
    pub async fn sign_items(
        &self,
        author: &SpiffeId,
        id: &str,
        signatures: &BTreeMap<usize, EnvelopeSignature>,
    ) -> Result<ApprovalView, AppError> {
        let found = self.own_request(author, id).await?;
        let Action::Set(set) = &found.action else {
            return Err(Violations::one(
                "item_signatures",
                FieldProblem::NotAllowed.explained("this approval has no items"),
            )
            .into());
        };
        ensure_items_exist("item_signatures", set, signatures.keys())?;
        self.keep_item_signatures(author, id, &self.all_items(id, set).await?, signatures).await?;
        self.approval(author, id).await
    }

    /// Keeps the approver's signatures, and returns those of both people for each item that will be submitted.
    ///
    /// # Errors
    /// One is invalid or missing.
    pub(super) async fn signatures_of_items(
        &self,
        approver: &SpiffeId,
        waiting: &ApprovalView,
        set: &BatchAction,
        decision: &BatchDecision,
    ) -> Result<BTreeMap<usize, Vec<EnvelopeSignature>>, AppError> {
        let mut people = BTreeMap::new();
        if !self.ballots.submitter.needs_personal_signatures() {
            return Ok(people);
        }
        let id = &waiting.approval.id;
        let mut items = self.all_items(id, set).await?;
        items.retain(|item| item.prepared().is_some() && !decision.struck.contains(&item.number));
        self.keep_item_signatures(approver, id, &items, &decision.signatures).await?;
        let kept = self.store.approvals().item_signatures(id).await.map_err(InternalError::Store)?;
        let enrolled = self.enrolled_keys();
        for BatchItem { number, .. } in items {
            let kept = kept.get(&number).map(Vec::as_slice).unwrap_or_default();
            let both =
                self.signatures_of([&waiting.approval.author, approver], kept, &enrolled, &format!(" item {number}"))?;
            people.insert(number, both);
        }
        Ok(people)
    }

    /// Ignores the signatures of items that have no command any more: one item that changed must not stop the others.
    async fn keep_item_signatures(
        &self,
        who: &SpiffeId,
        id: &str,
        items: &[BatchItem],
        signatures: &BTreeMap<usize, EnvelopeSignature>,
    ) -> Result<(), AppError> {
        let (mut kept, at) = (BTreeMap::new(), comity_system::now());
        for item in items {
            let Some((prepared, signature)) = item.prepared().zip(signatures.get(&item.number)) else { continue };
            let person = self.ballots.submitter.ensure_signed_by(who, &prepared.command, signature)?;
            kept.insert(item.number, ApprovalSignature { person, keyid: signature.keyid, sig: signature.sig, at });
            tokio::task::yield_now().await;
        }
        Ok(self.store.approvals().sign_items(id, kept).await?)
    }
}

pub(super) fn ensure_items_exist<'a>(
    field: &str,
    set: &BatchAction,
    mut numbers: impl Iterator<Item = &'a usize>,
) -> Result<(), Violations> {
    if numbers.all(|number| set.item(*number).is_some()) {
        return Ok(());
    }
    Err(Violations::one(field, FieldProblem::between(1, set.items().len() as u64)))
}
