//! Submits approved commands.

use comity_core::access::{TABLED, Touched};
use comity_core::canonical::Hex32;
use comity_core::dsse::EnvelopeSignature;
use comity_core::list::{BallotId, Refusal};
use comity_core::{RecordId, VersionId, sha256};

use crate::action::commands::CommandAction;
use crate::ballots::Ballots;
use crate::ballots::measures::unless_in_force;
use crate::error::{AppError, InternalError};
use crate::fresh;
use crate::records::{ensure_not_taken_back, short};

impl Ballots {
    /// Submits a command, with the two people's signatures if they are required. Returns a description of the result.
    pub(crate) async fn carry_out(
        &self,
        action: &CommandAction,
        people: Vec<EnvelopeSignature>,
    ) -> Result<String, AppError> {
        let prepared = self.prepare(action).await?;
        let ballot = Hex32(sha256(&prepared.command.to_payload()));
        if let CommandAction::Table { proposal, version, .. } = action {
            self.ensure_can_be_tabled(*proposal, ballot).await?;
            self.record_tabled(*proposal, *version, ballot).await?;
        }
        let leaf = self.submit(prepared, people).await?;
        match action {
            CommandAction::Table { proposal, version, .. } => {
                self.store.records().mark_tabled(*proposal, *version, ballot, fresh::now()).await?;
            }
            CommandAction::Withdraw { proposal: Some(proposal), .. } => {
                self.store.records().withdraw(*proposal, fresh::now()).await?;
            }
            _ => {}
        }
        Ok(self.outcome_of(action, ballot, leaf))
    }

    /// INVARIANT: a proposal that was withdrawn, recalled or tabled while its approval waited is not sent to the members.
    async fn ensure_can_be_tabled(&self, proposal: RecordId, ballot: BallotId) -> Result<(), AppError> {
        // An earlier attempt of this approval may have reached the log.
        if self.consensus.read(|list| list.ballot(&ballot).is_some()) {
            return Ok(());
        }
        let row = self.store.records().get(proposal).await.map_err(InternalError::Store)?;
        ensure_not_taken_back(&row.ok_or(AppError::NotFound("record"))?)?;
        match self.records.ballot_of(proposal) {
            Some(other) if other != ballot => Err(Refusal::AlreadyTabled(other).into()),
            _ => Ok(()),
        }
    }

    /// Records that every member gets a proposal's public part. INVARIANT: this is recorded before the text is sent.
    async fn record_tabled(&self, proposal: RecordId, version: VersionId, ballot: BallotId) -> Result<(), AppError> {
        for member in self.members.others_with_list() {
            let touched = Touched {
                because: vec![ballot.to_string()],
                ..Touched::record(proposal, Some(version)).by("public_part")
            };
            self.access_log.record_own(TABLED, "the members' list".to_owned(), Some(member), vec![touched]).await?;
        }
        Ok(())
    }

    /// A description of the result.
    fn outcome_of(&self, action: &CommandAction, tabled: BallotId, leaf: u64) -> String {
        let state = |ballot: &BallotId| {
            let state = self.consensus.read(|list| list.ballot(ballot).map(|b| b.state.to_string()));
            format!("ballot {}, which is now {}", short(&ballot.to_string()), state.unwrap_or_else(|| "open".into()))
        };
        match action {
            CommandAction::Table { .. } | CommandAction::Motion { .. } => format!("tabled as ballot {tabled}"),
            CommandAction::Vote { choice, ballot, command_id, .. } => {
                let own = self.members.member();
                let stands = self.consensus.read(|list| {
                    let vote = list.ballot(ballot)?.votes.get(&own)?;
                    Some((vote.command == *command_id, vote.choice))
                });
                match stands {
                    Some((false, other)) => {
                        format!(
                            "the vote {choice} does not count: another one of {own} came first, {other}, on {}",
                            state(ballot)
                        )
                    }
                    _ => format!("voted {choice} on {}", state(ballot)),
                }
            }
            CommandAction::Withdraw { proposal, ballot, .. } => {
                let proposal = proposal.map(|p| format!("{p} and ")).unwrap_or_default();
                format!("withdrew {proposal}ballot {}", short(&ballot.to_string()))
            }
            CommandAction::Hold { ballot, .. } => format!("placed a hold on {}", state(ballot)),
            CommandAction::ExtendHold { ballot, holder, .. } => {
                format!("consented to the extension of the hold of {holder} on {}", state(ballot))
            }
            CommandAction::LiftHold { ballot, .. } => format!("lifted the hold on {}", state(ballot)),
            CommandAction::Object { ballot, .. } => format!("objected to {}", state(ballot)),
            CommandAction::AttachMeasure { entry, measure, .. } => {
                format!("attached measure {} to {entry}{}", measure.id, unless_in_force(measure))
            }
            CommandAction::EndMeasure { entry, measure, ended, .. } if ended.is_after(fresh::now()) => {
                format!("measure {measure} on {entry} ends on {ended}, and not before")
            }
            CommandAction::EndMeasure { entry, measure, .. } => format!("ended measure {measure} on {entry}"),
            CommandAction::Review { entry, .. } => format!("recorded the review of {entry}"),
            CommandAction::Keys { .. } => format!("command {leaf} of the log changed this member's keys or people"),
        }
    }
}
