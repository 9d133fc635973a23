//! Requests for a batch of tablings, votes or measures. Each item is checked as a single request is.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::{Action, BatchAction, BatchKind, CommandAction};
use comity_core::approvals::approval::LeftOut;
use comity_core::list::tabled_together::BallotClass;
use comity_core::list::{Ballot, Choice, EntryId, Measure, MeasureId, Refusal};
use comity_core::messages::reason::Reason;
use comity_core::sharing::view::Views;
use comity_core::values::canonical;
use comity_core::{FieldProblem, RecordId, SpiffeId, VersionId, Violations, counted};
use comity_store::records::StoredRecord;

use crate::action::ApprovalRequest;
use crate::ballots::batches::BallotBatches;
use crate::ballots::left_out::{distinct, ensure_class, left_out};
use crate::ballots::planning::batch_items::{BatchItem, ROWS_PER_STEP, entry_of};
use crate::ballots::proposals::{proposal_of, tabled_by};
use crate::ballots::reading::views::text_missing;
use crate::ballots::subject_name;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::plan::record_changed_error;
use crate::policies::annulled::Amends;

/// A requested set.
#[derive(Debug, Clone)]
pub struct BatchRequest {
    /// `None` if everything is left out.
    pub asked: Option<ApprovalRequest>,
    pub left_out: Vec<LeftOut>,
}

impl BatchRequest {
    pub(crate) fn commands(&self) -> &[CommandAction] {
        self.asked.as_ref().map_or(&[], |asked| asked.action.commands())
    }
}

#[derive(Debug, Clone)]
pub struct ProposalToTable {
    pub id: RecordId,
    /// The version that the author saw.
    pub expected: Option<VersionId>,
    /// If `None`: the entry that the proposal was drafted to amend, if any.
    pub amends: Option<EntryId>,
}

impl BallotBatches {
    /// Asks for one approval of items that are checked already.
    ///
    /// # Errors
    /// They are none, too many, too large, or not of one kind.
    pub(crate) fn request_batch(
        &self,
        author: &SpiffeId,
        items: Vec<CommandAction>,
    ) -> Result<ApprovalRequest, AppError> {
        let entry_texts: BTreeMap<_, _> = self.consensus.read(|list| {
            let entries = items.iter().filter_map(|item| entry_of(list, item));
            entries.map(|entry| (entry.id.clone(), entry.public_part)).collect()
        });
        let class = items.first().and_then(|item| self.class_of(item)).unwrap_or(BallotClass::Listings);
        let set = BatchAction::new(items, entry_texts, class);
        let set = set.map_err(|error| Violations::one("items", FieldProblem::invalid(error.to_string())))?;
        let bytes = canonical::to_vec(&set).len();
        if bytes > BatchAction::MAX_BYTES {
            return Err(Violations::one("items", FieldProblem::TooLarge { bytes, max: BatchAction::MAX_BYTES }).into());
        }
        let count = set.items().len();
        let ballots = counted(count, if class == BallotClass::Delistings { "delisting" } else { "ballot" });
        let summary = match set.kind() {
            BatchKind::Table => format!("table {}", counted(count, "proposal")),
            BatchKind::Vote(choice) | BatchKind::DelistingVote(choice) => format!("vote {choice} on {ballots}"),
            BatchKind::Object => format!("object to {ballots}"),
            BatchKind::Delist => format!("table {ballots}"),
            BatchKind::Review => format!("record {}", counted(count, "review")),
            BatchKind::Measure => format!("attach {}", counted(count, "measure")),
            BatchKind::Withdraw => format!("withdraw {ballots}"),
            BatchKind::EndMeasure => format!("end {}", counted(count, "measure")),
        };
        Ok(ApprovalRequest::new(author, set, summary, None))
    }

    /// The class of the ballot that a command tables or answers.
    pub(crate) fn class_of(&self, item: &CommandAction) -> Option<BallotClass> {
        let answered = || self.consensus.read(|list| Some(list.ballot(&item.about().ballot?)?.motion.clone()));
        BallotClass::of(&tabled_by(item).or_else(answered)?)
    }

