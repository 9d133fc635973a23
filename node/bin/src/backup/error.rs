//! Errors of `comity-node backup`.

use std::io;
use std::path::PathBuf;

use comity_identity::SigningKeyError;
use comity_store::{KeyFileError, OpenError, StoreError};

use super::key::KeyError;
use super::manifest::{Damage, ForeignBackup};
use super::reader::ReadError;
use super::rehearsal_error::RehearsalError;
use crate::config::ConfigError;
use crate::lifecycle::start_error::StartError;

#[derive(Debug, thiserror::Error)]
pub(crate) enum BackupError {
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error("{path} has no [backup]: add the lines that `comity-node backup key --keys DIR` prints")]
    NotConfigured { path: PathBuf },
    #[error("data_dir {path} cannot be used: run this as root or as the node's user, after the node's first start")]
    DataDir { path: PathBuf, source: io::Error },
    #[error("backup.dir {path} cannot be used: it must be a folder that belongs to the node's user")]
    Folder { path: PathBuf, source: io::Error },
    #[error(
        "no backup was made, because the database in {path} was restored and is not in use yet: start the node first"
    )]
    Restored { path: PathBuf },
    #[error("another backup is being written to {path}: wait until it has ended")]
    Running { path: PathBuf },
    #[error(
        "no backup was made: it needs {needed_mb} MB in {path}, and {free_mb} MB are free. Make room, lower store.backup_days, or set \
         backup.dir to a larger disk"
    )]
    NoRoom { path: PathBuf, needed_mb: u64, free_mb: u64 },
    #[error("no backup was made, because {path} could not be written: see whether its disk is full or broken")]
    Write { path: PathBuf, source: io::Error },
    #[error("no backup was made, because {path} could not be read: the node's user must be able to read it")]
    Read { path: PathBuf, source: io::Error },
    #[error("{path} is older than store.backup_days allows and could not be deleted: delete it yourself")]
    Delete { path: PathBuf, source: io::Error },
    #[error("{path} is no good backup: {}", damage.iter().map(ToString::to_string).collect::<Vec<_>>().join(". Also, "))]
    Damaged { path: PathBuf, damage: Vec<Damage> },
    #[error("no backup was made, because the server of store.url cannot be read: repeat this when it answers")]
    NoServer(#[source] StoreError),
    #[error("no backup was made, because pg_dump cannot be started: install the postgresql-client of your server")]
    NoPgDump(#[source] io::Error),
    #[error("no backup was made, because pg_dump failed: correct what it says above, and repeat this")]
    DumpFailed,
    #[error("no backup was made, because {found}. Finish the restore first, or start a new node once")]
    NotLoaded { found: comity_store::Contents },
    #[error(
        "no backup was made, because it could not be restored: {0}. An earlier backup has the key: see \
         `comity-node doctor`"
    )]
    WrongKey(KeyFileError),
    #[error("no backup was made, because the database key was replaced during the dump: repeat this")]
    KeyReplaced,
    #[error("the system gives this command no threads or files")]
    Runtime(#[source] io::Error),
    #[error(transparent)]
    Rehearsal(#[from] RehearsalError),
    #[error(transparent)]
    Password(#[from] Box<StartError>),
    #[error("founding file {path}: {problem}")]
    Genesis { path: PathBuf, problem: String },
    #[error("{path} has no backup: make one with `comity-node backup`, or name the file")]
    NoBackup { path: PathBuf },
    #[error("{path} cannot be read: on a machine without the node, name the backup's file and add --genesis FILE")]
    NoNode { path: PathBuf, source: io::Error },
    #[error(transparent)]
    Store(#[from] OpenError),
    #[error(transparent)]
    SigningKey(#[from] SigningKeyError),
    #[error(transparent)]
    Key(#[from] KeyError),
    #[error(transparent)]
    Unreadable(#[from] ReadError),
    #[error(transparent)]
    Foreign(#[from] ForeignBackup),
}
