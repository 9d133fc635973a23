//! Notices a store that went back in time, as after a failover to a standby that lacks the last commits.
//!
//! Each transaction that changes something stores a number that is higher than all before it. The node remembers the highest one that
//! it has seen, in memory and in a file outside the database. A store that shows a lower one has lost writes.
//!
//! The file is not synced after each write. After a power cut it may be older than the store, which does no harm. For SQLite it exists
//! only after a first loss, because that database is on the same disk.

use std::fs::{File, OpenOptions};
use std::io;
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::path::PathBuf;
use std::sync::{Mutex, MutexGuard, PoisonError};

use comity_core::values::canonical::{self, Hex32};
use serde::{Deserialize, Serialize};

use crate::database::columns;
use crate::database::sql::{Connection, Dialect, Row, query};
use crate::error::StoreError;
use crate::open_error::OpenError;

/// The file has a fixed length of less than a sector, so that one write replaces all of it.
const FILE_BYTES: usize = 256;

/// What this process knows of the store's past.
#[derive(Debug, Default)]
pub(crate) struct History {
    /// `None` until the store is open. Transactions have no numbers until then.
    state: Mutex<Option<State>>,
}

#[derive(Debug)]
struct State {
    seen: StoreProgress,
    /// The last number that was given to a transaction. None is given twice, because a commit that failed may have been stored.
    issued: u64,
    /// While there are any, the file keeps what was reached before them, so that the newer store can be put back.
    undeclared: Vec<LostWrites>,
    path: PathBuf,
    file: Option<File>,
}

/// How far a store has got.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct StoreProgress {
    write: u64,
    log: LogPosition,
}

/// The head of the access log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LogPosition {
    pub incarnation: u64,
    pub size: u64,
    pub root: Hex32,
}

/// Writes that this node has seen in the store and that are gone. They need not include leaves of the access log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct LostWrites {
    /// The access log before the loss.
    pub reached: LogPosition,
    /// How many leaves it had afterwards.
    pub kept: u64,
}

impl History {
    /// Compares the store with the file. The caller must then call [`Self::store_undeclared`] in the next transaction.
    pub(crate) async fn open(
        &self,
        connection: &mut Connection,
        path: PathBuf,
        log: LogPosition,
    ) -> Result<(), OpenError> {
        let write = stored_write(connection).await?;
        let noted = query("SELECT value FROM store_note WHERE name = 'lost_writes'").fetch_optional(connection).await?;
        let noted = noted.map(|row| columns::document(columns::text(&row, "value")?.as_bytes(), "lost_writes"));
        let mut undeclared: Vec<LostWrites> = noted.transpose()?.unwrap_or_default();
        undeclared.retain(|lost| lost.reached.incarnation >= log.incarnation);
        let failed = |source| OpenError::File { path: path.clone(), source };
        let bytes = match std::fs::read(&path) {
            Ok(bytes) => Some(bytes),
            Err(error) if error.kind() == io::ErrorKind::NotFound => None,
            Err(error) => return Err(failed(error)),
        };
        // A power cut can leave a new file empty.
        let before: Option<StoreProgress> =
            bytes.as_ref().and_then(|it| canonical::from_slice(it.trim_ascii_end()).ok());
        if let Some(before) = before.filter(|before| before.write > write) {
            let reached = if before.log.incarnation < log.incarnation { log } else { before.log };
            undeclared.push(LostWrites { reached, kept: log.size });
        }
        let is_kept = bytes.is_some() || connection.dialect() == Dialect::Postgres;
        let file = is_kept.then(|| private().open(&path)).transpose().map_err(failed)?;
        let issued = before.map_or(write, |before| before.write.max(write));
        *self.state() = Some(State { seen: StoreProgress { write, log }, issued, undeclared, path, file });
        Ok(())
    }

    /// Notes that the store comes from a backup, which lacks whatever was written later. Call this after [`Self::open`].
    pub(crate) fn note_restored(&self) {
        if let Some(state) = self.state().as_mut().filter(|state| state.undeclared.is_empty()) {
            state.undeclared.push(LostWrites { reached: state.seen.log, kept: state.seen.log.size });
        }
    }

