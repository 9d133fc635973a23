//! Moves old log entries into files, and fetches those files from other nodes.

pub(crate) mod archiver;
pub(crate) mod segment;
pub(crate) mod segment_fetch;
