//! Approves, refuses or withdraws a request.

use std::collections::BTreeSet;

use comity_core::approvals::action::{Action, PolicyAction};
use comity_core::approvals::outcome::Outcome;
use comity_core::messages::reason::Reason;
use comity_core::values::canonical::Hex32;
use comity_core::{FieldProblem, SpiffeId, Violations};
use comity_store::approvals::{ApprovalError, ApprovalState};

use crate::approvals::attempt::{AttemptResult, ending_after};
use crate::approvals::view::{ApprovalView, ApproverDecision, BatchDecision, Depth};
use crate::approvals::{Approvals, is_batch};
use crate::boxed::boxed;
use crate::error::AppError;
use crate::pins;

/// The longest reason of a refusal.
const REASON_MAX_CHARS: usize = 1_000;

impl Approvals {
    /// [`Self::decide_as_seen`] for tests in which neither the key nor the details matter.
    #[cfg(test)]
    pub(crate) async fn decide(
        &self,
        who: &SpiffeId,
        id: &str,
        decided: ApproverDecision,
    ) -> Result<ApprovalView, AppError> {
        self.decide_as_seen((who, Hex32([0; 32])), id, decided, None).await
    }

    /// Approves and carries out an action, or refuses it. After a temporary failure it can be approved again; after a
    /// refusal by the rules it cannot. `key` is the one with which the approver calls, and `seen` the
    /// [`crate::ApprovalDetails::etag`] that they saw.
    ///
    /// # Errors
    /// The approver is its author, it is decided already, a signature is missing, the details have changed, or it could
    /// not be done.
    #[boxed]
    pub async fn decide_as_seen(
        &self,
        (approver, key): (&SpiffeId, Hex32),
        id: &str,
        decided: ApproverDecision,
        seen: Option<&str>,
    ) -> Result<ApprovalView, AppError> {
        let (signature, of_set) = match decided {
            ApproverDecision::No(reason) if reason.chars().count() > REASON_MAX_CHARS => {
                return Err(Violations::one("reason", FieldProblem::TooLong { max: REASON_MAX_CHARS }).into());
            }
            ApproverDecision::No(reason) => {
                let waiting = self.approval(approver, id).await?;
                return self.refuse(approver, &waiting, Outcome::Refused { reason }).await;
            }
            ApproverDecision::Yes(signature) => (signature, None),
            ApproverDecision::YesToSet(decision) => (None, Some(decision)),
        };
        let waiting = self.to_decide(approver, id).await?;
        // INVARIANT: the author cannot approve. This is checked before a signature is stored.
        if waiting.approval.author.is_same_person(approver) {
            return Err(ApprovalError::SamePerson { id: id.to_owned() }.into());
        }
        // Checked before the approval is claimed, so that it stays pending for another approver.
        match (waiting.approval.state, &waiting.action) {
            (ApprovalState::Pending, Action::Policy(PolicyAction::People { document, .. })) => {
                self.policies.ensure_not_own_rights(approver, document)?;
            }
            (ApprovalState::Pending, Action::Pins(action)) => pins::ensure_may_approve(action, approver, key)?,
            _ => {}
        }
        self.ensure_may_begin(&waiting.approval, &waiting.action, &waiting.basis).await?;
        waiting.ensure_conditions_are_readable()?;
        // INVARIANT: the approver approves exactly the details that they saw.
        if waiting.approval.state == ApprovalState::Pending
            && let Some(seen) = seen
            && self.approval_etag(approver, &waiting).await? != seen
        {
            return Err(AppError::Conflict {
                reason: Reason::ApprovalChanged,
                problem: format!("what {id} is about has changed since you looked at it; nothing was approved"),
            });
        }
        match (&waiting.action, of_set) {
            (Action::Set(set), Some(decision)) => return self.approve_set(approver, &waiting, set, decision).await,
            // INVARIANT: a client that cannot show the items does not approve them.
            (Action::Set(_) | Action::Policy(PolicyAction::Policies(_)), None) => return Err(is_batch(id)),
            (_, Some(decision)) if decision != BatchDecision::default() => {
                return Err(Violations::one(
                    "set",
                    FieldProblem::NotAllowed.explained("this approval has no items to exclude or sign"),
                )
                .into());
            }
            _ => {}
        }
        // There is no command to sign if it is no longer pending or its proposal has changed. `claim` or `carry_out`
        // then returns the error.
        let mut people = Vec::new();
        if waiting.signing.as_ref().is_some_and(|signing| signing.command.is_some()) {
            if let Some(signature) = signature {
                self.keep_signature(approver, &waiting, &signature).await?;
            }
            people = self.personal_signatures(&waiting, approver).await?;
        }
        self.keep_entry_text(&waiting).await?;
        let (attempt, claimed) = self.claim(id, approver, BTreeSet::new()).await?;
        match self.carry_out(&waiting, approver, people).await {
            Ok(outcome) => {
                let done = attempt.end(AttemptResult::Over(outcome)).await.map_err(AppError::unsettled)?;
                self.view_after_change(approver, done, Depth::List).await.map_err(AppError::unsettled)
            }
            Err(error) => {
                let (ending, error) = ending_after(&claimed, &waiting.action, error);
                if let Err(unstored) = attempt.end(ending).await {
                    tracing::error!(approval = id, error = %unstored, "an approval is still stored as running");
                }
                Err(error)
            }
        }
    }

    /// Ends a pending approval without carrying it out. Commands that it has submitted are no longer sent.
    async fn refuse(&self, person: &SpiffeId, waiting: &ApprovalView, why: Outcome) -> Result<ApprovalView, AppError> {
        // If they have committed already, the approval is done, and that is the answer.
        if waiting.approval.state == ApprovalState::Pending && waiting.approval.may_be_submitted() {
            self.settle(&waiting.approval).await?;
        }
        self.keep_entry_text(waiting).await?;
        let refused = self.store.approvals().refuse(&waiting.approval.id, person, why, comity_system::now()).await?;
        if refused.late_effect.is_some() {
            self.ballots.submitter.stop_sending(waiting.action.commands()).await?;
        }
        self.view_after_change(person, refused, Depth::List).await
    }

    /// Withdraws a pending approval at its author's request.
    ///
    /// # Errors
    /// There is none, somebody else asked for it, or it is decided or under way.
    #[boxed]
    pub async fn withdraw(&self, author: &SpiffeId, id: &str) -> Result<ApprovalView, AppError> {
        let waiting = self.approval(author, id).await?;
        if !waiting.approval.author.is_same_person(author) {
            return Err(AppError::Forbidden {
                reason: Reason::NotTheAuthor,
                problem: format!("{} requested it, and only they can withdraw it", waiting.approval.author),
            });
        }
        self.refuse(author, &waiting, Outcome::Withdrawn).await
    }
}
