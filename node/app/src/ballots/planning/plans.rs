//! Plans this member's commands, whether they are requested alone or in a batch.

use comity_core::approvals::action::CommandAction;
use comity_core::approvals::approval::CautionCode;
use comity_core::list::{Command, EntryId, Refusal};
use comity_core::messages::reason::Reason;
use comity_core::sharing::view::Views;
use comity_core::values::canonical::Hex32;
use comity_core::{Envelope, RecordId, SpiffeId, VersionId, Violations, sha256};
use comity_store::records::StoredRecord;

use crate::action::ApprovalRequest;
use crate::ballots::planning::BallotPlanner;
use crate::ballots::proposals::proposal_of;
use crate::ballots::submission::commands::UnsignedCommand;
use crate::error::{AppError, InternalError};
use crate::plan::{ActionObstacle, PlanContext, PlanResult};

/// What approving a command would do.
pub(crate) enum CommandPlan {
    Submit(Box<UnsignedCommand>),
    /// An earlier attempt reached the log. Only its result is not stored.
    Accepted(InLog),
}

/// Where the members' log has a command.
#[derive(Debug, Clone, Copy)]
pub(crate) struct InLog {
    pub(crate) leaf: u64,
    /// The hash of its payload. For a tabling, that is the id of the ballot.
    pub(crate) hash: Hex32,
}

/// The proposal that a command tables, as it is now. A batch reads those of its items together.
#[derive(Clone, Copy, Default)]
pub(super) struct Draft<'a> {
    pub(crate) row: Option<&'a StoredRecord>,
    pub(crate) views: Option<&'a Views>,
}

impl BallotPlanner {
    /// The request for a command, if it has a plan.
    pub(crate) async fn request_for(
        &self,
        author: &SpiffeId,
        action: CommandAction,
        summary: String,
    ) -> Result<ApprovalRequest, AppError> {
        self.plan(PlanContext::Request(author), &action).await?;
        Ok(ApprovalRequest::new(author, action, summary, None))
    }

    pub(crate) async fn plan(&self, context: PlanContext<'_>, action: &CommandAction) -> PlanResult<CommandPlan> {
        let mut row = None;
        let mut views = None;
        if let CommandAction::Table { proposal, .. } = action {
            row = self.store.records().get(*proposal).await.map_err(InternalError::Store)?;
            views = self.store.outbox().views(&[*proposal]).await.map_err(InternalError::Store)?.remove(proposal);
        }
        let draft = Draft { row: row.as_ref(), views: views.as_ref() };
        if context.is_open() {
            let plan = self.plan_open(action, draft).await?;
            if let (CommandPlan::Submit(_), Some(row)) = (&plan, &row) {
                row.expect_no_tabling(context.approval().map(|approval| approval.id.as_str()))?;
            }
            return Ok(plan);
        }
        Ok(CommandPlan::Submit(Box::new(self.plan_anew(action, draft).await?)))
    }

    /// Plans a command of which an earlier attempt may have reached the log.
    pub(super) async fn plan_open(&self, action: &CommandAction, draft: Draft<'_>) -> PlanResult<CommandPlan> {
        if let Some(accepted) = self.accepted(action).await? {
            return Ok(CommandPlan::Accepted(accepted));
        }
        let planned = self.plan_anew(action, draft).await.and_then(|prepared| {
            // A request is not checked like this, because it may build on another one that still waits.
            self.consensus.read(|list| list.check_against_roster(&prepared.command))?;
            Ok(prepared)
        });
        match planned {
            Ok(prepared) => Ok(CommandPlan::Submit(Box::new(prepared))),
            // The obstacle may be the command itself, if an earlier attempt reached the log just now.
            Err(obstacle) => self.accepted(action).await?.map(CommandPlan::Accepted).ok_or(obstacle),
        }
    }

    async fn plan_anew(&self, action: &CommandAction, draft: Draft<'_>) -> PlanResult<UnsignedCommand> {
        if let CommandAction::Table { version, amends, command_id, salt, .. } = action {
            let row = draft.row.ok_or(AppError::NotFound("record"))?;
            self.plan_tabling(row, *version, amends.as_ref()).await?;
            return Ok(self.submitter.prepare_tabling(
                row,
                draft.views,
                *version,
                amends.clone(),
                (*command_id, *salt),
            )?);
        }
        self.check_on_list(action)?;
        if let CommandAction::Motion { motion, .. } = action {
            self.reader.ensure_merger_clears_nobody(motion).await?;
            self.agreed_list.ensure_erasure_brings_nothing_back(motion).await?;
        }
        if let CommandAction::EndMeasure { entry, measure, command_id, .. } = action {
            self.ensure_replaced(entry, measure, *command_id).await?;
        }
        Ok(self.submitter.prepare(action).await?)
    }

