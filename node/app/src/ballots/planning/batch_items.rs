//! The items of a batch as they are now: what each is about, and whether it can still be done.

use std::collections::{BTreeMap, HashMap};

use comity_core::approvals::action::{BatchAction, CommandAction};
use comity_core::approvals::approval::ItemState;
use comity_core::list::{Ballot, Entry, EntryId, ListState, PublicText};
use comity_core::messages::reason::Reason;
use comity_core::records::proposal::{Proposal, PublicPart};
use comity_core::sharing::view::Views;
use comity_core::values::canonical::Hex32;
use comity_core::{RecordId, SpiffeId};
use comity_store::records::StoredRecord;

use crate::ballots::planning::BallotPlanner;
use crate::ballots::planning::plans::{CommandPlan, Draft};
use crate::ballots::proposals::proposal_of;
use crate::ballots::submission::commands::UnsignedCommand;
use crate::error::{AppError, InternalError};
use crate::plan::{ActionObstacle, PlanResult};

/// How many records or texts are read in one step.
pub(crate) const ROWS_PER_STEP: usize = 200;

pub(crate) struct BatchItem {
    pub(crate) number: usize,
    pub(crate) action: CommandAction,
    pub(crate) state: ItemState,
    /// The proposal that it tables, in its newest version.
    pub(crate) proposal: Option<Proposal>,
    /// Who drafted that proposal.
    pub(crate) author: Option<SpiffeId>,
    /// The ballot that it answers or withdraws.
    pub(crate) ballot: Option<Ballot>,
    /// The text of the proposal, the ballot or the entry.
    pub(crate) part: Option<PublicPart>,
    /// Whether its proposal or its entry has another text than at the request.
    pub(crate) has_changed: bool,
    pub(crate) next: Next,
}

/// What approving an item would do.
pub(crate) enum Next {
    Planned(CommandPlan),
    Fail(ActionObstacle),
    /// An earlier attempt may still reach the log, and it cannot be submitted again.
    Unconfirmed,
    /// It is struck, has its result, or was not asked about.
    Nothing,
}

impl BatchItem {
    pub(crate) fn name(&self) -> &str {
        self.part.as_ref().map_or("", |part| part.subject.primary_name())
    }

    pub(crate) fn prepared(&self) -> Option<&UnsignedCommand> {
        if let Next::Planned(CommandPlan::Submit(prepared)) = &self.next { Some(prepared) } else { None }
    }

    pub(crate) fn next_after(&self, obstacle: ActionObstacle) -> Next {
        if may_still_commit(self.state, &obstacle.error) { Next::Unconfirmed } else { Next::Fail(obstacle) }
    }
}

/// INVARIANT: an item that other nodes may hold is not reported as failed. They know nothing of this node's obstacles.
pub(crate) fn may_still_commit(state: ItemState, obstacle: &AppError) -> bool {
    state == ItemState::Submitted && !obstacle.is_final_refusal()
}

/// What was read for the items of one step.
struct LoadedItems {
    rows: BTreeMap<RecordId, StoredRecord>,
    views: BTreeMap<RecordId, Views>,
    texts: HashMap<Hex32, PublicText>,
}

impl BallotPlanner {
    /// The items with these numbers. The caller has checked that the person may see the batch. Only those for which `is_asked` holds
    /// are checked and get their command.
    pub(crate) async fn set_items(
        &self,
        set: &BatchAction,
        states: &BTreeMap<usize, ItemState>,
        numbers: &[usize],
        is_asked: impl Fn(usize) -> bool + Send,
    ) -> Result<Vec<BatchItem>, AppError> {
        let mut items = Vec::with_capacity(numbers.len());
        for step in numbers.chunks(ROWS_PER_STEP) {
            let step: Vec<_> = step.iter().filter_map(|&number| Some((number, set.item(number)?))).collect();
            let loaded = self.load(&step).await?;
            for (number, action) in step {
                let state = states.get(&number).copied().unwrap_or(ItemState::Waiting);
                let about = action.about();
                let tables = matches!(action, CommandAction::Table { .. });
                let row = about.records.first().filter(|_| tables).and_then(|id| loaded.rows.get(id));
                let (proposal, author) =
                    row.and_then(|row| Some((proposal_of(row).ok()?.clone(), row.author.clone()))).unzip();
                let ballot = about.ballot.and_then(|id| self.consensus.read(|list| list.ballot(&id).cloned()));
                let part = proposal.as_ref().map(Proposal::public_part).or_else(|| {
                    let digests = self.consensus.read(|list| text_digests(list, action));
                    digests.iter().find_map(|digest| PublicPart::from_json(&loaded.texts.get(digest)?.bytes).ok())
                });
                let is_edited = matches!(action, CommandAction::Table { proposal, version, .. } if loaded.rows.get(proposal).is_none_or(|row| row.version != *version));
                let has_changed = is_edited || self.changed_entry(set, action).is_some();
                let mut item = BatchItem {
                    number,
                    action: action.clone(),
                    state,
                    proposal,
                    author,
                    ballot,
                    part,
                    has_changed,
                    next: Next::Nothing,
                };
                if state.is_open() && is_asked(number) {
                    let draft = Draft { row, views: row.and_then(|row| loaded.views.get(&row.id)) };
                    item.next = match self.plan_item(set, &item, draft).await {
                        Ok(plan) => Next::Planned(plan),
                        Err(ActionObstacle { error: error @ AppError::Internal(_), .. }) => return Err(error),
                        Err(obstacle) => item.next_after(obstacle),
                    };
                }
                items.push(item);
            }
        }
        Ok(items)
    }

