//! What the invariants are checked with.

use std::time::Duration;

use comity_consensus::ListStatus;
use comity_core::MemberId;
use comity_core::list::ListState;

use crate::leaf::Leaf;
use crate::model::Model;
use crate::world::World;

/// The state of a running node.
pub(crate) struct NodeView<'a> {
    pub(crate) member: MemberId,
    pub(crate) list: &'a ListState,
    pub(crate) status: &'a ListStatus,
    /// The first leaf of this node that was not checked since it started.
    pub(crate) from: u64,
    /// All known leaves, including this node's.
    pub(crate) leaves: &'a [Leaf],
    /// The model's state after these leaves.
    pub(crate) model: &'a Model,
    pub(crate) world: &'a World,
    pub(crate) now: Duration,
}

impl NodeView<'_> {
    /// Whether the node has leaves that were not checked yet. If not, earlier results still hold.
    pub(crate) fn has_grown(&self) -> bool {
        self.from < self.list.commands().size()
    }
}

/// The state after the federation has healed.
pub(crate) struct EndView<'a> {
    pub(crate) leaves: &'a [Leaf],
    pub(crate) model: &'a Model,
    pub(crate) world: &'a World,
    /// How many leaves each machine's node had applied shortly before.
    pub(crate) applied: &'a [u64],
}
