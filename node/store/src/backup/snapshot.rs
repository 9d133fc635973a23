//! One state of a SQLite store as a single file, for another process than the node, which goes on writing.
//!
//! For a moment nobody may write, and the whole write-ahead log is copied into the database file. Then a read transaction begins. SQLite
//! copies nothing newer than its oldest reader into the file, so the file does not change until that transaction ends.

use std::fs::File;
use std::io::Read as _;
use std::os::unix::fs::{FileExt as _, MetadataExt as _};
use std::path::Path;
use std::time::{Duration, Instant};

use comity_core::MemberId;
use comity_core::values::canonical::Hex32;
use sqlx::sqlite::{SqliteConnectOptions, SqlitePoolOptions};
use sqlx::{ConnectOptions as _, SqlitePool};
use tokio::runtime::Runtime;
use zeroize::Zeroizing;

use crate::backup::damage;
use crate::database::sql::{Connection, Raw, Row, query};
use crate::database::{columns, identity, schema};
use crate::encryption::seal::{KeyFile, KeyFileError, Sealer};
use crate::error::StoreError;
use crate::open_error::OpenError;

/// The pause in which the node writes, before the next attempt.
const AGAIN_AFTER: Duration = Duration::from_millis(200);
/// How often one attempt waits for the node's own readers to end, and how long each time.
const READER_WAITS: u32 = 10;
const READER_WAIT: Duration = Duration::from_millis(3);
const SQLITE_BUSY: i32 = 5;

/// While this exists, the node cannot empty its write-ahead log, and so cannot answer a recall with `destroyed`. Drop it soon.
///
/// Making and dropping it blocks the thread.
pub struct Snapshot {
    // Dropped before the file, because closing any descriptor of a database releases the process's locks on it.
    reading: SnapshotReader,
    file: File,
    bytes: u64,
    schema: i64,
    key: Zeroizing<Vec<u8>>,
    sealer: Sealer,
}

impl std::fmt::Debug for Snapshot {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Snapshot").field("bytes", &self.bytes).finish_non_exhaustive()
    }
}

struct SnapshotReader {
    pool: SqlitePool,
    reader: Option<Connection>,
    runtime: Runtime,
}

impl Snapshot {
    /// The node may be running or stopped. `patience` limits the wait for other programs' transactions.
    ///
    /// # Errors
    /// The store is missing, is another member's or federation's, does not open with the key, or stays busy.
    pub fn take(
        path: &Path,
        key_file: &KeyFile,
        member: MemberId,
        federation: Hex32,
        patience: Duration,
    ) -> Result<Self, OpenError> {
        let failed = |source| OpenError::File { path: path.to_owned(), source };
        let file = File::open(path).map_err(failed)?;
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().map_err(failed)?;
        let options = SqliteConnectOptions::new().filename(path).busy_timeout(patience).disable_statement_logging();
        let pool = runtime.block_on(SqlitePoolOptions::new().max_connections(2).connect_with(options));
        let mut reading = SnapshotReader { pool: pool.map_err(StoreError::from)?, reader: None, runtime };
        let (reader, (schema, key, sealer)) = reading.runtime.block_on(Box::pin(async {
            let mut reader = Connection::from(reading.pool.acquire().await.map_err(StoreError::from)?);
            let mut writer = Connection::from(reading.pool.acquire().await.map_err(StoreError::from)?);
            identity::check(&mut reader, member, federation).await?;
            let schema = schema::version(&mut reader).await?;
            if schema == 0 || query("SELECT member FROM store_identity").fetch_optional(&mut reader).await?.is_none() {
                return Err(OpenError::Unused { path: path.to_owned() });
            }
            lock_and_read(path, &mut writer, &mut reader, patience).await?;
            // INVARIANT: the key is read while nobody can write, so that it opens this state even during a rotation.
            let state = schema_and_key(&mut reader, key_file).await;
            query("ROLLBACK").execute(&mut writer).await?;
            state.map(|state| (reader, state))
        }))?;
        reading.reader = Some(reader);
        let (opened, named) = (file.metadata().map_err(failed)?, path.metadata().map_err(failed)?);
        if (opened.dev(), opened.ino()) != (named.dev(), named.ino()) {
            return Err(OpenError::Busy { path: path.to_owned() });
        }
        Ok(Self { reading, file, bytes: opened.len(), schema, key, sealer })
    }

    /// A complete database that needs no write-ahead log. It can be read once.
    pub fn content(&self) -> std::io::Take<&File> {
        (&self.file).take(self.bytes)
    }

