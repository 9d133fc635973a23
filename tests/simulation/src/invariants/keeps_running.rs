//! No message, command or crash stops a node permanently.

use super::invariant::Invariant;
use crate::views::NodeView;

pub(crate) struct KeepsRunning;

impl Invariant for KeepsRunning {
    fn name(&self) -> &'static str {
        "nodes go on"
    }

    fn node(&mut self, node: &NodeView<'_>) -> Result<(), String> {
        node.status.stopped.as_ref().map_or(Ok(()), |why| Err(format!("{} has stopped: {why}", node.member)))
    }
}
