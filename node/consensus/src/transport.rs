//! Connections to the other nodes, direct or relayed, and the form of messages on them.
//! It uses `runtime`, `snapshots`, `validation` and `reads`.

pub(crate) mod bandwidth;
pub(crate) mod idle_timeout;
pub(crate) mod peers;
pub mod relayed;
pub(crate) mod route;
pub(crate) mod sender;
pub(crate) mod wire;
