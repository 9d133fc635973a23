//! Checks each message of another node before openraft sees it, because no leader is trusted.

pub(crate) mod guard;
pub(crate) mod peer_answer;
pub(crate) mod rejection;
