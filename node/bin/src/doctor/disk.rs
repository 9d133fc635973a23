//! Checks the free space on the disks of the data and the backups.

use std::collections::BTreeSet;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use comity_core::messages::disk_usage::ByteSize;

use super::finding::Finding;
use super::installation::{Installation, quote};
use crate::lifecycle::disk_space::free_bytes;

/// With less, the next writes fail.
const FULL_BYTES: u64 = 16_000_000;
const LOW_BYTES: u64 = 256_000_000;

pub(super) fn check(installation: &Installation<'_>) -> Vec<Finding> {
    let config = installation.config;
    let store = config.data_dir.join("national.db");
    let store_bytes = store.metadata().map_or(0, |file| file.len());
    let mut paths = vec![
        config.data_dir.clone(),
        store,
        config.data_dir.join("consensus.db"),
        config.access_log.archive_folder(&config.data_dir),
    ];
    paths.extend(config.backup.as_ref().map(|backup| backup.dir.clone()));
    let mut devices = BTreeSet::new();
    let existing =
        paths.iter().filter_map(|path| path.ancestors().find_map(|path| Some((path, path.metadata().ok()?.dev()))));
    existing
        .filter(|(_, device)| devices.insert(*device))
        .map(|(path, _)| finding(path, free_bytes(path), store_bytes))
        .collect()
}

fn finding(path: &Path, free_bytes: Option<u64>, store_bytes: u64) -> Finding {
    let Some(free) = free_bytes else {
        return Finding::skipped("disk", format!("the disk of {} reports no size", path.display()));
    };
    let message = format!("{} free for {}", ByteSize(free), path.display());
    let fix = format!("du -xh -d 2 \"$(df --output=target {} | tail -1)\" | sort -h | tail", quote(path));
    let needed = store_bytes.saturating_add(LOW_BYTES);
    if free < FULL_BYTES {
        Finding::failed(
            "disk",
            format!("{message}: it is full. Enlarge it, or delete files that are not the node's"),
            fix,
        )
    } else if free < needed {
        let message = format!(
            "{message}: a backup or an upgrade needs {}. Enlarge it, or delete files that are not the node's",
            ByteSize(needed)
        );
        Finding::warning("disk", message, fix)
    } else {
        Finding::ok("disk", message)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::doctor::finding::Verdict;

    #[test]
    fn a_disk_needs_room_for_a_copy_of_the_store() {
        let verdict = |free| finding(Path::new("/data"), free, 3_000_000_000).verdict;
        let expected = [Verdict::Skipped, Verdict::Failed, Verdict::Warning, Verdict::Ok];
        assert_eq!([None, Some(4_096), Some(2_000_000_000), Some(4_000_000_000)].map(verdict), expected);
    }
}
