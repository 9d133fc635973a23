//! Reads the caller's tasks.

use comity_client::Node;
use comity_client::answer::{TaskFilter, Tasks};
use comity_offline::failure::Failure;

use crate::refusal::Asked;

/// Fails if the node is too old to list them.
pub(super) async fn tasks(node: &Node, filter: &TaskFilter, limit: usize) -> Result<Tasks, Failure> {
    let found = Tasks::list(node, filter, limit, "").await;
    found.map_err(|error| Asked::about("tasks", "comity node status").refused(error))?.ok_or_else(|| {
        Failure::error("tasks: this member's node is older than 0.5.0, and needs an upgrade to list them")
            .next("comity approve list, and  comity ballot list --open")
    })
}
