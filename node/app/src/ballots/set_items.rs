//! The items of a set as they are now: what each is about, and whether it can still be done.

use std::collections::{BTreeMap, HashMap};

use comity_core::action::{CommandAction, SetAction};
use comity_core::approval::ItemState;
use comity_core::canonical::Hex32;
use comity_core::list::{Ballot, Command, Entry, EntryId, ListState, Measure, PublicText, Refusal};
use comity_core::proposal::{Proposal, PublicPart};
use comity_core::reason::Reason;
use comity_core::view::Views;
use comity_core::{Envelope, RecordId, SpiffeId, sha256};
use comity_store::records::StoredRecord;

use crate::ballots::Ballots;
use crate::ballots::commands::Prepared;
use crate::ballots::tabling::proposal_of;
use crate::error::{AppError, InternalError};

/// How many records or texts are read in one step.
pub(crate) const ROWS_PER_STEP: usize = 200;

pub(crate) struct SetItem {
    pub(crate) number: usize,
    pub(crate) action: CommandAction,
    pub(crate) state: ItemState,
    /// The proposal that it tables, in its newest version.
    pub(crate) proposal: Option<Proposal>,
    /// Who drafted that proposal.
    pub(crate) author: Option<SpiffeId>,
    /// The ballot that it answers or withdraws.
    pub(super) ballot: Option<Ballot>,
    /// The text of the proposal, the ballot or the entry.
    pub(crate) part: Option<PublicPart>,
    /// Whether its proposal or its entry has another text than at the request.
    pub(crate) has_changed: bool,
    pub(crate) next: Next,
}

/// What approving an item would do.
pub(crate) enum Next {
    Submit(Box<Prepared>),
    /// An earlier attempt reached the log, at this leaf and with a payload of this hash. Only the result is not stored yet.
    Accepted {
        leaf: u64,
        hash: Hex32,
    },
    Fail(AppError),
    /// An earlier attempt may still reach the log, and its command cannot be built again.
    Unconfirmed,
    /// It is struck, has its result, or was not asked about.
    Nothing,
}

impl SetItem {
    pub(crate) fn name(&self) -> &str {
        self.part.as_ref().map_or("", |part| part.subject.primary_name())
    }

    pub(crate) fn prepared(&self) -> Option<&Prepared> {
        if let Next::Submit(prepared) = &self.next { Some(prepared) } else { None }
    }

    /// INVARIANT: a tabling that was submitted is not reported as failed. The other nodes know nothing of what became of its draft.
    fn next_after(&self, error: AppError) -> Next {
        match (self.state, &self.action) {
            (ItemState::Submitted, CommandAction::Table { .. }) => Next::Unconfirmed,
            _ => Next::Fail(error),
        }
    }
}

/// What was read for the items of one step.
struct Loaded {
    rows: BTreeMap<RecordId, StoredRecord>,
    views: BTreeMap<RecordId, Views>,
    texts: HashMap<Hex32, PublicText>,
}

