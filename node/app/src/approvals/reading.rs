//! Lists and shows the approvals that a person may see.

use comity_core::approvals::action::{Action, CommandAction, PolicyAction, RecallAction, RecordAction};
use comity_core::approvals::approval::CautionCode;
use comity_core::approvals::transfer::Transfer;
use comity_core::list::Consequence;
use comity_core::{FieldProblem, RecordId, RecordKind, SpiffeId, Timestamp, Violations};
use comity_store::approvals::{Approval, ApprovalState};

use crate::approvals::deadline::ballot_due;
use crate::approvals::keys::RequestKey;
use crate::approvals::release_previews::transfer_to_parties;
use crate::approvals::shown::ShownAction;
use crate::approvals::view::{ApprovalView, ApprovalWarnings, Depth, UndecidedApproval};
use crate::approvals::{Approvals, ROWS_PER_PAGE};
use crate::ballots::cautions::entry_cautions::GapsOfEntries;
use crate::ballots::proposals::proposal_of;
use crate::ballots::reading::listed_already::ListedAlready;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::visibility::approval_basis::ApprovalBasis;

/// A page of approvals ends when its sets have so many items.
const PAGE_MAX_ITEMS: usize = 20_000;

impl Approvals {
    /// An approval for the person who has just requested or decided it.
    pub(super) async fn view_after_change(
        &self,
        person: &SpiffeId,
        approval: Approval,
        depth: Depth,
    ) -> Result<ApprovalView, AppError> {
        let action = self.records.visibility.action_for(person, &approval).await?;
        let basis = self.records.visibility.basis_of(&approval, &action).await?;
        self.view(person, approval, action, basis, depth).await
    }

    async fn view(
        &self,
        person: &SpiffeId,
        mut approval: Approval,
        action: Action,
        basis: ApprovalBasis,
        depth: Depth,
    ) -> Result<ApprovalView, AppError> {
        // What an earlier attempt has stored says nothing about the one that runs.
        approval.outcome.take_if(|_| approval.state == ApprovalState::Running);
        let of_dossiers = self.recalls.remove_hidden_dossiers(person, &mut approval, &action).await?;
        // The stored one is replaced a moment after its text is gone.
        let without_name = self.summary_without_name(&action, &approval.summary).await?;
        approval.summary = without_name.unwrap_or(approval.summary);
        let whole = depth != Depth::List;
        let signing = self.signing(&approval, &action, whole).await?;
        let act = self.act(ShownAction::new(&approval, &action, &basis)).await?;
        let obstacle = if whole { self.obstacle(person, &approval, &action, &basis).await? } else { None };
        let lapse = match depth {
            Depth::Whole => self.lapse_by(&approval, &action, obstacle.as_ref()).await?,
            Depth::List | Depth::Decision => None,
        };
        let ineffective_reason = self.ineffective_reason(&action, obstacle.as_ref());
        let mut warnings = ApprovalWarnings::default();
        if whole && basis.closed.is_none() {
            if depth == Depth::Whole {
                warnings = self.warnings(&action).await?;
            }
            let transfer = action.transfer();
            warnings.cautions = match &action {
                Action::Command(command) => self.ballots.cautions.cautions(person, command).await?,
                Action::Record(RecordAction::Dossier(selection)) => {
                    self.dossiers.cautions_of_dossier(selection).await?
                }
                Action::Record(RecordAction::Correction(correction)) => {
                    self.records.cautions.cautions_of_correction(person, &approval, correction.record).await?
                }
                Action::Record(_) => {
                    let shared = transfer.as_ref().map(Transfer::shared).unwrap_or_default();
                    self.records.cautions.cautions_of_share(person, shared).await?
                }
                Action::Recall(RecallAction::Erase(_) | RecallAction::EraseMany(_)) => {
                    let others = self.recalls.remaining_records(person, &action.records()).await?;
                    warnings.markings.extend(others.into_iter().map(|(_, marking)| marking));
                    Vec::new()
                }
                Action::Recall(RecallAction::Recall { recall, .. }) => {
                    let tabling = self.recalls.tabling_of(recall.about).await?;
                    tabling.into_iter().map(|approval| CautionCode::BallotMayOpen { approval }).collect()
                }
                Action::Recall(RecallAction::TakeBack(chosen)) => {
                    Vec::from_iter(self.recalls.caution_of_take_back(person, chosen).await?)
                }
                _ => Vec::new(),
            };
            if let Some(transfer) = &transfer {
                let (conditions, markings) = self.records.notes.conditions_of(person, transfer).await?;
                let (terms, of_terms) = self.records.cautions.replaced_terms(person, transfer).await?;
                warnings.markings.extend(markings.into_iter().chain(of_terms));
                let of_messages = self.cautions_of_messages(person, transfer).await?;
                warnings.cautions = [conditions, terms, warnings.cautions, of_messages].concat();
            }
            let (more, markings) = match &action {
                Action::Policy(action) => self.records.notes.conditions_of_policy(person, action).await?,
                _ => self.onward.grants_ended_by(person, &action).await?,
            };
            warnings.cautions.extend(more);
            warnings.markings.extend(markings);
            if let Some(transfer) = &transfer {
                warnings.cautions.extend(self.records.cautions.cautions_of_lost_versions(transfer).await?);
            }
            warnings.cautions.extend(self.later_changes(person, &approval, &action).await?);
            if can_take_back(&action) {
                warnings.cautions.extend(self.monitor.caution_if_cut_off());
            }
            if changes_releases(&action) {
                warnings.cautions.extend(self.monitor.caution_of_release().await);
            }
            ineffective_reason.add_to_cautions(&mut warnings.cautions);
        }
        warnings.markings.extend(of_dossiers);
        let set = self.batch_view(&approval, &action).await?;
        let named_ballots = self.ballots_named_in(&approval.summary);
        let ballot_due = self.agreed_list.consensus().read(|list| ballot_due(list, &action));
        let ballot_due = ballot_due.filter(|_| approval.state == ApprovalState::Pending);
        let waits = approval.state == ApprovalState::Pending && basis.closed.is_none();
        let due = if waits { self.deadline(person, &approval, &action).await? } else { None };
        Ok(ApprovalView {
            approval,
            action,
            act,
            signing,
            warnings,
            set,
            basis,
            lapse,
            ineffective_reason,
            named_ballots,
            ballot_due,
            due,
        })
    }

