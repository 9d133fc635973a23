//! Submits approved commands.

use comity_core::access::{TABLED, Touched};
use comity_core::action::CommandAction;
use comity_core::canonical::Hex32;
use comity_core::dsse::EnvelopeSignature;
use comity_core::list::{BallotId, Measure, MeasureStanding, Motion, Refusal};
use comity_core::outcome::{BallotAfter, NotInForce, Outcome};
use comity_core::{RecordId, VersionId, sha256};
use futures::future::try_join_all;

use crate::ballots::Ballots;
use crate::ballots::tabling::{proposal_of, tabled_by};
use crate::error::{AppError, InternalError};

impl Ballots {
    /// Submits a command, with the two people's signatures if they are required.
    pub(crate) async fn carry_out(
        &self,
        action: &CommandAction,
        people: Vec<EnvelopeSignature>,
    ) -> Result<Outcome, AppError> {
        let prepared = self.prepare(action).await?;
        let ballot = Hex32(sha256(&prepared.command.to_payload()));
        self.ensure_can_be_tabled(action, ballot).await?;
        if let CommandAction::Table { proposal, version, .. } = action {
            self.record_tabled(&[(*proposal, *version, ballot)]).await?;
        }
        let leaf = self.submit(prepared, people).await?;
        match action {
            CommandAction::Table { proposal, version, .. } => {
                self.store.records().mark_tabled(*proposal, *version, ballot, comity_system::now()).await?;
            }
            CommandAction::Withdraw { proposal: Some(proposal), .. } => {
                self.store.records().withdraw(*proposal, comity_system::now()).await?;
            }
            _ => {}
        }
        Ok(self.outcome_of(action, ballot, leaf))
    }

    /// INVARIANT: a proposal that was withdrawn, recalled or tabled while its approval waited is not sent to the members.
    async fn ensure_can_be_tabled(&self, action: &CommandAction, ballot: BallotId) -> Result<(), AppError> {
        // An earlier attempt of this approval may have reached the log.
        if self.consensus.read(|list| list.ballot(&ballot).is_some()) {
            return Ok(());
        }
        if let CommandAction::Table { proposal, amends, .. } = action {
            let row = self.store.records().get(*proposal).await.map_err(InternalError::Store)?;
            self.records.ensure_may_leave(&row.ok_or(AppError::NotFound("record"))?)?;
            if let Some(other) = self.records.ballot_of(*proposal).filter(|other| *other != ballot) {
                return Err(Refusal::AlreadyTabled(other).into());
            }
            if let Some(entry) = amends {
                self.ensure_present_base(*proposal, entry).await?;
            }
        }
        self.ensure_clears_nobody(action).await?;
        let is_other = |motion: &Motion| {
            self.consensus.read(|list| list.ballot_in_the_way(motion).is_some_and(|it| it.id != ballot))
        };
        tabled_by(action).filter(is_other).map_or(Ok(()), |motion| self.ensure_way_is_free(&motion))
    }

    /// Checks a merger or an amendment again, because the other ballot may have been tabled since.
    pub(super) async fn ensure_clears_nobody(&self, action: &CommandAction) -> Result<(), AppError> {
        match action {
            CommandAction::Motion { motion, .. } => self.ensure_merger_clears_nobody(motion).await,
            CommandAction::Table { proposal, amends: Some(entry), .. } => {
                let row = self.store.records().get(*proposal).await.map_err(InternalError::Store)?;
                let Some(row) = row else { return Ok(()) };
                self.ensure_amendment_clears_nobody(&proposal_of(&row)?.subject, Some(entry)).await
            }
            _ => Ok(()),
        }
    }

    /// Records that every member gets the public parts of these proposals. INVARIANT: this is recorded before the texts are sent.
    pub(super) async fn record_tabled(&self, tabled: &[(RecordId, VersionId, BallotId)]) -> Result<(), AppError> {
        let touch = |&(proposal, version, ballot): &(RecordId, VersionId, BallotId)| Touched {
            because: vec![ballot.to_string()],
            ..Touched::record(proposal, Some(version)).by("public_part")
        };
        let touched: Vec<Touched> = tabled.iter().map(touch).collect();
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

    pub(super) fn outcome_of(&self, action: &CommandAction, tabled: BallotId, leaf: u64) -> Outcome {
        let after =
            |id: BallotId| BallotAfter { id, outcome: self.consensus.read(|list| list.ballot(&id)?.state.outcome()) };
        match action.clone() {
            CommandAction::Table { .. } | CommandAction::Motion { .. } => Outcome::Tabled { ballot: tabled },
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
