//! The database, SQLite or PostgreSQL: one connection that writes, a few that only read, the schema, and the lock.
//! It uses `restore` and `encryption`.

pub(crate) mod backend;
pub mod changes;
pub(crate) mod columns;
pub(crate) mod database_files;
pub(crate) mod identity;
pub(crate) mod incremental_vacuum;
pub(crate) mod lease;
pub(crate) mod location;
pub(crate) mod lock;
pub mod metadata;
pub(crate) mod migration_copy;
pub(crate) mod page;
pub(crate) mod reachability;
pub(crate) mod schema;
pub(crate) mod server;
pub(crate) mod sessions;
pub(crate) mod space;
pub(crate) mod sql;
#[cfg(feature = "testing")]
pub mod sql_counts;
pub(crate) mod wal_cleanup;
#[cfg(feature = "testing")]
pub mod write_faults;

use std::future::Future;
use std::path::Path;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use comity_core::{KnownSync, RecordId};
use sqlx::postgres::PgConnectOptions;
use sqlx::sqlite::{SqliteConnectOptions, SqliteJournalMode, SqlitePoolOptions, SqliteSynchronous};
use sqlx::{ConnectOptions as _, SqlitePool};
use tokio::sync::{broadcast, oneshot, watch};

use crate::boxed::boxed;
use crate::database::changes::{ChangeFollower, Scope};
use crate::database::database_files::DatabaseFiles;
use crate::database::lease::{Lease, LeaseEnd};
use crate::database::reachability::Reachability;
use crate::database::sessions::{ACQUIRE_TIMEOUT, Sessions};
pub(crate) use crate::database::sql::{Connection, Dialect};
use crate::database::sql::{Effect, Raw};
use crate::error::StoreError;
use crate::open_error::OpenError;
use crate::restore::history;

/// The future of what a transaction does.
pub(crate) type Work<'c, T, E> = Pin<Box<dyn Future<Output = Result<T, E>> + Send + 'c>>;

const READERS: u32 = 4;
/// SQLite's cache for the connection that writes, in KiB. SQLite expects a negative number. Reading index pages again and again is
/// otherwise the largest cost of an exchange.
const WRITER_CACHE: &str = "-32768";
/// The cache of each connection that reads. SQLite empties it after every write.
const READER_CACHE: &str = "-4096";
/// How many rows are read in advance.
const ROW_BUFFER: usize = 1_024;
/// After so many pages of 4 KiB, SQLite copies its write-ahead log into the database file.
const CHECKPOINT_PAGES: &str = "4000";
/// `wal_cleanup.rs` sets the same value again.
pub(crate) const BUSY_TIMEOUT: Duration = Duration::from_secs(10);

/// The connections. Cheap to clone.
#[derive(Debug, Clone)]
pub(crate) struct Database {
    pools: KnownSync<Pools>,
    lease: Arc<Lease>,
    queued: watch::Sender<u64>,
    changed: watch::Sender<()>,
    scopes: broadcast::Sender<Scope>,
    /// What the transactions of this clone change. `None` if they are not reported.
    scope: Option<Scope>,
    has_erased: watch::Sender<bool>,
    /// Only for SQLite.
    files: Option<Arc<DatabaseFiles>>,
    /// Whether a commit failed and [`Database::sync_after_failure`] was not called since.
    is_unsynced: Arc<AtomicBool>,
    #[cfg(feature = "testing")]
    pub(crate) write_faults: crate::database::write_faults::WriteFaults,
}

#[derive(Debug, Clone)]
enum Pools {
    Sqlite { writer: SqlitePool, reader: SqlitePool },
    Postgres { writer: Sessions, reader: Sessions, server: Arc<Reachability> },
}

