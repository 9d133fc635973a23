//! What the cautions need to know of a command.

use comity_core::approvals::action::CommandAction;
use comity_core::list::{Choice, Motion};
use comity_core::records::proposal::PublicPart;

use crate::ballots::cautions::BallotCautions;
use crate::ballots::proposals::tabled_by;

/// A command, with the text of its proposal, ballot or entry.
pub(super) type WithText<'a> = (&'a CommandAction, Option<&'a PublicPart>);

impl BallotCautions {
    /// The motion that a command tables or votes for.
    pub(super) fn supported_by(&self, action: &CommandAction) -> Option<Motion> {
        let CommandAction::Vote { ballot, choice: Choice::Yes, .. } = action else { return tabled_by(action) };
        self.consensus.read(|list| Some(list.ballot(ballot).filter(|it| it.is_open())?.motion.clone()))
    }
}
