//! The store's key, the key of each record, and their rotation.

pub(crate) mod rotation;
pub(crate) mod seal;
