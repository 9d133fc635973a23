//! Describes partners, what each may see, and why one sees nothing.
//! It uses `language`, `messages`, `server` and `layout`.

pub(crate) mod no_access;
pub(crate) mod obstacle;
pub(crate) mod permission;
pub(crate) mod roster;
