//! A lease ensures that only one node uses a store. It has a number that grows with each new lease, and each transaction that writes
//! checks it. The same check finds a store that went back in time, which also ends the lease.
//!
//! With SQLite, the lock file decides who has the store, and the lease is replaced at once. With PostgreSQL, another machine may hold the
//! lease, so a node waits until it has expired by the server's clock.

mod renewal;

use std::sync::OnceLock;

use tokio::sync::watch;

use crate::database::sql::{Connection, Dialect, query};
use crate::error::StoreError;
use crate::restore::history::{self, History};

/// The lease of this process.
#[derive(Debug, Default)]
pub(crate) struct Lease {
    fence: OnceLock<i64>,
    history: History,
    end: watch::Sender<Option<LeaseEnd>>,
}

/// Why a process cannot write to the store any more.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LeaseEnd {
    /// Another process has the store.
    Taken,
    /// The store lacks writes that this process has seen, so nothing that it has in memory is valid. Opening the store again finds the
    /// loss.
    WentBack,
    /// The same, but the next start will not know of it, because the file for that cannot be written.
    WentBackUnnoted,
}

impl Lease {
    pub(crate) fn history(&self) -> &History {
        &self.history
    }

    /// Begins a transaction that writes. Nobody else can take the store until it ends.
    ///
    /// # Errors
    /// The lease has ended, or the database failed. The transaction may be open all the same.
    pub(crate) async fn begin(&self, connection: &mut Connection) -> Result<(), StoreError> {
        let begin = match connection.dialect() {
            Dialect::Sqlite => "BEGIN IMMEDIATE",
            Dialect::Postgres => "BEGIN",
        };
        let Some(&fence) = self.fence.get() else {
            query(begin).execute(connection).await?;
            return Ok(());
        };
        if let Some(end) = self.end() {
            return Err(end.into());
        }
        let expected = self.history.expected();
        let found = match connection.dialect() {
            // Both statements in one call, because each call wakes another thread and waits for it.
            Dialect::Sqlite => query(
                "BEGIN IMMEDIATE; SELECT fence, (SELECT value FROM store_note WHERE name = 'last_write') AS last_write
                 FROM store_lease WHERE only_row = 1",
            ),
            Dialect::Postgres => {
                query(begin).execute(connection).await?;
                query(
                    "SELECT fence, (SELECT value FROM store_note WHERE name = 'last_write') AS last_write
                     FROM store_lease WHERE only_row = 1 FOR UPDATE",
                )
            }
        };
        let Some(row) = found.fetch_optional(connection).await? else { return Err(self.went_back()) };
        let (found, write) = (row.get::<i64>("fence")?, history::last_write(&row)?);
        if found > fence {
            return Err(self.end_with(|| LeaseEnd::Taken));
        }
        // INVARIANT: nothing is written on top of a store that lacks what this process has seen in it.
        if found < fence || write < expected {
            return Err(self.went_back());
        }
        self.history.saw(write);
        Ok(())
    }

    /// Whether a connection that reads shows all that this process has seen in the store.
    pub(crate) async fn is_current(&self, connection: &mut Connection) -> Result<bool, StoreError> {
        if self.fence.get().is_none() {
            return Ok(true);
        }
        let expected = self.history.expected();
        let write = history::stored_write(connection).await?;
        self.history.saw(write);
        Ok(write >= expected)
    }

    /// Ends the lease because the store went back in time.
    pub(crate) fn went_back(&self) -> StoreError {
        self.end_with(|| match self.history.keep_for_next_start() {
            Ok(()) => LeaseEnd::WentBack,
            Err(error) => {
                tracing::error!(%error, "the file last-write in data_dir cannot be written");
                LeaseEnd::WentBackUnnoted
            }
        })
    }

    /// The first reason counts.
    fn end_with(&self, reason: impl FnOnce() -> LeaseEnd) -> StoreError {
        let mut ended = LeaseEnd::Taken;
        self.end.send_modify(|end| ended = *end.get_or_insert_with(reason));
        ended.into()
    }

    pub(crate) fn end(&self) -> Option<LeaseEnd> {
        *self.end.borrow()
    }

    /// Returns when the lease has ended.
    pub(crate) async fn ended(&self) -> LeaseEnd {
        // The sender is a part of `self`, so it is not dropped meanwhile.
        let end = self.end.subscribe().wait_for(Option::is_some).await.ok().and_then(|end| *end);
        end.unwrap_or(LeaseEnd::Taken)
    }
}

impl From<LeaseEnd> for StoreError {
    fn from(end: LeaseEnd) -> Self {
        match end {
            LeaseEnd::Taken => Self::LeaseLost,
            LeaseEnd::WentBack => Self::WentBack,
            LeaseEnd::WentBackUnnoted => Self::WentBackUnnoted,
        }
    }
}
