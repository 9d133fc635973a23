//! The commands for what waits for a person, `approve`, `tasks` and `news`, and what all batches share.
//! It mainly uses `connection`, `input`, `records` and `list`.

pub(crate) mod approve;
pub(crate) mod background;
pub(crate) mod batches;
pub(crate) mod news;
pub(crate) mod standing;
pub(crate) mod tasks;
