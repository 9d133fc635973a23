//! Takes a signed log entry from this node to the leader, and into the log.

pub(crate) mod forwarding;
pub(crate) mod pending;
pub(crate) mod pool;
pub(crate) mod proposals;
pub(crate) mod proposer;
pub(crate) mod submit;
