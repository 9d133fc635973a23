//! The measures and ends of measures that wait for approval.

use std::collections::BTreeMap;

use comity_core::approvals::action::{Action, CommandAction};
use comity_core::approvals::approval::ApprovalKind;
use comity_store::approvals::{Approval, ApprovalState};

use crate::ballots::cautions::BallotCautions;
use crate::ballots::planning::batch_items::ROWS_PER_STEP;
use crate::error::{AppError, InternalError};

impl BallotCautions {
    /// Each command with the id of its approval.
    pub(crate) async fn waiting_measures(&self) -> Result<Vec<(String, CommandAction)>, AppError> {
        let mut found = Vec::new();
        for state in [ApprovalState::Pending, ApprovalState::Running] {
            for approval in self.measure_approvals(state).await? {
                found.extend(self.items_waiting_in(&approval).await?.into_iter().map(|it| (approval.id.clone(), it)));
            }
        }
        Ok(found)
    }

    /// The approvals of measures that are in a state and have not expired.
    async fn measure_approvals(&self, state: ApprovalState) -> Result<Vec<Approval>, AppError> {
        let (mut found, mut below, now) = (Vec::new(), None, comity_system::now());
        let is_valid = |approval: &Approval| state != ApprovalState::Pending || approval.expires > now;
        loop {
            let page = self.store.approvals().list(Some(state), below, ROWS_PER_STEP).await;
            let page = page.map_err(InternalError::Store)?;
            // All approvals have the same lifetime, so those before an expired one have expired, too.
            below = page.last().filter(|last| page.len() == ROWS_PER_STEP && is_valid(last)).map(|last| last.position);
            found.extend(page.into_iter().filter(|it| it.kind == ApprovalKind::Measure && is_valid(it)));
            if below.is_none() {
                return Ok(found);
            }
        }
    }

    /// What an approval can still do. Items that were struck, have failed or would fail are left out.
    async fn items_waiting_in(&self, approval: &Approval) -> Result<Vec<CommandAction>, AppError> {
        let action = approval.action().map_err(InternalError::Store)?;
        let states = if matches!(action, Action::Set(_)) {
            self.store.approvals().item_states(&approval.id).await.map_err(InternalError::Store)?
        } else {
            BTreeMap::new()
        };
        let waiting = |(number, item): (usize, &CommandAction)| {
            let is_open = states.get(&number).is_none_or(|state| state.is_open());
            (is_open && self.planner.check_on_list(item).is_ok()).then(|| item.clone())
        };
        Ok((1..).zip(action.commands()).filter_map(waiting).collect())
    }
}
