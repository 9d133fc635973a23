//! Hands each kind of action to the service that plans it, and commits the plan of one that was approved.

use comity_core::approvals::action::{Action, LogAction, RecallAction, RecordAction};
use comity_core::approvals::outcome::Outcome;
use comity_core::messages::reason::Reason;
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_core::{RecordId, SpiffeId};
use comity_store::approvals::{Approval, ApprovalState};

use crate::approvals::ineffective::IneffectiveReason;
use crate::approvals::view::ApprovalView;
use crate::approvals::{Approvals, is_batch};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::onward::GrantRecord;
use crate::plan::{ActionObstacle, PlanContext, PlanResult};
use crate::records::sharing::plans::RecordPlan;
use crate::records::visibility::approval_basis::ApprovalBasis;
use crate::rollback_check::restore::LossPlan;

impl Approvals {
    /// Why approving an action would fail now, as far as the reader may know. The items of a batch have their own.
    #[boxed]
    pub(super) async fn obstacle(
        &self,
        reader: &SpiffeId,
        approval: &Approval,
        action: &Action,
        basis: &ApprovalBasis,
    ) -> Result<Option<ActionObstacle>, AppError> {
        let context = PlanContext::Page { approval, reader };
        let mut planned = self.plan(context, action).await;
        if planned.is_ok() && context.is_open() {
            planned = self.ensure_may_begin(approval, action, basis).await.map_err(ActionObstacle::from);
        }
        match planned {
            Ok(()) => Ok(None),
            // People must still be able to read the approval of a damaged record, and to refuse it.
            Err(ActionObstacle { error: AppError::Internal(InternalError::Store(error)), .. }) if error.is_damage() => {
                Ok(None)
            }
            Err(ActionObstacle { error: error @ AppError::Internal(_), .. }) => Err(error),
            Err(obstacle) => Ok(Some(obstacle)),
        }
    }

    /// Why a request can no longer be approved. `None` if it can, now or later, and if it is decided or has expired.
    ///
    /// INVARIANT: a request that may have taken effect never lapses. It must be brought to its end, whatever that is.
    pub(super) async fn lapse(
        &self,
        reader: &SpiffeId,
        approval: &Approval,
        action: &Action,
        basis: &ApprovalBasis,
    ) -> Result<Option<Reason>, AppError> {
        if !can_lapse(approval) {
            return Ok(None);
        }
        self.lapse_by(approval, action, self.obstacle(reader, approval, action, basis).await?.as_ref()).await
    }

    /// Like [`Self::lapse`], with the action's [`Self::obstacle`].
    pub(super) async fn lapse_by(
        &self,
        approval: &Approval,
        action: &Action,
        obstacle: Option<&ActionObstacle>,
    ) -> Result<Option<Reason>, AppError> {
        match (obstacle, action) {
            _ if !can_lapse(approval) => Ok(None),
            (Some(obstacle), _) => Ok(Some(obstacle.error.reason()).filter(|reason| !reason.will_pass())),
            (None, Action::Set(set)) => self.ballots.planner.why_no_item_is_left(set).await,
            (None, _) => Ok(None),
        }
    }

    pub(super) fn ineffective_reason(&self, action: &Action, obstacle: Option<&ActionObstacle>) -> IneffectiveReason {
        let member = self.members.member();
        let of =
            |obstacle| self.agreed_list.consensus().read(|list| IneffectiveReason::of(list, member, action, obstacle));
        obstacle.map(of).unwrap_or_default()
    }

    /// What is checked before an approval is claimed, so that it stays pending.
    pub(super) async fn ensure_may_begin(
        &self,
        approval: &Approval,
        action: &Action,
        basis: &ApprovalBasis,
    ) -> Result<(), AppError> {
        // One with an outcome was submitted before, and may have taken effect.
        if approval.state != ApprovalState::Pending || approval.outcome.is_some() {
            return Ok(());
        }
        self.ensure_author_may_ask(approval, action, basis).await?;
        self.ensure_node_key_is_free(action).await
    }

    async fn plan(&self, context: PlanContext<'_>, action: &Action) -> PlanResult<()> {
        match action {
            Action::Command(action) => self.ballots.planner.plan(context, action).await.map(drop),
            Action::Record(action) => self.plan_on_records(context, action).await.map(drop),
            Action::Recall(action) => self.recalls.plan(context, action).await,
            Action::Policy(action) => self.policies.plan(context, action).await,
            Action::Pins(action) => self.pins.plan(action),
            Action::Log(LogAction::DeclareLoss { lost, reason }) => {
                Ok(self.rollback_check.plan_loss(context, lost, reason).await.map(drop)?)
            }
            Action::Set(_) => Ok(()),
        }
    }

