//! Measures how much room the node's data takes on each disk, for its status.

mod samples;

use std::collections::BTreeSet;
use std::fs::{self, Metadata};
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use comity_app::Node;
use comity_core::messages::disk_usage::DiskUsage;
use comity_store::Space;
use tokio_util::sync::CancellationToken;

use crate::config::Config;
use crate::lifecycle::disk_space::free_bytes;
use samples::Samples;

const EVERY: Duration = Duration::from_secs(300);
/// The node's own folders are not nested deeper.
const DEPTH_MAX: usize = 3;

pub(crate) async fn follow(node: Arc<Node>, space: Space, config: Arc<Config>, shutdown: CancellationToken) {
    let forever = async {
        // Kept in memory, so that the growth is known while the disk is full.
        let mut known = None;
        loop {
            // The status names an outage of the server by itself.
            let on_server = space.bytes_on_server().await.unwrap_or_default();
            let (config, samples) = (Arc::clone(&config), known.take());
            let measured = tokio::task::spawn_blocking(move || {
                let mut samples = samples.unwrap_or_else(|| Samples::read(&config.data_dir));
                let mut disks = measure(&[config.data_dir.clone(), config.access_log.archive_folder(&config.data_dir)]);
                disks.extend(on_server.map(|bytes| DiskUsage { bytes, ..DiskUsage::default() }));
                if samples.estimate(&mut disks, node_clock_s())
                    && let Err(error) = samples.write(&config.data_dir)
                {
                    tracing::warn!(%error, "the sizes of the node's data are not stored: a restart forgets the newest");
                }
                (disks, samples)
            });
            if let Ok((disks, samples)) = measured.await {
                node.monitor.note_disks(disks);
                known = Some(samples);
            }
            tokio::time::sleep(EVERY).await;
        }
    };
    shutdown.run_until_cancelled(forever).await;
}

fn node_clock_s() -> u64 {
    std::time::UNIX_EPOCH.elapsed().map_or(0, |since| since.as_secs())
}

/// The size of all files in these folders, for each disk. A file or a folder may be a link to another disk.
fn measure(folders: &[PathBuf]) -> Vec<DiskUsage> {
    let mut found = MeasuredDisks::default();
    for folder in folders {
        found.add(folder, 0);
    }
    found.disks.into_iter().map(|(_, disk)| disk).collect()
}

#[derive(Default)]
struct MeasuredDisks {
    /// Each with the number of its device.
    disks: Vec<(u64, DiskUsage)>,
    /// The device and the inode of everything that was counted.
    counted: BTreeSet<(u64, u64)>,
}

impl MeasuredDisks {
    /// Skips what cannot be read, such as a file that was deleted meanwhile.
    fn add(&mut self, path: &Path, depth: usize) {
        let Ok(metadata) = path.metadata() else { return };
        if !self.counted.insert((metadata.dev(), metadata.ino())) {
            return;
        }
        self.count(path, &metadata);
        if metadata.is_dir() && depth < DEPTH_MAX {
            // In order, so that a disk has the same path each time.
            let entries: BTreeSet<PathBuf> =
                fs::read_dir(path).into_iter().flatten().flatten().map(|entry| entry.path()).collect();
            for entry in entries {
                self.add(&entry, depth + 1);
            }
        }
    }

    fn count(&mut self, path: &Path, metadata: &Metadata) {
        let bytes = if metadata.is_file() { metadata.len() } else { 0 };
        match self.disks.iter_mut().find(|(device, _)| *device == metadata.dev()) {
            Some((_, disk)) => disk.bytes = disk.bytes.saturating_add(bytes),
            None => {
                let absolute = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
                let (path, free_bytes) = (Some(absolute.display().to_string()), free_bytes(path));
                self.disks.push((metadata.dev(), DiskUsage { path, bytes, free_bytes, ..DiskUsage::default() }));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_file_counts_once_also_behind_a_link() {
        let folder = tempfile::tempdir().unwrap();
        let [data, archive, elsewhere] = ["data", "data/archive", "elsewhere"].map(|name| folder.path().join(name));
        fs::create_dir_all(&archive).unwrap();
        fs::write(archive.join("file"), [0; 20]).unwrap();
        fs::write(&elsewhere, [0; 300]).unwrap();
        std::os::unix::fs::symlink(&elsewhere, data.join("national.db")).unwrap();
        std::os::unix::fs::symlink(&data, data.join("loop")).unwrap();
        let disks = measure(&[data.clone(), archive, folder.path().join("missing")]);
        assert_eq!(disks.iter().map(|disk| disk.bytes).sum::<u64>(), 320);
        assert_eq!(disks[0].path.as_deref(), data.to_str());
    }
}
