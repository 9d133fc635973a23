//! Submits approved commands.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::approvals::action::CommandAction;
use comity_core::approvals::outcome::{BallotAfter, NotInForce, Outcome};
use comity_core::audit::access::{AccessedResource, TABLED};
use comity_core::list::{BallotId, Measure, MeasureStanding};
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_core::values::canonical::Hex32;
use comity_core::{RecordId, VersionId};
use comity_store::records::RecordError;
use futures::future::try_join_all;

use crate::ballots::planning::plans::{CommandPlan, InLog};
use crate::ballots::submission::BallotSubmitter;
use crate::ballots::submission::commands::Company;
use crate::error::{AppError, InternalError};

/// A version of a proposal, and the ballot that its tabling opens.
pub(crate) type Tabling = (RecordId, VersionId, BallotId);

pub(crate) fn tabling(action: &CommandAction, hash: Hex32) -> Option<Tabling> {
    let CommandAction::Table { proposal, version, .. } = action else { return None };
    Some((*proposal, *version, hash))
}

impl BallotSubmitter {
    /// Submits the planned command of an approval, with the two people's signatures if they are required.
    ///
    /// # Errors
    /// [`AppError::Unsettled`] if the command may have left this node.
    pub(crate) async fn commit(
        &self,
        approval: &str,
        action: &CommandAction,
        plan: CommandPlan,
        people: Vec<EnvelopeSignature>,
    ) -> Result<Outcome, AppError> {
        let in_log = match plan {
            CommandPlan::Accepted(in_log) => in_log,
            CommandPlan::Submit(prepared) => {
                let hash = prepared.hash();
                self.get_ready_for(&[&prepared.command]).await?;
                let refused = self.begin_tablings(approval, tabling(action, hash).into_iter().collect()).await?;
                if let Some(error) = refused.into_values().next() {
                    return Err(error.into());
                }
                let submitted = self.sign_and_submit(&prepared, people, Company::Alone).await;
                InLog { leaf: submitted.map_err(AppError::unsettled_unless_refused)?, hash }
            }
        };
        self.after_commit(action, in_log).await.map_err(AppError::unsettled)
    }

    /// Makes the records agree with a command that the log has, and says what it has done. Repeating it changes nothing.
    pub(crate) async fn after_commit(&self, action: &CommandAction, in_log: InLog) -> Result<Outcome, AppError> {
        self.update_records(&[(action, in_log)]).await?;
        Ok(self.outcome_of(action, in_log))
    }

    pub(crate) async fn update_records(&self, committed: &[(&CommandAction, InLog)]) -> Result<(), AppError> {
        let records = self.store.records();
        let mut tabled = Vec::new();
        for (action, in_log) in committed {
            tabled.extend(tabling(action, in_log.hash));
            if let CommandAction::Withdraw { proposal: Some(proposal), .. } = action {
                match records.withdraw(*proposal, comity_system::now()).await {
                    // The proposal can be erased once the withdrawal has been refused.
                    Ok(_) | Err(RecordError::NotFound { .. }) => {}
                    Err(error) => return Err(error.into()),
                }
            }
        }
        if !tabled.is_empty() {
            records.mark_all_tabled(tabled, comity_system::now()).await.map_err(InternalError::Store)?;
        }
        Ok(())
    }

    /// Stops sending commands to other nodes.
    pub(crate) async fn stop_sending(&self, actions: &[CommandAction]) -> Result<(), AppError> {
        let mut ids = BTreeSet::new();
        for action in actions {
            ids.insert(match action.command_id() {
                Some(id) => id,
                None => self.prepare(action).await?.command.id(),
            });
        }
        self.consensus.stop_sending(&ids);
        Ok(())
    }

