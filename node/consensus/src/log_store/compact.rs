//! Shrinks `consensus.db` after archiving. SQLite reuses free pages, so that is only needed when much of the file is free.

use std::io;

use sqlx::sqlite::{SqliteConnection, SqlitePool};

use super::rows::{column, from_sql, io_error};

/// Less free space than this is left in the file.
const FREE_MIN_BYTES: u64 = 1024 * 1024;
/// SQLite copies the used pages through memory, and nothing else is written meanwhile.
const USED_MAX_BYTES: u64 = 512 * 1024 * 1024;
/// The result code of SQLite for a full disk.
const SQLITE_FULL: &str = "13";

/// How the pages of the file are used.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Space {
    used_bytes: u64,
    free_bytes: u64,
}

impl Space {
    pub(super) async fn of(db: &SqlitePool) -> io::Result<Self> {
        let sql = "SELECT (page_count - freelist_count) * page_size, freelist_count * page_size \
                   FROM pragma_page_count(), pragma_freelist_count(), pragma_page_size()";
        let row = sqlx::query(sql).fetch_one(db).await.map_err(io_error)?;
        Ok(Self { used_bytes: from_sql(column(&row, 0)?)?, free_bytes: from_sql(column(&row, 1)?)? })
    }

    /// Whether at least a quarter of the file is free, and the rest can be copied.
    pub(super) fn is_worth_compacting(self) -> bool {
        self.free_bytes >= FREE_MIN_BYTES.max(self.used_bytes / 3) && self.used_bytes <= USED_MAX_BYTES
    }

    /// The free space that the copy needs in the write-ahead log, and as much again for other writers.
    pub(super) fn needed_bytes(self) -> u64 {
        2 * self.used_bytes
    }
}

/// Writes the database again without its free pages. The file shrinks when the write-ahead log is emptied.
pub(super) async fn vacuum(db: &mut SqliteConnection) -> io::Result<()> {
    // The copy is not made in a temporary file, from which texts could not be erased.
    match sqlx::raw_sql("PRAGMA temp_store = MEMORY; VACUUM").execute(db).await {
        Ok(_) => Ok(()),
        // Nothing was changed, and unlike after a failed sync, later writes are safe.
        Err(sqlx::Error::Database(error)) if error.code().as_deref() == Some(SQLITE_FULL) => {
            tracing::warn!("consensus.db was not made smaller, because the disk is full");
            Ok(())
        }
        Err(error) => Err(io_error(error)),
    }
}
