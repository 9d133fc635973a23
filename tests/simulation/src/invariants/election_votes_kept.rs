//! A node that voted for a candidate never votes for an earlier one, even after a crash.

use comity_consensus::simulation::broken_promise;

use super::invariant::Invariant;
use crate::views::NodeView;

pub(crate) struct ElectionVotesKept;

impl Invariant for ElectionVotesKept {
    fn name(&self) -> &'static str {
        "votes in elections stand"
    }

    fn node(&mut self, _node: &NodeView<'_>) -> Result<(), String> {
        broken_promise().map_or(Ok(()), Err)
    }
}
