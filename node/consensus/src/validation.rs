//! Checks each message of another node before openraft sees it, because no leader is trusted.
//! It mainly uses `transport`, `snapshots`, `archive` and `state`.

pub(crate) mod guard;
pub(crate) mod peer_answer;
pub(crate) mod rejection;
