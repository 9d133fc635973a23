//! No ballot is adopted by the silence of members that did not acknowledge it.

use super::invariant::Invariant;
use super::wrongly_adopted::adopted_wrongly;
use crate::model::{DecidedBy, End};
use crate::views::NodeView;

pub(crate) struct Absent;

impl Invariant for Absent {
    fn name(&self) -> &'static str {
        "the absent do not consent"
    }

    fn node(&mut self, node: &NodeView<'_>) -> Result<(), String> {
        let mut wrong = adopted_wrongly(node).filter(|ballot| matches!(ballot.decided_by, DecidedBy::Silence(_)));
        match wrong.find(|ballot| matches!(ballot.end, Some((End::Absence, _)))) {
            Some(ballot) if node.has_grown() => {
                Err(format!("{} shows ballot {} as adopted, by {:?} alone", node.member, ballot.id, ballot.present))
            }
            _ => Ok(()),
        }
    }
}
