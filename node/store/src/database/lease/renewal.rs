//! Takes, renews and gives up the lease on the store.

use std::time::Duration;

use crate::database::columns;
use crate::database::lease::Lease;
use crate::database::sql::query;
use crate::database::{Connection, Database, Dialect};
use crate::error::StoreError;
use crate::open_error::OpenError;

/// A lease that is not renewed expires after this time.
const TERM: Duration = Duration::from_secs(15);
/// The time between renewals.
const RENEWAL: Duration = Duration::from_secs(5);
/// The time between attempts to take the store.
const POLL: Duration = Duration::from_millis(250);

enum Attempt {
    Taken { fence: i64 },
    Held { expires: i64 },
}

impl Lease {
    /// Takes the store. Waits until another node's lease has expired.
    ///
    /// # Errors
    /// The other node keeps renewing its lease.
    pub(crate) async fn take(database: &Database) -> Result<(), OpenError> {
        let give_up = tokio::time::Instant::now() + 2 * TERM;
        let mut expired_before = None;
        loop {
            let expires = match database.write(|connection| Box::pin(try_take(connection))).await? {
                Attempt::Taken { fence } => {
                    database.lease().fence.set(fence).ok();
                    break;
                }
                Attempt::Held { expires } => expires,
            };
            match expired_before.replace(expires) {
                None => tracing::info!("waiting until the lease of another node on the national database has ended"),
                // Only a renewal shows that the other node is alive.
                Some(before) if before != expires && tokio::time::Instant::now() >= give_up => {
                    return Err(OpenError::Leased);
                }
                Some(_) => {}
            }
            tokio::time::sleep(POLL).await;
        }
        if database.dialect() == Dialect::Postgres {
            tokio::spawn(renew(database.clone()));
        }
        Ok(())
    }

    /// Ends the lease, so that the next node need not wait.
    pub(crate) async fn give_up(database: &Database) {
        let given = database.write(|connection| Box::pin(set_end(connection, 0))).await;
        if let Err(error) = given {
            tracing::debug!(%error, "the lease was not given up: it runs out by itself");
        }
    }
}

async fn try_take(connection: &mut Connection) -> Result<Attempt, StoreError> {
    let row = match connection.dialect() {
        Dialect::Sqlite => query("SELECT fence, expires_at FROM store_lease WHERE only_row = 1"),
        Dialect::Postgres => query("SELECT fence, expires_at FROM store_lease WHERE only_row = 1 FOR UPDATE"),
    };
    let row = row.fetch_optional(connection).await?;
    // After the row is locked, which can take long.
    let now = now(connection).await?;
    let next = match &row {
        None => 1,
        Some(row) => {
            let expires: i64 = row.get("expires_at")?;
            if connection.dialect() == Dialect::Postgres && expires > now {
                return Ok(Attempt::Held { expires });
            }
            columns::count(row, "fence")?.cast_signed() + 1
        }
    };
    // A store that went back in time must not give a number again.
    let fence = next.max(now);
    query(
        "INSERT INTO store_lease (only_row, fence, expires_at) VALUES (1, $1, $2)
         ON CONFLICT (only_row) DO UPDATE SET fence = excluded.fence, expires_at = excluded.expires_at",
    )
    .bind(fence)
    .bind(now.saturating_add(term_micros()))
    .execute(connection)
    .await?;
    Ok(Attempt::Taken { fence })
}

async fn renew(database: Database) {
    loop {
        tokio::time::sleep(RENEWAL).await;
        let renewed = database
            .write(|connection| {
                Box::pin(async move {
                    let until = now(connection).await?.saturating_add(term_micros());
                    set_end(connection, until).await
                })
            })
            .await;
        match renewed {
            Ok(()) => {}
            Err(StoreError::Interrupted) => return,
            Err(_) if database.lease().end().is_some() => return,
            // The server may answer again before the lease expires. If not, the next write fails.
            Err(error) => tracing::warn!(%error, "the lease on the national database was not renewed"),
        }
    }
}

async fn set_end(connection: &mut Connection, expires: i64) -> Result<(), StoreError> {
    query("UPDATE store_lease SET expires_at = $1 WHERE only_row = 1").bind(expires).execute(connection).await?;
    // A store that lacks only this write has lost nothing.
    connection.take_effect();
    Ok(())
}

/// The time of the database, in microseconds, so that all nodes use one clock.
async fn now(connection: &mut Connection) -> Result<i64, StoreError> {
    let now = match connection.dialect() {
        Dialect::Sqlite => query("SELECT CAST(unixepoch('subsec') * 1000000 AS INTEGER) AS now"),
        Dialect::Postgres => query("SELECT CAST(EXTRACT(EPOCH FROM clock_timestamp()) * 1000000 AS BIGINT) AS now"),
    };
    now.fetch_one(connection).await?.get("now")
}

fn term_micros() -> i64 {
    i64::try_from(TERM.as_micros()).unwrap_or(i64::MAX)
}