    async fn load(&self, step: &[(usize, &CommandAction)]) -> Result<LoadedItems, AppError> {
        let ids: Vec<RecordId> = step.iter().flat_map(|(_, action)| action.about().records).collect();
        let digests: Vec<Hex32> =
            self.consensus.read(|list| step.iter().flat_map(|(_, action)| text_digests(list, action)).collect());
        let rows = self.store.records().get_many(&ids).await.map_err(InternalError::Store)?;
        Ok(LoadedItems {
            rows: rows.into_iter().map(|row| (row.id, row)).collect(),
            views: self.store.outbox().views(&ids).await.map_err(InternalError::Store)?,
            texts: self.consensus.public_texts(&digests).await.map_err(InternalError::List)?,
        })
    }

    /// INVARIANT: an item is submitted only with the texts that it had at the request, which are those that the approver was shown.
    async fn plan_item(&self, set: &BatchAction, item: &BatchItem, draft: Draft<'_>) -> PlanResult<CommandPlan> {
        let planned = self.plan_open(&item.action, draft).await;
        // A command that was submitted may take effect anyway, so the rules must decide it.
        let entry = self.changed_entry(set, &item.action).filter(|_| item.state == ItemState::Waiting);
        match (planned, entry) {
            (Err(ActionObstacle { error, changed }), None) if error.reason() == Reason::VersionChanged => {
                Err(ActionObstacle { error: changed_since_request(&item.action.about().resource), changed })
            }
            (Ok(CommandPlan::Submit(_)), Some(entry)) => Err(changed_since_request(&entry).into()),
            (Err(ActionObstacle { error, changed }), Some(entry)) if error.reason() == Reason::AmendedSince => {
                Err(ActionObstacle { error: changed_since_request(&entry), changed })
            }
            (planned, _) => planned,
        }
    }

    /// If no item of a batch that was never begun can be done any more, the reason of the first.
    pub(crate) async fn why_no_item_is_left(&self, set: &BatchAction) -> Result<Option<Reason>, AppError> {
        let obstacles = self.obstacles_to_all(set, &Vec::from_iter(1..=set.items().len())).await?.unwrap_or_default();
        let may_pass = obstacles.iter().any(|error| error.reason().will_pass());
        Ok(obstacles.first().filter(|_| !may_pass).map(AppError::reason))
    }

    /// Why each of these items of a batch that was never begun would fail. `None` if one would not. Usually only the
    /// first item is read.
    pub(crate) async fn obstacles_to_all(
        &self,
        set: &BatchAction,
        numbers: &[usize],
    ) -> Result<Option<Vec<AppError>>, AppError> {
        let mut obstacles = Vec::new();
        let (first, others) = numbers.split_at(numbers.len().min(1));
        for step in [first].into_iter().chain(others.chunks(ROWS_PER_STEP)) {
            for item in self.set_items(set, &BTreeMap::new(), step, |_| true).await? {
                let Next::Fail(obstacle) = item.next else { return Ok(None) };
                obstacles.push(obstacle.error);
            }
        }
        Ok(Some(obstacles))
    }

    fn changed_entry(&self, set: &BatchAction, action: &CommandAction) -> Option<EntryId> {
        self.consensus.read(|list| {
            let entry = entry_of(list, action)?;
            (set.entry_text(&entry.id) != Some(entry.public_part)).then(|| entry.id.clone())
        })
    }
}

/// The entry that an item is about, or that its ballot amends.
pub(crate) fn entry_of<'a>(list: &'a ListState, item: &CommandAction) -> Option<&'a Entry> {
    let about = item.about();
    list.entry(about.entry.as_ref().or_else(|| list.ballot(&about.ballot?)?.motion.entry())?)
}

/// The texts of an item's ballot and entry, in this order.
pub(crate) fn text_digests(list: &ListState, item: &CommandAction) -> Vec<Hex32> {
    let ballot = item.about().ballot.and_then(|id| list.ballot(&id)).map(|ballot| ballot.public_part);
    ballot.into_iter().chain(entry_of(list, item).map(|entry| entry.public_part)).collect()
}

fn changed_since_request(id: &impl std::fmt::Display) -> AppError {
    let problem = format!("{id} has changed since the request: it must be requested again");
    AppError::Conflict { reason: Reason::VersionChanged, problem }
}
