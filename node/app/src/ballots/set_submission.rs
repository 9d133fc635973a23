//! Carries out the approved items of a set.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::action::{CommandAction, SetAction};
use comity_core::approval::ItemState;
use comity_core::canonical::Hex32;
use comity_core::dsse::EnvelopeSignature;
use comity_core::list::BallotId;
use comity_core::outcome::Outcome;
use comity_core::{RecordId, VersionId, sha256};
use comity_store::approvals::ItemResult;

use crate::ballots::Ballots;
use crate::ballots::plans::CommandPlan;
use crate::ballots::set_items::{Next, SetItem};
use crate::error::{AppError, InternalError};

/// How many items are checked, recorded, submitted and stored together.
const ITEMS_PER_STEP: usize = 500;

impl Ballots {
    /// Carries out the items that are not struck and have no result yet. `people` has the personal signatures of each.
    ///
    /// # Errors
    /// Too few nodes answer, or this node failed. The results so far are stored, and another call continues.
    pub(crate) async fn carry_out_set(
        &self,
        approval: &str,
        set: &SetAction,
        mut people: BTreeMap<usize, Vec<EnvelopeSignature>>,
    ) -> Result<(), AppError> {
        let states = self.store.approvals().item_states(approval).await.map_err(InternalError::Store)?;
        let open: Vec<usize> =
            (1..=set.items().len()).filter(|number| states.get(number).is_none_or(|state| state.is_open())).collect();
        for step in open.chunks(ITEMS_PER_STEP) {
            let items = self.set_items(set, &states, step, |_| true).await?;
            self.carry_out_items(approval, items, &mut people).await?;
        }
        Ok(())
    }

    async fn carry_out_items(
        &self,
        approval: &str,
        items: Vec<SetItem>,
        people: &mut BTreeMap<usize, Vec<EnvelopeSignature>>,
    ) -> Result<(), AppError> {
        let (mut commands, mut decided, mut sent) = (Vec::new(), Vec::new(), Vec::new());
        let waited: BTreeSet<usize> =
            items.iter().filter(|item| item.state == ItemState::Waiting).map(|item| item.number).collect();
        let mut results = Vec::new();
        for SetItem { number, action, next, .. } in items {
            match next {
                Next::Planned(CommandPlan::Submit(prepared)) => {
                    let hash = Hex32(sha256(&prepared.command.to_payload()));
                    sent.extend(tabling(&action, hash));
                    commands.push(((number, action, hash), *prepared, people.remove(&number).unwrap_or_default()));
                }
                Next::Planned(CommandPlan::Accepted { leaf, hash }) => decided.push(((number, action, hash), Ok(leaf))),
                Next::Fail(obstacle) => decided.push(((number, action, Hex32([0; 32])), Err(obstacle.error))),
                Next::Unconfirmed => results.push(ItemResult { number, outcome: Outcome::Submitted }),
                Next::Nothing => {}
            }
        }
        if !sent.is_empty() {
            self.record_tabled(&sent).await?;
        }
        // INVARIANT: an item is marked before its command leaves, so that nobody strikes it after a crash.
        let numbers = commands.iter().map(|((number, ..), ..)| *number).collect();
        self.store.approvals().mark_submitted(approval, numbers).await.map_err(InternalError::Store)?;
        let submitted = self.submit_all(commands).await;
        decided.extend(submitted.decided);
        // An item that an earlier attempt submitted stays so.
        let unsent: Vec<usize> =
            submitted.unsent.into_iter().map(|(number, ..)| number).filter(|number| waited.contains(number)).collect();
        if !unsent.is_empty() {
            self.store.approvals().mark_unsent(approval, unsent).await.map_err(InternalError::Store)?;
        }

        let mut tabled = Vec::new();
        for ((number, action, hash), result) in decided {
            let outcome = match result {
                Ok(leaf) => {
                    if let CommandAction::Withdraw { proposal: Some(proposal), .. } = action {
                        self.store.records().withdraw(proposal, comity_system::now()).await?;
                    }
                    tabled.extend(tabling(&action, hash));
                    self.outcome_of(&action, hash, leaf)
                }
                Err(error) => Outcome::Failed { reason: Some(error.reason()), message: error.to_string() },
            };
            results.push(ItemResult { number, outcome });
        }
        // The results come last: an item that has one is not looked at again.
        if !tabled.is_empty() {
            self.store.records().mark_all_tabled(tabled, comity_system::now()).await.map_err(InternalError::Store)?;
        }
        self.store.approvals().finish_items(approval, results).await.map_err(InternalError::Store)?;
        submitted.stopped.map_or(Ok(()), Err)
    }
}

fn tabling(action: &CommandAction, ballot: BallotId) -> Option<(RecordId, VersionId, BallotId)> {
    let CommandAction::Table { proposal, version, .. } = action else { return None };
    Some((*proposal, *version, ballot))
}
