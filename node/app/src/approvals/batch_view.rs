//! Counts the items of a batch.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::SpiffeId;
use comity_core::approvals::action::{Action, BatchAction};
use comity_core::approvals::approval::{BatchCounts, CautionCode, ItemState};
use comity_core::approvals::outcome::Outcome;
use comity_store::approvals::{Approval, ApprovalState};

use crate::approvals::Approvals;
use crate::approvals::view::{ApprovalView, BatchView};
use crate::ballots::cautions::entry_cautions::GapsOfEntries;
use crate::ballots::planning::batch_items::BatchItem;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};

impl Approvals {
    /// `None` if the action is not a batch. No text is read for it.
    pub(super) async fn batch_view(&self, approval: &Approval, action: &Action) -> Result<Option<BatchView>, AppError> {
        let Action::Set(set) = action else { return Ok(None) };
        let states = self.item_states(&approval.id).await?;
        let is_open = matches!(approval.state, ApprovalState::Pending | ApprovalState::Running);
        let open =
            set.numbered().filter(|(number, _)| is_open && states.get(number).is_none_or(|state| state.is_open()));
        Ok(Some(BatchView {
            counts: counts(set, &states),
            struck: states
                .iter()
                .filter(|(_, state)| **state == ItemState::Struck)
                .map(|(number, _)| *number)
                .collect(),
            resources: open.map(|(_, item)| item.about().resource).collect(),
        }))
    }

    /// How many items need attention. 0 for anything but a batch that waits.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn attention_count(
        &self,
        person: &SpiffeId,
        view: &ApprovalView,
        gaps: &GapsOfEntries,
    ) -> Result<usize, AppError> {
        let (ApprovalState::Pending, Action::Set(set)) = (view.approval.state, &view.action) else { return Ok(0) };
        let all = (1..=set.items().len()).collect();
        Ok(self.waiting_items(person, view, set, &all, gaps).await?.1.len())
    }

    /// Some items of a batch that waits, and what needs attention in them, by their numbers.
    pub(super) async fn waiting_items(
        &self,
        person: &SpiffeId,
        view: &ApprovalView,
        set: &BatchAction,
        asked: &BTreeSet<usize>,
        gaps: &GapsOfEntries,
    ) -> Result<(Vec<BatchItem>, BTreeMap<usize, Vec<CautionCode>>), AppError> {
        let states = self.item_states(&view.approval.id).await?;
        let (items, comparison) = self.ballots.batches.compared_items(set, &states, &view.basis.newest, asked).await?;
        let attention =
            self.ballots.cautions.attention((person, &view.approval.author), &items, &comparison, gaps).await?;
        Ok((items, attention))
    }

    /// What has become of the items so far, and how many have no result yet.
    pub(super) async fn outcome_of_batch(&self, id: &str, set: &BatchAction) -> Result<(Outcome, usize), AppError> {
        let BatchCounts { items, done, not_done, struck } = counts(set, &self.item_states(id).await?);
        Ok((Outcome::SetCarriedOut { done, not_done, struck }, items.saturating_sub(done + not_done + struck)))
    }

    pub(super) async fn item_states(&self, id: &str) -> Result<BTreeMap<usize, ItemState>, AppError> {
        Ok(self.store.approvals().item_states(id).await.map_err(InternalError::Store)?)
    }

    /// In the order of their numbers.
    pub(super) async fn all_items(&self, id: &str, set: &BatchAction) -> Result<Vec<BatchItem>, AppError> {
        let numbers: Vec<usize> = (1..=set.items().len()).collect();
        self.ballots.planner.set_items(set, &self.item_states(id).await?, &numbers, |_| true).await
    }
}

pub(super) fn counts(set: &BatchAction, states: &BTreeMap<usize, ItemState>) -> BatchCounts {
    let count = |wanted| states.values().filter(|state| **state == wanted).count();
    BatchCounts {
        items: set.items().len(),
        done: count(ItemState::Done),
        not_done: count(ItemState::NotDone),
        struck: count(ItemState::Struck),
    }
}
