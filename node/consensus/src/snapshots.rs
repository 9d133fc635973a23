//! How a node that is far behind fetches the state and the texts from others.
//! It mainly uses `transport`, `state`, `log_store` and `runtime`.

pub(crate) mod pages;
pub(crate) mod pull;
pub(crate) mod snapshot;
pub(crate) mod staged;
pub(crate) mod texts;
