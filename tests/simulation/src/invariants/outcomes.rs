//! The state of every ballot and the number of publications are the same as in the model.

use super::invariant::Invariant;
use crate::model::End;
use crate::views::NodeView;

pub(crate) struct Outcomes;

impl Invariant for Outcomes {
    fn name(&self) -> &'static str {
        "ballots end as the rules have it"
    }

    fn node(&mut self, node: &NodeView<'_>) -> Result<(), String> {
        if !node.has_grown() {
            return Ok(());
        }
        let (member, size) = (node.member, node.list.commands().size());
        for ballot in node.list.ballots() {
            let known = node.model.ballot(ballot.id).ok_or_else(|| format!("{member} shows ballot {}", ballot.id))?;
            let expected = known.end.filter(|(_, leaf)| *leaf < size).map(|(end, _)| end);
            if End::of(&ballot.state) != expected {
                let (id, state) = (ballot.id, &ballot.state);
                return Err(format!("{member} shows ballot {id} as {state} at {size} leaves, it is {expected:?}"));
            }
        }
        let published = node.model.published.iter().filter(|(leaf, _)| *leaf < size).count() as u64;
        if node.list.public_log().size() == published {
            return Ok(());
        }
        Err(format!("{member} shows {} publications at {size} leaves, not {published}", node.list.public_log().size()))
    }
}