impl Ballots {
    /// The items with these numbers. The caller has checked that the person may see the set. Only those for which `is_asked` holds
    /// are checked and get their command.
    pub(crate) async fn set_items(
        &self,
        set: &SetAction,
        states: &BTreeMap<usize, ItemState>,
        numbers: &[usize],
        is_asked: impl Fn(usize) -> bool + Send,
    ) -> Result<Vec<SetItem>, AppError> {
        let mut items = Vec::with_capacity(numbers.len());
        for step in numbers.chunks(ROWS_PER_STEP) {
            let step: Vec<_> = step.iter().filter_map(|&number| Some((number, set.item(number)?))).collect();
            let mut loaded = self.load(&step).await?;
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
                let mut item = SetItem {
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
                    item.next = match self.next(set, &item, &mut loaded).await {
                        Ok(next) => next,
                        Err(error @ AppError::Internal(_)) => return Err(error),
                        // The cause may be the item's own command, if an earlier attempt reached the log just now.
                        Err(error) => self.accepted(action).await?.unwrap_or_else(|| item.next_after(error)),
                    };
                }
                items.push(item);
            }
        }
        Ok(items)
    }

    async fn load(&self, step: &[(usize, &CommandAction)]) -> Result<Loaded, AppError> {
        let ids: Vec<RecordId> = step.iter().flat_map(|(_, action)| action.about().records).collect();
        let digests: Vec<Hex32> =
            self.consensus.read(|list| step.iter().flat_map(|(_, action)| text_digests(list, action)).collect());
        let rows = self.store.records().get_many(&ids).await.map_err(InternalError::Store)?;
        Ok(Loaded {
            rows: rows.into_iter().map(|row| (row.id, row)).collect(),
            views: self.store.outbox().views(&ids).await.map_err(InternalError::Store)?,
            texts: self.consensus.public_texts(&digests).await.map_err(InternalError::List)?,
        })
    }

    /// INVARIANT: an item is submitted only with the texts that it had at the request, which are those that the approver was shown.
    async fn next(&self, set: &SetAction, item: &SetItem, loaded: &mut Loaded) -> Result<Next, AppError> {
        if let Some(accepted) = self.accepted(&item.action).await? {
            return Ok(accepted);
        }
        let prepared = match &item.action {
            CommandAction::Table { proposal, version, amends, command_id, salt } => {
                let row = loaded.rows.get(proposal).ok_or(AppError::NotFound("record"))?;
                if row.version != *version {
                    return Err(changed_since_request(proposal));
                }
                self.check_tabling(row, amends.clone())?;
                self.ensure_amendment_clears_nobody(&proposal_of(row)?.subject, amends.as_ref()).await?;
                self.prepare_tabling(
                    row,
                    loaded.views.remove(proposal),
                    *version,
                    amends.clone(),
                    (*command_id, *salt),
                )?
            }
            CommandAction::Vote { ballot, replaces, .. } => {
                let (ballot, member) = (self.open_ballot(&ballot.to_string())?, self.members.member());
                self.ensure_elector(&ballot)?;
                if let Some(vote) = ballot.votes.get(&member).filter(|vote| Some(vote.command) != *replaces) {
                    return Err(Refusal::AlreadyVoted {
                        member,
                        choice: vote.choice.to_string(),
                        command: vote.command,
                    }
                    .into());
                }
                self.prepare(&item.action).await?
            }
            CommandAction::AttachMeasure { entry, measure, .. } => {
                self.check_measure(entry, Measure::clone(measure))?;
                self.prepare(&item.action).await?
            }
            CommandAction::Withdraw { ballot, .. } => {
                self.open_ballot(&ballot.to_string())?;
                self.prepare(&item.action).await?
            }
            CommandAction::EndMeasure { entry, measure, ended, command_id } => {
                self.check_end(entry, measure, *ended)?;
                self.ensure_replaced(entry, measure, *command_id).await?;
                self.prepare(&item.action).await?
            }
            CommandAction::Review { entry, .. } => {
                self.listed_entry(entry)?;
                self.prepare(&item.action).await?
            }
            CommandAction::Motion { motion, .. } => {
                self.consensus.read(|list| list.enactable(motion))?;
                self.ensure_way_is_free(motion)?;
                self.prepare(&item.action).await?
            }
            CommandAction::Object { ballot, .. } => {
                self.silent_ballot(&ballot.to_string())?;
                self.prepare(&item.action).await?
            }
            other => self.prepare(other).await?,
        };
        match self.changed_entry(set, &item.action) {
            // A command that was submitted may take effect anyway, so the rules must decide it.
            Some(entry) if item.state == ItemState::Waiting => Err(changed_since_request(&entry)),
            _ => Ok(Next::Submit(Box::new(prepared))),
        }
    }

    fn changed_entry(&self, set: &SetAction, action: &CommandAction) -> Option<EntryId> {
        self.consensus.read(|list| {
            let entry = entry_of(list, action)?;
            (set.entry_text(&entry.id) != Some(entry.public_part)).then(|| entry.id.clone())
        })
    }

    /// Looks for an item's command in the log. It is not built again for that, because its proposal may have changed since.
    async fn accepted(&self, action: &CommandAction) -> Result<Option<Next>, AppError> {
        let Some(leaf) = self.consensus.read(|list| list.accepted_at(action.command_id()?)) else { return Ok(None) };
        let envelope = self.consensus.envelope(leaf).await.map_err(InternalError::List)?;
        let own = envelope.and_then(|bytes| Envelope::from_bytes(&bytes).ok()).filter(|envelope| {
            let command = Command::from_payload(&envelope.payload_type, &envelope.payload).and_then(Result::ok);
            command.is_some_and(|command| command.member() == self.members.member())
        });
        Ok(own.map(|envelope| Next::Accepted { leaf, hash: Hex32(sha256(&envelope.payload)) }))
    }
}

/// The entry that an item is about, or that its ballot amends.
pub(super) fn entry_of<'a>(list: &'a ListState, item: &CommandAction) -> Option<&'a Entry> {
    let about = item.about();
    list.entry(about.entry.as_ref().or_else(|| list.ballot(&about.ballot?)?.motion.entry())?)
}

/// The texts of an item's ballot and entry, in this order.
pub(super) fn text_digests(list: &ListState, item: &CommandAction) -> Vec<Hex32> {
    let ballot = item.about().ballot.and_then(|id| list.ballot(&id)).map(|ballot| ballot.public_part);
    ballot.into_iter().chain(entry_of(list, item).map(|entry| entry.public_part)).collect()
}

fn changed_since_request(id: &impl std::fmt::Display) -> AppError {
    let problem = format!("{id} has changed since the request: it must be requested again");
    AppError::Conflict { reason: Reason::VersionChanged, problem }
}
