//! The backups in `backup.dir`. Their names say whose they are, when they were made, and what they are good for.

use std::cmp::Reverse;
use std::io;
use std::path::{Path, PathBuf};

use comity_core::messages::warning::Warning;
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
    quality: Quality,
}

/// What a backup is good for, from the worst to the best.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Quality {
    /// It has found corruption.
    Damaged,
    /// Its store has no record and no copy, like one that a node has begun anew after a loss.
    Empty,
    Good,
}

impl Quality {
    /// What follows the time in the name of a backup.
    const fn suffix(self) -> &'static str {
        match self {
            Self::Damaged => ".damaged",
            Self::Empty => ".empty",
            Self::Good => "",
        }
    }
}

impl BackupFile {
    /// An empty file, or one that a wrong clock has dated in the future, must not hide that no backups are made.
    fn counts(&self, now: Timestamp) -> bool {
        self.bytes > 0 && self.is_made_by(now)
    }

    fn is_made_by(&self, now: Timestamp) -> bool {
        self.created_at.as_seconds() <= now.as_seconds() + LATE_S
    }

    /// The end of the days that answers to recalls promise.
    fn promised_until(&self, config: &Config) -> Timestamp {
        let end_s = self.created_at.as_seconds() + self.left_s(config, self.created_at);
        Timestamp::from_micros(end_s.saturating_mul(1_000_000)).unwrap_or(Timestamp::MAX)
    }

    /// For how long it may still be kept. Negative if it is overdue.
    fn left_s(&self, config: &Config, now: Timestamp) -> i64 {
        self.created_at.as_seconds() + i64::from(config.store.backup_days) * DAY_S - now.as_seconds()
    }

    pub(super) fn is_expired(&self, config: &Config, now: Timestamp) -> bool {
        self.left_s(config, now) <= 0
    }

    pub(super) fn expires_before_next_run(&self, config: &Config, now: Timestamp) -> bool {
        self.left_s(config, now) < DAY_S + LATE_S
    }
}

/// In whole seconds, as in the names.
pub(super) fn this_second() -> Timestamp {
    let now = comity_system::now();
    Timestamp::from_micros(now.as_seconds() * 1_000_000).unwrap_or(now)
}

/// Such as `comity-FR-20261227T031500Z.tar.age`.
pub(super) fn name(member: MemberId, created_at: Timestamp, quality: Quality) -> String {
    let time = created_at.to_string().replace(['-', ':'], "");
    format!("comity-{member}-{time}{}{ENDING}", quality.suffix())
}

/// The opposite of [`name`].
fn parse_name(member: MemberId, name: &str) -> Option<(Timestamp, Quality)> {
    let middle = name.strip_prefix(&format!("comity-{member}-"))?.strip_suffix(ENDING)?;
    [Quality::Damaged, Quality::Empty, Quality::Good]
        .into_iter()
        .find_map(|quality| Some((middle.strip_suffix(quality.suffix())?.parse().ok()?, quality)))
}

/// The member's backups, the oldest first. A missing folder has none.
pub(crate) fn list(folder: &Path, member: MemberId) -> io::Result<Vec<BackupFile>> {
    let entries = match std::fs::read_dir(folder) {
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
        entries => entries?,
    };
    let mut found = Vec::new();
    for entry in entries {
        let entry = entry?;
        let named = entry.file_name().to_str().and_then(|name| parse_name(member, name));
        // A file may have been deleted meanwhile.
        if let (Some((created_at, quality)), Ok(metadata)) = (named, entry.metadata()) {
            found.push(BackupFile { path: entry.path(), created_at, bytes: metadata.len(), quality });
        }
    }
    found.sort_by_key(|file| (file.created_at, Reverse(file.quality)));
    Ok(found)
}

/// The backup from which a restore would get the most: the newest one of the best quality.
///
/// INVARIANT: this one is never deleted, however old it is, because the records may be nowhere else.
pub(super) fn best(files: &[BackupFile], now: Timestamp) -> Option<&BackupFile> {
    let rank = |file: &&BackupFile| (file.counts(now), file.quality, file.created_at);
    files.iter().max_by_key(rank).filter(|file| file.bytes > 0)
}

/// `None` also without `[backup]`.
pub(crate) fn last_backup(config: &Config) -> io::Result<Option<BackupFile>> {
    config.backup.as_ref().map_or(Ok(None), |backup| {
        Ok(list(&backup.dir, config.member)?.into_iter().rfind(|file| file.counts(this_second())))
    })
}

/// A folder that cannot be read counts as empty.
pub(crate) fn warnings(config: &Config, now: Timestamp) -> Vec<Warning> {
    let Some(backup) = &config.backup else { return vec![Warning::NoBackups] };
    let files = list(&backup.dir, config.member).unwrap_or_default();
    let is_damaged = |file: &BackupFile| file.quality == Quality::Damaged;
    let checked = files.iter().rfind(|file| file.counts(now) || (is_damaged(file) && file.is_made_by(now)));
    let good = best(&files, now).filter(|file| !is_damaged(file));
    let damaged = checked.filter(|file| is_damaged(file)).map(|file| Warning::BackupDamaged {
        made: file.created_at,
        good_until: good.map(|good| good.promised_until(config)),
    });
    let last = files.iter().rfind(|file| file.counts(now)).map(|file| file.created_at);
    let allowed_s = i64::from(backup.warn_after_days) * DAY_S + LATE_S;
    let is_old = last.is_none_or(|last| now.as_seconds() - last.as_seconds() > allowed_s);
    let overdue = overdue(&files, config, now)
        .map(|file| Warning::BackupsNotDeleted { oldest: file.created_at, days: config.store.backup_days });
    is_old.then_some(Warning::BackupOld { last }).into_iter().chain(damaged).chain(overdue).collect()
}

/// Whether a backup is kept for longer than answers to recalls promise.
pub(crate) fn has_overdue(config: &Config, now: Timestamp) -> bool {
    let Some(backup) = &config.backup else { return false };
    overdue(&list(&backup.dir, config.member).unwrap_or_default(), config, now).is_some()
}

fn overdue<'a>(files: &'a [BackupFile], config: &Config, now: Timestamp) -> Option<&'a BackupFile> {
    files.first().filter(|file| file.left_s(config, now) < -LATE_S)
}
