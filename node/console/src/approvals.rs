//! Describes what waits for a second person, and makes that person's signatures.
//! It mainly uses `server`, `language`, `messages` and `layout`.

pub(crate) mod act;
pub(crate) mod batch_signatures;
pub(crate) mod reviews;
pub(crate) mod signatures;
