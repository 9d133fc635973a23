//! Groups of partners: their members, one policy for all of them, and the decision on partners that join later.

pub(super) mod apply;
pub(super) mod decide;
pub(super) mod delete;
pub(super) mod group;
pub(super) mod list;
pub(super) mod members;
pub(super) mod show;
