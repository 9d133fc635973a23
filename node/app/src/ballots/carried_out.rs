//! Submits approved commands.

use comity_core::access::{TABLED, Touched};
use comity_core::action::CommandAction;
use comity_core::canonical::Hex32;
use comity_core::dsse::EnvelopeSignature;
use comity_core::list::{BallotId, Measure, MeasureStanding};
use comity_core::outcome::{BallotAfter, NotInForce, Outcome};
use comity_core::{RecordId, VersionId, sha256};
use futures::future::try_join_all;

use crate::ballots::Ballots;
use crate::ballots::plans::CommandPlan;
use crate::error::{AppError, InternalError};

impl Ballots {
    /// Submits a planned command, with the two people's signatures if they are required.
    pub(crate) async fn commit(
        &self,
        action: &CommandAction,
        plan: CommandPlan,
        people: Vec<EnvelopeSignature>,
    ) -> Result<Outcome, AppError> {
        let (leaf, ballot) = match plan {
            CommandPlan::Accepted { leaf, hash } => (leaf, hash),
            CommandPlan::Submit(prepared) => {
                let hash = Hex32(sha256(&prepared.command.to_payload()));
                if let CommandAction::Table { proposal, version, .. } = action {
                    self.record_tabled(&[(*proposal, *version, hash)]).await?;
                }
                (self.submit(*prepared, people).await?, hash)
            }
        };
        match action {
            CommandAction::Table { proposal, version, .. } => {
                let tabled = vec![(*proposal, *version, ballot)];
                let marked = self.store.records().mark_all_tabled(tabled, comity_system::now()).await;
                marked.map_err(InternalError::Store)?;
            }
            CommandAction::Withdraw { proposal: Some(proposal), .. } => {
                self.store.records().withdraw(*proposal, comity_system::now()).await?;
            }
            _ => {}
        }
        Ok(self.outcome_of(action, ballot, leaf))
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