    pub(super) fn batch_request(
        &self,
        author: &SpiffeId,
        items: Vec<CommandAction>,
        left_out: Vec<LeftOut>,
    ) -> Result<BatchRequest, AppError> {
        let asked = if items.is_empty() { None } else { Some(self.request_batch(author, items)?) };
        Ok(BatchRequest { asked, left_out })
    }

    /// Moves each item of a batch that has a refusal to those that are left out. `refusals` are in the order of the items.
    pub(crate) async fn leave_out(
        &self,
        set: &mut BatchRequest,
        refusals: Vec<Option<AppError>>,
    ) -> Result<(), AppError> {
        let Some(ApprovalRequest { author, action: Action::Set(action), .. }) = &set.asked else { return Ok(()) };
        if refusals.iter().all(Option::is_none) {
            return Ok(());
        }
        let mut kept = Vec::new();
        for (item, refusal) in self.unplanned_items(action).await?.into_iter().zip(refusals) {
            match refusal {
                Some(error) => set.left_out.push(left_out(&item.action.about().resource, item.name().into(), error)?),
                None => kept.push(item.action),
            }
        }
        set.asked = if kept.is_empty() { None } else { Some(self.request_batch(author, kept)?) };
        Ok(())
    }

    /// All items with their texts.
    pub(crate) async fn unplanned_items(&self, set: &BatchAction) -> Result<Vec<BatchItem>, AppError> {
        let numbers: Vec<usize> = (1..=set.items().len()).collect();
        self.planner.set_items(set, &BTreeMap::new(), &numbers, |_| false).await
    }

    /// Asks that proposals be tabled.
    ///
    /// # Errors
    /// They are none or too many.
    #[boxed]
    pub async fn request_tablings(
        &self,
        author: &SpiffeId,
        proposals: Vec<ProposalToTable>,
    ) -> Result<BatchRequest, AppError> {
        let proposals = distinct("proposals", proposals, |proposal| proposal.id)?;
        let (mut items, mut left, mut amended) = (Vec::new(), Vec::new(), BTreeSet::new());
        for step in proposals.chunks(ROWS_PER_STEP) {
            let ids: Vec<RecordId> = step.iter().map(|proposal| proposal.id).collect();
            let rows = self.record_visibility.visible_rows(author, &ids).await?;
            let visible: Vec<RecordId> = rows.keys().copied().collect();
            let mut views = self.store.outbox().views(&visible).await.map_err(InternalError::Store)?;
            let keys: Vec<String> = visible.iter().map(RecordId::to_string).collect();
            let mut drafted_for = self.record_notes.note_of_each::<Amends>(&keys).await?;
            for ProposalToTable { id, expected, amends } in step.iter().cloned() {
                let Some(row) = rows.get(&id) else {
                    left.push(left_out(&id.to_string(), String::new(), AppError::NotFound(id.kind().as_str()))?);
                    continue;
                };
                let amends = amends.or_else(|| Some(drafted_for.remove(&id.to_string())?.entry));
                let checked = self
                    .tabling_item(author, row, views.remove(&id), expected, amends.clone())
                    .await
                    .and_then(|item| {
                        self.consensus.read(|list| list.has_room_for_ballot(self.members.member(), items.len()))?;
                        amends.map_or(Ok(()), |entry| ensure_first_amendment(&mut amended, &entry))?;
                        Ok(item)
                    });
                match checked {
                    Ok(item) => items.push(item),
                    Err(error) => {
                        let name = proposal_of(row).map(|it| it.subject.primary_name().to_owned()).unwrap_or_default();
                        left.push(left_out(&id.to_string(), name, error)?);
                    }
                }
            }
        }
        self.batch_request(author, items, left)
    }

    async fn tabling_item(
        &self,
        author: &SpiffeId,
        row: &StoredRecord,
        mut views: Option<Views>,
        expected: Option<VersionId>,
        amends: Option<EntryId>,
    ) -> Result<CommandAction, AppError> {
        if expected.is_some_and(|expected| expected != row.version) {
            return Err(record_changed_error(row.id));
        }
        let (seen, row) = (row.version, &self.requests.ready_to_table(author, row.clone(), amends.clone()).await?);
        if row.version != seen {
            views = self.store.outbox().views(&[row.id]).await.map_err(InternalError::Store)?.remove(&row.id);
        }
        let (command_id, salt) = (fresh::command_id()?, fresh::salt()?);
        self.submitter.ensure_form(&self.submitter.prepare_tabling(
            row,
            views.as_ref(),
            row.version,
            amends.clone(),
            (command_id, salt),
        )?)?;
        Ok(CommandAction::Table { proposal: row.id, version: row.version, amends, command_id, salt })
    }

