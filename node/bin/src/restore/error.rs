//! Why a restore stopped.

use std::io;
use std::path::{Path, PathBuf};

use comity_core::MemberId;
use comity_store::{Contents, KeyFileError, OpenError};

use crate::backup::error::BackupError;
use crate::backup::key::KeyError;
use crate::backup::manifest::ForeignBackup;
use crate::backup::reader::ReadError;
use crate::config::ConfigError;
use crate::lifecycle::start_error::StartError;
use crate::monitoring::local_status::ask::AskError;
use crate::setup::SetupError;

const LOAD_AGAIN: &str = "Drop the database of store.url, create it again, load the newest dump with `pg_restore \
    --single-transaction`, and repeat this command. If no dump is left, leave it empty and add --incomplete-ok";

#[derive(Debug, thiserror::Error)]
pub(crate) enum RestoreError {
    #[error("name the keys folder, which has backup.key, with --keys DIR")]
    NoKeys,
    #[error(
        "backup {path} has damage, which `comity-node backup verify` names. If it is in national.db, take an older backup. If only in \
         archives, add --damaged-ok, and copy these from an older backup"
    )]
    Damaged { path: PathBuf },
    #[error(
        "{path} is not a file of erasures: expected the file `erasures` of the node's data folder, with ids of records"
    )]
    NotErasures { path: PathBuf },
    #[error(transparent)]
    Pins(#[from] comity_app::PinsFileError),
    #[error(
        "{path} is not a valid invitation ({problem}): ask another member for `comity member invite -O invite.json`"
    )]
    Invitation { path: PathBuf, problem: String },
    #[error("backup {path} was replaced while it was read: run the command again")]
    Replaced { path: PathBuf },
    #[error(
        "the backup has no database, because this node uses PostgreSQL. Restore that with the server's own tools \
         (pg_restore, or a base backup and its write-ahead logs) to its newest state, then repeat this command with \
         --database-restored"
    )]
    DatabaseFirst,
    #[error(
        "the database is in PostgreSQL. Repeat this command with --dump-to FILE to get the backup's dump of \
         it, or with --database-restored if the database is in place"
    )]
    DumpFirst,
    #[error("backup {path} has no dump of PostgreSQL: take another one, or restore the database with its own tools")]
    NoDump { path: PathBuf },
    #[error("{path} exists, and was not replaced: delete it, or name another file with --dump-to")]
    DumpExists { path: PathBuf },
    #[error("nothing was restored, because {found}. {LOAD_AGAIN}")]
    Incomplete { found: Contents },
    #[error("nothing was restored, because a node began this database anew after the backup: {found}. {LOAD_AGAIN}")]
    NewStore { found: Contents },
    #[error("the erasures were not merged, because the database cannot be used: correct that, and repeat this command")]
    NotMerged(#[source] Box<OpenError>),
    #[error(
        "nothing was changed, because the database of store.url cannot be reached. It may be sound, so keep it: start \
         its server or correct [store], and repeat this command"
    )]
    Unreachable(#[source] Box<StartError>),
    #[error("nothing was restored, because the database of store.url cannot be used")]
    Database(#[source] Box<StartError>),
    #[error(
        "the backup is of a database in {backup}, and {config} has it in {node}: a restore cannot move it, \
         so correct store.url"
    )]
    OtherDatabase { config: PathBuf, backup: &'static str, node: &'static str },
    #[error(
        "{path} exists and may be newer than the backup, so it was not replaced. Only if `comity-node doctor` calls it damaged, move it away and \
         repeat this command. \
         If only the list is lost, it needs no backup: use `comity-node setup --replace INVITE --same-machine`"
    )]
    StoreExists { path: PathBuf },
    #[error(
        "the database key is missing or wrong, and this backup has another one, so nothing was changed. Keep the \
         database and any sealed keys. Take a backup from after the key was last replaced or, if it is sealed, make the \
         TPM work again as docs/how-to/seal-keys.md says. Only if neither is possible, the database is lost"
    )]
    OtherStoreKey,
    #[error(
        "{0}. The backup has the right key, but no key is overwritten: move that file away, and repeat this command"
    )]
    KeyInTheWay(KeyFileError),
    #[error(
        "{path}: another node is set up here, and nothing was changed. If its database is lost, stop it and use \
         --store-only instead of --invitation"
    )]
    Installed { path: PathBuf },
    #[error(
        "the members still count the node that made the backup. Leave out --by-ballot to replace it with the recovery key, or have them adopt \
         `comity member replace-keys {member} member.json --next-incarnation`. Then repeat this command with a new invitation"
    )]
    NotReplaced { member: MemberId },
    #[error("the node on {data_dir} runs: stop it first, with `systemctl stop comity-node`")]
    Runs { data_dir: PathBuf },
    #[error("{path} has {free_mb} MB free, and the backup needs {needed_mb} MB: make room, and repeat this command")]
    NoRoom { path: PathBuf, free_mb: u64, needed_mb: u64 },
    #[error("{path} is not valid TOML: correct it, or delete it to get the backup's again, and repeat this command")]
    Settings { path: PathBuf, source: Box<toml::de::Error> },
    #[error("{path}")]
    File { path: PathBuf, source: io::Error },
    #[error("the rights of the node's user cannot be taken: run this as root")]
    User(#[source] io::Error),
    #[error(transparent)]
    Key(#[from] KeyError),
    #[error(transparent)]
    Read(#[from] ReadError),
    #[error(transparent)]
    Foreign(#[from] ForeignBackup),
    #[error(transparent)]
    StoreKey(#[from] KeyFileError),
    #[error(transparent)]
    KeyFile(#[from] comity_identity::key_file::KeyFileError),
    #[error(transparent)]
    Ask(#[from] AskError),
    #[error(transparent)]
    Config(#[from] ConfigError),
    #[error(transparent)]
    Genesis(Box<BackupError>),
    #[error(transparent)]
    Setup(Box<SetupError>),
}

impl From<SetupError> for RestoreError {
    fn from(error: SetupError) -> Self {
        Self::Setup(Box::new(error))
    }
}

impl From<StartError> for RestoreError {
    fn from(error: StartError) -> Self {
        Self::Database(Box::new(error))
    }
}

/// Names the file of an error.
pub(super) fn at(path: &Path) -> impl FnOnce(io::Error) -> RestoreError {
    move |source| RestoreError::File { path: path.to_owned(), source }
}
