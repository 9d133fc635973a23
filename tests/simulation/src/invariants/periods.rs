//! No period ends early, neither because a member attests a false time nor during a hold.

use super::invariant::Invariant;
use super::wrongly_adopted::adopted_wrongly;
use crate::model::DecidedBy;
use crate::views::NodeView;

pub(crate) struct Periods;

impl Invariant for Periods {
    fn name(&self) -> &'static str {
        "no period ends early"
    }

    fn node(&mut self, node: &NodeView<'_>) -> Result<(), String> {
        if !node.has_grown() {
            return Ok(());
        }
        let size = node.list.commands().size();
        let early = |end: Option<_>| end.is_none_or(|(_, leaf)| leaf >= size);
        let wrong = adopted_wrongly(node).filter(|ballot| !matches!(ballot.decided_by, DecidedBy::Consents(_)));
        match { wrong }.find(|ballot| early(ballot.end)) {
            Some(ballot) => Err(format!("{} shows ballot {} as adopted at {size} leaves", node.member, ballot.id)),
            None => Ok(()),
        }
    }
}
