//! Finds ballots that were adopted against the rules.

use comity_core::list::BallotState;

use crate::model::{Ballot, End};
use crate::views::NodeView;

/// The ballots that a node shows as adopted although the rules do not adopt them, in the state that the rules give.
pub(super) fn adopted_wrongly<'a>(node: &'a NodeView<'_>) -> impl Iterator<Item = &'a Ballot> {
    let size = node.list.commands().size();
    let shown = node.list.ballots().filter(|ballot| matches!(ballot.state, BallotState::Adopted(_)));
    let known = shown.filter_map(|ballot| node.model.ballot(ballot.id));
    known.filter(move |ballot| !matches!(ballot.end, Some((End::Adopted, leaf)) if leaf < size))
}
