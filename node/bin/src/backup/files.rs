//! The backups in `backup.dir`. Their names say whose they are, when they were made, and whether they have found damage.

use std::io;
use std::path::{Path, PathBuf};

use comity_core::warning::Warning;
use comity_core::{MemberId, Timestamp};

use crate::config::Config;

const ENDING: &str = ".tar.age";
const DAMAGED: &str = ".damaged";
pub(super) const DAY_S: i64 = 86_400;
/// A daily timer may start a little later than the day before.
const LATE_S: i64 = 3_600;

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct BackupFile {
    pub(crate) path: PathBuf,
    pub(crate) created_at: Timestamp,
    pub(crate) bytes: u64,
    is_damaged: bool,
}

impl BackupFile {
    /// An empty file, or one that a wrong clock has dated in the future, must not hide that no backups are made.
    fn counts(&self, now: Timestamp) -> bool {
        self.bytes > 0 && self.is_made_by(now)
    }

    fn is_made_by(&self, now: Timestamp) -> bool {
        self.created_at.as_seconds() <= now.as_seconds() + LATE_S
    }

    /// The first run after this time deletes it, because the one of the next day would be too late.
    fn kept_until(&self, config: &Config) -> Timestamp {
        let kept_s = self.left_s(config, self.created_at) - DAY_S - LATE_S;
        Timestamp::from_micros((self.created_at.as_seconds() + kept_s).saturating_mul(1_000_000))
            .unwrap_or(Timestamp::MAX)
    }

    /// For how long it may still be kept. Negative if it is overdue.
    fn left_s(&self, config: &Config, now: Timestamp) -> i64 {
        self.created_at.as_seconds() + i64::from(config.store.backup_days) * DAY_S - now.as_seconds()
    }

    pub(super) fn is_expired(&self, config: &Config, now: Timestamp) -> bool {
        self.left_s(config, now) <= 0
    }

    pub(super) fn expires_before_next_run(&self, config: &Config, now: Timestamp) -> bool {
        self.kept_until(config) < now
    }
}

/// In whole seconds, as in the names.
pub(super) fn this_second() -> Timestamp {
    let now = comity_system::now();
    Timestamp::from_micros(now.as_seconds() * 1_000_000).unwrap_or(now)
}

/// Such as `comity-FR-20261227T031500Z.tar.age`.
pub(super) fn name(member: MemberId, created_at: Timestamp, is_damaged: bool) -> String {
    let damaged = if is_damaged { DAMAGED } else { "" };
    format!("comity-{member}-{}{damaged}{ENDING}", created_at.to_string().replace(['-', ':'], ""))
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
        let middle = file_name.to_str().and_then(|name| name.strip_prefix(&beginning)?.strip_suffix(ENDING));
        let of_damaged = middle.and_then(|middle| middle.strip_suffix(DAMAGED));
        let (time, is_damaged) = (of_damaged.or(middle).and_then(|time| time.parse().ok()), of_damaged.is_some());
        // A file may have been deleted meanwhile.
        if let (Some(created_at), Ok(metadata)) = (time, entry.metadata()) {
            found.push(BackupFile { path: entry.path(), created_at, bytes: metadata.len(), is_damaged });
        }
    }
    found.sort_by_key(|file| (file.created_at, file.is_damaged));
    Ok(found)
}

/// `None` also without `[backup]`.
pub(crate) fn last_backup(config: &Config) -> io::Result<Option<BackupFile>> {
    config.backup.as_ref().map_or(Ok(None), |backup| {
        Ok(list(&backup.dir, config.member)?.into_iter().rfind(|file| file.counts(this_second())))
    })
}

/// Nothing without `[backup]`. A folder that cannot be read counts as empty.
pub(crate) fn warnings(config: &Config, now: Timestamp) -> Vec<Warning> {
    let Some(backup) = &config.backup else { return Vec::new() };
    let files = list(&backup.dir, config.member).unwrap_or_default();
    let checked = files.iter().rfind(|file| file.counts(now) || (file.is_damaged && file.is_made_by(now)));
    let damaged = checked.filter(|file| file.is_damaged).map(|file| Warning::BackupDamaged {
        made: file.created_at,
        good_until: files.iter().rfind(|file| file.counts(now) && !file.is_damaged).map(|good| good.kept_until(config)),
    });
    let last = files.iter().rfind(|file| file.counts(now)).map(|file| file.created_at);
    let allowed_s = i64::from(backup.warn_after_days) * DAY_S + LATE_S;
    let is_old = last.is_none_or(|last| now.as_seconds() - last.as_seconds() > allowed_s);
    let overdue = files.first().filter(|file| file.left_s(config, now) < -LATE_S);
    let overdue =
        overdue.map(|file| Warning::BackupsNotDeleted { oldest: file.created_at, days: config.store.backup_days });
    is_old.then_some(Warning::BackupOld { last }).into_iter().chain(damaged).chain(overdue).collect()
}
