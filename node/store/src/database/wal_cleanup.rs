//! Removes deleted keys and texts from SQLite's write-ahead log. They stay there until the log is emptied, and any reader of an older
//! state can prevent that.

use std::time::Duration;

use crate::boxed::boxed;
use crate::database::sql::query;
use crate::database::{Connection, Database, Dialect};
use crate::error::StoreError;

/// How often and at which interval emptying the write-ahead log is tried, before a reader is reported.
const FORGET_ATTEMPTS: u32 = 10;
const FORGET_AGAIN_AFTER: Duration = Duration::from_millis(300);

impl Database {
    /// Tries [`Self::forget_deleted`] for a few seconds, and returns whether it has succeeded.
    pub(crate) async fn forget_deleted_patiently(&self) -> Result<bool, StoreError> {
        for _ in 0..FORGET_ATTEMPTS {
            match self.forget_deleted().await {
                Err(StoreError::StillInLog) => tokio::time::sleep(FORGET_AGAIN_AFTER).await,
                forgotten => return forgotten.map(|()| true),
            }
        }
        Ok(false)
    }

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
