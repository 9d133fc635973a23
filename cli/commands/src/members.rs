//! The commands for a member and its keys: `member` and `pki`.
//! It mainly uses `connection`, `input`, `list` and `node`.

pub(crate) mod member;
pub(crate) mod pki;
