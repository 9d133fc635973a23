//! One attempt at carrying out an approval, from its claim to the state in which it ends.
//!
//! INVARIANT: an approval never stays running. However an attempt ends, its ending is stored as soon as the store can
//! be written. After a crash, the store does that when it is opened.

use std::collections::BTreeSet;
use std::time::Duration;

use comity_core::approvals::action::{Action, CommandAction};
use comity_core::approvals::outcome::Outcome;
use comity_core::list::Refusal;
use comity_core::messages::reason::Reason;
use comity_core::{SpiffeId, Timestamp};
use comity_store::StoreError;
use comity_store::approvals::{Approval, ApprovalError, ApprovalState};

use crate::approvals::Approvals;
use crate::error::{AppError, InternalError};

/// The pause between two attempts to store an ending.
const STORE_AGAIN_AFTER: Duration = Duration::from_secs(1);

/// How an attempt ends.
#[derive(Debug, Clone, PartialEq)]
pub(super) enum AttemptResult {
    /// The approval is done, or has failed for good.
    Over(Outcome),
    /// It is pending again, with an outcome if this attempt may have taken effect.
    Pending(Option<Outcome>),
}

/// The claim on a running approval. If it is dropped before its ending is stored, a task stores that.
pub(super) struct Attempt {
    approvals: Approvals,
    id: String,
    claimed_at: Timestamp,
    unstored: Option<AttemptResult>,
}

impl Approvals {
    /// Sets an approval to running, and strikes these items if it is a batch.
    pub(super) async fn claim(
        &self,
        id: &str,
        approver: &SpiffeId,
        struck: BTreeSet<usize>,
    ) -> Result<(Attempt, Approval), AppError> {
        let claimed_at = comity_system::now();
        // A database server can commit the claim, and fail before it says so.
        let unstored = Some(AttemptResult::Pending(None));
        let mut attempt = Attempt { approvals: self.clone(), id: id.to_owned(), claimed_at, unstored };
        match self.store.approvals().claim_set(id, approver, struck, claimed_at).await {
            Ok(claimed) => {
                attempt.unstored = Some(AttemptResult::Pending(Some(Outcome::Interrupted)));
                Ok((attempt, claimed))
            }
            Err(error) => {
                attempt.unstored.take_if(|_| !matches!(error, ApprovalError::Store(_)));
                Err(error.into())
            }
        }
    }

    async fn store_ending(&self, id: &str, ending: AttemptResult) -> Result<Approval, ApprovalError> {
        match ending {
            AttemptResult::Over(outcome) => self.store.approvals().finish(id, outcome).await,
            AttemptResult::Pending(underway) => {
                let pending = self.store.approvals().put_back(id, underway).await?;
                // Its command may have committed a moment ago.
                self.to_settle.notify_one();
                Ok(pending)
            }
        }
    }

    async fn store_ending_when_possible(self, id: String, claimed_at: Timestamp, ending: AttemptResult) {
        loop {
            match self.store_ending_of_claim(&id, claimed_at, ending.clone()).await {
                // The store ends it when it is opened again.
                Err(ApprovalError::Store(StoreError::Interrupted | StoreError::LeaseLost)) => return,
                Err(ApprovalError::Store(error)) if !error.is_damage() => {
                    tracing::warn!(approval = id, %error, "how an approval has ended is not stored yet: will retry");
                    tokio::time::sleep(STORE_AGAIN_AFTER).await;
                }
                Err(error) => return tracing::error!(approval = id, %error, "how an approval has ended is not stored"),
                Ok(()) => return,
            }
        }
    }

    /// A write that has reported a failure may have been committed, and somebody else may have claimed it since.
    async fn store_ending_of_claim(
        &self,
        id: &str,
        claimed_at: Timestamp,
        ending: AttemptResult,
    ) -> Result<(), ApprovalError> {
        let found = self.store.approvals().get(id).await?;
        if found.is_some_and(|found| found.state == ApprovalState::Running && found.decided == Some(claimed_at)) {
            let ended = self.store_ending(id, ending).await?;
            if ended.state == ApprovalState::Done {
                self.record_settled(&ended).await;
            }
        }
        Ok(())
    }
}

impl Attempt {
    pub(super) async fn end(mut self, ending: AttemptResult) -> Result<Approval, AppError> {
        self.unstored = Some(ending.clone());
        let ended = self.approvals.store_ending(&self.id, ending).await?;
        self.unstored = None;
        Ok(ended)
    }
}

impl Drop for Attempt {
    fn drop(&mut self) {
        // Without a runtime the node is stopping.
        if let (Some(ending), Ok(runtime)) = (self.unstored.take(), tokio::runtime::Handle::try_current()) {
            runtime.spawn(self.approvals.clone().store_ending_when_possible(self.id.clone(), self.claimed_at, ending));
        }
    }
}

/// How an attempt at a single action ends after an error, and what its approver is told. `claimed` has an outcome if
/// an earlier attempt may have taken effect.
pub(super) fn ending_after(claimed: &Approval, action: &Action, error: AppError) -> (AttemptResult, AppError) {
    if let AppError::Unsettled(_) = error {
        let underway = if claimed.kind.goes_to_log() { Outcome::Submitted } else { Outcome::Interrupted };
        return (AttemptResult::Pending(Some(underway)), error);
    }
    // INVARIANT: a command that other nodes may hold is not reported as failed. They know nothing of local obstacles.
    if claimed.may_be_submitted() && !error.is_final_refusal() {
        return (AttemptResult::Pending(None), error.unsettled());
    }
    let was_interrupted = claimed.outcome.is_some() && !claimed.kind.goes_to_log();
    let with_doubt = |error: AppError| if was_interrupted { error.unsettled() } else { error };
    if may_pass(&error) {
        return (AttemptResult::Pending(None), with_doubt(error));
    }
    let error = explain_failure(action, error);
    let failed = Outcome::Failed { reason: Some(error.reason()), message: error.to_string() };
    (AttemptResult::Over(failed), with_doubt(error))
}

/// Whether approving again can succeed.
fn may_pass(error: &AppError) -> bool {
    match error {
        AppError::Internal(InternalError::Store(error)) => !error.is_damage(),
        AppError::Internal(InternalError::Corrupt { .. }) => false,
        AppError::Internal(_) => true,
        _ => error.is_temporary() || error.reason().will_pass(),
    }
}

/// Says of a changed record that the request must be made again, and of a refused vote that it does not count.
pub(super) fn explain_failure(action: &Action, error: AppError) -> AppError {
    if let AppError::Conflict { reason: reason @ Reason::VersionChanged, .. } = error {
        let problem = "what it is about has changed since it was requested: it must be requested again".to_owned();
        return AppError::Conflict { reason, problem };
    }
    let (Action::Command(CommandAction::Vote { .. }), AppError::Refused(refusal)) = (action, &error) else {
        return error;
    };
    let problem = match refusal {
        Refusal::BallotClosed { .. } => format!("the vote came too late and does not count: {refusal}"),
        Refusal::AlreadyVoted { member, choice, .. } => {
            format!("the vote does not count: another one of {member} came first, {choice}")
        }
        Refusal::NothingToReplace(_) => "the vote does not count: another correction came first".into(),
        _ => return error,
    };
    AppError::Precondition { reason: refusal.code(), problem }
}
