//! What a member asks to do on a ballot, and the check that the command to sign says the same.

use comity_core::MemberId;
use comity_core::list::{BallotId, Choice, Command};
use comity_proto::v1;

use crate::answer::Approval;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::choice_to_proto;

/// An action on a ballot that needs a second person.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BallotAction {
    /// The reason may be empty. With `correct`, the vote replaces this member's earlier one.
    Vote {
        choice: Choice,
        reason: String,
        correct: bool,
    },
    Hold {
        reason: String,
    },
    ExtendHold {
        holder: MemberId,
    },
    LiftHold,
    Object {
        reason: String,
    },
    Withdraw,
}

impl BallotAction {
    /// Requests approval.
    pub async fn ask(&self, node: &Node, ballot: BallotId) -> Result<Approval, CallError> {
        let (mut client, ballot, request_id) = (node.ballots(), ballot.to_string(), node.request_id());
        let answer = match self.clone() {
            Self::Vote { choice, reason, correct } => {
                let choice = choice_to_proto(choice);
                client
                    .cast_vote(v1::CastVoteRequest { ballot, choice: choice.into(), reason, correct, request_id })
                    .await
            }
            Self::Hold { reason } => client.place_hold(v1::PlaceHoldRequest { ballot, reason, request_id }).await,
            Self::ExtendHold { holder } => {
                client.extend_hold(v1::ExtendHoldRequest { ballot, holder: holder.to_string(), request_id }).await
            }
            Self::LiftHold => client.lift_hold(v1::LiftHoldRequest { ballot, request_id }).await,
            Self::Object { reason } => client.object(v1::ObjectRequest { ballot, reason, request_id }).await,
            Self::Withdraw => client.withdraw_ballot(v1::WithdrawBallotRequest { ballot, request_id }).await,
        };
        Approval::try_from(answer?.into_inner())
    }

    /// Whether a command is this action, on this ballot.
    pub fn matches(&self, command: &Command, ballot: BallotId) -> bool {
        let is_same = match (self, command) {
            (Self::Vote { choice, reason, correct }, Command::Vote(vote)) => {
                vote.choice == *choice
                    && vote.reason.as_ref() == Some(reason).filter(|reason| !reason.is_empty())
                    && (*correct || vote.replaces.is_none())
            }
            (Self::Hold { reason }, Command::Hold(hold)) => hold.reason == *reason,
            (Self::ExtendHold { holder }, Command::ExtendHold(extend)) => extend.holder == *holder,
            (Self::Object { reason }, Command::Object(object)) => object.reason == *reason,
            (Self::LiftHold, Command::LiftHold(_)) | (Self::Withdraw, Command::Withdraw(_)) => true,
            _ => false,
        };
        is_same && command.ballot() == Some(ballot)
    }
}

#[cfg(test)]
mod tests {
    use comity_core::list::{CommandId, Vote};
    use comity_core::values::canonical::Hex32;

    use super::*;

    #[test]
    fn only_the_vote_that_was_asked_for_matches() {
        let asked = Vote {
            federation: Hex32([7; 32]),
            command_id: CommandId::new([1; 16]),
            member: "FR".parse().unwrap(),
            ballot: Hex32([9; 32]),
            choice: Choice::Yes,
            replaces: None,
            reason: None,
        };
        let matches = |vote: Vote, correct| {
            let action = BallotAction::Vote { choice: Choice::Yes, reason: String::new(), correct };
            action.matches(&Command::Vote(vote), Hex32([9; 32]))
        };
        assert!(matches(asked.clone(), false));
        assert!(!matches(Vote { ballot: Hex32([8; 32]), ..asked.clone() }, false));
        assert!(!matches(Vote { choice: Choice::No, ..asked.clone() }, false));
        assert!(!matches(Vote { reason: Some("other".into()), ..asked.clone() }, false));
        let correction = Vote { replaces: Some(CommandId::new([2; 16])), ..asked };
        assert!(matches(correction.clone(), true) && !matches(correction, false));
    }
}
