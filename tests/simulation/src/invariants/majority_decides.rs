//! A majority whose members all reach one another keeps deciding, whichever other links are cut.

use std::time::Duration;

use super::invariant::Invariant;
use crate::views::NodeView;

/// The time within which a command of one of its members must be decided.
const WITHIN: Duration = Duration::from_secs(60);

pub(crate) struct MajorityDecides;

impl Invariant for MajorityDecides {
    fn name(&self) -> &'static str {
        "a majority that reach one another decides"
    }

    fn node(&mut self, node: &NodeView<'_>) -> Result<(), String> {
        let waited = node.world.waited(node.now).majority;
        if waited <= WITHIN {
            return Ok(());
        }
        let (member, leader, term) = (node.member, node.status.leader, node.status.term);
        Err(format!("for {waited:?} nothing was decided; to {member} {leader:?} leads term {term}"))
    }
}
