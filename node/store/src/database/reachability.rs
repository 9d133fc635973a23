//! Connects to a PostgreSQL server, and remembers whether it can be used.

use std::future::Future;
use std::io;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use sqlx::postgres::PgConnectOptions;
use sqlx::{ConnectOptions as _, Connection as _, PgConnection, Row as _};
use tokio::time::{Instant, timeout};

use crate::error::StoreError;

const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);
/// The time limit for a question that a server answers at once.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

/// With any of these off, the server can lose what it has acknowledged.
const DURABLE: [&str; 3] = ["synchronous_commit", "fsync", "full_page_writes"];
const SETTINGS: &str = "SELECT current_setting('transaction_read_only') AS read_only,
    current_setting('synchronous_commit') AS synchronous_commit, current_setting('fsync') AS fsync,
    current_setting('full_page_writes') AS full_page_writes";

#[derive(Debug)]
pub(crate) struct Reachability {
    options: PgConnectOptions,
    outage: Mutex<Option<Outage>>,
    /// How many statements have been waiting for a lock or for a standby for some seconds.
    blocked: AtomicUsize,
    /// Above 0 while the connection that writes is in a long statement.
    stalled: AtomicUsize,
    /// When the last probe ended. Locked during a probe, so that there is at most one connection for it.
    probed: tokio::sync::Mutex<Option<Instant>>,
}

/// Why a server cannot be used.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Outage {
    Away,
    ReadOnly,
    NotDurable,
    Blocked,
    Stalled,
}

/// Counts a statement as blocked or stalled until it is dropped.
#[derive(Debug)]
pub(crate) struct StatementGuard<'a>(&'a AtomicUsize);

impl Reachability {
    pub(crate) fn new(options: PgConnectOptions) -> Self {
        let options = options.application_name("comity-node").disable_statement_logging();
        Self {
            options,
            outage: Mutex::default(),
            blocked: AtomicUsize::new(0),
            stalled: AtomicUsize::new(0),
            probed: tokio::sync::Mutex::default(),
        }
    }

    /// Why the server could not be used when it was last needed. The renewal of the lease needs it every few seconds.
    pub(crate) fn outage(&self) -> Option<Outage> {
        let blocked = (self.blocked.load(Ordering::Acquire) > 0).then_some(Outage::Blocked);
        let stalled = (self.stalled.load(Ordering::Acquire) > 0).then_some(Outage::Stalled);
        self.outage.lock().unwrap_or_else(PoisonError::into_inner).or(blocked).or(stalled)
    }

    /// Remembers the result of an attempt to use the server.
    pub(crate) fn note<T>(&self, result: &Result<T, StoreError>) {
        *self.outage.lock().unwrap_or_else(PoisonError::into_inner) = result.as_ref().err().and_then(Outage::of);
    }

    pub(crate) fn blocked(&self) -> StatementGuard<'_> {
        self.blocked.fetch_add(1, Ordering::AcqRel);
        StatementGuard(&self.blocked)
    }

    pub(crate) fn stalled(&self) -> StatementGuard<'_> {
        self.stalled.fetch_add(1, Ordering::AcqRel);
        StatementGuard(&self.stalled)
    }

    /// A new connection to a server that is fit for the store.
    pub(crate) async fn connect(&self) -> Result<PgConnection, StoreError> {
        let connected = timeout(CONNECT_TIMEOUT, Box::pin(self.options.connect())).await;
        let mut connection = connected.map_err(|_| silence())??;
        match ensure_fit(&mut connection).await {
            Ok(()) => Ok(connection),
            Err(error) => {
                close(connection).await;
                Err(error)
            }
        }
    }

    /// Whether the server can be used now. Callers that arrive during a probe get its result.
    pub(crate) async fn probe(&self) -> bool {
        let asked = Instant::now();
        let mut probed = self.probed.lock().await;
        if probed.is_none_or(|ended| ended < asked) {
            let connected = self.connect().await;
            self.note(&connected);
            if let Ok(connection) = connected {
                close(connection).await;
            }
            *probed = Some(Instant::now());
        }
        self.outage().is_none()
    }
}

impl Outage {
    pub(crate) fn of(error: &StoreError) -> Option<Self> {
        match error {
            StoreError::ReadOnlyServer => Some(Self::ReadOnly),
            StoreError::NotDurable { .. } => Some(Self::NotDurable),
            StoreError::Database(error) if is_away(error) => Some(Self::Away),
            _ => None,
        }
    }
}

