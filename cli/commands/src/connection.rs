//! How a command reaches its node, and what it makes of the node's answers and refusals.
//! It uses `input`.

pub(crate) mod client_errors;
pub(crate) mod context;
pub(crate) mod refusal;
pub(crate) mod resuming_stream;
pub(crate) mod session;
pub(crate) mod wire;
