//! The store's key, the key of each record, and their rotation.
//! It uses `database`.

pub(crate) mod rotation;
pub(crate) mod seal;
