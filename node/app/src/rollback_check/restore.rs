//! Recovery after a loss: two people declare the leaves that others saw and this node lacks. The declaration is the
//! first leaf of a new incarnation.

use std::sync::PoisonError;

use comity_core::approvals::action::LogAction;
use comity_core::approvals::outcome::{NodeAfterLoss, Outcome};
use comity_core::audit::access::{
    AccessRecord, AccessedResource, DeclaredLoss, LOST_RANGES_MAX, LostRange, log_origin,
};
use comity_core::messages::reason::Reason;
use comity_core::signatures::checkpoint::Checkpoint;
use comity_core::{FieldProblem, MemberId, SpiffeId, Timestamp, Violations};
use comity_store::audit::access_log::Head;
use comity_store::{LostWrites, NationalStore};

use crate::action::ApprovalRequest;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::plan::PlanContext;
use crate::rollback_check::serving_state::ServingState;
use crate::rollback_check::{RollbackCheck, check_reason, consensus_restored};

/// What is lost besides leaves, if the store was rolled back.
const LAST_WRITES: &str = "the last writes to the national store";

/// The leaf of the access log that declares a loss.
struct Declaration {
    leaf: u64,
    at: Timestamp,
    loss: DeclaredLoss,
}

/// What is lost of the access log, and the members that have seen it.
struct KnownLoss {
    lost: Vec<LostRange>,
    known_by: Vec<MemberId>,
}

/// What is left to do for an approved declaration.
pub(crate) enum LossPlan {
    Declare {
        lost: Vec<LostRange>,
    },
    /// An attempt before a crash has opened this incarnation.
    Declared {
        leaf: u64,
        incarnation: u64,
    },
}

impl KnownLoss {
    /// Members that have answered since the request may confirm more leaves.
    fn complete(&self, mut requested: Vec<LostRange>) -> Vec<LostRange> {
        for range in requested.iter_mut().filter(|range| range.first == 0) {
            let same =
                self.lost.iter().filter(|it| (&it.origin, it.end, it.root) == (&range.origin, range.end, range.root));
            range.first = same.map(|it| it.first).min().unwrap_or(0);
        }
        requested.dedup();
        requested
    }
}

impl RollbackCheck {
    pub(crate) async fn declared_losses(&self) -> Result<Vec<DeclaredLoss>, AppError> {
        Ok(self.declarations().await?.into_iter().map(|declaration| declaration.loss).collect())
    }

    /// Those of all incarnations, the oldest first. One that this member's node did not sign is forged, and is ignored.
    async fn declarations(&self) -> Result<Vec<Declaration>, AppError> {
        let openings = self.access_log.stored.openings().await.map_err(InternalError::from)?;
        let mut keys = self.members.node_keys_ever(self.members.member());
        keys.push(self.members.keys().node.verifying_key());
        let declarations = openings.iter().filter_map(|opening| {
            let record = opening.record().ok()?;
            Some(Declaration { leaf: opening.n, at: record.at, loss: *record.loss? })
        });
        Ok(declarations.filter(|declaration| declaration.loss.is_signed_by(&keys)).collect())
    }

    /// Asks that what is lost of the access log be declared.
    ///
    /// # Errors
    /// Nothing is known to be lost.
    #[boxed]
    pub async fn request_loss_declaration(
        &self,
        author: &SpiffeId,
        reason: String,
    ) -> Result<ApprovalRequest, AppError> {
        check_reason(&reason)?;
        if matches!(self.serving_state(), ServingState::Behind { .. }) {
            // A node that is behind by its own account may not have compared the last answers yet.
            self.decide_serving_state().await?;
        }
        let KnownLoss { lost, known_by } = self.known_loss()?;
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
        Ok(ApprovalRequest::new(author, LogAction::DeclareLoss { lost, reason }, summary, None))
    }

    /// A declaration ends all other approvals that wait, so one that is newer than an open approval is its own.
    pub(crate) async fn plan_loss(
        &self,
        context: PlanContext<'_>,
        lost: &[LostRange],
        reason: &str,
    ) -> Result<LossPlan, AppError> {
        if let Some(approval) = context.approval().filter(|_| context.is_open())
            && let Some(Declaration { leaf, at, loss }) = self.declarations().await?.pop()
            && at >= approval.created
            && loss.declared_by == approval.author
            && loss.reason == reason
        {
            return Ok(LossPlan::Declared { leaf, incarnation: loss.incarnation });
        }
        Ok(LossPlan::Declare { lost: self.known_loss()?.complete(lost.to_vec()) })
    }

