//! Errors of the database. Each subject has its own errors beside its methods.

/// The database failed. Nothing was written.
#[derive(Debug, thiserror::Error)]
pub enum StoreError {
    #[error("the national database failed: see whether its disk is full or broken, or its server down")]
    Database(#[source] sqlx::Error),
    #[error("column {column} holds something that comity did not write: restore the database from a backup")]
    Corrupt { column: &'static str },
    #[error("{what} does not open with the key that it should have: it was changed by hand, or restored in part")]
    Sealed { what: &'static str },
    #[error(
        "{file} was moved, removed or replaced while the node had it open: put back the very file, and the node goes on; if it is \
         gone, stop the node in order, which writes what it can into what is left"
    )]
    Moved { file: String },
    #[error("this node may no longer open {file}: give it back its owner and permissions, and those of its folder")]
    Forbidden { file: String },
    #[error("what the disk held after a failure could not be written anew yet: it is tried again with the next write")]
    Unsynced,
    #[error("another node has taken the national database: this one writes nothing any more; stop it")]
    LeaseLost,
    #[error(
        "the national database lacks writes that it had acknowledged: nothing is written until the node has \
         opened it again"
    )]
    WentBack,
    #[error(
        "the national database lacks writes that it had acknowledged, and the file last-write in data_dir cannot be \
         written, so the next start may not know of it: put the newer store back, and repair that folder's disk"
    )]
    WentBackUnnoted,
    #[error("the server is a standby, or is read-only: store.url must lead to the primary")]
    ReadOnlyServer,
    #[error(
        "the national database's server has {setting} = off, so that what it acknowledges can be lost: switch it on"
    )]
    NotDurable { setting: &'static str },
    #[error("deleted data is still in national.db-wal, because something reads national.db: end that program")]
    StillInLog,
    #[error(
        "the list of erasures beside the national database cannot be written: see whether its disk is full or broken"
    )]
    Erasures,
    #[error("the system gave no random bytes")]
    Random,
    #[error("the node is stopping: nothing was acknowledged")]
    Interrupted,
}

impl StoreError {
    /// Whether a stored value is not what was written. The store's key can also be missing for a row that was read just
    /// before a rotation ended.
    pub fn is_damage(&self) -> bool {
        matches!(self, Self::Corrupt { .. }) || matches!(self, Self::Sealed { what } if *what != STORE_KEY)
    }
}

/// What [`StoreError::Sealed`] names if a value needs a key of the store that is not in memory.
pub(crate) const STORE_KEY: &str = "database key";

impl From<sqlx::Error> for StoreError {
    fn from(error: sqlx::Error) -> Self {
        match error {
            sqlx::Error::PoolClosed => Self::Interrupted,
            other => Self::Database(other),
        }
    }
}
