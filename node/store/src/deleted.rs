//! Removes deleted keys and texts from SQLite's write-ahead log. They stay there until the log is emptied, and any reader of an older
//! state can prevent that.

use crate::boxed::boxed;
use crate::database::{Connection, Database, Dialect};
use crate::error::StoreError;
use crate::sql::query;

impl Database {
    /// Returns when nothing that [`Connection::note_erasure`] stood for is in SQLite's files any more.
    ///
    /// # Errors
    /// [`StoreError::StillInLog`] while somebody reads an older state.
    #[boxed]
    pub(crate) async fn forget_deleted(&self) -> Result<(), StoreError> {
        let database = self.clone();
        // In a task that cannot be cancelled, so that the connection gets its time limit back.
        let task = tokio::spawn(async move {
            if database.dialect() == Dialect::Sqlite {
                let mut connection = database.writer().await?;
                if database.has_erased() {
                    empty_log(&mut connection).await?;
                    database.note_forgotten();
                }
            }
            Ok(())
        });
        task.await.map_err(|_| StoreError::Interrupted)?
    }
}

/// It waits only briefly for readers, because nobody can write meanwhile. Do not cancel it.
pub(crate) async fn empty_log(connection: &mut Connection) -> Result<(), StoreError> {
    query("PRAGMA busy_timeout = 100").execute(connection).await?;
    let moved = query("PRAGMA wal_checkpoint(TRUNCATE)").fetch_one(connection).await;
    query("PRAGMA busy_timeout = 10000").execute(connection).await?;
    if moved?.get::<i64>("busy")? == 0 { Ok(()) } else { Err(StoreError::StillInLog) }
}
