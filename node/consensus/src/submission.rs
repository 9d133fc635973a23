//! Takes a signed log entry from this node to the leader, and into the log.
//! It mainly uses `transport`, `state`, `replication` and `validation`.

pub(crate) mod forwarding;
pub(crate) mod pending;
pub(crate) mod pool;
pub(crate) mod proposals;
pub(crate) mod proposer;
pub(crate) mod submit;
