//! The commands for what waits for a person, `approve` and `tasks`, and what all batches share.

pub(crate) mod approve;
pub(crate) mod batches;
pub(crate) mod tasks;
