//! The machine around the node: its user, its units, its package, and the programs that the node runs.
//! It uses `config`.

pub(crate) mod jobs;
pub(crate) mod node_user;
pub(crate) mod packaging;
pub(crate) mod program;
pub(crate) mod shell;
