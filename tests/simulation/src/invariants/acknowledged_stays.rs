//! An acknowledged command stays for ever at the leaf that the answer named.

use super::invariant::Invariant;
use crate::ledger::Ledger;
use crate::views::{EndView, NodeView};

pub(crate) struct AcknowledgedStays;

impl Invariant for AcknowledgedStays {
    fn name(&self) -> &'static str {
        "acknowledged stays"
    }

    fn node(&mut self, node: &NodeView<'_>) -> Result<(), String> {
        // Checked only when the node has new leaves, because earlier leaves do not change.
        if node.has_grown() { check_leaves(&node.world.ledger, node.leaves, false) } else { Ok(()) }
    }

    fn end(&mut self, end: &EndView<'_>) -> Result<(), String> {
        check_leaves(&end.world.ledger, end.leaves, true)
    }
}

fn check_leaves(ledger: &Ledger, leaves: &[crate::leaf::Leaf], whole: bool) -> Result<(), String> {
    for (number, command) in ledger.commands().iter().enumerate() {
        let Some(leaf) = command.acknowledged else { continue };
        match leaves.get(leaf as usize) {
            Some(known) if known.hash == command.leaf_hash => {}
            Some(known) => {
                let (by, hash) = (command.by, command.leaf_hash);
                return Err(format!(
                    "{number} of {by}, {hash}, was acknowledged at {leaf}, where {} stands",
                    known.hash
                ));
            }
            None if whole => return Err(format!("{number} of {} was acknowledged at {leaf} and is lost", command.by)),
            None => {}
        }
    }
    Ok(())
}
