//! Why a rehearsal did not begin, or has failed.

use std::io;
use std::path::PathBuf;

use comity_core::counted;
use comity_store::{Contents, OpenError, ScratchError};

#[derive(Debug, thiserror::Error)]
pub(crate) enum RehearsalError {
    #[error("this backup has a dump of PostgreSQL: name an empty database for it with --scratch-database URL")]
    NeedsDatabase,
    #[error("--scratch-database: the database of this backup is in SQLite, so leave the option out")]
    NeedsNoDatabase,
    #[error("this backup has no dump of PostgreSQL, so it cannot be rehearsed: make one with `comity-node backup`")]
    NoDump,
    #[error("--scratch-database: {0}")]
    Url(comity_store::UrlError),
    #[error("the database of --scratch-database was not used")]
    Scratch(#[from] ScratchError),
    #[error(
        "the scratch database could not be emptied, and may still have the database: repeat this, or drop the database"
    )]
    NotEmptied(#[source] ScratchError),
    #[error("the temporary folder {path} cannot be used: set TMPDIR to another one")]
    Folder { path: PathBuf, source: io::Error },
    #[error("{path} could not be deleted, and may still have the database without its key: delete it yourself")]
    NotDeleted { path: PathBuf, source: io::Error },
    #[error("{path} has {free_mb} MB free, and the rehearsal needs {needed_mb} MB: set TMPDIR to a larger disk")]
    NoRoom { path: PathBuf, free_mb: u64, needed_mb: u64 },
    #[error("backup {path} was replaced while it was read: run the command again")]
    Replaced { path: PathBuf },
    #[error("the rehearsal was interrupted, and its copy is deleted")]
    Interrupted,
    #[error("pg_restore cannot be started: install the postgresql-client of your server")]
    NoPgRestore(#[source] io::Error),
    #[error("the rehearsal has failed, because the dump does not load: correct what pg_restore says above")]
    NotLoaded,
    #[error("the rehearsal has failed, because after loading the dump {found}: make a new backup, and rehearse that")]
    Incomplete { found: Contents },
    #[error("the rehearsal has failed, because the database of this backup does not open: rehearse another backup")]
    NotOpened(#[source] Box<OpenError>),
    #[error(
        "the rehearsal has failed: {} cannot be read{}. Rehearse an older backup, and see docs/reference/backups.md \
         on corruption",
        counted(*unreadable, "record"),
        damage.as_ref().map(|damage| format!(", and {damage}")).unwrap_or_default()
    )]
    Damaged { unreadable: usize, damage: Option<String> },
}
