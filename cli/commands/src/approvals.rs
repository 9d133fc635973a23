//! The commands for what waits for a person, `approve` and `tasks`, and what all batches share.
//! It mainly uses `connection`, `input`, `records` and `list`.

pub(crate) mod approve;
pub(crate) mod batches;
pub(crate) mod tasks;
