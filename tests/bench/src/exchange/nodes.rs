//! The processes of the sender and the receiver.

use comity_demo::federation::Federation;
use comity_tests::Problem;

/// The process ids of the sender and the receiver.
pub(super) fn pids(federation: &Federation) -> Result<(u32, u32), Problem> {
    let pid = |host| federation.process_id(host).ok_or("a node is not running");
    Ok((pid(0)?, pid(1)?))
}
