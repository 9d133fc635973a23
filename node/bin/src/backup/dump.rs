//! Runs `pg_dump`. Its output goes into the backup, and so is signed, encrypted and deleted with that.

use std::fs::File;
use std::io::{self, Seek as _};
use std::process::Stdio;

use comity_core::values::canonical::Hex32;
use comity_store::{Contents, DumpScope, KeyFile, OpenError, StoreLocation, ToolConnection, contents, inspect};
use tokio::runtime::Runtime;
use zeroize::Zeroizing;

use super::error::BackupError;
use crate::config::Config;
use crate::lifecycle::materials::{store_location, store_password};

/// The options of `pg_restore` that the manual prints, and that a rehearsal uses.
pub(crate) const LOAD_OPTIONS: [&str; 4] =
    ["--single-transaction", "--no-owner", "--no-privileges", "--no-tablespaces"];

/// These options leave out what would need roles or rights that the next server may lack.
const DUMP_OPTIONS: [&str; 6] = [
    "--format=custom",
    "--no-privileges",
    "--no-publications",
    "--no-subscriptions",
    "--no-security-labels",
    "--strict-names",
];

/// A dump in PostgreSQL's custom format. Its file has no name, so that not even a crash leaves it behind.
pub(super) struct Dump {
    pub(super) file: File,
    pub(super) bytes: u64,
    /// What others have attached to the store's tables: see [`DumpScope::additions`].
    pub(super) additions: Vec<String>,
    /// Whether the store has neither a record nor a copy.
    pub(super) is_empty: bool,
}

/// A store in PostgreSQL.
pub(super) struct Server<'a> {
    config: &'a Config,
    url: &'a str,
    federation: Hex32,
    runtime: Runtime,
}

impl<'a> Server<'a> {
    pub(super) fn of(config: &'a Config, url: &'a str, federation: Hex32) -> Result<Self, BackupError> {
        Ok(Self { config, url, federation, runtime: runtime()? })
    }

    /// INVARIANT: the key opens the database before and after the dump, and was not replaced in between.
    pub(super) fn dump_with_key(&self) -> Result<(Dump, Zeroizing<Vec<u8>>), BackupError> {
        let location = self.location()?;
        // The timer can fire during a recovery. A dump of what is there then must not become the newest backup.
        let found = self.runtime.block_on(contents(&location)).map_err(BackupError::NoServer)?;
        if !matches!(found, Contents::Loaded { .. }) {
            return Err(BackupError::NotLoaded { found });
        }
        let key = self.read_key()?;
        self.test_key(&location, &key)?;
        let dump = self.dump(self.runtime.block_on(DumpScope::of(&location)).map_err(OpenError::from)?)?;
        if self.read_key()? != key {
            return Err(BackupError::KeyReplaced);
        }
        self.test_key(&location, &key)?;
        Ok((dump, key))
    }

    fn dump(&self, scope: DumpScope) -> Result<Dump, BackupError> {
        let Config { store, data_dir, .. } = self.config;
        let password = store.password_file.as_deref().map(store_password).transpose().map_err(Box::new)?;
        let connection = ToolConnection::to(self.url, password.as_deref().map(String::as_str))?;
        let unwritable = |source: io::Error| BackupError::Write { path: data_dir.clone(), source };
        let folder = tempfile::tempdir_in(data_dir).map_err(unwritable)?;
        let mut file = tempfile::tempfile_in(data_dir).map_err(unwritable)?;
        let mut command = connection.command("pg_dump", folder.path()).map_err(unwritable)?;
        command.args(DUMP_OPTIONS).args(scope.options);
        command.stdin(Stdio::null()).stdout(file.try_clone().map_err(unwritable)?);
        if !command.status().map_err(BackupError::NoPgDump)?.success() {
            return Err(BackupError::DumpFailed);
        }
        file.rewind().map_err(unwritable)?;
        let bytes = file.metadata().map_err(unwritable)?.len();
        Ok(Dump { bytes, file, additions: scope.additions, is_empty: scope.is_empty })
    }

    fn location(&self) -> Result<StoreLocation, BackupError> {
        Ok(store_location(self.config).map_err(Box::new)?)
    }

    fn read_key(&self) -> Result<Zeroizing<Vec<u8>>, BackupError> {
        let path = self.config.store_key();
        std::fs::read(&path).map(Zeroizing::new).map_err(|source| BackupError::Read { path, source })
    }

    fn test_key(&self, location: &StoreLocation, key: &[u8]) -> Result<(), BackupError> {
        let key = KeyFile::in_memory(self.config.store_key(), key);
        match self.runtime.block_on(Box::pin(inspect(location, &key, self.config.member, self.federation))) {
            Ok(_) => Ok(()),
            Err(OpenError::Key(problem)) => Err(BackupError::WrongKey(problem)),
            Err(error) => Err(error.into()),
        }
    }
}

pub(super) fn runtime() -> Result<Runtime, BackupError> {
    tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(BackupError::Runtime)
}
