//! Errors of opening the store and of changing its key.

use std::path::PathBuf;

use comity_core::MemberId;
use comity_core::values::canonical::Hex32;

use crate::audit::access_log::types::AccessLogError;
use crate::encryption::seal::KeyFileError;
use crate::error::StoreError;

#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    #[error("national database {path}: {source}")]
    File { path: PathBuf, source: std::io::Error },
    #[error("national database {path} is in use by another process: stop that node first")]
    InUse { path: PathBuf },
    #[error("another node has this national database and is alive: stop that node first")]
    Leased,
    #[error("the national database's server cannot be reached: see `[store]` in the configuration")]
    Connect(#[source] sqlx::Error),
    #[error(
        "store.url leads to a pooler that says `{said}`: with PgBouncer, set ignore_startup_parameters = extra_float_digits and pool_mode = \
         session, or name the server itself"
    )]
    Pooler { said: String },
    #[error(
        "store.url leads to a pooler that gives each transaction another connection: the database needs sessions of \
         its own. With PgBouncer, set pool_mode = session for this database, or name the server itself"
    )]
    SharedSessions,
    #[error(
        "the national database's server has no certificate that store.url accepts: compare the server's with sslmode, \
         which is verify-full by default, with sslrootcert and with the host there. Unlike psql, the node needs a \
         certificate of X.509 version 3, with a subjectAltName and without the CA flag"
    )]
    Tls(#[source] Box<dyn std::error::Error + Send + Sync>),
    #[error(
        "the national database was not migrated, because it would have {after} in place of {before}. It is unchanged: \
         start the previous version, and report this"
    )]
    MigrationUndone { before: String, after: String },
    #[error("store.url: {0}")]
    Url(#[from] UrlError),
    #[error(transparent)]
    Key(#[from] KeyFileError),
    #[error(transparent)]
    Rotation(#[from] RotationError),
    #[error(
        "this database was written by a preview of comity, before records were sealed: move it away and begin a new \
         one; what was agreed comes back from the other members"
    )]
    Preview,
    #[error(
        "the national database (`store.url`, or national.db in `data_dir`) belongs to member {found}, not {expected}: \
         put {expected}'s own there. Where none is left, move this one away"
    )]
    OtherMember { found: MemberId, expected: MemberId },
    #[error(
        "this database belongs to coalition {found}, not {expected}: the founding file is not the one it began with"
    )]
    OtherFederation { found: Hex32, expected: Hex32 },
    #[error(
        "this database has schema version {found}, and this comity knows versions up to {known}: install the \
         newer comity"
    )]
    NewerSchema { found: i64, known: i64 },
    #[error(
        "the user in store.url may not create or change tables. It must be the owner of the database and its tables: ALTER DATABASE name OWNER \
         TO user, or in that database GRANT ALL ON SCHEMA public TO user"
    )]
    MayNotCreate(#[source] sqlx::Error),
    #[error("the database's schema could not be brought up to date")]
    Schema(#[source] sqlx::migrate::MigrateError),
    #[error(
        "national database {path} must be copied before its migration, which needs {needed_mb} MB on its disk, and \
         {free_mb} MB are free: make room and start the node again"
    )]
    NoRoomToMigrate { path: PathBuf, needed_mb: u64, free_mb: u64 },
    #[error(
        "the national database could not be copied to {path} before its migration, and is unchanged: see whether its \
         disk is full or broken, and start the node again"
    )]
    MigrationCopy { path: PathBuf, source: std::io::Error },
    #[error(
        "the migration of the national database has stopped: remove the cause, such as a full disk, and start the \
         node again, which continues it. {copy} is the database as it was before"
    )]
    MigrationFailed { copy: PathBuf, source: Box<OpenError> },
    #[error(
        "the national database is not sound after its migration: {problem}. {copy} is the database as it was before: \
         delete the database's -wal and -shm files, move the copy into the database's place, and start the node \
         again. If you have replaced the database on purpose, delete the copy"
    )]
    MigrationUnsound { copy: PathBuf, problem: String },
    #[error("national database {path} was never used: start the node first")]
    Unused { path: PathBuf },
    #[error(
        "national database {path} stays busy, because another program has a transaction open or the node is being \
         upgraded: end that program or wait, and try again"
    )]
    Busy { path: PathBuf },
    #[error(transparent)]
    AccessLog(#[from] AccessLogError),
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// Why `store.url` is refused. No message contains a password.
#[derive(Debug, thiserror::Error)]
pub enum UrlError {
    #[error("expected postgres://USER@HOST/DATABASE, or no url for a SQLite file")]
    Scheme,
    #[error("is not a URL with one host, such as postgres://comity@db.example/comity?sslmode=verify-full")]
    Syntax,
    #[error("names several hosts: name one address that always leads to the primary")]
    SeveralHosts,
    #[error("the node cannot do what the parameter `{name}` asks for: correct it or leave it out")]
    Parameter { name: String },
    #[error("target_session_attrs: the node needs a server that accepts writes: write read-write, or leave it out")]
    SessionAttributes,
    #[error("sslrootcert {path}: {source}: name a PEM file with the authority of the server's certificate")]
    RootsUnreadable { path: PathBuf, source: std::io::Error },
    #[error(
        "sslrootcert {path}: it has no certificate: name a PEM file with the authority of the server's certificate"
    )]
    RootsEmpty { path: PathBuf },
    #[error("sslmode=verify-ca needs sslrootcert=FILE, with the authority of the server's certificate")]
    RootsMissing,
    #[error(
        "sslrootcert=system needs sslmode=verify-full, because anybody can get a certificate from a public authority"
    )]
    WeakWithSystemRoots,
}

/// Why the change of the store's key is not complete. Everything can still be read.
#[derive(Debug, thiserror::Error)]
pub enum RotationError {
    #[error(
        "the key is replaced: back up the key file now. But national.db-wal still has keys that the old one opens, because something reads \
         national.db: end that program. The node then removes them by itself"
    )]
    StillInLog,
    #[error(transparent)]
    File(#[from] KeyFileError),
    #[error(transparent)]
    Store(#[from] StoreError),
}
