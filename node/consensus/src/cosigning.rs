//! Cosigns the checkpoints of the list that this node has computed itself.
//! It uses `runtime` and `log_store`.

pub mod cosign;
pub(crate) mod digest;
