//! Puts back the store's key alone, if that is all that is lost. The store stays, so there is no loss to declare.

use comity_identity::key_file::write_private;
use comity_store::{KeyFile, OpenError, RESTORED_FILE, inspect};
use comity_system::file::folder_of;

use super::backup_file::BackupFile;
use super::error::{RestoreError, at};
use super::unpacked::create_folder;
use crate::backup::manifest::STORE_KEY;
use crate::config::Config;
use crate::lifecycle::materials::store_location;

/// Returns whether that was the case. It runs as the node's user.
///
/// INVARIANT: no key is overwritten, and none is written before it has opened the store.
pub(super) fn put_back(config: &Config, backup: &BackupFile) -> Result<bool, RestoreError> {
    // Without `last-write`, the node would not notice that a server's database has come from a dump.
    let is_nodes_own = config.store.url.is_none() || config.data_dir.join("last-write").exists();
    if !is_nodes_own || config.data_dir.join(RESTORED_FILE).exists() {
        return Ok(false);
    }
    let location = store_location(config).map_err(|error| RestoreError::Unreachable(Box::new(error)))?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(at(&config.data_dir))?;
    let open_with = |key: &KeyFile| {
        let manifest = &backup.manifest;
        runtime.block_on(Box::pin(inspect(&location, key, manifest.member, manifest.federation)))
    };
    let unreachable = |error: OpenError| RestoreError::Unreachable(Box::new(error.into()));
    let problem = match open_with(&KeyFile::at(config.store_key())) {
        Err(OpenError::Key(problem)) => problem,
        Err(OpenError::Store(error)) if config.store.url.is_some() && !error.is_missing_database() => {
            return Err(unreachable(error.into()));
        }
        Ok(_) | Err(_) => return Ok(false),
    };
    let place = &config.store.key_file;
    let key = backup.store_key()?;
    match open_with(&KeyFile::in_memory(STORE_KEY, &key)) {
        Ok(_) => {}
        Err(OpenError::Key(_)) => return Err(RestoreError::OtherStoreKey),
        Err(error) => return Err(unreachable(error)),
    }
    if place.symlink_metadata().is_ok() {
        return Err(RestoreError::KeyInTheWay(problem));
    }
    create_folder(folder_of(place))?;
    write_private(place, &key, false)?;
    Ok(true)
}
