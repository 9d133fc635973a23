//! Describes partners, what each may see, and why one sees nothing.

pub(crate) mod no_access;
pub(crate) mod obstacle;
pub(crate) mod permission;
pub(crate) mod roster;
