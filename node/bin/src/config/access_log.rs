//! `[access_log]`: how often the log is signed, its limits, and its archives.

use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::Deserialize;

use super::error::Problem;

#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct AccessLog {
    /// Between signed checkpoints, in seconds, while there is something new.
    pub checkpoint_interval_s: u64,
    /// How many bytes a day the records of refused handshakes may use. Further ones are only counted, in one leaf a minute.
    pub strangers_max_bytes_per_day: u64,
    /// How often the counts of an open connection are written. A killed node loses the counts of at most this time.
    pub counts_interval_s: u64,
    /// Where archived leaves are put: `access-archive` in the data folder, unless it is named.
    pub archive_dir: Option<PathBuf>,
    /// Leaves younger than this many days are never archived, even on request.
    pub archive_after_days: u32,
    /// The node archives older leaves by itself, unless `archive_after_days` is longer. 0 means never.
    pub auto_archive_after_days: u32,
}

impl Default for AccessLog {
    fn default() -> Self {
        Self {
            checkpoint_interval_s: 60,
            strangers_max_bytes_per_day: 16 * 1024 * 1024,
            counts_interval_s: 900,
            archive_dir: None,
            archive_after_days: 30,
            // A yearly review finds its whole year in the store.
            auto_archive_after_days: 400,
        }
    }
}

impl AccessLog {
    pub(crate) fn archive_folder(&self, data_dir: &Path) -> PathBuf {
        self.archive_dir.clone().unwrap_or_else(|| data_dir.join("access-archive"))
    }

    /// `None` if leaves are archived only on request.
    pub(crate) fn auto_archive_age(&self) -> Option<Duration> {
        let days = u64::from(self.auto_archive_after_days);
        (days > 0).then(|| Duration::from_secs(days * 24 * 3_600))
    }

    pub(super) fn check(&self) -> Result<(), Problem> {
        // An administrator could remove leaves that no other member has seen yet.
        if !(1..=3_600).contains(&self.checkpoint_interval_s) {
            return Err(("access_log.checkpoint_interval_s", "expected 1 to 3600".into()));
        }
        if self.strangers_max_bytes_per_day > 1 << 40 {
            return Err(("access_log.strangers_max_bytes_per_day", "expected 0 to 1099511627776".into()));
        }
        if self.archive_after_days > 36_500 {
            return Err(("access_log.archive_after_days", "expected 0 to 36500".into()));
        }
        if self.auto_archive_after_days > 36_500 {
            return Err(("access_log.auto_archive_after_days", "expected 0 to 36500".into()));
        }
        if !(1..=86_400).contains(&self.counts_interval_s) {
            return Err(("access_log.counts_interval_s", "expected 1 to 86400".into()));
        }
        Ok(())
    }
}
