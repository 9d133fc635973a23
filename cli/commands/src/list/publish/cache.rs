//! A cache of what was verified and published, so that a small change needs little work. If it cannot be read or
//! written, the work is done again.

use std::path::{Path, PathBuf};

use comity_core::members::genesis::Genesis;
use comity_core::values::canonical::{self, Hex32};
use comity_system::file::{read_bounded, write_whole};
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::connection::session::Session;

/// Large, because a folder's cache grows with the list.
const FILE_MAX_BYTES: u64 = 64 * 1024 * 1024;

/// The cache file for a federation's verified list; `None` if there is no state folder.
pub(super) fn list(session: &Session<'_>, genesis: &Genesis) -> Option<PathBuf> {
    Some(session.state_folder().ok()?.join("checked-lists").join(format!("{}.json", genesis.federation())))
}

/// The cache file for a published folder.
pub(super) fn folder(session: &Session<'_>, dir: &Path) -> Option<PathBuf> {
    let name = Hex32(comity_core::sha256(std::path::absolute(dir).ok()?.as_os_str().as_encoded_bytes()));
    Some(session.state_folder().ok()?.join("published-folders").join(format!("{name}.json")))
}

pub(super) fn read<T: DeserializeOwned>(path: &Path) -> Option<T> {
    canonical::from_slice(&read_bounded(path, FILE_MAX_BYTES).ok()?).ok()
}

pub(super) fn write(path: &Path, known: &impl Serialize) {
    let _ = write_whole(path, &canonical::to_vec(known));
}