impl Database {
    /// Opens a SQLite file, which must exist. Waits for other programs that read an older state of it.
    pub(crate) async fn open_file(path: &Path) -> Result<Self, OpenError> {
        let options = SqliteConnectOptions::new()
            .filename(path)
            .create_if_missing(false)
            .foreign_keys(true)
            .busy_timeout(BUSY_TIMEOUT)
            // Deleted data is overwritten: a destroyed key must not stay on a free page.
            .pragma("secure_delete", "ON")
            // As many rows as a page has items, so that the two threads do not wait for each other.
            .row_buffer_size(ROW_BUFFER)
            .disable_statement_logging();
        // What is acknowledged must be on disk: FULL syncs the write-ahead log at each commit.
        let writing = options.clone().journal_mode(SqliteJournalMode::Wal).synchronous(SqliteSynchronous::Full);
        let writing = writing.pragma("cache_size", WRITER_CACHE).pragma("wal_autocheckpoint", CHECKPOINT_PAGES);
        let options = options.pragma("cache_size", READER_CACHE);
        let files = DatabaseFiles::of(path).map_err(|source| OpenError::File { path: path.to_owned(), source })?;
        let writer = pool_options(1).connect_with(writing).await.map_err(StoreError::from)?;
        let reader = pool_options(READERS).connect_lazy_with(options.read_only(true));
        let database = Self { files: Some(Arc::new(files)), ..Self::new(Pools::Sqlite { writer, reader }) };
        // The process before this one may have ended after a failed sync.
        database.is_unsynced.store(true, Ordering::Release);
        loop {
            match database.ensure_synced().await {
                Err(StoreError::Unsynced) => {
                    tracing::warn!("a backup or another program reads national.db: waiting until it has ended");
                    tokio::time::sleep(Duration::from_secs(1)).await;
                }
                synced => return Ok(synced.map(|()| database)?),
            }
        }
    }

    /// Connects to PostgreSQL.
    ///
    /// # Errors
    /// It cannot be reached, is a standby, or is configured to answer before the data is on disk.
    pub(crate) async fn open_server(options: PgConnectOptions) -> Result<Self, OpenError> {
        let server = Arc::new(Reachability::new(options));
        let (writer, reader) = (Sessions::writer(Arc::clone(&server)), Sessions::readers(Arc::clone(&server), READERS));
        server::ensure_own_sessions(&writer, &reader).await?;
        Ok(Self::new(Pools::Postgres { writer, reader, server }))
    }

    fn new(pools: Pools) -> Self {
        Self {
            pools: KnownSync::new(pools),
            lease: Arc::default(),
            queued: watch::Sender::new(0),
            changed: watch::Sender::new(()),
            scopes: changes::channel(),
            scope: Some(Scope::Anything),
            has_erased: watch::Sender::new(false),
            files: None,
            is_unsynced: Arc::default(),
            #[cfg(feature = "testing")]
            write_faults: Default::default(),
        }
    }

    pub(crate) fn dialect(&self) -> Dialect {
        match *self.pools {
            Pools::Sqlite { .. } => Dialect::Sqlite,
            Pools::Postgres { .. } => Dialect::Postgres,
        }
    }

    /// `None` for a file.
    pub(crate) fn server(&self) -> Option<&Reachability> {
        match &*self.pools {
            Pools::Sqlite { .. } => None,
            Pools::Postgres { server, .. } => Some(server),
        }
    }

    /// The lease of this process on the store.
    pub(crate) fn lease(&self) -> &Arc<Lease> {
        &self.lease
    }

    /// The connection that writes, outside of any transaction: for migrations, and for statements that cannot be in a transaction.
    #[boxed]
    pub(crate) async fn writer(&self) -> Result<Connection, StoreError> {
        Ok(match &*self.pools {
            Pools::Sqlite { writer, .. } => writer.acquire().await?.into(),
            Pools::Postgres { writer, .. } => writer.acquire().await?.into(),
        })
    }

    /// A connection that reads one state of the database until it is dropped.
    #[boxed]
    pub(crate) async fn read(&self) -> Result<Connection, StoreError> {
        if let Some(end) = self.lease.end().filter(|end| *end != LeaseEnd::Taken) {
            return Err(end.into());
        }
        // A new reader must not open another write-ahead log than the one that is being written: it would keep using it.
        if let Some(files) = &self.files {
            files.ensure_unmoved()?;
        }
        match &*self.pools {
            Pools::Sqlite { reader, .. } => Ok(reader.begin().await?.into()),
            Pools::Postgres { reader, .. } => {
                // An open connection may lead to a former primary. A new one leads to the present one.
                for _ in 0..2 {
                    let mut connection = Connection::from(reader.read().await?);
                    // INVARIANT: nothing is read from a state that is older than one that this process has seen.
                    if self.lease.is_current(&mut connection).await? {
                        return Ok(connection);
                    }
                    if let Raw::Postgres(session) = connection.raw() {
                        session.discard_all();
                    }
                }
                Err(self.lease.went_back())
            }
        }
    }

