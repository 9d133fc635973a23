//! The backups in `backup.dir`. Their names say whose they are and when they were made.

use std::io;
use std::path::{Path, PathBuf};

use comity_core::warning::Warning;
use comity_core::{MemberId, Timestamp};

use crate::config::Config;

const ENDING: &str = ".tar.age";
pub(super) const DAY_S: i64 = 86_400;
/// A daily timer may start a little later than the day before.
const LATE_S: i64 = 3_600;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct BackupFile {
    pub(crate) path: PathBuf,
    pub(crate) created_at: Timestamp,
    pub(crate) bytes: u64,
}

impl BackupFile {
    /// For how long it may still be kept. Negative if it is overdue.
    fn left_s(&self, config: &Config, now: Timestamp) -> i64 {
        self.created_at.as_seconds() + i64::from(config.store.backup_days) * DAY_S - now.as_seconds()
    }

    pub(super) fn is_expired(&self, config: &Config, now: Timestamp) -> bool {
        self.left_s(config, now) <= 0
    }

    /// Whether tomorrow's run would be too late to delete it.
    pub(super) fn expires_before_next_run(&self, config: &Config, now: Timestamp) -> bool {
        self.left_s(config, now) < DAY_S + LATE_S
    }
}

/// In whole seconds, as in the names.
pub(super) fn now() -> Timestamp {
    let now = Timestamp::from_jiff(jiff::Timestamp::now());
    Timestamp::from_micros(now.as_seconds() * 1_000_000).unwrap_or(now)
}

/// Such as `comity-FR-20261227T031500Z.tar.age`.
pub(super) fn name(member: MemberId, created_at: Timestamp) -> String {
    format!("comity-{member}-{}{ENDING}", created_at.to_string().replace(['-', ':'], ""))
}

/// The member's backups, the oldest first. A missing folder has none.
pub(crate) fn list(folder: &Path, member: MemberId) -> io::Result<Vec<BackupFile>> {
    let entries = match std::fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };
    let (mut found, beginning) = (Vec::new(), format!("comity-{member}-"));
    for entry in entries {
        let entry = entry?;
        let file_name = entry.file_name();
        let time =
            file_name.to_str().and_then(|name| name.strip_prefix(&beginning)?.strip_suffix(ENDING)?.parse().ok());
        // A file may have been deleted meanwhile.
        if let (Some(created_at), Ok(metadata)) = (time, entry.metadata()) {
            found.push(BackupFile { path: entry.path(), created_at, bytes: metadata.len() });
        }
    }
    found.sort_by_key(|file| file.created_at);
    Ok(found)
}

/// `None` also without `[backup]`.
pub(crate) fn last_backup(config: &Config) -> io::Result<Option<BackupFile>> {
    config.backup.as_ref().map_or(Ok(None), |backup| Ok(list(&backup.dir, config.member)?.pop()))
}

/// Nothing without `[backup]`. A folder that cannot be read counts as empty.
pub(crate) fn warnings(config: &Config, now: Timestamp) -> Vec<Warning> {
    let Some(backup) = &config.backup else { return Vec::new() };
    let files = list(&backup.dir, config.member).unwrap_or_default();
    // A backup that a wrong clock has dated in the future must not hide that no more are made.
    let last = files.iter().map(|file| file.created_at).rfind(|made| made.as_seconds() <= now.as_seconds() + LATE_S);
    let allowed_s = i64::from(backup.warn_after_days) * DAY_S + LATE_S;
    let is_old = last.is_none_or(|last| now.as_seconds() - last.as_seconds() > allowed_s);
    let overdue = files.first().filter(|file| file.left_s(config, now) < -LATE_S);
    let overdue =
        overdue.map(|file| Warning::BackupsNotDeleted { oldest: file.created_at, days: config.store.backup_days });
    is_old.then_some(Warning::BackupOld { last }).into_iter().chain(overdue).collect()
}
