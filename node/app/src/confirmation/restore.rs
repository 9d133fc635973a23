//! Recovery after a loss: two people declare the leaves that others saw and this node lacks. The declaration is the
//! first leaf of a new incarnation.

use std::sync::PoisonError;

use comity_core::access::{AccessRecord, DeclaredLoss, LOST_RANGES_MAX, LostRange, Touched, log_origin};
use comity_core::action::LogAction;
use comity_core::checkpoint::Checkpoint;
use comity_core::outcome::{NodeAfterLoss, Outcome};
use comity_core::reason::Reason;
use comity_core::{FieldProblem, MemberId, SpiffeId, Violations};
use comity_store::LostWrites;
use comity_store::access_log::Head;

use crate::action::Asked;
use crate::boxed::boxed;
use crate::confirmation::serving_state::ServingState;
use crate::confirmation::{Confirmation, check_reason, consensus_restored};
use crate::error::{AppError, InternalError};
use crate::fresh;

/// What is lost besides leaves, if the store was rolled back.
const LAST_WRITES: &str = "the last writes to the national store";

impl Confirmation {
    /// Asks that what is lost of the access log be declared.
    ///
    /// # Errors
    /// Nothing is known to be lost.
    #[boxed]
    pub async fn ask_declare_loss(&self, author: &SpiffeId, reason: String) -> Result<Asked, AppError> {
        check_reason(&reason)?;
        if matches!(self.serving_state(), ServingState::Behind { .. }) {
            self.ensure_enough_heard()?;
            // A node that is behind by its own account may not have compared the last answers yet.
            self.decide_serving_state().await?;
        }
        let (lost, known_by) = match self.serving_state() {
            ServingState::Behind { lost, known_by } => (lost, known_by),
            // INVARIANT: declaring a loss never lets the node run with a restored `consensus.db`.
            ServingState::ConsensusRolledBack { .. } => return Err(consensus_restored()),
            ServingState::Waiting { .. } | ServingState::Serving => return Err(nothing_lost()),
        };
        if lost.len() > LOST_RANGES_MAX {
            return Err(Violations::one(
                "lost",
                FieldProblem::TooMany { max: LOST_RANGES_MAX }
                    .explained(format!("{} heads: at most {LOST_RANGES_MAX}", lost.len())),
            )
            .into());
        }
        let names: Vec<String> = known_by.iter().map(ToString::to_string).collect();
        let mut ranges: Vec<String> = lost.iter().map(range).collect();
        if known_by.contains(&self.members.member()) {
            ranges.push(LAST_WRITES.to_owned());
        }
        let summary = format!("declare as lost, as seen by {}: {}", names.join(", "), ranges.join("; "));
        Ok(Asked::new(author, LogAction::DeclareLoss { lost, reason }, summary, None))
    }

    /// If this node has noticed that its store was rolled back: the leaves that are lost, which may be none.
    pub(crate) fn lost_by_own_account(&self) -> Option<Vec<LostRange>> {
        let losses = self.access_log.stored.undeclared_losses();
        let ranges = losses.iter().filter(|lost| lost.kept < lost.reached.size).map(|&LostWrites { reached, kept }| {
            let origin = log_origin(self.members.trust_domain(), reached.incarnation);
            LostRange { origin, first: kept, end: reached.size, root: reached.root }
        });
        (!losses.is_empty()).then(|| ranges.collect())
    }