    /// The loss that can be declared now.
    fn known_loss(&self) -> Result<KnownLoss, AppError> {
        match self.serving_state() {
            ServingState::Behind { lost, known_by } => {
                self.ensure_enough_heard().map(|()| KnownLoss { lost, known_by })
            }
            // INVARIANT: declaring a loss never lets the node run with a restored `consensus.db`.
            ServingState::ConsensusRolledBack { .. } => Err(consensus_restored()),
            ServingState::Waiting { .. } | ServingState::Serving => Err(nothing_lost()),
        }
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

    /// The time of the last leaf that came back with the store. Those after it were written since the node started.
    pub(crate) async fn newest_restored_leaf(&self) -> Result<Option<Timestamp>, AppError> {
        let stored = &self.access_log.stored;
        let kept = stored.undeclared_losses().iter().map(|lost| lost.kept).min();
        let Some(last) = kept.and_then(|kept| kept.checked_sub(1)) else { return Ok(None) };
        let found = stored.leaves(last, 1).await.map_err(InternalError::AccessLog)?;
        Ok(found.first().and_then(|stored| stored.leaf.read().ok()).map(|record| record.at))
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
        let heads = self.heads_at(member, known);
        let first = match self.newest_kept(&heads).await? {
            Some(kept) => kept,
            // The member joined after the backup, unless it has seen other leaves in the place of those that are kept.
            None => {
                self.kept_by_others(known).await?.filter(|kept| heads.iter().all(|head| head.size > *kept)).unwrap_or(0)
            }
        };
        let origin = known.origin.clone();
        Ok(Some(LostRange { origin, first, end: known.size, root: known.root }))
    }

    /// The heads up to `known` that a member has, the newest first. Its last heads of other incarnations may include
    /// leaves that were lost earlier, so those count only if it also lists them in `older_heads`.
    fn heads_at(&self, member: MemberId, known: &Checkpoint) -> Vec<Checkpoint> {
        let witnesses = self.witnesses.lock().unwrap_or_else(PoisonError::into_inner);
        let heads = witnesses.heard.get(&member).into_iter().flatten().map(|note| &note.checkpoint);
        let heads = heads.filter(|head| head.origin == known.origin);
        let heads = heads.chain(witnesses.older_heads.get(&member).into_iter().flatten());
        let mut heads: Vec<Checkpoint> = heads.filter(|head| head.size <= known.size).cloned().collect();
        heads.sort_by_key(|head| std::cmp::Reverse(head.size));
        heads
    }

    /// The size of the first of these heads that matches this log.
    async fn newest_kept(&self, heads: &[Checkpoint]) -> Result<Option<u64>, AppError> {
        for head in heads {
            if head.size <= self.access_log.stored.head().size && self.access_log.root_at(head.size).await? == head.root
            {
                return Ok(Some(head.size));
            }
        }
        Ok(None)
    }

    /// The most leaves that a member confirms. `None` if too few confirm any: a member that cannot do so itself would
    /// then never cosign this log again.
    async fn kept_by_others(&self, known: &Checkpoint) -> Result<Option<u64>, AppError> {
        let heard: Vec<MemberId> =
            self.witnesses.lock().unwrap_or_else(PoisonError::into_inner).heard.keys().copied().collect();
        let mut kept = Vec::new();
        for member in heard {
            kept.extend(self.newest_kept(&self.heads_at(member, known)).await?);
        }
        Ok(kept.iter().copied().max().filter(|_| kept.len() >= self.answers_needed()))
    }

    /// Members that did not answer cosign a restored log only if at least half of the witnesses did.
    fn ensure_enough_heard(&self) -> Result<(), AppError> {
        let (heard, needed) = self.answers();
        if heard >= needed {
            return Ok(());
        }
        let problem = format!(
            "{heard} members have said what they saw of the access log, {needed} must have: the others could not \
             countersign it"
        );
        Err(AppError::Precondition { reason: Reason::TooFewHeard, problem })
    }

    /// Opens a new incarnation of the access log with the declaration.
    pub(crate) async fn declare_loss(
        &self,
        store: &NationalStore,
        author: &SpiffeId,
        approver: &SpiffeId,
        lost: Vec<LostRange>,
        reason: String,
    ) -> Result<Outcome, AppError> {
        // INVARIANT: this comes first, so that the node never serves with an approval whose refusal is lost.
        let ended =
            store.approvals().end_pending(approver, comity_system::now()).await.map_err(InternalError::Store)?;
        // INVARIANT: no origin is used for two histories, even if this store never knew the first.
        let incarnation = self.latest_incarnation().saturating_add(1);
        let leaves = lost.iter().map(|lost| AccessedResource::resource(lost.origin.as_str()).by(range(lost)));
        let writes = self.lost_by_own_account().map(|_| AccessedResource::resource("national-store").by(LAST_WRITES));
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
            ..AccessRecord::new(comity_system::now(), "this node", "declare loss")
        };
        let leaf = self.access_log.stored.open_incarnation(record).await.map_err(InternalError::from)?;
        self.outcome_of_loss(leaf, incarnation, ended).await
    }

    /// Checks again whether this node may serve. `ended` counts the approvals that the declaration has ended.
    pub(crate) async fn outcome_of_loss(&self, leaf: u64, incarnation: u64, ended: usize) -> Result<Outcome, AppError> {
        self.decide_serving_state().await?;
        let node = match self.serving_state() {
            ServingState::Serving => NodeAfterLoss::Serving,
            ServingState::Waiting { .. } => NodeAfterLoss::WaitingForMembers,
            ServingState::Behind { .. } => NodeAfterLoss::MoreLost,
            ServingState::ConsensusRolledBack { .. } => NodeAfterLoss::ConsensusRolledBack,
        };
        Ok(Outcome::LossDeclared { leaf, incarnation, node, ended: (ended > 0).then_some(ended) })
    }
}

fn range(lost: &LostRange) -> String {
    format!("log entries {} to {} of {}", lost.first, lost.end.saturating_sub(1), lost.origin)
}

fn nothing_lost() -> AppError {
    AppError::Precondition {
        reason: Reason::NothingLost,
        problem: "no member that has answered knows more of the access log than this node has".into(),
    }
}
