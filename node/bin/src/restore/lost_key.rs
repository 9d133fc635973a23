//! Puts back the store's key alone, if that is all that is lost. The store stays, so there is no loss to declare.

use std::path::Path;

use comity_identity::key_file::write_private;
use comity_store::{KeyFile, OpenError, RESTORED_FILE, inspect};
use comity_system::file::folder_of;

use super::backup_file::BackupFile;
use super::error::{RestoreError, at};
use super::unpacked::create_folder;
use crate::backup::manifest::STORE_KEY;
use crate::config::Config;
use crate::materials::store_location;

/// Returns whether that was the case. It runs as the node's user.
///
/// INVARIANT: no key is overwritten, and none is written before it has opened the store.
pub(super) fn put_back(config: &Config, backup: &BackupFile) -> Result<bool, RestoreError> {
    // Without `last-write`, the node would not notice that a server's database has come from a dump.
    let is_nodes_own = config.store.url.is_none() || config.data_dir.join("last-write").exists();
    if !is_nodes_own || config.data_dir.join(RESTORED_FILE).exists() {
        return Ok(false);
    }
    let Ok(location) = store_location(config) else { return Ok(false) };
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(at(&config.data_dir))?;
    let open_with = |key: &Path| {
        let manifest = &backup.manifest;
        runtime.block_on(Box::pin(inspect(&location, &KeyFile::at(key), manifest.member, manifest.federation)))
    };
    let Err(OpenError::Key(problem)) = open_with(&config.store_key()) else { return Ok(false) };
    let place = &config.store.key_file;
    let key = backup.store_key()?;
    create_folder(folder_of(place))?;
    let trial = tempfile::tempdir_in(folder_of(place)).map_err(at(place))?;
    write_private(&trial.path().join(STORE_KEY), &key, false)?;
    if open_with(&trial.path().join(STORE_KEY)).is_err() {
        return Err(RestoreError::OtherStoreKey);
    }
    if place.symlink_metadata().is_ok() {
        return Err(RestoreError::KeyInTheWay(problem));
    }
    write_private(place, &key, false)?;
    Ok(true)
}