    /// Pending approvals, or all approvals, newest first. With `about`, only what concerns the record, ballot, entry
    /// or party of that id.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn approvals(
        &self,
        person: &SpiffeId,
        all: bool,
        about: Option<&str>,
        token: &str,
        size: usize,
    ) -> Result<(Vec<ApprovalView>, String), AppError> {
        let state = if all { None } else { Some(ApprovalState::Pending) };
        let list = if all { "approvals/all" } else { "approvals" };
        let mut below = match token {
            "" => None,
            token => Some(
                self.tokens
                    .open(list, person.name(), token)
                    .ok_or_else(|| Violations::one("page_token", FieldProblem::InvalidPageToken))?,
            ),
        };
        let (mut views, mut items) = (Vec::new(), 0);
        loop {
            let found = self.store.approvals().list(state, below, ROWS_PER_PAGE).await.map_err(InternalError::Store)?;
            let last = found.len() < ROWS_PER_PAGE;
            for approval in found {
                let position = approval.position;
                below = Some(position);
                let action = self.records.visibility.action_for(person, &approval).await?;
                if let Some(id) = about
                    && approval.resource != id
                    && !is_about(&action, id)
                    && !self.refuses(person, &action, id).await?
                {
                    continue;
                }
                let Some(basis) = self.records.visibility.visible_basis(person, &approval, &action).await? else {
                    continue;
                };
                let lapse = self.lapse(person, &approval, &action, &basis).await?;
                let view = self.view_in_list(person, UndecidedApproval { approval, action, basis, lapse }).await?;
                items += view.set.as_ref().map_or(0, |set| set.counts.items);
                views.push(view);
                if views.len() >= size || items >= PAGE_MAX_ITEMS {
                    return Ok((views, self.tokens.seal(list, person.name(), position)));
                }
            }
            if last {
                return Ok((views, String::new()));
            }
        }
    }

    /// Whether an action refuses the request for delisting with this id.
    pub(super) async fn refuses(&self, person: &SpiffeId, action: &Action, id: &str) -> Result<bool, AppError> {
        let request = id.parse::<RecordId>().ok().filter(|id| id.kind() == RecordKind::Opinion);
        let Some(request) = request else { return Ok(false) };
        Ok(self.keys_of(person, action).await?.contains(&RequestKey::DelistingRefusal(request)))
    }

    /// The wanted approvals that a person may see, and that run or have not expired.
    pub(crate) async fn undecided(
        &self,
        person: &SpiffeId,
        now: Timestamp,
        is_wanted: &(dyn Fn(&Action) -> bool + Sync),
    ) -> Result<Vec<UndecidedApproval>, AppError> {
        let mut undecided = Vec::new();
        for approval in self.store.approvals().all_undecided(now).await.map_err(InternalError::Store)? {
            let action = self.records.visibility.action_for(person, &approval).await?;
            if is_wanted(&action)
                && let Some(basis) = self.records.visibility.visible_basis(person, &approval, &action).await?
            {
                let lapse = self.lapse(person, &approval, &action, &basis).await?;
                undecided.push(UndecidedApproval { approval, action, basis, lapse });
            }
        }
        Ok(undecided)
    }

    /// The ids of an approval's records, ballots, entries or policies, for the access log.
    ///
    /// # Errors
    /// As [`Self::approval`].
    #[boxed]
    pub async fn resources(&self, person: &SpiffeId, id: &str) -> Result<Vec<String>, AppError> {
        let (_, action, _) = self.find_visible(person, id).await?;
        Ok(action.resources())
    }

    /// One of [`Self::undecided`], as a list shows it.
    pub(crate) async fn view_in_list(
        &self,
        person: &SpiffeId,
        undecided: UndecidedApproval,
    ) -> Result<ApprovalView, AppError> {
        let UndecidedApproval { approval, action, basis, lapse } = undecided;
        Ok(ApprovalView { lapse, ..self.view(person, approval, action, basis, Depth::List).await? })
    }

    /// One approval.
    ///
    /// # Errors
    /// It does not exist, or this person is not cleared for it. Both give the same error.
    #[boxed]
    pub async fn approval(&self, person: &SpiffeId, id: &str) -> Result<ApprovalView, AppError> {
        let (mut approval, action, basis) = self.find_visible(person, id).await?;
        self.recalls.update_outcome_of_erasures(&mut approval).await?;
        self.view(person, approval, action, basis, Depth::Whole).await
    }

    /// An approval as a list shows it: without the warnings, for which every text of a batch is read.
    ///
    /// # Errors
    /// As [`Self::approval`].
    #[boxed]
    pub async fn outline(&self, person: &SpiffeId, id: &str) -> Result<ApprovalView, AppError> {
        let (approval, action, basis) = self.find_visible(person, id).await?;
        self.view(person, approval, action, basis, Depth::List).await
    }

    pub(super) async fn to_decide(&self, person: &SpiffeId, id: &str) -> Result<ApprovalView, AppError> {
        let (approval, action, basis) = self.find_visible(person, id).await?;
        self.view(person, approval, action, basis, Depth::Decision).await
    }

    pub(super) async fn find_visible(
        &self,
        person: &SpiffeId,
        id: &str,
    ) -> Result<(Approval, Action, ApprovalBasis), AppError> {
        let found = self.store.approvals().get(id).await.map_err(InternalError::Store)?;
        let approval = found.ok_or(AppError::NotFound("approval"))?;
        let action = self.records.visibility.action_for(person, &approval).await?;
        let basis = self.records.visibility.visible_basis(person, &approval, &action).await?;
        Ok((approval, action, basis.ok_or(AppError::NotFound("approval"))?))
    }

    /// What the rules would do now with the answer or motion of a pending approval.
    #[boxed]
    pub async fn consequences(&self, view: &ApprovalView) -> Vec<Consequence> {
        if view.approval.state != ApprovalState::Pending {
            return Vec::new();
        }
        match &view.ineffective_reason.consequences {
            Some(instead) => instead.clone(),
            None => self.ballots.cautions.consequences_of_action(&view.action).await,
        }
    }

    /// What the official lists say against a command that waits alone. A batch has that with its items.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn caution_of_lists(
        &self,
        view: &ApprovalView,
        gaps: &GapsOfEntries,
    ) -> Result<Option<CautionCode>, AppError> {
        let Action::Command(command) = &view.action else { return Ok(None) };
        self.ballots.cautions.against_official_lists(command, gaps).await
    }

    /// For a proposal that waits to be tabled as a new entry: the entries and ballots that seem to be about the same
    /// subject. A colleague may have tabled one since the request.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn listed_already(&self, view: &ApprovalView) -> Result<Vec<ListedAlready>, AppError> {
        let (ApprovalState::Pending, Action::Command(CommandAction::Table { proposal, amends: None, .. })) =
            (view.approval.state, &view.action)
        else {
            return Ok(Vec::new());
        };
        let row = self.store.records().get(*proposal).await.map_err(InternalError::Store)?;
        // An expired request stays pending, also when its proposal is erased.
        let Some(row) = row else { return Ok(Vec::new()) };
        let part = proposal_of(&row)?.public_part();
        self.ballots.reader.listed_already(*proposal, &part).await
    }
}

/// Whether an action changes what partners get in a way that waits while the node does not follow the roster.
fn changes_releases(action: &Action) -> bool {
    let changes_policy = matches!(action, Action::Policy(PolicyAction::Policy { .. } | PolicyAction::Policies(_)));
    changes_policy || transfer_to_parties(action).is_some()
}

/// Whether people rely on an action to end what partners have.
const fn can_take_back(action: &Action) -> bool {
    matches!(
        action,
        Action::Recall(RecallAction::Recall { .. } | RecallAction::RecallLost { .. } | RecallAction::TakeBack(_))
            | Action::Policy(PolicyAction::Policy { .. } | PolicyAction::Policies(_))
    )
}

/// Whether an action is about a record, a policy, or an item of a batch with this id.
fn is_about(action: &Action, id: &str) -> bool {
    match action {
        Action::Set(set) => set
            .items()
            .iter()
            .map(CommandAction::about)
            .any(|about| about.resource == id || about.entry.is_some_and(|entry| entry.to_string() == id)),
        Action::Policy(action) => action.resources().iter().any(|resource| resource == id),
        _ => action.records().iter().any(|record| record.to_string() == id),
    }
}