    /// Reads every page, and returns the first damage: what the doctor finds, or a page in use with only zeros.
    ///
    /// # Errors
    /// The file cannot be read, or is too damaged for this check.
    pub fn first_damage(&mut self) -> Result<Option<String>, StoreError> {
        let Some(Raw::Sqlite(reader)) = self.reading.reader.as_mut().map(Connection::raw) else {
            return Err(StoreError::Interrupted);
        };
        if let Some(damage) = self.reading.runtime.block_on(damage::first(reader, Some(&self.sealer)))? {
            return Ok(Some(damage));
        }
        // That check does not look into the pages that continue a long value. Each of them has at least 500 bytes of it.
        let overflow = "SELECT MAX(pgsize) AS size, group_concat(pageno) AS pages FROM dbstat WHERE pagetype = 'overflow' HAVING COUNT(*) > 0";
        for row in self.reading.rows(overflow)? {
            let size = columns::count(&row, "size")?;
            let mut page = vec![0; usize::try_from(size).unwrap_or_default()];
            for number in columns::text(&row, "pages")?.split(',').filter_map(|number| number.parse::<u64>().ok()) {
                self.file.read_exact_at(&mut page, number.saturating_sub(1) * size).map_err(sqlx::Error::Io)?;
                if page.iter().all(|byte| *byte == 0) {
                    return Ok(Some(format!("page {number} has only zeros")));
                }
            }
        }
        Ok(None)
    }

    /// The name and the SHA-256 of each archive of the access log.
    ///
    /// # Errors
    /// The file cannot be read.
    pub fn archives(&mut self) -> Result<Vec<(String, Hex32)>, StoreError> {
        let rows = self.reading.rows("SELECT file, digest FROM access_segment ORDER BY first")?;
        rows.iter().map(|row| Ok((columns::text(row, "file")?, columns::digest(row, "digest")?))).collect()
    }

    /// Whether the store has neither a record nor a copy.
    ///
    /// # Errors
    /// The store cannot be read.
    pub fn is_empty(&mut self) -> Result<bool, StoreError> {
        Ok(self.reading.rows(crate::backup::contents::ANY_RECORD_OR_COPY)?.is_empty())
    }

    pub fn bytes(&self) -> u64 {
        self.bytes
    }

    /// The version of its schema.
    pub fn schema(&self) -> i64 {
        self.schema
    }

    /// The content of the key file that opens it.
    pub fn key(&self) -> &[u8] {
        &self.key
    }
}

impl SnapshotReader {
    fn rows(&mut self, sql: &'static str) -> Result<Vec<Row>, StoreError> {
        self.runtime.block_on(query(sql).fetch_all(self.reader.as_mut().ok_or(StoreError::Interrupted)?))
    }
}

impl Drop for SnapshotReader {
    fn drop(&mut self) {
        let reader = self.reader.take();
        self.runtime.block_on(async {
            if let Some(mut reader) = reader {
                // If this fails, closing the connection ends the transaction.
                query("ROLLBACK").execute(&mut reader).await.ok();
            }
            self.pool.close().await;
        });
    }
}

/// Returns when `writer` has the lock for writing, and `reader` reads a state that is wholly in the database file.
async fn lock_and_read(
    path: &Path,
    writer: &mut Connection,
    reader: &mut Connection,
    patience: Duration,
) -> Result<(), OpenError> {
    let (begin, busy) = (Instant::now(), || OpenError::Busy { path: path.to_owned() });
    loop {
        // Most of the log is copied before the node has to wait.
        copy_log(reader).await?;
        let locked = query("BEGIN IMMEDIATE").execute(writer).await;
        locked.map_err(|error| if is_busy(&error) { busy() } else { error.into() })?;
        for _ in 0..READER_WAITS {
            if copy_log(reader).await? {
                query("BEGIN").execute(reader).await?;
                // A transaction chooses its state when it first reads.
                query("SELECT COUNT(*) FROM store_identity").fetch_all(reader).await?;
                return Ok(());
            }
            tokio::time::sleep(READER_WAIT).await;
        }
        query("ROLLBACK").execute(writer).await?;
        if begin.elapsed() >= patience {
            return Err(busy());
        }
        tokio::time::sleep(AGAIN_AFTER).await;
    }
}

/// Returns whether the whole write-ahead log is in the database file. A reader of an older state prevents that.
async fn copy_log(connection: &mut Connection) -> Result<bool, StoreError> {
    let row = query("PRAGMA wal_checkpoint(PASSIVE)").fetch_one(connection).await?;
    Ok(row.get::<i64>("busy")? == 0 && row.get::<i64>("log")? == row.get::<i64>("checkpointed")?)
}

fn is_busy(error: &StoreError) -> bool {
    let StoreError::Database(sqlx::Error::Database(error)) = error else { return false };
    error.code().and_then(|code| code.parse::<i32>().ok()).is_some_and(|code| code & 0xff == SQLITE_BUSY)
}

async fn schema_and_key(
    reader: &mut Connection,
    file: &KeyFile,
) -> Result<(i64, Zeroizing<Vec<u8>>, Sealer), OpenError> {
    let sealer = identity::keys(reader, file).await?;
    let key =
        std::fs::read(file.path()).map_err(|source| KeyFileError::File { path: file.path().to_owned(), source })?;
    Ok((schema::version(reader).await?, Zeroizing::new(key), sealer))
}

#[cfg(test)]
#[path = "snapshot_tests.rs"]
mod tests;
