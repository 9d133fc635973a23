//! The node's certificate and signing keys, and the keys of people that are pinned or revoked.
//! It mainly uses `config`, `host`, `console` and `monitoring`.

pub(crate) mod certificate_files;
pub(crate) mod folder_revocations;
pub(crate) mod pins;
pub(crate) mod renewal;
pub(crate) mod revoked_authors;
pub(crate) mod seal;
pub(crate) mod sealed_keys;
pub(crate) mod signing_key_files;
pub(crate) mod signing_keys;
pub(crate) mod token_probe;
