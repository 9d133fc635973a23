//! Says in the released fields and codes that approving an action would do nothing.

use comity_core::MemberId;
use comity_core::approvals::action::{Action, CommandAction};
use comity_core::approvals::approval::{CautionCode, Details};
use comity_core::list::{Choice, Consequence, ListState};
use comity_core::messages::reason::Reason;

use crate::error::AppError;
use crate::plan::ActionObstacle;

/// An obstacle, as readers are told of it. The default is that of an action without one.
#[derive(Debug, Clone, Default)]
pub(crate) struct IneffectiveReason {
    changed_since: Vec<String>,
    ballot_closed: Option<String>,
    voted_since: Option<Choice>,
    /// They replace what the rules would do with the action.
    pub(super) consequences: Option<Vec<Consequence>>,
    caution: Option<CautionCode>,
}

impl IneffectiveReason {
    pub(super) fn of(list: &ListState, member: MemberId, action: &Action, obstacle: &ActionObstacle) -> Self {
        let ActionObstacle { error, changed } = obstacle;
        let reason = error.reason();
        let ballot = action.about().ballot.and_then(|id| list.ballot(&id));
        let vote = ballot.and_then(|ballot| ballot.votes.get(&member));
        let voted_since = match (action, vote) {
            (Action::Command(CommandAction::Vote { replaces, command_id, .. }), Some(vote)) => {
                (vote.command != *command_id && Some(vote.command) != *replaces).then_some(vote.choice)
            }
            _ => None,
        };
        // Clients have a sentence for `changed_since`, and one for a refusal by the rules of ballots.
        let is_only_changed = !changed.is_empty() && is_change_of_text(reason);
        let is_by_rules =
            matches!((action, error), (Action::Command(it), AppError::Refused(_)) if it.hypothesis().is_some());
        Self {
            changed_since: changed.to_vec(),
            ballot_closed: ballot.filter(|ballot| !ballot.is_open()).map(|ballot| ballot.state.to_string()),
            voted_since,
            consequences: Some(if is_only_changed { Vec::new() } else { vec![Consequence::Refused { reason }] }),
            caution: (!is_only_changed && !is_by_rules)
                .then(|| CautionCode::CannotBeDone { reason, message: error.to_string() }),
        }
    }

    pub(super) fn add_to_details(&self, details: &mut Details) {
        details.changed_since.clone_from(&self.changed_since);
        details.ballot_closed.clone_from(&self.ballot_closed);
        details.voted_since = self.voted_since;
    }

    /// It comes first, unless a caution names the ballot that is in the way.
    pub(super) fn add_to_cautions(&self, cautions: &mut Vec<CautionCode>) {
        let is_said = matches!(self.caution, Some(CautionCode::CannotBeDone { reason: Reason::OtherBallotOpen, .. }))
            && cautions.iter().any(|caution| matches!(caution, CautionCode::OtherBallotOpen { .. }));
        if let Some(caution) = self.caution.clone().filter(|_| !is_said) {
            cautions.insert(0, caution);
        }
    }
}

const fn is_change_of_text(reason: Reason) -> bool {
    matches!(
        reason,
        Reason::VersionChanged
            | Reason::RecordWithdrawn
            | Reason::RecordRecalled
            | Reason::AmendedSince
            | Reason::VersionLost
    )
}
