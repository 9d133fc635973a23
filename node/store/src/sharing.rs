//! What each partner may get and has got: shares, policies, groups of partners, and the outbox.
//! It uses `database`, `encryption`, `records` and `notes`.

pub mod expulsions;
pub mod outbox;
pub mod party_groups;
pub mod policies;
pub(crate) mod shares;
