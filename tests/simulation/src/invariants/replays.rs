//! A node's state equals a replay of its leaves. So each command is accepted once, and refused commands change nothing.

use comity_core::list::{ListState, SEGMENT_COMMANDS, check_for_replay};
use comity_core::testing::{Federation, Snapshot};
use comity_core::values::canonical::Hex32;

use super::invariant::Invariant;
use crate::leaf::Leaf;
use crate::model::Model;
use crate::views::NodeView;

pub(crate) struct Replays {
    state: ListState,
    /// The roots of both logs after each leaf.
    roots: Vec<(Hex32, Hex32)>,
}

impl Replays {
    pub(crate) fn new(federation: &Federation) -> Self {
        let state = ListState::new(federation.genesis.clone());
        let roots = vec![(state.commands().root(), state.public_log().root())];
        Self { state, roots }
    }
}

/// After the first segment, a node may have moved ids to its index.
fn compared(list: &ListState) -> Snapshot {
    let mut snapshot = Snapshot::from(list);
    if list.needs_old_ids() && list.commands().size() >= SEGMENT_COMMANDS {
        snapshot.accepted_ids.clear();
    }
    snapshot
}

impl Invariant for Replays {
    fn name(&self) -> &'static str {
        "the log replays"
    }

    fn leaf(&mut self, leaf: &Leaf, _: &Model) -> Result<(), String> {
        let at = |problem: String| format!("leaf {}: {problem}", leaf.number);
        let checked = check_for_replay(self.state.genesis().federation(), &leaf.envelope)
            .map_err(|refusal| at(refusal.to_string()))?;
        let accepted = self.state.apply_checked(&checked).map_err(|refusal| at(refusal.to_string()))?;
        if accepted.repeated {
            return Err(at(format!("stands at {} already", accepted.leaf)));
        }
        self.roots.push((self.state.commands().root(), self.state.public_log().root()));
        Ok(())
    }

    fn node(&mut self, node: &NodeView<'_>) -> Result<(), String> {
        if !node.has_grown() {
            return Ok(());
        }
        let size = node.list.commands().size();
        let roots = (node.list.commands().root(), node.list.public_log().root());
        if self.roots.get(size as usize) != Some(&roots) {
            return Err(format!("{} has roots {roots:?} at {size} leaves, its leaves come to others", node.member));
        }
        if size == self.state.commands().size() && compared(node.list) != compared(&self.state) {
            return Err(format!("{} shows something at {size} leaves that its leaves do not come to", node.member));
        }
        Ok(())
    }
}
