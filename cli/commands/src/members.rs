//! The commands for a member and its keys: `member` and `pki`.

pub(crate) mod member;
pub(crate) mod pki;
