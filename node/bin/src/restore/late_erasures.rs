//! Merges copies of `erasures` that are found after the restore. It runs as the node's user, while the node is stopped.

use comity_store::{KeyFile, LateErasures, NationalStore, OpenError, inspect};

use super::error::{RestoreError, at};
use super::unpacked::is_restored_from;
use crate::backup::manifest::{ERASURES, Manifest};
use crate::config::Config;
use crate::lifecycle::materials::store_location;

/// Merges the files. Returns `None`, and changes nothing, if the store was not restored from this backup or is lost
/// again.
pub(super) fn merge(
    config: &Config,
    backup: &Manifest,
    files: &[String],
) -> Result<Option<LateErasures>, RestoreError> {
    if !is_restored_from(&config.data_dir, backup)? {
        return Ok(None);
    }
    let location = store_location(config)?;
    let key = KeyFile::at(config.store_key());
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(at(&config.data_dir))?;
    let merged = runtime.block_on(async {
        // Opening an empty database would begin a new store.
        if Box::pin(inspect(&location, &key, backup.member, backup.federation)).await?.is_none() {
            return Ok(None);
        }
        let erasures = config.data_dir.join(ERASURES);
        let store = NationalStore::open(&location, key, erasures, backup.member, backup.federation).await?;
        let merged = merge_into(&store, files).await;
        store.close().await;
        merged
    });
    merged.map_err(|error| RestoreError::NotMerged(Box::new(error)))
}

async fn merge_into(store: &NationalStore, files: &[String]) -> Result<Option<LateErasures>, OpenError> {
    let Some(restored) = store.restored_at().await? else { return Ok(None) };
    // A longer copy has the later lines. Its shorter ones then have nothing new.
    let mut files = Vec::from_iter(files);
    files.sort_by_key(|file| std::cmp::Reverse(file.len()));
    let mut all = LateErasures::default();
    for (index, file) in files.iter().enumerate() {
        if files.iter().take(index).any(|longer| longer.starts_with(file.as_str())) {
            continue;
        }
        let LateErasures { merged, skipped, shares_to_decide } = store.merge_late_erasures(file, restored).await?;
        all.merged += merged;
        all.skipped += skipped;
        all.shares_to_decide += shares_to_decide;
    }
    Ok(Some(all))
}
