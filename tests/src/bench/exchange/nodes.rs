//! The processes of the sender and the receiver.

use std::time::Duration;

use comity_demo::federation::Federation;

use crate::Problem;

/// How long to wait for nodes to start and for the exchange to continue.
pub(super) const PATIENCE: Duration = Duration::from_secs(120);

/// The process ids of the sender and the receiver.
pub(super) fn pids(federation: &Federation) -> Result<(u32, u32), Problem> {
    let pid = |host| federation.process_id(host).ok_or("a node is not running");
    Ok((pid(0)?, pid(1)?))
}
