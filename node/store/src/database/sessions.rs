//! A pool of connections to PostgreSQL in which no wait is endless. sqlx's pool waits without a limit when a connection is given back,
//! so a silent server would keep that connection's place for ever.

use std::future::Future;
use std::pin::Pin;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use sqlx::PgConnection;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::{Instant, sleep, timeout};

use crate::boxed::boxed;
use crate::database::backend::Backend;
use crate::database::reachability::{Reachability, close, ensure_fit, in_time, is_temporary, silence};
use crate::error::StoreError;

/// How long a caller waits until others have given back a connection.
pub(crate) const ACQUIRE_TIMEOUT: Duration = Duration::from_secs(30);
/// How long a caller tries to connect, unless the server is known to be away. A restart that is shorter fails no call.
const RETRY_FOR: Duration = Duration::from_secs(3);
const RETRY_AFTER: Duration = Duration::from_millis(100);

/// So that the server ends the sessions of a machine that vanished, after a minute.
const KEEPALIVES: &str = "SET tcp_keepalives_idle = 30; SET tcp_keepalives_interval = 10; SET tcp_keepalives_count = 3";

/// The future of a statement.
pub(crate) type Answer<'c, T> = Pin<Box<dyn Future<Output = T> + Send + 'c>>;

/// Clones share one pool.
#[derive(Debug, Clone)]
pub(crate) struct Sessions {
    server: Arc<Reachability>,
    size: u32,
    is_writer: bool,
    turns: Arc<Semaphore>,
    idle: Arc<Mutex<Vec<OpenSession>>>,
}

#[derive(Debug)]
struct OpenSession {
    connection: PgConnection,
    backend: Backend,
}

/// A connection that goes back to its pool when it is dropped.
#[derive(Debug)]
pub(crate) struct Session {
    /// `None` after it was closed.
    open: Option<Box<OpenSession>>,
    /// Whether a transaction is to be rolled back before others use the connection.
    is_reading: bool,
    pool: Sessions,
    turn: Option<OwnedSemaphorePermit>,
}

impl Sessions {
    pub(crate) fn readers(server: Arc<Reachability>, size: u32) -> Self {
        Self { server, size, is_writer: false, turns: Arc::new(Semaphore::new(size as usize)), idle: Arc::default() }
    }

    /// The one connection that writes.
    pub(crate) fn writer(server: Arc<Reachability>) -> Self {
        Self { is_writer: true, ..Self::readers(server, 1) }
    }

    /// INVARIANT: the connection has just shown that it works and leads to a server that accepts writes. So no request fails because the
    /// server closed a connection earlier, and none stays with a standby.
    #[boxed]
    pub(crate) async fn acquire(&self) -> Result<Session, StoreError> {
        let turn = timeout(ACQUIRE_TIMEOUT, Arc::clone(&self.turns).acquire_owned()).await;
        let turn = turn.map_err(|_| sqlx::Error::PoolTimedOut)?.map_err(|_| StoreError::Interrupted)?;
        let open = match self.reuse().await {
            Some(open) => Ok(open),
            None => self.connect_patiently().await,
        };
        self.server.note(&open);
        Ok(Session { open: Some(Box::new(open?)), is_reading: false, pool: self.clone(), turn: Some(turn) })
    }

    /// A connection that reads one state of the database until it is dropped.
    pub(crate) async fn read(&self) -> Result<Session, StoreError> {
        let mut session = self.acquire().await?;
        session.is_reading = true;
        let begin = sqlx::raw_sql("BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY");
        session.run(|connection| Box::pin(begin.execute(connection))).await??;
        Ok(session)
    }

    async fn reuse(&self) -> Option<OpenSession> {
        let mut open = self.idle().pop()?;
        if ensure_fit(&mut open.connection).await.is_ok() {
            return Some(open);
        }
        // The others lead to the same server.
        self.idle().clear();
        None
    }

    async fn connect_patiently(&self) -> Result<OpenSession, StoreError> {
        let give_up = Instant::now() + RETRY_FOR;
        loop {
            match self.connect().await {
                Err(error) if is_temporary(&error) && self.server.outage().is_none() && Instant::now() < give_up => {
                    sleep(RETRY_AFTER).await;
                }
                connected => return connected,
            }
        }
    }

    async fn connect(&self) -> Result<OpenSession, StoreError> {
        let mut connection = self.server.connect().await?;
        in_time(sqlx::raw_sql(KEEPALIVES).execute(&mut connection)).await?;
        Ok(OpenSession { backend: Backend::of(&mut connection).await?, connection })
    }

    /// Waits until all connections are given back, and closes them.
    pub(crate) async fn close(&self) {
        let _turns = self.turns.acquire_many(self.size).await;
        self.turns.close();
        let idle = std::mem::take(&mut *self.idle());
        for open in idle {
            close(open.connection).await;
        }
    }

    fn idle(&self) -> MutexGuard<'_, Vec<OpenSession>> {
        self.idle.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Session {
    /// Runs statements for as long as the server works on them. If it does not, or if the caller stops waiting, the connection is closed.
    ///
    /// # Errors
    /// The server went silent, now or at an earlier statement.
    pub(crate) async fn run<T>(
        &mut self,
        statements: impl for<'c> FnOnce(&'c mut PgConnection) -> Answer<'c, T>,
    ) -> Result<T, StoreError> {
        let mut open = self.open.take().ok_or_else(silence)?;
        let OpenSession { connection, backend } = &mut *open;
        let answered = tokio::select! {
            biased;
            answer = statements(connection) => Ok(answer),
            () = backend.wait_until_unresponsive(&self.pool.server, self.pool.is_writer) => Err(silence().into()),
        };
        match &answered {
            Ok(_) => self.open = Some(open),
            Err(_) => self.pool.server.note(&answered),
        }
        answered
    }

    /// Closes the connection.
    pub(crate) fn discard(&mut self) {
        self.open = None;
    }

    /// Closes the connection and those that wait in its pool, because they lead to the wrong server.
    pub(crate) fn discard_all(&mut self) {
        self.discard();
        self.pool.idle().clear();
    }
}

impl Drop for Session {
    fn drop(&mut self) {
        let Some(mut open) = self.open.take() else { return };
        if !self.is_reading {
            self.pool.idle().push(*open);
        } else if let Ok(runtime) = tokio::runtime::Handle::try_current() {
            let (pool, turn) = (self.pool.clone(), self.turn.take());
            runtime.spawn(async move {
                if in_time(sqlx::raw_sql("ROLLBACK").execute(&mut open.connection)).await.is_ok() {
                    pool.idle().push(*open);
                }
                drop(turn);
            });
        }
    }
}