    /// Runs one transaction that writes. It runs to its end even if the caller stops waiting. If `work` returns an error, the transaction
    /// is rolled back.
    pub(crate) async fn write<T, E, F>(&self, work: F) -> Result<T, E>
    where
        F: for<'c> FnOnce(&'c mut Connection) -> Work<'c, T, E> + Send + 'static,
        T: Send + 'static,
        E: From<StoreError> + Send + 'static,
    {
        let database = self.clone();
        let (answer, answered) = oneshot::channel();
        spawn(Box::pin(async move {
            let written = async {
                let mut writing = database.begin().await?;
                let done = work(writing.connection()?).await;
                writing.end(done).await
            };
            #[cfg(feature = "testing")]
            let written = database.write_faults.apply(written);
            answer.send(written.await).ok();
        }));
        answered.await.unwrap_or_else(|_| Err(StoreError::Interrupted.into()))
    }

    /// Begins a transaction that writes. Others wait until it has ended. The caller must not be cancelled: if the transaction is dropped
    /// before its end, its connection is closed.
    #[boxed]
    pub(crate) async fn begin(&self) -> Result<WriteTransaction, StoreError> {
        let mut writing = WriteTransaction { connection: Some(self.writer().await?), database: self.clone() };
        if self.is_unsynced.load(Ordering::Acquire) {
            self.sync_after_failure(writing.connection()?).await?;
        }
        // INVARIANT: a process that lost the lease on the store writes nothing any more.
        match self.lease.begin(writing.connection()?).await {
            Ok(()) => {
                writing.connection()?.take_effect();
                Ok(writing)
            }
            Err(error) => writing.end(Err(error)).await,
        }
    }

    /// After a failed commit, makes sure that SQLite shows only what is on disk.
    ///
    /// When a sync of the write-ahead log fails, the operating system marks the pages as written although they are not. The next sync
    /// succeeds without writing them. SQLite itself ignores the failed commit and overwrites it. But a process that reads the log again,
    /// after a restart or with a new only connection, finds the commit complete in the system's memory and uses it. Everything appended
    /// and synced after it would be lost with it in a power failure. Therefore the whole log is first copied into the database file,
    /// which is synced, and a new log begins.
    async fn sync_after_failure(&self, connection: &mut Connection) -> Result<(), StoreError> {
        // PostgreSQL stops if a sync fails, and recovers from what is on disk.
        if self.dialect() == Dialect::Sqlite {
            let moved = crate::database::sql::query("PRAGMA wal_checkpoint(TRUNCATE)").fetch_one(connection).await?;
            if moved.get::<i64>("busy")? != 0 {
                return Err(StoreError::Unsynced);
            }
        }
        self.is_unsynced.store(false, Ordering::Release);
        Ok(())
    }

    /// Returns when everything that can be read is on disk, even after a failed commit.
    pub(crate) async fn ensure_synced(&self) -> Result<(), StoreError> {
        if self.is_unsynced.load(Ordering::Acquire) {
            let database = self.clone();
            let task = tokio::spawn(async move { database.sync_after_failure(&mut database.writer().await?).await });
            return task.await.map_err(|_| StoreError::Interrupted)?;
        }
        Ok(())
    }

    pub(crate) fn watch_changes(&self) -> watch::Receiver<()> {
        self.changed.subscribe()
    }

    pub(crate) fn follow_changes(&self) -> ChangeFollower {
        ChangeFollower(self.scopes.subscribe())
    }

    /// The same database, for transactions that are reported to no watcher or follower of changes.
    pub(crate) fn unwatched(&self) -> Self {
        Self { scope: None, ..self.clone() }
    }

    /// The same database, for a transaction that changes only these records or copies.
    pub(crate) fn changing(&self, records: impl IntoIterator<Item = RecordId>) -> Self {
        Self { scope: Some(Scope::Records(records.into_iter().collect())), ..self.clone() }
    }

    /// Changes when a transaction erases something.
    pub(crate) fn watch_erasures(&self) -> watch::Receiver<bool> {
        self.has_erased.subscribe()
    }

    /// Whether something was erased since [`Self::note_forgotten`]. Call both while holding the connection that writes.
    pub(crate) fn has_erased(&self) -> bool {
        *self.has_erased.borrow()
    }

    pub(crate) fn note_forgotten(&self) {
        // Nobody waits for this.
        self.has_erased.send_if_modified(|has_erased| {
            *has_erased = false;
            false
        });
    }

    /// Notifies those who wait for queued records. Call this after the commit.
    pub(crate) fn notify_queued(&self) {
        self.queued.send_modify(|count| *count = count.wrapping_add(1));
    }

    pub(crate) fn watch_queued(&self) -> watch::Receiver<u64> {
        self.queued.subscribe()
    }

    /// Waits for running transactions and closes every connection.
    pub(crate) async fn close(&self) {
        match &*self.pools {
            Pools::Sqlite { writer, reader } => {
                reader.close().await;
                writer.close().await;
            }
            Pools::Postgres { writer, reader, .. } => {
                reader.close().await;
                writer.close().await;
            }
        }
    }
}

