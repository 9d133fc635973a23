//! Carries out the approved items of a batch.

use std::collections::BTreeMap;

use comity_core::approvals::action::{BatchAction, CommandAction};
use comity_core::approvals::approval::ItemState;
use comity_core::approvals::outcome::Outcome;
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_store::approvals::ItemResult;

use crate::ballots::batches::BallotBatches;
use crate::ballots::planning::batch_items::{BatchItem, Next, may_still_commit};
use crate::ballots::planning::plans::{CommandPlan, InLog};
use crate::ballots::submission::carried_out::tabling;
use crate::error::{AppError, InternalError};

/// How many items are checked, recorded, submitted and stored together.
const ITEMS_PER_STEP: usize = 500;

impl BallotBatches {
    /// Carries out the items that are not struck and have no result yet. `people` has the personal signatures of each.
    ///
    /// # Errors
    /// Too few nodes answer, or this node failed. The results so far are stored, and another call continues.
    pub(crate) async fn carry_out_batch(
        &self,
        approval: &str,
        set: &BatchAction,
        mut people: BTreeMap<usize, Vec<EnvelopeSignature>>,
    ) -> Result<(), AppError> {
        let states = self.store.approvals().item_states(approval).await.map_err(InternalError::Store)?;
        let open: Vec<usize> =
            (1..=set.items().len()).filter(|number| states.get(number).is_none_or(|state| state.is_open())).collect();
        for step in open.chunks(ITEMS_PER_STEP) {
            let items = self.planner.set_items(set, &states, step, |_| true).await?;
            self.carry_out_items(approval, items, &mut people).await?;
        }
        Ok(())
    }

    async fn carry_out_items(
        &self,
        approval: &str,
        mut items: Vec<BatchItem>,
        people: &mut BTreeMap<usize, Vec<EnvelopeSignature>>,
    ) -> Result<(), AppError> {
        let commands: Vec<_> = items.iter().filter_map(|item| Some(&item.prepared()?.command)).collect();
        self.submitter.get_ready_for(&commands).await?;
        let tablings = items.iter().filter_map(|item| tabling(&item.action, item.prepared()?.hash())).collect();
        let mut refused = self.submitter.begin_tablings(approval, tablings).await?;
        for item in &mut items {
            if let CommandAction::Table { proposal, .. } = &item.action
                && let Some(error) = refused.remove(proposal)
            {
                item.next = item.next_after(error.into());
            }
        }

        let mut to_submit = Vec::new();
        let mut committed = Vec::new();
        let mut failed = Vec::new();
        for BatchItem { number, action, state, next, .. } in items {
            match next {
                Next::Planned(CommandPlan::Submit(prepared)) => {
                    let signatures = people.remove(&number).unwrap_or_default();
                    to_submit.push(((number, action, state, prepared.hash()), *prepared, signatures));
                }
                Next::Planned(CommandPlan::Accepted(in_log)) => committed.push((number, action, in_log)),
                Next::Fail(obstacle) => failed.push(failure(number, &obstacle.error)),
                Next::Unconfirmed | Next::Nothing => {}
            }
        }
        // INVARIANT: an item is marked before its command leaves, so that nobody strikes it after a crash.
        let numbers = to_submit.iter().map(|((number, ..), ..)| *number).collect();
        self.store.approvals().mark_submitted(approval, numbers).await.map_err(InternalError::Store)?;
        let submitted = self.submitter.submit_all(to_submit).await;
        for ((number, action, state_before, hash), result) in submitted.decided {
            match result {
                Ok(leaf) => committed.push((number, action, InLog { leaf, hash })),
                Err(error) if may_still_commit(state_before, &error) => {}
                Err(error) => failed.push(failure(number, &error)),
            }
        }
        self.finish_items(approval, &committed, failed).await?;
        submitted.stopped.map_or(Ok(()), Err)
    }

    /// Stores the results of the submitted items that the log has by now.
    pub(crate) async fn settle_items(&self, approval: &str, set: &BatchAction) -> Result<(), AppError> {
        let states = self.store.approvals().item_states(approval).await.map_err(InternalError::Store)?;
        let mut committed = Vec::new();
        for (number, action) in set.numbered() {
            if states.get(&number) == Some(&ItemState::Submitted)
                && let Some(in_log) = self.planner.accepted(action).await?
            {
                committed.push((number, action.clone(), in_log));
            }
        }
        if committed.is_empty() {
            return Ok(());
        }
        self.finish_items(approval, &committed, Vec::new()).await
    }

    async fn finish_items(
        &self,
        approval: &str,
        committed: &[(usize, CommandAction, InLog)],
        mut results: Vec<ItemResult>,
    ) -> Result<(), AppError> {
        let actions: Vec<_> = committed.iter().map(|(_, action, in_log)| (action, *in_log)).collect();
        self.submitter.update_records(&actions).await?;
        for (number, action, in_log) in committed {
            results.push(ItemResult { number: *number, outcome: self.submitter.outcome_of(action, *in_log) });
        }
        // The results come last: an item that has one is not looked at again.
        Ok(self.store.approvals().finish_items(approval, results).await.map_err(InternalError::Store)?)
    }
}

fn failure(number: usize, error: &AppError) -> ItemResult {
    ItemResult { number, outcome: Outcome::Failed { reason: Some(error.reason()), message: error.to_string() } }
}
