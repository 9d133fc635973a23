//! Moves old log entries into files, and fetches those files from other nodes.
//! It mainly uses `transport`, `runtime`, `validation` and `state`.

pub(crate) mod archiver;
pub(crate) mod segment;
pub(crate) mod segment_fetch;