    pub(crate) async fn plan_tabling(
        &self,
        row: &StoredRecord,
        version: VersionId,
        amends: Option<&EntryId>,
    ) -> PlanResult<()> {
        self.check_tabling(row, version, amends).await?;
        match amends {
            Some(entry) => self.ensure_present_base(row.id, entry).await,
            None => Ok(()),
        }
    }

    /// All but the base of an amendment, which a person can confirm.
    ///
    /// INVARIANT: a proposal that was edited, withdrawn, recalled or tabled since the request is not sent to the members.
    pub(crate) async fn check_tabling(
        &self,
        row: &StoredRecord,
        version: VersionId,
        amends: Option<&EntryId>,
    ) -> PlanResult<()> {
        self.record_sharing.ensure_version_may_leave(row, version)?;
        let proposal = proposal_of(row)?;
        self.check_new_ballot(row.id, amends)?;
        self.record_sharing.ensure_no_waiting_correction(row).await?;
        self.record_editor.check_links_to_proposals(Some(row.id), &row.document, &[]).await?;
        let part = proposal.public_part();
        part.check_case().map_err(AppError::from)?;
        let mut violations = Violations::default();
        part.check_past(comity_system::now(), &mut violations);
        violations.into_result().map_err(AppError::from)?;
        if let Some(needed) = self.record_cautions.lacking_rules(&part) {
            let what = "a text with dates of links, roles, attributions, events or languages";
            let in_force = self.consensus.read(|list| list.rules_version());
            return Err(Refusal::RulesTooOld { what, needed, in_force }.into());
        }
        Ok(self.reader.ensure_amendment_clears_nobody(&part, amends).await?)
    }

    /// INVARIANT: an amendment does not undo another one unless a person has seen that.
    async fn ensure_present_base(&self, id: RecordId, entry: &EntryId) -> PlanResult<()> {
        let Some(changes) = self.outdated_base(id, entry).await? else { return Ok(()) };
        let problem = format!(
            "{changes}. Tabling it can undo that: make a new draft, or bring this one up to date and run \
             comity proposal table {id} --amends {entry} --confirm-base"
        );
        Err(ActionObstacle::of_changed(entry, AppError::Precondition { reason: Reason::AmendedSince, problem }))
    }

    /// What an entry has gained and lost since a proposal to amend it was drafted.
    pub(crate) async fn outdated_base(&self, id: RecordId, amends: &EntryId) -> Result<Option<CautionCode>, AppError> {
        let is_of_entry = |it: &CautionCode| matches!(it, CautionCode::AmendedSince { entry, .. } if entry == amends);
        Ok(self.record_editor.amended_since(id).await?.filter(is_of_entry))
    }

    /// Looks for a command in the log. A tabling is not built again for that, because its proposal may have changed.
    pub(crate) async fn accepted(&self, action: &CommandAction) -> Result<Option<InLog>, AppError> {
        let Some(id) = action.command_id() else {
            // An administrator has chosen the id of a command about keys, so its bytes must be the same, too.
            let prepared = self.submitter.prepare(action).await?;
            let hash = prepared.hash();
            return Ok(self.submitter.accepted_before(&prepared.command).await?.map(|leaf| InLog { leaf, hash }));
        };
        let Some(leaf) = self.consensus.read(|list| list.accepted_at(id)) else { return Ok(None) };
        Ok(self.own_command_at(leaf).await?.map(|(_, hash)| InLog { leaf, hash }))
    }

    /// The command at a leaf of the members' log and the hash of its payload, if it is this member's.
    pub(crate) async fn own_command_at(&self, leaf: u64) -> Result<Option<(Command, Hex32)>, AppError> {
        let bytes = self.consensus.envelope(leaf).await.map_err(InternalError::List)?;
        let Some(envelope) = bytes.and_then(|bytes| Envelope::from_bytes(&bytes).ok()) else { return Ok(None) };
        let command = Command::from_payload(&envelope.payload_type, &envelope.payload).and_then(Result::ok);
        let own = command.filter(|command| command.member() == self.members.member());
        Ok(own.map(|command| (command, Hex32(sha256(&envelope.payload)))))
    }
}