    /// The leaves of a cosigned head that are missing here; `None` if none are missing, or their loss is declared.
    pub(crate) async fn lost_before(
        &self,
        member: MemberId,
        known: &Checkpoint,
        declared: &[DeclaredLoss],
    ) -> Result<Option<LostRange>, AppError> {
        let Head { size, .. } = self.access_log.stored.head();
        if known.size <= size && self.access_log.root_at(known.size).await? == known.root {
            // This also covers a head of a later incarnation: the root includes the leaf that opens it.
            return Ok(None);
        }
        if declared.iter().any(|loss| loss.lost.iter().any(|lost| lost.covers(known))) {
            return Ok(None);
        }
        // The loss begins after the newest head that the member has and that matches this log. Its last heads of other
        // incarnations may include leaves that were lost earlier, so those count only if it also lists them in
        // `older_heads`.
        let mut candidates = {
            let witnesses = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner);
            let heads = witnesses.heard.get(&member).into_iter().flatten().map(|note| &note.checkpoint);
            let heads = heads.filter(|head| head.origin == known.origin);
            let heads = heads.chain(witnesses.older_heads.get(&member).into_iter().flatten());
            heads.filter(|head| head.size <= size.min(known.size)).cloned().collect::<Vec<Checkpoint>>()
        };
        candidates.sort_by_key(|head| std::cmp::Reverse(head.size));
        let mut first = 0;
        for head in candidates {
            if self.access_log.root_at(head.size).await? == head.root {
                first = head.size;
                break;
            }
        }
        let origin = known.origin.clone();
        Ok(Some(LostRange { origin, first, end: known.size, root: known.root }))
    }

    /// Members that did not answer cosign a restored log only if at least half of the witnesses did.
    fn ensure_enough_heard(&self) -> Result<(), AppError> {
        let (heard, needed) = self.answers();
        if heard >= needed {
            return Ok(());
        }
        let problem = format!(
            "{heard} members have said what they saw of the access log, {needed} must have: the others could not cosign it"
        );
        Err(AppError::Precondition { reason: Reason::TooFewHeard, problem })
    }

    /// Opens a new incarnation of the access log with the declaration, and checks again whether this node may serve.
    pub(crate) async fn declare_loss(
        &self,
        author: &SpiffeId,
        approver: &SpiffeId,
        lost: Vec<LostRange>,
        reason: String,
    ) -> Result<Outcome, AppError> {
        if !matches!(self.serving_state(), ServingState::Behind { .. }) {
            return Err(nothing_lost());
        }
        self.ensure_enough_heard()?;
        // INVARIANT: no origin is used for two histories, even if this store never knew the first.
        let incarnation = self.latest_incarnation().saturating_add(1);
        let leaves = lost.iter().map(|lost| Touched::resource(lost.origin.as_str()).by(range(lost)));
        let writes = self.lost_by_own_account().map(|_| Touched::resource("national-store").by(LAST_WRITES));
        let touched = leaves.chain(writes).collect();
        let mut loss = DeclaredLoss {
            incarnation,
            lost,
            declared_by: author.clone(),
            approved_by: approver.clone(),
            reason,
            signature: String::new(),
        };
        loss.sign(&self.members.keys().node);
        let record = AccessRecord {
            who: Some(author.clone()),
            member: Some(self.members.member()),
            touched,
            loss: Some(Box::new(loss)),
            ..AccessRecord::new(fresh::now(), "this node", "declare loss")
        };
        let leaf = self.access_log.stored.open_incarnation(record).await.map_err(InternalError::from)?;
        self.decide_serving_state().await?;
        let node = match self.serving_state() {
            ServingState::Serving => NodeAfterLoss::Serving,
            ServingState::Waiting { .. } => NodeAfterLoss::WaitingForMembers,
            ServingState::Behind { .. } => NodeAfterLoss::MoreLost,
            ServingState::ConsensusRolledBack { .. } => NodeAfterLoss::ConsensusRolledBack,
        };
        Ok(Outcome::LossDeclared { leaf, incarnation, node })
    }

    /// Carries out an approved action.
    pub(crate) async fn carry_out(
        &self,
        action: &LogAction,
        author: &SpiffeId,
        approver: &SpiffeId,
    ) -> Result<Outcome, AppError> {
        match action {
            LogAction::DeclareLoss { lost, reason } => {
                self.declare_loss(author, approver, lost.clone(), reason.clone()).await
            }
        }
    }
}

fn range(lost: &LostRange) -> String {
    format!("leaves {} to {} of {}", lost.first, lost.end.saturating_sub(1), lost.origin)
}

fn nothing_lost() -> AppError {
    AppError::Precondition {
        reason: Reason::NothingLost,
        problem: "no member that has answered knows more of the access log than this node has".into(),
    }
}
