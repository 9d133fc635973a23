//! Reads the caller's tasks.

use comity_client::Node;
use comity_client::answer::{TaskFilter, Tasks};
use comity_offline::failure::Failure;

use crate::connection::refusal::CallContext;

pub(super) async fn tasks(node: &Node, filter: &TaskFilter, limit: usize) -> Result<Tasks, Failure> {
    let found = Tasks::list(node, filter, limit, "").await;
    found.map_err(|error| CallContext::about("tasks", "comity node status").refused(error))
}
