//! Finds out why PostgreSQL has not answered a statement, by asking it on another connection. A time limit alone could not tell a long
//! statement from a server that went silent.

use std::time::Duration;

use sqlx::{PgConnection, Row as _};
use tokio::time::Instant;

use crate::database::reachability::{Reachability, close, in_time, is_full};
use crate::error::StoreError;

/// How long a statement runs before the server is asked about it, and the time between two questions.
const ASK_AFTER: Duration = Duration::from_secs(5);
/// How often in a row the server may fail to confirm that it works on a statement.
const UNCONFIRMED_MAX: u32 = 2;
/// How long a statement runs before it is reported.
const STALLED_AFTER: Duration = Duration::from_secs(30);

const IDENTITY: &str =
    "SELECT pg_backend_pid() AS pid, CAST(EXTRACT(EPOCH FROM pg_postmaster_start_time()) AS TEXT) AS server_start";

/// No row if the process is gone or waits for its client.
const ACTIVITY: &str =
    "SELECT COALESCE(wait_event_type = 'Lock' OR wait_event = 'SyncRep', false) AS is_blocked, wait_event,
        CAST(pg_blocking_pids(pid) AS TEXT) AS blocked_by
    FROM pg_stat_activity
    WHERE pid = $1 AND CAST(EXTRACT(EPOCH FROM pg_postmaster_start_time()) AS TEXT) = $2
        AND wait_event_type IS DISTINCT FROM 'Client'";

/// Ends the sessions that block a process, if they belong to a node that has been silent for as long as a lease lasts. The server would
/// keep their locks until TCP notices, which can take hours.
const END_SILENT_BLOCKERS: &str = "SELECT pid, pg_terminate_backend(pid) FROM pg_stat_activity
    WHERE pid = ANY (pg_blocking_pids($1)) AND application_name = 'comity-node' AND usename = session_user
        AND wait_event_type = 'Client' AND state_change < clock_timestamp() - INTERVAL '15 seconds'";

/// The server's process for one connection.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Backend {
    pid: i32,
    /// Tells servers apart, because the address may lead to another one later.
    server_start: String,
}

enum Activity {
    Working {
        wait_event: Option<String>,
    },
    /// It waits for a lock, or for a synchronous standby.
    Blocked,
    /// It has not got the statement, its answer is lost, or it is gone.
    Absent,
}

impl Backend {
    /// It uses no prepared statement, so that it works through any connection pooler.
    pub(crate) async fn of(connection: &mut PgConnection) -> Result<Self, StoreError> {
        let row = in_time(sqlx::raw_sql(IDENTITY).fetch_one(connection)).await?;
        Ok(Self { pid: row.try_get("pid")?, server_start: row.try_get("server_start")? })
    }

    /// Returns when no answer to a running statement is to be expected any more. A long statement on the connection that writes is an
    /// outage until it ends, because nothing else can be written.
    pub(crate) async fn wait_until_unresponsive(&self, server: &Reachability, is_writer: bool) {
        let (started, mut unconfirmed) = (Instant::now(), 0);
        let (mut blocked, mut stalled) = (None, None);
        while unconfirmed < UNCONFIRMED_MAX {
            tokio::time::sleep(ASK_AFTER).await;
            match Box::pin(self.activity(server)).await {
                Ok(Activity::Working { wait_event }) => {
                    (unconfirmed, blocked) = (0, None);
                    if started.elapsed() >= STALLED_AFTER {
                        tracing::warn!(
                            pid = self.pid,
                            wait_event,
                            is_writer,
                            "the national database's server has not finished a statement for 30 seconds: see \
                             pg_stat_activity there"
                        );
                    }
                }
                Ok(Activity::Blocked) => (unconfirmed, blocked) = (0, blocked.or_else(|| Some(server.blocked()))),
                // That says nothing about the statement.
                Err(error) if is_full(&error) => tracing::warn!(
                    pid = self.pid,
                    "the national database's server has no connection free to ask about a running statement: \
                     raise its limit"
                ),
                Ok(Activity::Absent) | Err(_) => unconfirmed += 1,
            }
            if is_writer && started.elapsed() >= STALLED_AFTER {
                stalled.get_or_insert_with(|| server.stalled());
            }
        }
        tracing::warn!(
            pid = self.pid,
            "the national database's server does not answer a statement: its connection is closed"
        );
    }

    async fn activity(&self, server: &Reachability) -> Result<Activity, StoreError> {
        let mut connection = server.connect().await?;
        let activity = in_time(self.ask(&mut connection)).await?;
        close(connection).await;
        Ok(activity)
    }

    async fn ask(&self, connection: &mut PgConnection) -> sqlx::Result<Activity> {
        let row = sqlx::query(ACTIVITY).bind(self.pid).bind(&self.server_start).fetch_optional(&mut *connection);
        let Some(row) = row.await? else { return Ok(Activity::Absent) };
        if !row.try_get::<bool, _>("is_blocked")? {
            return Ok(Activity::Working { wait_event: row.try_get("wait_event")? });
        }
        let (wait_event, blocked_by): (&str, &str) = (row.try_get("wait_event")?, row.try_get("blocked_by")?);
        tracing::warn!(
            pid = self.pid,
            wait_event,
            blocked_by,
            "a statement waits in the national database's server for a lock or a synchronous standby: see \
             pg_stat_activity there"
        );
        for ended in sqlx::query(END_SILENT_BLOCKERS).bind(self.pid).fetch_all(connection).await? {
            let pid: i32 = ended.try_get("pid")?;
            tracing::warn!(
                pid,
                "ended the session of a node that went silent while it held a lock on the national database"
            );
        }
        Ok(Activity::Blocked)
    }
}

#[cfg(test)]
mod tests {
    use sqlx::postgres::{PgConnectOptions, PgSslMode};
    use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
    use tokio::net::TcpListener;

    use super::*;

    /// Answers one client's startup message with an `ErrorResponse`.
    async fn refuse_as_full(listener: &TcpListener) {
        let (mut client, _) = listener.accept().await.unwrap();
        let mut startup = vec![0; client.read_u32().await.unwrap() as usize - 4];
        client.read_exact(&mut startup).await.unwrap();
        let fields = b"SFATAL\0VFATAL\0C53300\0Msorry, too many clients already\0\0";
        let length = u32::try_from(fields.len() + 4).unwrap().to_be_bytes();
        client.write_all(&[&b"E"[..], &length, fields].concat()).await.unwrap();
    }

    #[tokio::test]
    #[ignore = "slow"]
    async fn a_server_without_a_free_connection_is_not_silent_on_postgres() {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let options = PgConnectOptions::new_without_pgpass().host("127.0.0.1").ssl_mode(PgSslMode::Disable);
        let server = Reachability::new(options.port(listener.local_addr().unwrap().port()));
        let backend = Backend { pid: 1, server_start: String::new() };
        let asked_once_more = async {
            for _ in 0..=UNCONFIRMED_MAX {
                refuse_as_full(&listener).await;
            }
        };
        tokio::select! {
            () = backend.wait_until_unresponsive(&server, true) => panic!("the statement was given up"),
            () = asked_once_more => {}
        }
    }
}
