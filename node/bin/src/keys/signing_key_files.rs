//! Finds the files of the signing keys that a row of the roster names.
//!
//! A key is in the file that `[keys]` names, or beside it under the name that `comity member rotate-keys` gives it. So a new key can be in
//! place before the members agree on it, and the node can start before and after that.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use comity_app::{DecisionSigner, Keys, Token};
use comity_core::KeyId;
use comity_core::members::genesis::RosterMember;
use comity_core::signatures::dsse::PublicKey;
use comity_core::values::canonical;
use comity_identity::decision_key::DecisionKey;
use comity_identity::key_file::KeyFileError;
use comity_identity::token::TokenKey;
use comity_identity::{SigningKeyError, SigningKeyFile};
use comity_system::file::folder_of;

use crate::config::Config;
use crate::keys::sealed_keys::{SealedKeys, name_of, names_in};

/// The member's last known row of the roster, in the data folder. `config check` reads it, because
/// a running node locks the log.
pub(crate) const ROW_FILE: &str = "roster-row.json";

/// Whether a key was ever in the roster.
pub(crate) type Knows<'a> = &'a dyn Fn(PublicKey) -> bool;

/// The keys to start with: those of `row`, or newer ones of the member's own file. If a key is not found, that of the configured file.
///
/// # Errors
/// A file cannot be read, or has no key.
pub(crate) fn load(config: &Config, row: &RosterMember, knows: Knows<'_>) -> Result<Keys, SigningKeyError> {
    let awaited = pending_roster_row(config).map(|row| [row.node_key, row.decision_key]);
    let is_awaited = |key| awaited.is_some_and(|keys| keys.contains(&key)) && !knows(key);
    Ok(Keys {
        node: choose::<SigningKeyFile>(config, row.node_key, &is_awaited)?.signing_key().clone(),
        decision: signer(config, choose(config, row.decision_key, &is_awaited)?),
    })
}

fn choose<K: StoredKey>(config: &Config, wanted: PublicKey, is_awaited: Knows<'_>) -> Result<K, SigningKeyError> {
    match configured_key::<K>(config) {
        Ok(key) if is_awaited(key.public()) => Ok(key),
        // The configured file was destroyed, so the error names the one that is needed now.
        Err(SigningKeyError::File(KeyFileError::Missing { .. })) if has_rotated::<K>(config) => {
            K::read(&beside::<K>(config, wanted))
        }
        loaded => find(config, wanted)?.map_or(loaded, |(_, key)| Ok(key)),
    }
}

/// Replaces each of the keys that the roster has replaced, if the new one is found. A key that the roster does not know yet is kept: this
/// node is behind.
///
/// # Errors
/// A file that cannot be read. The other key is replaced all the same.
pub(crate) fn update(
    config: &Config,
    row: &RosterMember,
    knows: Knows<'_>,
    keys: &mut Keys,
) -> Result<(), SigningKeyError> {
    let [held_node, held_decision] = keys.public();
    let node = successor(config, held_node, row.node_key, knows);
    let node = node.map(|found| found.map(|key: SigningKeyFile| keys.node.clone_from(key.signing_key())));
    if let Some(key) = successor(config, held_decision, row.decision_key, knows)? {
        keys.decision = signer(config, key);
    }
    node.map(drop)
}

fn successor<K: StoredKey>(
    config: &Config,
    held: PublicKey,
    wanted: PublicKey,
    knows: Knows<'_>,
) -> Result<Option<K>, SigningKeyError> {
    if held == wanted || !knows(held) {
        return Ok(None);
    }
    match find(config, wanted)? {
        Some((_, key)) => Ok(Some(key)),
        None => configured_key::<K>(config).map(|_| None),
    }
}

/// The node key `wanted`, or that of the configured file if it is not found.
///
/// # Errors
/// A file cannot be read, or has no key.
pub(crate) fn node_key(config: &Config, wanted: Option<PublicKey>) -> Result<SigningKeyFile, SigningKeyError> {
    let found = wanted.map(|wanted| find(config, wanted)).transpose()?.flatten();
    found.map_or_else(|| configured_key(config), |(_, key)| Ok(key))
}

/// The decision key that the node used last, with its file, if that key is in a token.
pub(crate) fn token_key(config: &Config) -> Option<(PathBuf, DecisionKey)> {
    let found = last_row(config).and_then(|row| find(config, row.decision_key).ok()?);
    let found = found.or_else(|| Some((config.sealed.readable(&config.keys.decision), configured_key(config).ok()?)));
    found.filter(|(_, key)| matches!(key, DecisionKey::Token(_)))
}

/// What the files of both signing keys have in common.
trait StoredKey: Sized {
    const PURPOSE: &str;
    fn path(config: &Config) -> &Path;
    fn read(path: &Path) -> Result<Self, SigningKeyError>;
    fn public(&self) -> PublicKey;
}

impl StoredKey for SigningKeyFile {
    const PURPOSE: &str = "node";

