//! The start with a PostgreSQL server: the node waits for one that is away or is a standby, and refuses connection poolers that give a
//! session several connections.

use std::io;
use std::time::Duration;

use crate::database::backend::Backend;
use crate::database::location::StoreLocation;
use crate::database::reachability::{Reachability, close, is_temporary};
use crate::database::sessions::{Session, Sessions};
use crate::error::StoreError;
use crate::open_error::OpenError;

/// The pause after a failed attempt to connect.
const AGAIN_AFTER: Duration = Duration::from_secs(1);

impl StoreLocation {
    /// Waits until the store's server can be reached and accepts writes, however long that takes. Returns at once for a file. `waits` is
    /// called with the reason after each failed attempt.
    ///
    /// # Errors
    /// The server can be reached and refuses this node, or is not fit for the store.
    pub async fn wait_until_there(&self, mut waits: impl FnMut(&str)) -> Result<(), OpenError> {
        let Self::Server(options) = self else { return Ok(()) };
        let server = Reachability::new((**options).clone());
        loop {
            match server.connect().await.map_err(connection_error) {
                Ok(connection) => {
                    close(connection).await;
                    return Ok(());
                }
                Err(error) if !error.is_unreachable() => return Err(error),
                Err(OpenError::Store(StoreError::Database(cause))) => waits(&cause.to_string()),
                Err(error) => waits(&error.to_string()),
            }
            tokio::time::sleep(AGAIN_AFTER).await;
        }
    }
}

impl OpenError {
    /// Whether the node should wait for the store's server.
    pub fn is_unreachable(&self) -> bool {
        matches!(self, Self::Store(error) if is_temporary(error))
    }
}

/// Finds out whether a connection pooler or a certificate is the cause, because those need other answers.
fn connection_error(error: StoreError) -> OpenError {
    let is_temporary = is_temporary(&error);
    let StoreError::Database(error) = error else { return error.into() };
    let said = error.as_database_error().map(|said| said.message().to_owned()).unwrap_or_default();
    match error {
        // PgBouncer with pool_mode = statement.
        _ if said.contains("not allowed in statement pooling mode") => OpenError::SharedSessions,
        _ if said.contains("unsupported startup parameter") => OpenError::Pooler { said },
        // rustls reports a certificate that it refuses in this way.
        sqlx::Error::Io(cause) if cause.kind() == io::ErrorKind::InvalidData => OpenError::Tls(cause.into()),
        sqlx::Error::Tls(cause) => OpenError::Tls(cause),
        _ if is_temporary => StoreError::Database(error).into(),
        _ => OpenError::Connect(error),
    }
}

/// Refuses a connection pooler that gives each transaction another connection. Prepared statements and locks belong to a session, so they
/// would be on the wrong connection.
pub(crate) async fn ensure_own_sessions(writer: &Sessions, reader: &Sessions) -> Result<(), OpenError> {
    let idle = backend(&mut writer.acquire().await.map_err(connection_error)?).await?;
    // Such a pooler gives the transaction the connection that was used last.
    let busy = backend(&mut reader.read().await.map_err(connection_error)?).await?;
    if busy == idle { Err(OpenError::SharedSessions) } else { Ok(()) }
}

async fn backend(session: &mut Session) -> Result<Backend, StoreError> {
    session.run(|connection| Box::pin(Backend::of(connection))).await?
}
