//! A node whose disk is full at the start waits for room, so that `comity-node status` can name the cause and systemd does not give up.

use std::path::{Path, PathBuf};
use std::time::Duration;

/// The space that the write-ahead logs of the three databases need until the node serves.
const NEEDED_MIB: u64 = 2;
const CHECK_EVERY: Duration = Duration::from_secs(1);

/// Returns when the disks of the databases have room. `waits` is told which one is full.
pub(crate) async fn wait_for_room(data_dir: &Path, waits: impl Fn(String)) {
    let mut reported = None;
    while let Some(full) = first_full(data_dir) {
        if reported.as_ref() != Some(&full) {
            let what = format!("room for {}: the disk is full. Free at least {NEEDED_MIB} MiB", full.display());
            tracing::error!("serving nothing, and waiting for {what}");
            waits(what);
            reported = Some(full);
        }
        tokio::time::sleep(CHECK_EVERY).await;
    }
}

/// A database may be a link to another disk.
fn first_full(data_dir: &Path) -> Option<PathBuf> {
    let databases = ["national.db", "consensus.db", "checkpoints.db"].map(|name| data_dir.join(name));
    [data_dir.to_owned()].into_iter().chain(databases).find(|path| is_full(path))
}

fn is_full(path: &Path) -> bool {
    free_bytes(path).is_some_and(|free| free < NEEDED_MIB * 1024 * 1024)
}

/// The room that this process has on the disk of a path. `None` if it is unknown.
pub(crate) fn free_bytes(path: &Path) -> Option<u64> {
    // File systems without a fixed size report no blocks at all.
    let disk = rustix::fs::statvfs(path).ok().filter(|disk| disk.f_blocks > 0)?;
    let free_blocks = if rustix::process::geteuid().is_root() { disk.f_bfree } else { disk.f_bavail };
    Some(free_blocks.saturating_mul(disk.f_frsize))
}