    /// INVARIANT: the losses are in the first transaction that gets a number. So a store with a high enough number knows what it lacks.
    pub(crate) async fn store_undeclared(&self, connection: &mut Connection) -> Result<(), StoreError> {
        let undeclared = self.undeclared();
        if !undeclared.is_empty() {
            query(
                "INSERT INTO store_note (name, value) VALUES ('lost_writes', $1)
                 ON CONFLICT (name) DO UPDATE SET value = excluded.value",
            )
            .bind(String::from_utf8_lossy(&canonical::to_vec(&undeclared)).into_owned())
            .execute(connection)
            .await?;
        }
        Ok(())
    }

    /// The losses after which no new incarnation of the access log has begun.
    pub(crate) fn undeclared(&self) -> Vec<LostWrites> {
        self.state().as_ref().map(|state| state.undeclared.clone()).unwrap_or_default()
    }

    /// The number that the store must have reached. Call this before the store is asked for its own.
    pub(crate) fn expected(&self) -> u64 {
        self.state().as_ref().map_or(0, |state| state.seen.write)
    }

    /// The number for a transaction.
    pub(crate) fn issue(&self) -> Option<u64> {
        self.state().as_mut().map(|state| {
            state.issued = state.issued.saturating_add(1);
            state.issued
        })
    }

    /// Notes a number that is in the store.
    pub(crate) fn saw(&self, write: u64) {
        if let Some(state) = self.state().as_mut().filter(|state| state.seen.write < write) {
            state.seen.write = write;
            state.save();
        }
    }

    pub(crate) fn saw_log(&self, log: LogPosition) {
        if let Some(state) = self.state().as_mut() {
            state.seen.log = log;
            state.undeclared.retain(|lost| lost.reached.incarnation >= log.incarnation);
            state.save();
        }
    }

    /// Puts the file on disk, so that the next start finds that the store went back.
    pub(crate) fn keep_for_next_start(&self) -> io::Result<()> {
        let mut state = self.state();
        let Some(state) = state.as_mut().filter(|state| state.undeclared.is_empty()) else { return Ok(()) };
        let file = private().open(&state.path)?;
        write(&file, state.seen)?;
        file.sync_all()
    }

    fn state(&self) -> MutexGuard<'_, Option<State>> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl State {
    fn save(&self) {
        if let Some(file) = self.file.as_ref().filter(|_| self.undeclared.is_empty())
            && let Err(error) = write(file, self.seen)
        {
            tracing::error!(%error, path = %self.path.display(), "the number of the last write cannot be noted");
        }
    }
}

/// The number of the last transaction that a connection sees.
pub(crate) async fn stored_write(connection: &mut Connection) -> Result<u64, StoreError> {
    let row = query("SELECT (SELECT value FROM store_note WHERE name = 'last_write') AS last_write");
    last_write(&row.fetch_one(connection).await?)
}

/// Reads the column `last_write`. A store without a number has 0.
pub(crate) fn last_write(row: &Row) -> Result<u64, StoreError> {
    Ok(columns::parsed_if_any(row, "last_write")?.unwrap_or(0))
}

/// Commits a transaction together with its number.
pub(crate) async fn commit_as(connection: &mut Connection, write: u64) -> Result<(), StoreError> {
    let commit = match connection.dialect() {
        // Both statements in one call, because each call wakes another thread and waits for it.
        Dialect::Sqlite => query(
            "INSERT INTO store_note (name, value) VALUES ('last_write', $1)
             ON CONFLICT (name) DO UPDATE SET value = excluded.value; COMMIT",
        )
        .bind(write.to_string()),
        Dialect::Postgres => {
            query(
                "INSERT INTO store_note (name, value) VALUES ('last_write', $1)
                 ON CONFLICT (name) DO UPDATE SET value = excluded.value",
            )
            .bind(write.to_string())
            .execute(connection)
            .await?;
            query("COMMIT")
        }
    };
    commit.execute(connection).await.map(drop)
}

fn write(file: &File, reached: StoreProgress) -> io::Result<()> {
    let mut bytes = canonical::to_vec(&reached);
    bytes.resize(FILE_BYTES, b' ');
    file.write_all_at(&bytes, 0)
}

fn private() -> OpenOptions {
    let mut options = OpenOptions::new();
    options.write(true).create(true).truncate(false).mode(0o600);
    options
}

#[cfg(test)]
#[path = "history_tests.rs"]
mod tests;