    fn path(config: &Config) -> &Path {
        &config.keys.node
    }

    fn read(path: &Path) -> Result<Self, SigningKeyError> {
        Self::load(path)
    }

    fn public(&self) -> PublicKey {
        PublicKey(self.verifying_key())
    }
}

impl StoredKey for DecisionKey {
    const PURPOSE: &str = "decision";

    fn path(config: &Config) -> &Path {
        &config.keys.decision
    }

    fn read(path: &Path) -> Result<Self, SigningKeyError> {
        Self::load(path)
    }

    fn public(&self) -> PublicKey {
        PublicKey(self.verifying_key())
    }
}

/// If its file was destroyed after a rotation, the key that the node used last.
fn configured_key<K: StoredKey>(config: &Config) -> Result<K, SigningKeyError> {
    let read = K::read(&config.sealed.readable(K::path(config)));
    if !matches!(read, Err(SigningKeyError::File(KeyFileError::Missing { .. }))) {
        return read;
    }
    let mut last = last_row(config).into_iter().flat_map(|row| [row.node_key, row.decision_key]);
    last.find_map(|key| K::read(&beside::<K>(config, key)).ok()).map_or(read, Ok)
}

/// `None` if neither file has that key.
fn find<K: StoredKey>(config: &Config, wanted: PublicKey) -> Result<Option<(PathBuf, K)>, SigningKeyError> {
    let read = |path: PathBuf| K::read(&path).map(|key| (key.public() == wanted).then_some((path, key)));
    if let Ok(Some(found)) = read(config.sealed.readable(K::path(config))) {
        return Ok(Some(found));
    }
    match read(beside::<K>(config, wanted)) {
        Err(SigningKeyError::File(KeyFileError::Missing { .. })) => Ok(None),
        found => found,
    }
}

fn has_rotated<K: StoredKey>(config: &Config) -> bool {
    let mut names = names_in(folder_of(K::path(config))).into_iter().chain(config.sealed.names());
    names.any(|name| name.starts_with(&format!("signing-{}-", K::PURPOSE)))
}

fn beside<K: StoredKey>(config: &Config, key: PublicKey) -> PathBuf {
    let name = format!("signing-{}-{}.key", K::PURPOSE, KeyId::of(&key.0));
    config.sealed.readable(&K::path(config).with_file_name(name))
}

/// Where the plain file with this name belongs. `None` if it is no secret that is sealed.
pub(crate) fn plain_file(config: &Config, name: &str) -> Option<PathBuf> {
    let named = [&config.store.key_file, &config.keys.node, &config.keys.decision];
    let is_rotated = |purpose| name.starts_with(&format!("signing-{purpose}-")) && name.ends_with(".key");
    match named.into_iter().find(|path| name_of(path) == name) {
        Some(path) => Some(path.clone()),
        None if is_rotated("node") => Some(config.keys.node.with_file_name(name)),
        None => (is_rotated("decision") || name.ends_with(".pin")).then(|| config.keys.decision.with_file_name(name)),
    }
}

/// The files that `comity-node seal` would seal.
pub(crate) fn plain_secrets(config: &Config) -> BTreeSet<PathBuf> {
    let folders = [&config.store.key_file, &config.keys.node, &config.keys.decision].map(|path| folder_of(path));
    let names = folders.into_iter().flat_map(names_in);
    names.filter_map(|name| plain_file(config, &name)).filter(|path| path.exists()).collect()
}

fn signer(config: &Config, key: DecisionKey) -> DecisionSigner {
    match key {
        DecisionKey::File(key) => key.signing_key().clone().into(),
        DecisionKey::Token(key) => {
            DecisionSigner::in_token(key.verifying_key(), NodeToken { key, sealed: config.sealed.clone() })
        }
    }
}

/// A token whose PIN may be sealed.
#[derive(Debug)]
struct NodeToken {
    key: TokenKey,
    sealed: SealedKeys,
}

impl Token for NodeToken {
    fn probe(&self) -> Result<(), String> {
        self.key.probe(&self.sealed.readable(self.key.uri().pin_file())).map_err(|error| error.to_string())
    }

    fn sign(&self, message: &[u8]) -> Result<[u8; 64], String> {
        self.key.sign(message).map_err(|error| error.to_string())
    }
}

/// The row that the node stored last.
pub(crate) fn last_row(config: &Config) -> Option<RosterMember> {
    row_in(config, &config.data_dir.join(ROW_FILE))
}

/// The row of the member's own file, whose keys the members may have agreed on while this node was down.
pub(crate) fn pending_roster_row(config: &Config) -> Option<RosterMember> {
    row_in(config, config.member_file.as_ref()?)
}

fn row_in(config: &Config, file: &Path) -> Option<RosterMember> {
    let bytes = std::fs::read(file).ok()?;
    canonical::from_slice::<RosterMember>(&bytes).ok().filter(|row| row.member == config.member)
}
