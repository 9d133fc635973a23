//! Finishes approvals whose commands commit after their call has ended, and finds those that commit after a refusal.

use std::time::Duration;

use comity_core::SpiffeId;
use comity_core::approvals::action::{Action, CommandAction};
use comity_core::approvals::approval::LateEffect;
use comity_core::audit::access::{APPROVAL_SETTLED, APPROVER_PREFIX, AccessRecord, AccessedResource};
use comity_store::approvals::{Approval, ApprovalState};
use tokio_util::sync::CancellationToken;

use crate::approvals::view::UndecidedApproval;
use crate::approvals::{Approvals, read_action};
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

/// The least time between two looks at the unsettled approvals.
const PAUSE: Duration = Duration::from_millis(250);
const RETRY_AFTER: Duration = Duration::from_secs(3);

impl Approvals {
    /// Settles approvals whenever the members' log has grown, until the node stops.
    #[boxed]
    pub async fn follow_submitted(self, shutdown: CancellationToken) {
        let mut position = self.agreed_list.consensus().subscribe();
        let follow = async {
            loop {
                position.mark_unchanged();
                if let Err(error) = self.settle_all().await {
                    tracing::error!(%error, "an approval that was submitted is not settled yet: will retry");
                    tokio::time::sleep(RETRY_AFTER).await;
                    continue;
                }
                tokio::time::sleep(PAUSE).await;
                tokio::select! {
                    Ok(()) = position.changed() => {}
                    () = self.to_settle.notified() => {}
                }
            }
        };
        shutdown.run_until_cancelled(follow).await;
    }

    /// Returns the first error, after it has tried every approval.
    #[boxed]
    pub(crate) async fn settle_all(&self) -> Result<(), AppError> {
        let mut result = Ok(());
        for approval in self.store.approvals().unsettled().await.map_err(InternalError::Store)? {
            result = result.and(self.settle(&approval).await);
        }
        result
    }

    /// Stores what the commands of an approval have done, as far as the log has them by now.
    #[boxed]
    pub(super) async fn settle(&self, approval: &Approval) -> Result<(), AppError> {
        let is_pending = approval.state == ApprovalState::Pending;
        let outcome = match read_action(approval)? {
            Action::Command(_) if approval.late_effect == Some(LateEffect::Happened) => return Ok(()),
            Action::Command(action) => {
                let Some(in_log) = self.ballots.planner.accepted(&action).await? else { return Ok(()) };
                self.ballots.submitter.after_commit(&action, in_log).await?
            }
            Action::Set(set) => {
                self.ballots.batches.settle_items(&approval.id, &set).await?;
                let (outcome, open_items) = self.outcome_of_batch(&approval.id, &set).await?;
                let is_news = if is_pending {
                    open_items == 0
                } else {
                    approval.late_effect == Some(LateEffect::Possible) && !self.late_items(approval).await?.is_empty()
                };
                if !is_news {
                    return Ok(());
                }
                outcome
            }
            // The node cannot tell whether one of these was carried out.
            Action::Record(_) | Action::Recall(_) | Action::Policy(_) | Action::Pins(_) | Action::Log(_) => {
                return Ok(());
            }
        };
        if self.store.approvals().settle(&approval.id, outcome, comity_system::now()).await? {
            self.record_settled(approval).await;
        }
        Ok(())
    }

    /// The leaf of the call says that it has failed, so another one says that the approval has taken effect.
    pub(super) async fn record_settled(&self, approval: &Approval) {
        let approver = approval.attempted_by.as_ref().or(approval.decided_by.as_ref());
        let because: Vec<String> = approver.iter().map(|approver| format!("{APPROVER_PREFIX}{approver}")).collect();
        let mut touched = vec![AccessedResource::resource(&approval.id)];
        touched.push(AccessedResource { because, ..AccessedResource::resource(&approval.resource).by("done") });
        let record = AccessRecord { touched, ..AccessRecord::new(comity_system::now(), "this node", APPROVAL_SETTLED) };
        self.access_log.record_now_or_later(record).await;
    }

    /// The approvals that a person may see and that have taken effect after their refusal, each with those commands.
    pub(crate) async fn late_requests(
        &self,
        person: &SpiffeId,
    ) -> Result<Vec<(UndecidedApproval, Vec<CommandAction>)>, AppError> {
        let mut found = Vec::new();
        let unsettled = self.store.approvals().unsettled().await.map_err(InternalError::Store)?;
        for approval in unsettled.into_iter().filter(|it| it.late_effect == Some(LateEffect::Happened)) {
            let action = self.records.visibility.action_for(person, &approval).await?;
            let Some(basis) = self.records.visibility.visible_basis(person, &approval, &action).await? else {
                continue;
            };
            let commands = match &action {
                Action::Set(set) => {
                    self.late_items(&approval).await?.into_iter().filter_map(|it| set.item(it).cloned()).collect()
                }
                _ => action.commands().to_vec(),
            };
            found.push((UndecidedApproval { approval, action, basis, lapse: None }, commands));
        }
        Ok(found)
    }

    async fn late_items(&self, approval: &Approval) -> Result<Vec<usize>, AppError> {
        Ok(self.store.approvals().late_items(&approval.id).await.map_err(InternalError::Store)?)
    }
}