/// A transaction that writes. If it was not ended, for example because of a panic, its connection is closed.
#[derive(Debug)]
pub(crate) struct WriteTransaction {
    connection: Option<Connection>,
    database: Database,
}

/// With PostgreSQL: the name of the note on when a key was last destroyed, while the tables' files may still have it.
pub(crate) const LAST_DESTRUCTION: &str = "last_destruction";

impl WriteTransaction {
    pub(crate) fn connection(&mut self) -> Result<&mut Connection, StoreError> {
        self.connection.as_mut().ok_or(StoreError::Interrupted)
    }

    /// Commits if `done` is a success. Otherwise rolls back.
    pub(crate) async fn end<T, E: From<StoreError>>(mut self, done: Result<T, E>) -> Result<T, E> {
        // INVARIANT: what is acknowledged is in the file that the path names.
        let done = match (&self.database.files, done) {
            (Some(files), Ok(value)) => files.ensure_unmoved_writing().map(|()| value).map_err(E::from),
            (_, done) => done,
        };
        let ended = match done.is_ok() {
            true => self.commit().await,
            false => crate::database::sql::query("ROLLBACK").execute(self.connection()?).await.map(drop),
        };
        match (&done, ended) {
            (_, Ok(())) => self.connection = None,
            // It is unknown whether the database committed, so the connection is not used again.
            (Ok(_), Err(error)) => {
                self.database.is_unsynced.store(true, Ordering::Release);
                return Err(error.into());
            }
            // If the disk is full or fails, SQLite rolls back by itself. A new connection works as soon as the disk does.
            (Err(_), Err(_)) => {}
        }
        done
    }

    async fn commit(&mut self) -> Result<(), StoreError> {
        let connection = self.connection.as_mut().ok_or(StoreError::Interrupted)?;
        let (effect, history) = (connection.take_effect(), self.database.lease.history());
        if effect == Effect::Erased && connection.dialect() == Dialect::Postgres {
            let note = crate::database::sql::query(
                "INSERT INTO store_note (name, value) VALUES ($1, $2)
                 ON CONFLICT (name) DO UPDATE SET value = excluded.value",
            );
            note.bind(LAST_DESTRUCTION).bind(comity_system::now().as_seconds().to_string()).execute(connection).await?;
        }
        let committed = match (effect != Effect::Unchanged).then(|| history.issue()).flatten() {
            Some(write) => history::commit_as(connection, write).await.map(|()| history.saw(write)),
            None => crate::database::sql::query("COMMIT").execute(connection).await.map(drop),
        };
        // Watchers are told after the commit, so that they can read the change. They are also told of a commit that
        // failed, because it may have been stored.
        if effect != Effect::Unchanged
            && let Some(scope) = &self.database.scope
        {
            self.database.changed.send_replace(());
            // Sending fails if nobody follows.
            self.database.scopes.send(scope.clone()).ok();
        }
        if effect == Effect::Erased {
            self.database.has_erased.send_replace(true);
        }
        committed
    }
}

impl Drop for WriteTransaction {
    fn drop(&mut self) {
        if let Some(connection) = &mut self.connection {
            connection.discard();
            if let Some(files) = &self.database.files {
                files.forget_log();
            }
        }
    }
}

/// Not generic, so that tokio's code for a task is compiled once and not for each kind of transaction.
fn spawn(task: Pin<Box<dyn Future<Output = ()> + Send>>) {
    tokio::spawn(task);
}

fn pool_options(connections: u32) -> SqlitePoolOptions {
    SqlitePoolOptions::new()
        .max_connections(connections)
        .acquire_timeout(ACQUIRE_TIMEOUT)
        .idle_timeout(None)
        .max_lifetime(None)
        .test_before_acquire(false)
}
