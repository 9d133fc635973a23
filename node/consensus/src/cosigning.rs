//! Cosigns the checkpoints of the list that this node has computed itself.

pub mod cosign;
pub(crate) mod digest;