    /// Asks that this member vote on ballots of one class.
    ///
    /// # Errors
    /// They are none or too many, or the reason is invalid.
    #[boxed]
    pub async fn request_votes(
        &self,
        author: &SpiffeId,
        (ballots, class): (Vec<String>, BallotClass),
        choice: Choice,
        reason: Option<String>,
        correct: bool,
    ) -> Result<BatchRequest, AppError> {
        let ballots = distinct("ballots", ballots, |digits| self.reader.full_id(digits))?;
        let found = self.reader.named_ballots(&ballots).await?;
        let (mut items, mut left) = (Vec::new(), Vec::new());
        for named in found {
            match named
                .ballot
                .and_then(|ballot| self.vote_item((&ballot, class), named.has_text, (choice, reason.clone()), correct))
            {
                Ok(item) => items.push(item),
                Err(error) => left.push(left_out(&named.id, named.name, error)?),
            }
        }
        // The commands differ only in their ids.
        if let Some(first) = items.first() {
            self.submitter.ensure_form(&self.submitter.prepare(first).await?)?;
        }
        self.batch_request(author, items, left)
    }

    fn vote_item(
        &self,
        (ballot, class): (&Ballot, BallotClass),
        has_text: bool,
        (choice, reason): (Choice, Option<String>),
        correct: bool,
    ) -> Result<CommandAction, AppError> {
        ensure_class(ballot, class)?;
        let replaces = self.requests.vote_to_replace(ballot, correct)?;
        if choice != Choice::No && !has_text {
            return Err(text_missing());
        }
        let item =
            CommandAction::Vote { ballot: ballot.id, choice, reason, replaces, command_id: fresh::command_id()? };
        self.planner.check_on_list(&item).map(|()| item)
    }

    /// Asks that measures of this member be attached to entries.
    ///
    /// # Errors
    /// They are none or too many.
    #[boxed]
    pub async fn request_measure_attachments(
        &self,
        author: &SpiffeId,
        measures: Vec<(EntryId, Measure)>,
    ) -> Result<BatchRequest, AppError> {
        let measures = distinct("measures", measures, canonical::to_vec)?;
        let (mut items, mut left, mut ids) = (Vec::new(), Vec::new(), BTreeSet::new());
        for (entry, measure) in measures {
            match self.measure_item(&entry, measure, &mut ids).await {
                Ok(item) => items.push(item),
                Err(error) => left.push(left_out(&entry.to_string(), self.name_of_entry(&entry).await?, error)?),
            }
            tokio::task::yield_now().await;
        }
        self.batch_request(author, items, left)
    }

    /// Empty if there is no such entry.
    pub(super) async fn name_of_entry(&self, entry: &EntryId) -> Result<String, AppError> {
        Ok(match self.consensus.read(|list| list.entry(entry).map(|it| it.public_part)) {
            Some(digest) => subject_name(&self.agreed_list.public_bytes(digest).await?),
            None => String::new(),
        })
    }

    /// `ids` are those of the earlier items.
    async fn measure_item(
        &self,
        entry: &EntryId,
        measure: Measure,
        ids: &mut BTreeSet<MeasureId>,
    ) -> Result<CommandAction, AppError> {
        let id = measure.id.clone();
        let item = self.requests.check_measure(entry, measure)?;
        self.submitter.ensure_form(&self.submitter.prepare(&item).await?)?;
        if !ids.insert(id.clone()) {
            return Err(Refusal::MeasureIdUsed { member: self.members.member(), id }.into());
        }
        Ok(item)
    }
}

/// Only one ballot about an entry can be open.
fn ensure_first_amendment(amended: &mut BTreeSet<EntryId>, entry: &EntryId) -> Result<(), AppError> {
    if amended.insert(entry.clone()) {
        return Ok(());
    }
    Err(AppError::Precondition {
        reason: Reason::AlreadyTabled,
        problem: format!("another item of this batch amends {entry}"),
    })
}
