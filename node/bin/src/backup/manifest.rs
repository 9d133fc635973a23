//! The format of a backup: a tar file, encrypted with age.
//!
//! It begins with `format`, and ends with `SHA256SUMS` and `manifest.json`. The manifest is a DSSE envelope, signed with the node key. It
//! has the digest of `SHA256SUMS`, which has the digests of all files before it, in their order.

use std::io::{self, Read};

use comity_core::signatures::dsse::PublicKey;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, Timestamp, counted};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

pub(super) const FORMAT_FILE: &str = "format";
pub(super) const FORMAT_NAME: &str = "comity-backup/";
pub(super) const FORMAT: &str = "comity-backup/1\n";
pub(super) const SUMS: &str = "SHA256SUMS";
pub(super) const MANIFEST: &str = "manifest.json";
pub(super) const PAYLOAD_TYPE: &str = "application/vnd.comity.backup.v1+json";

pub(crate) const DATABASE: &str = "national.db";
/// Of a store in PostgreSQL, in the custom format of `pg_dump`.
pub(crate) const DUMP: &str = "national.dump";
pub(crate) const STORE_KEY: &str = "store.key";
/// At least as new as the database. It is merged with newer ones, and never replaces one.
pub(crate) const ERASURES: &str = "erasures";
pub(crate) const ARCHIVES: &str = "access-archive";
pub(crate) const POLICIES: &str = "policies";
pub(crate) const REVOCATIONS: &str = "revocations";
pub(crate) const CONFIG: &str = "config/node.toml";
pub(crate) const GENESIS: &str = "config/genesis.json";
pub(crate) const MEMBER: &str = "config/member.json";
/// The file that names the decision key in a token. It has no secret.
pub(crate) const TOKEN_KEY: &str = "config/token-key";
pub(crate) const EQUIVALENCES: &str = "config/equivalences.json";

/// The name of one of the files that a setting about smart cards lists.
pub(crate) fn card_file(setting: &str, index: usize) -> String {
    format!("config/{setting}-{index}")
}

/// What a backup of a store in PostgreSQL lacks if a version before 0.9.0 has made it without a dump.
pub(crate) const POSTGRES_NOTE: &str = "the PostgreSQL database is not in it, so it has no records";

/// What the node signs about a backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Manifest {
    pub(crate) federation: Hex32,
    pub(crate) member: MemberId,
    pub(crate) incarnation: u32,
    pub(crate) created_at: Timestamp,
    /// Of the program that made the backup.
    pub(crate) version: String,
    /// Of the database. With PostgreSQL, the newest that the program knew.
    pub(crate) schema: i64,
    /// False if the store is in PostgreSQL.
    pub(crate) has_database: bool,
    /// Whether it has [`DUMP`].
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub(crate) has_dump: bool,
    /// The key that signed. Only [`Self::ensure_of`] says whether it is the member's.
    pub(crate) node_key: PublicKey,
    /// What the check of the store has found.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) damage: Vec<Damage>,
    /// The services of the jobs that ran beside the node, which a new machine needs again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) jobs: Vec<String>,
    /// How many files `SHA256SUMS` names, and their size.
    pub(crate) files: u64,
    pub(crate) bytes: u64,
    pub(super) sums_sha256: Hex32,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Damage {
    /// `problem` is in SQLite's words.
    #[error("national.db is damaged ({problem}): restore the last good backup, as `comity-node restore --help` says")]
    Database { problem: String },
    #[error(
        "the access log lacks {}, missing or changed, beginning with {first}: put back a copy, as \
         docs/reference/backups.md says",
        counted(*count, "archive")
    )]
    Archives { count: usize, first: String },
}

/// A complete backup, but not one of this member.
#[derive(Debug, thiserror::Error)]
pub(crate) enum ForeignBackup {
    #[error("the backup is of coalition {found}, not {expected}: take one of this coalition")]
    OtherFederation { found: Hex32, expected: Hex32 },
    #[error("the backup is of member {found}, not {expected}: take one of {expected}'s node")]
    OtherMember { found: MemberId, expected: MemberId },
    #[error(
        "the backup is signed with key {key}, which is not a known node key of {member} here. If {member} has changed its node key, restore with a new \
         invitation, or verify with --genesis and with --node-key from the member.json of that time. If it never had this key, do not use the backup"
    )]
    UnknownSigner { key: Hex32, member: MemberId },
}

impl Manifest {
    /// Anybody who knows the public key can make a backup that opens. `node_keys` must therefore come from elsewhere than the backup.
    pub(crate) fn ensure_of(
        &self,
        federation: Hex32,
        member: MemberId,
        node_keys: &[PublicKey],
    ) -> Result<(), ForeignBackup> {
        if self.federation != federation {
            return Err(ForeignBackup::OtherFederation { found: self.federation, expected: federation });
        }
        if self.member != member {
            return Err(ForeignBackup::OtherMember { found: self.member, expected: member });
        }
        if !node_keys.contains(&self.node_key) {
            return Err(ForeignBackup::UnknownSigner { key: Hex32(self.node_key.0.to_bytes()), member });
        }
        Ok(())
    }
}

/// Whether this can be the name of a file or folder in a backup.
pub(crate) fn is_plain_name(name: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    (1..=100).contains(&name.len()) && !name.starts_with('.') && name.bytes().all(is_plain)
}

/// `SHA256SUMS`, while it grows.
#[derive(Debug, Default)]
pub(super) struct Sums {
    pub(super) text: String,
    pub(super) files: u64,
    pub(super) bytes: u64,
}

impl Sums {
    /// Adds a file that was read to its end. Returns its size.
    pub(super) fn add<R>(&mut self, name: &str, read: HashingReader<R>) -> u64 {
        self.text.push_str(&format!("{}  {name}\n", read.sha256()));
        self.files += 1;
        self.bytes += read.bytes;
        read.bytes
    }

    pub(super) fn sha256(&self) -> Hex32 {
        Hex32(comity_core::sha256(self.text.as_bytes()))
    }
}

/// Hashes what is read through it.
pub(super) struct HashingReader<R> {
    inner: R,
    hasher: Sha256,
    bytes: u64,
}

impl<R> HashingReader<R> {
    pub(super) fn new(inner: R) -> Self {
        Self { inner, hasher: Sha256::new(), bytes: 0 }
    }

    pub(super) fn sha256(&self) -> Hex32 {
        Hex32(self.hasher.clone().finalize().into())
    }
}

impl<R: Read> Read for HashingReader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.inner.read(buffer)?;
        self.hasher.update(buffer.get(..length).unwrap_or_default());
        self.bytes += length as u64;
        Ok(length)
    }
}
