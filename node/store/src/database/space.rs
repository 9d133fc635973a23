//! The space that the store takes. SQLite's file gets smaller when rows were deleted. PostgreSQL uses their space
//! again by itself, and until then has them in its files.

use crate::boxed::boxed;
use crate::database::columns;
use crate::database::metadata::StoreMetadata;
use crate::database::sql::query;
use crate::database::wal_cleanup::empty_log;
use crate::database::{Connection, Database, Dialect, LAST_DESTRUCTION};
use crate::encryption::rotation;
use crate::error::StoreError;

/// So many free pages of 4 KiB stay in the file for the next writes.
const KEPT_PAGES: u64 = 256;
/// The value of `PRAGMA auto_vacuum` with which free pages are given back on request.
const INCREMENTAL: u64 = 2;
/// No transaction of the node reads for longer.
const READERS_END_WITHIN_S: u64 = 600;

#[derive(Debug, Clone)]
pub struct Space {
    database: Database,
}

impl Space {
    pub(crate) fn new(database: Database) -> Self {
        Self { database }
    }

    /// The size of the store's tables with their indexes in PostgreSQL. `None` if the store is a file.
    #[boxed]
    pub async fn bytes_on_server(&self) -> Result<Option<u64>, StoreError> {
        if self.database.dialect() == Dialect::Sqlite {
            return Ok(None);
        }
        let row = query(
            "SELECT CAST(COALESCE(SUM(pg_total_relation_size(pg_class.oid)), 0) AS BIGINT) AS bytes FROM pg_class
             JOIN pg_namespace ON pg_namespace.oid = relnamespace WHERE nspname = current_schema() AND relkind = 'r'",
        );
        columns::count(&row.fetch_one(&mut self.database.read().await?).await?, "bytes").map(Some)
    }

    /// Gives the free pages of SQLite's file back to the file system, in short transactions.
    #[boxed]
    pub async fn give_back(&self) -> Result<(), StoreError> {
        if self.database.dialect() != Dialect::Sqlite || self.needs_conversion().await? {
            return Ok(());
        }
        if free_pages(&mut self.database.read().await?).await? < 2 * KEPT_PAGES {
            return Ok(());
        }
        while self.database.write(|connection| Box::pin(give_back_some(connection))).await? {}
        // The file is cut when the write-ahead log is copied into it. The task cannot be cancelled, as `empty_log` needs.
        let database = self.database.clone();
        let emptied = tokio::spawn(async move { empty_log(&mut database.writer().await?).await });
        match emptied.await.map_err(|_| StoreError::Interrupted)? {
            // SQLite copies the log by itself later.
            Err(StoreError::StillInLog) => Ok(()),
            emptied => emptied,
        }
    }

    /// With PostgreSQL: rewrites the tables with keys if one was destroyed, so that their files no longer have it.
    #[boxed]
    pub async fn remove_destroyed_keys(&self) -> Result<(), StoreError> {
        let Some(noted) = StoreMetadata::new(self.database.clone()).get(LAST_DESTRUCTION).await? else { return Ok(()) };
        let began_s = comity_system::now().as_seconds();
        for rewrite in rotation::rewrites() {
            // In a task that cannot be cancelled, so that the connection gets its time limit back.
            let database = self.database.clone();
            let rewritten = tokio::spawn(async move { without_waiting(&mut database.writer().await?, rewrite).await });
            rewritten.await.map_err(|_| StoreError::Interrupted)??;
        }
        // A rewrite keeps the rows that an open transaction can still see, so a recent destruction needs another one.
        if noted.parse().is_ok_and(|at_s: i64| began_s.abs_diff(at_s) < READERS_END_WITHIN_S) {
            return Ok(());
        }
        let delete = query("DELETE FROM store_note WHERE name = $1 AND value = $2").bind(LAST_DESTRUCTION).bind(noted);
        self.database.unwatched().write(move |connection| Box::pin(delete.execute(connection))).await.map(drop)
    }

    /// Whether it is a file that cannot get smaller, as 0.1.0 and 0.2.0 made it.
    pub(crate) async fn needs_conversion(&self) -> Result<bool, StoreError> {
        if self.database.dialect() != Dialect::Sqlite {
            return Ok(false);
        }
        let row = query("PRAGMA auto_vacuum").fetch_one(&mut self.database.read().await?).await?;
        Ok(columns::count(&row, "auto_vacuum")? != INCREMENTAL)
    }
}

/// Runs a statement that locks a table. It fails if a dump holds that, because all readers would wait behind it.
async fn without_waiting(connection: &mut Connection, statement: &'static str) -> Result<(), StoreError> {
    query("SET lock_timeout = '3s'").execute(connection).await?;
    let done = query(statement).execute(connection).await;
    query("RESET lock_timeout").execute(connection).await?;
    done.map(drop)
}

/// Returns whether to go on.
async fn give_back_some(connection: &mut Connection) -> Result<bool, StoreError> {
    let before = free_pages(connection).await?;
    query("PRAGMA incremental_vacuum(256)").execute(connection).await?;
    let after = free_pages(connection).await?;
    // A store that lacks only this write has lost nothing.
    connection.take_effect();
    Ok(after < before && after >= 2 * KEPT_PAGES)
}

async fn free_pages(connection: &mut Connection) -> Result<u64, StoreError> {
    columns::count(&query("PRAGMA freelist_count").fetch_one(connection).await?, "freelist_count")
}

#[cfg(test)]
#[path = "space_tests.rs"]
mod tests;
