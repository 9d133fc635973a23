//! Votes: asking that this member vote.

use comity_core::SpiffeId;
use comity_core::approvals::action::CommandAction;
use comity_core::list::{Ballot, Choice, CommandId};
use comity_core::messages::reason::Reason;

use crate::action::ApprovalRequest;
use crate::ballots::requests::BallotRequests;
use crate::boxed::boxed;
use crate::error::AppError;
use crate::fresh;

impl BallotRequests {
    /// Asks that this member vote.
    ///
    /// # Errors
    /// There is no such ballot, it is closed, or `correct` does not match whether this member has voted.
    #[boxed]
    pub async fn request_vote(
        &self,
        author: &SpiffeId,
        ballot: &str,
        choice: Choice,
        reason: Option<String>,
        correct: bool,
    ) -> Result<ApprovalRequest, AppError> {
        let ballot = self.reader.open_ballot(ballot)?;
        let replaces = self.vote_to_replace(&ballot, correct)?;
        // An abstention also counts as acknowledgement, so it can lead to adoption by silence.
        if choice != Choice::No {
            self.reader.ensure_text(&ballot).await?;
        }
        let summary = format!("vote {choice} to {}", self.reader.about(&ballot).await?);
        let action =
            CommandAction::Vote { ballot: ballot.id, choice, reason, replaces, command_id: fresh::command_id()? };
        self.planner.request_for(author, action, summary).await
    }

    /// The vote that a correction replaces.
    pub(crate) fn vote_to_replace(&self, ballot: &Ballot, correct: bool) -> Result<Option<CommandId>, AppError> {
        let standing = ballot.votes.get(&self.members.member());
        Ok(match (standing, correct) {
            (Some(vote), true) => Some(vote.command),
            (Some(vote), false) => {
                return Err(AppError::Precondition {
                    reason: Reason::AlreadyVoted,
                    problem: format!("this member voted {} already: a second vote must be a correction", vote.choice),
                });
            }
            (None, true) => {
                return Err(AppError::Precondition {
                    reason: Reason::NothingToReplace,
                    problem: "this member has not voted yet: there is no vote to correct".into(),
                });
            }
            (None, false) => None,
        })
    }
}
