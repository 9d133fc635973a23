//! Runs `pg_dump`. Its output goes into the backup, and so is signed, encrypted and deleted with that.

use std::fs::File;
use std::io::{self, Seek as _};
use std::process::{Command, Stdio};

use comity_store::{Contents, OpenError, StoreLocation, contents};

use super::error::BackupError;
use crate::config::Config;
use crate::materials::{store_location, store_password};

/// A dump in PostgreSQL's custom format. Its file has no name, so that not even a crash leaves it behind.
pub(super) struct Dump {
    pub(super) file: File,
    pub(super) bytes: u64,
}

impl Dump {
    pub(super) fn take(config: &Config) -> Result<Self, BackupError> {
        let url = config.store.url.as_deref().ok_or(BackupError::NotPostgres)?;
        ensure_loaded(config)?;
        let (url, password) = StoreLocation::without_password(url)?;
        let mut command = Command::new("pg_dump");
        command.args(["--format=custom", "--no-password", "--dbname", &url]);
        command.envs(password.map(|password| ("PGPASSWORD", password)));
        if let Some(path) = &config.store.password_file {
            command.env("PGPASSWORD", store_password(path).map_err(Box::new)?.as_str());
        }
        let unwritable = |source: io::Error| BackupError::Write { path: config.data_dir.clone(), source };
        let mut file = tempfile::tempfile_in(&config.data_dir).map_err(unwritable)?;
        command.stdin(Stdio::null()).stdout(file.try_clone().map_err(unwritable)?);
        if !command.status().map_err(BackupError::NoPgDump)?.success() {
            return Err(BackupError::DumpFailed);
        }
        file.rewind().map_err(unwritable)?;
        Ok(Self { bytes: file.metadata().map_err(unwritable)?.len(), file })
    }
}

/// The timer can fire during a recovery. A dump of what is there then must not become the newest backup.
fn ensure_loaded(config: &Config) -> Result<(), BackupError> {
    let location = store_location(config).map_err(Box::new)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(BackupError::NoPgDump)?;
    match runtime.block_on(contents(&location)).map_err(OpenError::from)? {
        Contents::Loaded { .. } => Ok(()),
        found => Err(BackupError::NotLoaded { found }),
    }
}
