//! The keys with which a member's node may have signed a backup, as far as this machine knows them.

use std::path::Path;

use comity_core::members::genesis::{Genesis, RosterMember};
use comity_core::signatures::dsse::PublicKey;
use comity_core::values::canonical;

use super::error::BackupError;
use super::manifest::{ForeignBackup, Manifest};
use crate::config::Config;
use crate::keys::signing_key_files;
use crate::members::kept_roster;

pub(crate) fn read_genesis(path: &Path) -> Result<Genesis, BackupError> {
    let failed = |problem| BackupError::Genesis { path: path.to_owned(), problem };
    let bytes = std::fs::read(path).map_err(|error| failed(error.to_string()))?;
    Genesis::from_bytes(&bytes).map_err(|violations| failed(violations.to_string()))
}

/// The member's node key in the newest roster that its node kept.
pub(super) fn current_node_key(config: &Config, genesis: &Genesis) -> Option<PublicKey> {
    let kept = kept_roster::read(&config.data_dir, genesis)?;
    kept.roster().get(config.member).map(|standing| standing.row.node_key)
}

/// The node keys that the member has ever had: in the genesis, in the newest roster that its node kept, and in its own row.
pub(super) fn node_keys(config: &Config, genesis: &Genesis) -> Vec<PublicKey> {
    let mut keys: Vec<PublicKey> = genesis.member(config.member).map(|row| row.node_key).into_iter().collect();
    if let Some(kept) = kept_roster::read(&config.data_dir, genesis) {
        keys.extend(kept.roster().keyring().node_keys_of(config.member));
    }
    let own = config.member_file.as_ref().and_then(|path| std::fs::read(path).ok());
    keys.extend(own.and_then(|bytes| canonical::from_slice::<RosterMember>(&bytes).ok()).map(|row| row.node_key));
    keys
}

/// Also accepts a key that the node has a file of. Without its data folder, it does not know its rotated keys from the roster.
pub(crate) fn ensure_own(manifest: &Manifest, config: &Config, genesis: &Genesis) -> Result<(), ForeignBackup> {
    let mut keys = node_keys(config, genesis);
    let held = signing_key_files::node_key(config, Some(manifest.node_key)).ok();
    keys.extend(held.map(|key| PublicKey(key.verifying_key())));
    manifest.ensure_of(genesis.federation(), config.member, &keys)
}
