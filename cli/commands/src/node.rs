//! The commands that show a node, or run something beside it: `node`, `console` and `demo`.
//! It uses `input`, `connection` and `approvals`.

pub(crate) mod console;
pub(crate) mod demonstration;
pub(crate) mod node_process;
pub(crate) mod node_status;
pub(crate) mod quorum;
