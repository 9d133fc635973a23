//! Tabling motions that have no proposal, and withdrawing ballots.

use comity_core::approvals::action::CommandAction;
use comity_core::list::{Ballot, Command, Motion, Statement};
use comity_core::{FieldProblem, RecordId, SpiffeId, Violations};

use crate::action::ApprovalRequest;
use crate::ballots::requests::BallotRequests;
use crate::ballots::submission::commands::commitments_to;
use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::fresh;

impl BallotRequests {
    /// Asks that this member table a motion.
    ///
    /// # Errors
    /// The motion is invalid, needs a proposal, or cannot be carried out in the current state.
    #[boxed]
    pub async fn request_motion(
        &self,
        author: &SpiffeId,
        motion: &[u8],
        statement: String,
    ) -> Result<ApprovalRequest, AppError> {
        let motion: Motion = comity_core::values::canonical::from_slice(motion)
            .map_err(|e| Violations::one(format!("motion_json.{}", e.path), FieldProblem::invalid(e.problem)))?;
        if motion.has_subject() {
            let problem = "a listing or an amendment comes from a proposal: table that";
            return Err(Violations::one("motion_json", FieldProblem::invalid(problem)).into());
        }
        Statement::from_json(&comity_core::values::canonical::to_vec(&Statement { statement: statement.clone() }))?;
        if let Motion::Suspend { target } | Motion::Expel { target } = &motion
            && *target == self.members.member()
        {
            return Err(Violations::one(
                "motion_json",
                FieldProblem::OwnMember { party: self.members.member() }
                    .explained("is about this member itself: another member tables it"),
            )
            .into());
        }
        let warning = match &motion {
            Motion::Delist { ground, .. } if ground.annuls() => {
                ". The entry's text is erased, but this statement stays public for ever"
            }
            Motion::EraseTexts { .. } => ". This statement is published, so it should not repeat what is erased",
            _ => "",
        };
        let summary = format!("table a motion: {motion}{warning}");
        let (command_id, salt) = (fresh::command_id()?, fresh::salt()?);
        self.planner.request_for(author, CommandAction::Motion { motion, statement, command_id, salt }, summary).await
    }

    /// Asks that this member take back what it tabled.
    ///
    /// # Errors
    /// There is no such ballot, it is decided, or another member tabled it.
    #[boxed]
    pub async fn request_withdrawal(&self, author: &SpiffeId, ballot: &str) -> Result<ApprovalRequest, AppError> {
        let ballot = self.reader.ballot(ballot)?;
        let summary = format!("withdraw: {}", self.reader.about(&ballot).await?);
        self.planner.request_for(author, self.withdrawal_of(&ballot).await?, summary).await
    }

    /// The withdrawal of a ballot also withdraws its proposal, unless that was edited or erased after its tabling had
    /// been refused. The proposal is then no longer what the ballot is about.
    pub(crate) async fn withdrawal_of(&self, ballot: &Ballot) -> Result<CommandAction, AppError> {
        let proposal = match ballot.proposal() {
            Some(proposal) if self.has_tabled_version(ballot, proposal).await? => Some(proposal),
            _ => None,
        };
        Ok(CommandAction::Withdraw { proposal, ballot: ballot.id, command_id: fresh::command_id()? })
    }

    async fn has_tabled_version(&self, ballot: &Ballot, proposal: RecordId) -> Result<bool, AppError> {
        let row = self.store.records().get(proposal).await.map_err(InternalError::Store)?;
        if row.is_some_and(|row| row.ballot == Some(ballot.id)) {
            return Ok(true);
        }
        // A restored store can have the version without its ballot.
        let views = self.store.outbox().views(&[proposal]).await.map_err(InternalError::Store)?.remove(&proposal);
        Ok(match (self.planner.own_command_at(ballot.leaf).await?, views) {
            (Some((Command::Table(table), _)), Some(views)) => table.commitments == commitments_to(&views),
            _ => false,
        })
    }
}
