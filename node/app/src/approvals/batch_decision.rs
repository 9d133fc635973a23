//! Approves a batch, and carries it out in a task of its own, so that it goes on without the caller.

use std::collections::BTreeMap;
use std::time::Duration;

use comity_core::approvals::action::{BatchAction, CommandAction};
use comity_core::approvals::approval::ItemState;
use comity_core::approvals::outcome::Outcome;
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_core::{FieldProblem, SpiffeId, Violations};
use comity_store::approvals::{Approval, ApprovalError, ApprovalState};
use comity_store::restore::restriction_lines::Restriction;

use crate::approvals::Approvals;
use crate::approvals::attempt::{Attempt, AttemptResult};
use crate::approvals::batch_signing::ensure_items_exist;
use crate::approvals::view::{ApprovalView, BatchDecision};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::notes::stored::{ExcludedFromBatch, Note as _};

/// After this time the caller is told that the batch is running.
const ANSWER_AFTER: Duration = Duration::from_secs(4);

impl Approvals {
    /// The caller has checked the approver and the etag.
    #[boxed]
    pub(super) async fn approve_set(
        &self,
        approver: &SpiffeId,
        waiting: &ApprovalView,
        set: &BatchAction,
        decision: BatchDecision,
    ) -> Result<ApprovalView, AppError> {
        let Approval { id, state, decided_by, outcome, .. } = &waiting.approval;
        if *state != ApprovalState::Pending {
            return Err(
                ApprovalError::NotPending { id: id.clone(), state: *state, decided_by: decided_by.clone() }.into()
            );
        }
        ensure_items_exist("set.struck", set, decision.struck.iter())?;
        ensure_items_exist("set.signatures", set, decision.signatures.keys())?;
        // A batch that was never begun is refused instead, with a reason for its author.
        if outcome.is_none() && decision.struck.len() == set.items().len() {
            let problem = FieldProblem::TooMany { max: set.items().len() - 1 };
            return Err(Violations::one(
                "set.struck",
                problem.explained("excludes every item: refuse the batch instead"),
            )
            .into());
        }
        // Without the key or a quorum, nothing is struck or sent.
        self.ballots.submitter.ensure_decision_key().await?;
        self.agreed_list.read_barrier_for_batch().await?;
        if outcome.is_none() {
            self.ensure_not_too_early(set, &decision).await?;
        }
        let people = self.signatures_of_items(approver, waiting, set, &decision).await?;
        let (attempt, _) = self.claim(id, approver, decision.struck).await?;
        let work = tokio::spawn(self.clone().run(attempt, approver.clone(), id.clone(), set.clone(), people));
        if let Ok(ended) = tokio::time::timeout(ANSWER_AFTER, work).await {
            let ended = ended.unwrap_or_else(|error| Err(InternalError::Stopped(error.to_string()).into()));
            ended.map_err(AppError::unsettled)?;
        }
        self.approval(approver, id).await.map_err(AppError::unsettled)
    }

    /// Keeps a batch pending if nothing of it can be done now, but something later. Otherwise it would fail for good.
    async fn ensure_not_too_early(&self, set: &BatchAction, decision: &BatchDecision) -> Result<(), AppError> {
        let kept = Vec::from_iter((1..=set.items().len()).filter(|number| !decision.struck.contains(number)));
        let obstacles = self.ballots.planner.obstacles_to_all(set, &kept).await?.unwrap_or_default();
        let Some(error) = obstacles.into_iter().find(|error| error.reason().will_pass()) else { return Ok(()) };
        let problem = format!("no item can be done yet, so nothing was approved: {error}");
        Err(AppError::Precondition { reason: error.reason(), problem })
    }

    #[boxed]
    async fn run(
        self,
        attempt: Attempt,
        approver: SpiffeId,
        id: String,
        set: BatchAction,
        people: BTreeMap<usize, Vec<EnvelopeSignature>>,
    ) -> Result<(), AppError> {
        let carried_out = self.carry_out_batch(&approver, &id, &set, people).await;
        match &carried_out {
            Err(AppError::Internal(error)) => tracing::error!(approval = id, %error, "a batch is not finished"),
            Err(error) => tracing::warn!(approval = id, reason = %error.reason(), "a batch is not finished"),
            Ok(_) => {}
        }
        let ending = match &carried_out {
            Ok((outcome, 0)) => AttemptResult::Over(outcome.clone()),
            // INVARIANT: a batch with an item that may still commit is neither done nor failed.
            Ok(_) | Err(_) => AttemptResult::Pending(Some(Outcome::Submitted)),
        };
        attempt.end(ending).await?;
        carried_out.map(drop)
    }

    async fn carry_out_batch(
        &self,
        approver: &SpiffeId,
        id: &str,
        set: &BatchAction,
        people: BTreeMap<usize, Vec<EnvelopeSignature>>,
    ) -> Result<(Outcome, usize), AppError> {
        self.mark_struck_drafts(approver, id, set).await?;
        self.ballots.batches.carry_out_batch(id, set, people).await?;
        self.outcome_of_batch(id, set).await
    }

    async fn mark_struck_drafts(&self, approver: &SpiffeId, id: &str, set: &BatchAction) -> Result<(), AppError> {
        let struck = self.item_states(id).await?.into_iter().filter(|(_, state)| *state == ItemState::Struck);
        let mut notes = Vec::new();
        let mut restrictions = Vec::new();
        for (number, _) in struck {
            if let Some(&CommandAction::Table { proposal, version, .. }) = set.item(number) {
                notes.push(
                    ExcludedFromBatch { approval: id.to_owned(), version }.to_stored(proposal.to_string(), approver),
                );
                restrictions.push(Restriction::Excluded { record: proposal, version, approval: id.to_owned() });
            }
        }
        if notes.is_empty() {
            return Ok(());
        }
        Ok(self.store.restrictions().add(notes, None, restrictions).await?)
    }
}
