//! Every honest node's command log is a prefix of the same history.

use super::invariant::Invariant;
use crate::views::NodeView;

pub(crate) struct LogsAgree;

impl Invariant for LogsAgree {
    fn name(&self) -> &'static str {
        "logs agree"
    }

    fn node(&mut self, node: &NodeView<'_>) -> Result<(), String> {
        let size = node.list.commands().size();
        if size < node.from {
            return Err(format!("{} had {} leaves and has {size}", node.member, node.from));
        }
        for number in node.from..size {
            let Some(known) = node.leaves.get(number as usize) else {
                return Err(format!("{} has no leaf {number} of {size}", node.member));
            };
            // A node has only its newest leaf hashes in memory. The older ones are checked by its root, in `replays.rs`.
            let Some(hash) = node.list.command_leaf(number) else { continue };
            if known.hash != hash {
                let (member, other) = (node.member, known.shown_by);
                return Err(format!("{member} has {hash} at leaf {number}, {other} showed {}", known.hash));
            }
        }
        Ok(())
    }
}
