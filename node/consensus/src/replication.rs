//! Raft's messages between the nodes, and who leads.
//! It mainly uses `transport`, `validation`, `snapshots` and `runtime`.

pub(crate) mod copy_spacing;
pub(crate) mod leader;
pub(crate) mod lost_leader;
pub(crate) mod network;
pub(crate) mod pipeline;
pub(crate) mod server;