    /// Comes before tablings are submitted. Returns the proposals that have changed since they were planned, which must
    /// not be submitted.
    ///
    /// INVARIANT: a proposal is marked before its text can leave, and cannot change from then on.
    pub(crate) async fn begin_tablings(
        &self,
        approval: &str,
        mut tablings: Vec<Tabling>,
    ) -> Result<BTreeMap<RecordId, RecordError>, AppError> {
        if tablings.is_empty() {
            return Ok(BTreeMap::new());
        }
        let versions = tablings.iter().map(|(proposal, version, _)| (*proposal, *version)).collect();
        let refused = self.store.records().begin_tabling(approval, versions).await.map_err(InternalError::Store)?;
        tablings.retain(|(proposal, ..)| !refused.contains_key(proposal));
        if !tablings.is_empty() {
            self.record_tabled(&tablings).await?;
        }
        Ok(refused)
    }

    /// Records that every member gets the public parts of these proposals. INVARIANT: this is recorded before the texts are sent.
    async fn record_tabled(&self, tabled: &[Tabling]) -> Result<(), AppError> {
        let touch = |&(proposal, version, ballot): &Tabling| AccessedResource {
            because: vec![ballot.to_string()],
            ..AccessedResource::record(proposal, Some(version)).by("public_part")
        };
        let touched: Vec<AccessedResource> = tabled.iter().map(touch).collect();
        let mut writes = Vec::new();
        for member in self.members.others_with_list() {
            writes.push(self.access_log.record_own(
                TABLED,
                "the members' list".to_owned(),
                Some(member),
                touched.clone(),
            ));
        }
        try_join_all(writes).await?;
        Ok(())
    }

    pub(crate) fn outcome_of(&self, action: &CommandAction, InLog { leaf, hash }: InLog) -> Outcome {
        let after =
            |id: BallotId| BallotAfter { id, outcome: self.consensus.read(|list| list.ballot(&id)?.state.outcome()) };
        match action.clone() {
            CommandAction::Table { .. } | CommandAction::Motion { .. } => Outcome::Tabled { ballot: hash },
            CommandAction::Vote { choice, ballot, command_id, .. } => {
                let member = self.members.member();
                let other = self.consensus.read(|list| {
                    let vote = list.ballot(&ballot)?.votes.get(&member)?;
                    (vote.command != command_id).then_some(vote.choice)
                });
                match other {
                    Some(counted) => Outcome::VoteNotCounted { choice, member, counted, ballot: after(ballot) },
                    None => Outcome::Voted { choice, ballot: after(ballot) },
                }
            }
            CommandAction::Withdraw { proposal, ballot, .. } => Outcome::BallotWithdrawn { proposal, ballot },
            CommandAction::Hold { ballot, .. } => Outcome::HoldPlaced { ballot: after(ballot) },
            CommandAction::ExtendHold { ballot, holder, .. } => {
                Outcome::HoldExtensionAgreed { holder, ballot: after(ballot) }
            }
            CommandAction::LiftHold { ballot, .. } => Outcome::HoldLifted { ballot: after(ballot) },
            CommandAction::Object { ballot, .. } => Outcome::Objected { ballot: after(ballot) },
            CommandAction::AttachMeasure { entry, measure, .. } => {
                Outcome::MeasureAttached { not_in_force: not_in_force(&measure), measure: measure.id, entry }
            }
            CommandAction::EndMeasure { entry, measure, ended, .. } if ended.is_after(comity_system::now()) => {
                Outcome::MeasureEndsLater { measure, entry, ends: ended }
            }
            CommandAction::EndMeasure { entry, measure, .. } => Outcome::MeasureEnded { measure, entry },
            CommandAction::Review { entry, .. } => Outcome::Reviewed { entry },
            CommandAction::Keys { .. } => Outcome::KeysChanged { leaf },
        }
    }
}

fn not_in_force(measure: &Measure) -> Option<NotInForce> {
    match measure.standing(None, comity_system::now()) {
        MeasureStanding::InForce(_) => None,
        MeasureStanding::Begins(from) => Some(NotInForce::Begins(from)),
        MeasureStanding::Over(last) => Some(NotInForce::Ended(last)),
        MeasureStanding::ImposesNothing => Some(NotInForce::ImposesNothing),
    }
}
