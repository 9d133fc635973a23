//! Tells a reader how current the list is, and waits until it is.
//! It uses `state`, `transport`, `runtime` and `validation`.

pub(crate) mod list_age;
pub(crate) mod read;
pub(crate) mod read_index;
pub(crate) mod unreachable_nodes;