impl StoreError {
    /// Whether it ends when the store's server can be used again, or when the node has opened the store again.
    pub fn is_outage(&self) -> bool {
        Outage::of(self).is_some() || is_temporary(self) || matches!(self, Self::WentBack)
    }

    /// Whether a server has answered that it has no such database (`invalid_catalog_name`).
    pub fn is_missing_database(&self) -> bool {
        matches!(self, Self::Database(sqlx::Error::Database(said)) if said.code().as_deref() == Some("3D000"))
    }
}

impl Drop for StatementGuard<'_> {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::AcqRel);
    }
}

/// Checks that the server answers, accepts writes, and has them on disk before it acknowledges them. The settings can change while a
/// connection is open. It uses no prepared statement, so that it works through any connection pooler.
pub(crate) async fn ensure_fit(connection: &mut PgConnection) -> Result<(), StoreError> {
    let row = in_time(sqlx::raw_sql(SETTINGS).fetch_one(connection)).await?;
    if row.try_get::<&str, _>("read_only")? == "on" {
        return Err(StoreError::ReadOnlyServer);
    }
    for setting in DURABLE {
        if row.try_get::<&str, _>(setting)? == "off" {
            return Err(StoreError::NotDurable { setting });
        }
    }
    Ok(())
}

/// Waits for something that a server does at once.
pub(crate) async fn in_time<T>(answer: impl Future<Output = sqlx::Result<T>>) -> sqlx::Result<T> {
    timeout(ANSWER_TIMEOUT, Box::pin(answer)).await.unwrap_or_else(|_| Err(silence()))
}

pub(crate) fn silence() -> sqlx::Error {
    io::Error::new(io::ErrorKind::TimedOut, "the server does not answer").into()
}

/// Tells the server that a connection ends. It ends even if that fails.
pub(crate) async fn close(connection: PgConnection) {
    in_time(connection.close()).await.ok();
}

/// Whether waiting may help: the server is away, is a standby, or has no connection left.
pub(crate) fn is_temporary(error: &StoreError) -> bool {
    match error {
        StoreError::ReadOnlyServer => true,
        StoreError::Database(cause) => is_away(cause) || is_full(error),
        _ => false,
    }
}

/// Whether the server, the database or the user has no connection left (`too_many_connections`).
pub(crate) fn is_full(error: &StoreError) -> bool {
    matches!(error, StoreError::Database(sqlx::Error::Database(said)) if said.code().as_deref() == Some("53300"))
}

/// Whether a server cannot be reached, or is starting or stopping.
fn is_away(error: &sqlx::Error) -> bool {
    match error {
        sqlx::Error::Io(_) | sqlx::Error::PoolTimedOut => true,
        sqlx::Error::Database(said) => match said.code().as_deref() {
            // admin_shutdown, crash_shutdown, cannot_connect_now
            Some("57P01" | "57P02" | "57P03") => true,
            Some("08P01") => pooler_says_away(said.message()),
            _ => false,
        },
        _ => false,
    }
}

/// PgBouncer gives all its own errors the code of a protocol violation, also those that no waiting ends.
fn pooler_says_away(message: &str) -> bool {
    const AWAY: [&str; 10] = [
        "client_login_timeout (server down)",
        "query_wait_timeout",
        "server conn crashed?",
        "pgbouncer cannot connect to server",
        "server login has been failing, try again later",
        // Newer versions repeat the last error instead, which may also be a wrong password.
        "cached error: connect failed",
        "cached error: connect timeout",
        "cached error: cannot connect",
        "cached error: server DNS lookup failed",
        "cached error: the database system is ",
    ];
    AWAY.iter().any(|words| message.contains(words))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_poolers_words_for_a_server_that_is_down_count_as_away() {
        let cached = |error: &str| format!("server login has been failing, cached error: {error} (server_login_retry)");
        assert!(pooler_says_away("server login has been failing, try again later (server_login_retry)"));
        assert!(pooler_says_away(&cached("connect failed")));
        assert!(pooler_says_away(&cached("the database system is shutting down")));
        assert!(!pooler_says_away(&cached("password authentication failed for user \"comity\"")));
        for lasting in ["no such database: comity", "SASL authentication failed", "unsupported startup parameter: x"] {
            assert!(!pooler_says_away(lasting), "{lasting}");
        }
    }
}
