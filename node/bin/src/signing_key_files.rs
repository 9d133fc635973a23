//! Finds the files of the signing keys that a row of the roster names.
//!
//! A key is in the file that `[keys]` names, or beside it under the name that `comity member rotate-keys` gives it. So a new key can be in
//! place before the members agree on it, and the node can start before and after that.

use std::path::{Path, PathBuf};

use comity_app::Keys;
use comity_core::dsse::PublicKey;
use comity_core::genesis::RosterMember;
use comity_core::{KeyId, canonical};
use comity_identity::key_file::KeyFileError;
use comity_identity::{SigningKeyError, SigningKeyFile};

use crate::config::Config;

/// Whether a key was ever in the roster.
pub(crate) type Knows<'a> = &'a dyn Fn(PublicKey) -> bool;

/// The keys to start with: those of `row`, or newer ones of the member's own file. If a key is not found, that of the configured file.
///
/// # Errors
/// A file cannot be read, or has no key.
pub(crate) fn load(config: &Config, row: &RosterMember, knows: Knows<'_>) -> Result<Keys, SigningKeyError> {
    let awaited = awaited(config).map(|row| [row.node_key, row.decision_key]);
    let is_awaited = |key| awaited.is_some_and(|keys| keys.contains(&key)) && !knows(key);
    let choose = |configured: &Path, purpose, wanted| match SigningKeyFile::load(configured) {
        Ok(key) if is_awaited(PublicKey(key.verifying_key())) => Ok(key),
        loaded => find(configured, purpose, wanted)?.map_or(loaded, Ok),
    };
    Ok(Keys {
        node: choose(&config.keys.node, "node", row.node_key)?.signing_key().clone(),
        decision: choose(&config.keys.decision, "decision", row.decision_key)?.signing_key().clone(),
    })
}

/// Replaces each of the keys that the roster has replaced, if the new one is found. A key that the roster does not know yet is kept: this
/// node is behind.
///
/// # Errors
/// The first file that cannot be read. The other key is replaced all the same.
pub(crate) fn update(
    config: &Config,
    row: &RosterMember,
    knows: Knows<'_>,
    keys: &mut Keys,
) -> Result<(), SigningKeyError> {
    let both = [
        (&mut keys.node, &config.keys.node, "node", row.node_key),
        (&mut keys.decision, &config.keys.decision, "decision", row.decision_key),
    ];
    let [node, decision] = both.map(|(key, configured, purpose, wanted)| {
        let held = PublicKey(key.verifying_key());
        if held == wanted || !knows(held) {
            return Ok(());
        }
        match find(configured, purpose, wanted)? {
            Some(found) => key.clone_from(found.signing_key()),
            None => drop(SigningKeyFile::load(configured)?),
        }
        Ok::<(), SigningKeyError>(())
    });
    node.and(decision)
}

/// The node key `wanted`, or that of the configured file if it is not found.
///
/// # Errors
/// A file cannot be read, or has no key.
pub(crate) fn node_key(config: &Config, wanted: Option<PublicKey>) -> Result<SigningKeyFile, SigningKeyError> {
    let found = wanted.map(|wanted| find(&config.keys.node, "node", wanted)).transpose()?.flatten();
    found.map_or_else(|| SigningKeyFile::load(&config.keys.node), Ok)
}

/// `None` if neither file has that key.
fn find(configured: &Path, purpose: &str, wanted: PublicKey) -> Result<Option<SigningKeyFile>, SigningKeyError> {
    let is_wanted = |key: &SigningKeyFile| PublicKey(key.verifying_key()) == wanted;
    if let Some(key) = SigningKeyFile::load(configured).ok().filter(is_wanted) {
        return Ok(Some(key));
    }
    match SigningKeyFile::load(&beside(configured, purpose, wanted)) {
        Err(SigningKeyError::File(KeyFileError::Missing { .. })) => Ok(None),
        loaded => loaded.map(|key| Some(key).filter(is_wanted)),
    }
}

fn beside(configured: &Path, purpose: &str, key: PublicKey) -> PathBuf {
    configured.with_file_name(format!("signing-{purpose}-{}.key", KeyId::of(&key.0)))
}

/// The row of the member's own file, whose keys the members may have agreed on while this node was down.
pub(crate) fn awaited(config: &Config) -> Option<RosterMember> {
    let bytes = std::fs::read(config.member_file.as_ref()?).ok()?;
    canonical::from_slice::<RosterMember>(&bytes).ok().filter(|row| row.member == config.member)
}