    async fn plan_on_records(&self, context: PlanContext<'_>, action: &RecordAction) -> PlanResult<RecordPlan> {
        match action {
            RecordAction::Share { records, parties, until } => {
                let plan = self.records.sharing.plan_share(context, records, parties, *until).await?;
                if context.is_open() {
                    let ids = records.iter().map(|shared| shared.record).collect();
                    let messages = self.messages_among(context.author(), ids).await?;
                    self.delistings.ensure_refused_requests_wait(context.author(), &messages).await?;
                }
                Ok(plan)
            }
            RecordAction::Grant { grant, id, version, grant_version, salts } => {
                let record = GrantRecord { id: *id, version: *grant_version, salts: *salts };
                self.onward.plan(context, grant, *version, record).await
            }
            RecordAction::Reply(planned) => self.inquiries.plan_reply(context, planned).await,
            RecordAction::Dossier(selection) => {
                self.dossiers.exhibit_rows(context.author(), selection).await.map(|_| RecordPlan::Nothing)
            }
            RecordAction::Custody { record, event, parties, version, salts } => {
                self.records.sharing.plan_handover(context, (*record, *version), event, parties, *salts).await
            }
            RecordAction::Correction(correction) => self.records.sharing.plan_correction(context, correction).await,
        }
    }

    /// Plans an approved action, and commits that plan.
    ///
    /// # Errors
    /// [`AppError::Unsettled`] unless it is known that this attempt has had no effect.
    #[boxed]
    pub(super) async fn carry_out(
        &self,
        view: &ApprovalView,
        approver: &SpiffeId,
        people: Vec<EnvelopeSignature>,
    ) -> Result<Outcome, AppError> {
        let context = PlanContext::Decision(&view.approval);
        let author = context.author();
        match &view.action {
            Action::Command(action) => {
                let plan = self.ballots.planner.plan(context, action).await?;
                self.ballots.submitter.commit(&view.approval.id, action, plan, people).await
            }
            Action::Record(action) => {
                let plan = self.plan_on_records(context, action).await?;
                self.records.sharing.commit(context, plan).await.map_err(AppError::unsettled_unless_refused)?;
                // The text is a version of the record now, so the approval needs no copy of it.
                if let RecordAction::Correction(_) = action {
                    self.store_action_as_shown(view).await?;
                }
                self.outcome_on_records(author, action).await.map_err(AppError::unsettled)
            }
            Action::Recall(action) => {
                self.recalls.plan(context, action).await?;
                let committed = self.recalls.commit(action, author, approver).await;
                let outcome = committed.map_err(AppError::unsettled_unless_refused)?;
                // From now on the approval shows what was taken back, which may be less than was requested.
                if let RecallAction::TakeBack(_) = action {
                    self.store_action_as_shown(view).await?;
                }
                Ok(outcome)
            }
            Action::Policy(action) => {
                self.policies.plan(context, action).await?;
                self.records.notes.cap_hidden_evidence(approver, action).await?;
                self.policies.commit(context, action, approver).await.map_err(AppError::unsettled_unless_refused)
            }
            Action::Pins(action) => {
                self.pins.commit(action, author, approver).await.map_err(AppError::unsettled_unless_refused)
            }
            Action::Log(LogAction::DeclareLoss { lost, reason }) => {
                let declared = match self.rollback_check.plan_loss(context, lost, reason).await? {
                    LossPlan::Declare { lost } => {
                        self.pins.note_restored().await?;
                        self.policies.unconfirm_all();
                        self.rollback_check.declare_loss(&self.store, author, approver, lost, reason.clone()).await
                    }
                    LossPlan::Declared { leaf, incarnation } => {
                        self.rollback_check.outcome_of_loss(leaf, incarnation, 0).await
                    }
                };
                let declared = declared.map_err(AppError::unsettled_unless_refused)?;
                self.policies.load_unconfirmed().await.map(|()| declared).map_err(AppError::unsettled)
            }
            Action::Set(_) => Err(is_batch(&view.approval.id)),
        }
    }

    /// Comes after the action has been committed.
    async fn store_action_as_shown(&self, view: &ApprovalView) -> Result<(), AppError> {
        let payload = comity_core::values::canonical::to_vec(&view.action);
        let stored = self.store.approvals().replace_payload(&view.approval.id, payload).await;
        stored.map_err(|error| AppError::from(InternalError::Store(error)).unsettled())
    }

    /// What a committed action has done.
    async fn outcome_on_records(&self, author: &SpiffeId, action: &RecordAction) -> Result<Outcome, AppError> {
        match action {
            RecordAction::Share { records, parties, until } => {
                let ids: Vec<RecordId> = records.iter().map(|shared| shared.record).collect();
                self.records.sharing.outcome_of_share(author, &ids, parties, *until).await
            }
            RecordAction::Grant { grant, id, .. } => self.onward.outcome_of_grant(author, grant, *id).await,
            RecordAction::Reply(planned) => {
                let ids: Vec<RecordId> = planned.records.iter().map(|it| it.record).chain([planned.id]).collect();
                self.records.sharing.outcome_of_share(author, &ids, &[planned.reply.about.originator()], None).await
            }
            RecordAction::Dossier(_) => Ok(Outcome::DossierApproved),
            RecordAction::Custody { record, .. } => self.records.sharing.outcome_of_handover(*record).await,
            RecordAction::Correction(correction) => {
                self.records.sharing.outcome_of_correction(author, correction).await
            }
        }
    }
}

fn can_lapse(approval: &Approval) -> bool {
    approval.state == ApprovalState::Pending
        && approval.outcome.is_none()
        && !approval.has_expired(comity_system::now())
}
