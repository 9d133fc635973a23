//! Actions in the silence procedure. One person acknowledges a ballot; holds and objections need two.

use comity_core::approvals::action::CommandAction;
use comity_core::list::{Acknowledge, Ballot, Command, CommandId, Refusal};
use comity_core::messages::reason::Reason;
use comity_core::signatures::dsse::EnvelopeSignature;
use comity_core::{MemberId, SpiffeId};

use crate::action::ApprovalRequest;
use crate::ballots::BallotView;
use crate::ballots::planning::preconditions::silence;
use crate::ballots::requests::BallotRequests;
use crate::ballots::submission::commands::UnsignedCommand;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::fresh;

impl BallotRequests {
    /// Says that a person of this member has taken notice of a ballot. Saying so twice changes nothing.
    ///
    /// # Errors
    /// There is no such ballot, it is not decided by silence, notice is over, or the person did not sign where they must.
    #[boxed]
    pub async fn acknowledge_ballot(
        &self,
        who: &SpiffeId,
        ballot: &str,
        signed: Option<(CommandId, EnvelopeSignature)>,
    ) -> Result<BallotView, AppError> {
        let ballot = self.reader.open_ballot(ballot)?;
        if self.lacks_acknowledgement(&ballot)? {
            self.reader.ensure_text(&ballot).await?;
            let (command, people) = self.acknowledgement(who, &ballot, signed)?;
            match self.submitter.submit(UnsignedCommand::from(command), people).await {
                // Another person was faster.
                Ok(_) | Err(AppError::Refused(Refusal::Acknowledged(_))) => {}
                Err(error) => return Err(error),
            }
        }
        self.reader.ballot_view(&ballot.id.to_string()).await
    }

    /// Whether this member has yet to acknowledge an open ballot. An error if it cannot.
    pub(super) fn lacks_acknowledgement(&self, ballot: &Ballot) -> Result<bool, AppError> {
        self.reader.ensure_elector(ballot)?;
        let silence = silence(ballot)?;
        if silence.acknowledged.contains_key(&self.members.member()) {
            return Ok(false);
        }
        if silence.notice_over {
            return Err(Refusal::NoticeOver(silence.notice_until).into());
        }
        Ok(true)
    }

    /// The command that acknowledges a ballot, and the person's signature if it is required.
    pub(crate) fn acknowledgement(
        &self,
        who: &SpiffeId,
        ballot: &Ballot,
        signed: Option<(CommandId, EnvelopeSignature)>,
    ) -> Result<(Command, Vec<EnvelopeSignature>), AppError> {
        let command = |command_id| {
            let (federation, member) = (self.members.genesis.federation(), self.members.member());
            Command::Acknowledge(Acknowledge { federation, command_id, member, ballot: ballot.id })
        };
        Ok(match (self.submitter.needs_personal_signatures(), signed) {
            (false, _) => (command(fresh::command_id()?), Vec::new()),
            (true, Some((command_id, signature))) => {
                let command = command(command_id);
                self.submitter.ensure_signed_by(who, &command, &signature)?;
                (command, vec![signature])
            }
            (true, None) => {
                return Err(AppError::Precondition {
                    reason: Reason::SignatureMissing,
                    problem: format!(
                        "{} requires its people's signatures: sign the acknowledgement with your signing key",
                        self.members.member()
                    ),
                });
            }
        })
    }

    /// Asks that this member place a hold.
    ///
    /// # Errors
    /// There is no such ballot, it is not decided by silence, or this member has already used its hold.
    #[boxed]
    pub async fn request_hold(
        &self,
        author: &SpiffeId,
        ballot: &str,
        reason: String,
    ) -> Result<ApprovalRequest, AppError> {
        let ballot = self.reader.ballot(ballot)?;
        let summary = format!("place a hold: {}", self.reader.about(&ballot).await?);
        let action = CommandAction::Hold { ballot: ballot.id, reason, command_id: fresh::command_id()? };
        self.planner.request_for(author, action, summary).await
    }

    /// Asks that this member consent to the extension of another's hold.
    ///
    /// # Errors
    /// There is no such ballot or hold, or this member cannot extend it.
    #[boxed]
    pub async fn request_hold_extension(
        &self,
        author: &SpiffeId,
        ballot: &str,
        holder: MemberId,
    ) -> Result<ApprovalRequest, AppError> {
        let ballot = self.reader.ballot(ballot)?;
        let summary = format!("consent to extending the hold of {holder}: {}", self.reader.about(&ballot).await?);
        let action = CommandAction::ExtendHold { ballot: ballot.id, holder, command_id: fresh::command_id()? };
        self.planner.request_for(author, action, summary).await
    }

    /// Asks that this member lift its hold.
    ///
    /// # Errors
    /// There is no such ballot, or this member has no active hold.
    #[boxed]
    pub async fn request_hold_lifting(&self, author: &SpiffeId, ballot: &str) -> Result<ApprovalRequest, AppError> {
        let ballot = self.reader.ballot(ballot)?;
        let summary = format!("lift the hold: {}", self.reader.about(&ballot).await?);
        let action = CommandAction::LiftHold { ballot: ballot.id, command_id: fresh::command_id()? };
        self.planner.request_for(author, action, summary).await
    }

    /// Asks that this member object, which ends the ballot.
    ///
    /// # Errors
    /// There is no such ballot, or it is not decided by silence.
    #[boxed]
    pub async fn request_objection(
        &self,
        author: &SpiffeId,
        ballot: &str,
        reason: String,
    ) -> Result<ApprovalRequest, AppError> {
        let ballot = self.reader.ballot(ballot)?;
        let summary = format!("object, which ends it: {}", self.reader.about(&ballot).await?);
        let action = CommandAction::Object { ballot: ballot.id, reason, command_id: fresh::command_id()? };
        self.planner.request_for(author, action, summary).await
    }
}
