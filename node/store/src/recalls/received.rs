//! Recalls by partners.

use comity_core::recall::Answer;
use comity_core::{MemberId, RecordId, SpiffeId, Timestamp};

use super::types::{NewAnswer, NewReceivedRecall, ReceivedRecall, TakenRecall};
use crate::boxed::boxed;
use crate::columns::{self, sql_int, sql_limit};
use crate::database::{Connection, Database};
use crate::erasures::Erasures;
use crate::error::StoreError;
use crate::markings;
use crate::sql::{Row, query};

/// Recalls by partners, and the reasons why some copies may not be destroyed.
#[derive(Debug, Clone)]
pub struct ReceivedRecalls {
    database: Database,
    erasures: Erasures,
}

/// The reason why a copy may not be destroyed when it is recalled, and the two people who decided so.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CopyHold {
    pub record: RecordId,
    /// It becomes part of the answer to a recall.
    pub because: String,
    pub author: SpiffeId,
    pub approver: SpiffeId,
    pub at: Timestamp,
}

impl ReceivedRecalls {
    pub(crate) fn new(database: Database, erasures: Erasures) -> Self {
        Self { database, erasures }
    }

    /// The position from which to continue reading an originator's recalls.
    #[boxed]
    pub async fn position(&self, origin: MemberId) -> Result<u64, StoreError> {
        let row = query("SELECT position FROM recall_source WHERE origin = $1")
            .bind(origin.as_str())
            .fetch_optional(&mut self.database.read().await?)
            .await?;
        row.map_or(Ok(0), |row| columns::count(&row, "position"))
    }

    /// Stores the position from which to continue.
    #[boxed]
    pub async fn set_position(&self, origin: MemberId, position: u64) -> Result<(), StoreError> {
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    query(
                        "INSERT INTO recall_source (origin, position) VALUES ($1, $2)
                         ON CONFLICT (origin) DO UPDATE SET position = excluded.position",
                    )
                    .bind(origin.as_str())
                    .bind(sql_int(position))
                    .execute(connection)
                    .await?;
                    Ok::<_, StoreError>(())
                })
            })
            .await
    }

    /// Carries out a recall. Repeating the call changes nothing, unless the answer is another one.
    ///
    /// If the answer is `destroyed`, the copy, its key and its proof are deleted, but the recall has no reply yet:
    /// [`Self::destroyed_unanswered`] says when it may get one.
    ///
    /// # Errors
    /// The database or the file of erasures failed.
    #[boxed]
    pub async fn take(&self, new: NewReceivedRecall) -> Result<TakenRecall, StoreError> {
        if new.answer == NewAnswer::Destroyed {
            // INVARIANT: the file outside the database names a record before it is destroyed, so that it is destroyed again in a restored
            // database.
            self.erasures.add(new.record).await?;
        }
        self.database.write(move |connection| Box::pin(take(connection, new))).await
    }

    /// Removes all deleted keys and texts from SQLite's files, and returns the recalls that can now be answered with `destroyed`.
    ///
    /// # Errors
    /// [`StoreError::StillInLog`] while a reader prevents that.
    #[boxed]
    pub async fn destroyed_unanswered(&self, limit: usize) -> Result<Vec<ReceivedRecall>, StoreError> {
        let rows = query("SELECT * FROM recall_received WHERE length(reply) = 0 ORDER BY received_at, recall LIMIT $1")
            .bind(sql_limit(limit))
            .fetch_all(&mut self.database.read().await?)
            .await?;
        // INVARIANT: nobody is told that a copy is destroyed while the write-ahead log has it.
        self.database.forget_deleted().await?;
        rows.iter().map(read).collect()
    }

    /// Stores the signed answer to one of [`Self::destroyed_unanswered`].
    #[boxed]
    pub async fn answer_destroyed(&self, recall: RecordId, reply: Vec<u8>) -> Result<(), StoreError> {
        let update = query("UPDATE recall_received SET reply = $2 WHERE recall = $1 AND length(reply) = 0");
        let update = update.bind(recall.to_string()).bind(reply);
        self.database.write(move |connection| Box::pin(update.execute(connection))).await.map(drop)
    }

    /// Answers that an originator has not received yet.
    #[boxed]
    pub async fn undelivered(&self, origin: MemberId, limit: usize) -> Result<Vec<ReceivedRecall>, StoreError> {
        let rows = query(
            "SELECT * FROM recall_received WHERE origin = $1 AND delivered_at IS NULL AND length(reply) > 0
             ORDER BY received_at, recall LIMIT $2",
        )
        .bind(origin.as_str())
        .bind(sql_limit(limit))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(read).collect()
    }

    /// Notes that the originator has received an answer, unless there is a newer answer.
    #[boxed]
    pub async fn delivered(&self, recall: RecordId, reply: Vec<u8>, at: Timestamp) -> Result<(), StoreError> {
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    query("UPDATE recall_received SET delivered_at = $3 WHERE recall = $1 AND reply = $2")
                        .bind(recall.to_string())
                        .bind(reply)
                        .bind(at.as_micros())
                        .execute(connection)
                        .await?;
                    Ok::<_, StoreError>(())
                })
            })
            .await
    }

    /// Delivers an answer again, because the originator asks for it. Returns whether the recall is known.
    #[boxed]
    pub async fn deliver_again(&self, recall: RecordId) -> Result<bool, StoreError> {
        let update = query("UPDATE recall_received SET delivered_at = NULL WHERE recall = $1").bind(recall.to_string());
        Ok(self.database.write(move |connection| Box::pin(update.execute(connection))).await? > 0)
    }

    /// Recalls by partners, newest first: of one record, or of all.
    #[boxed]
    pub async fn list(&self, record: Option<RecordId>, limit: usize) -> Result<Vec<ReceivedRecall>, StoreError> {
        let rows = query(
            "SELECT * FROM recall_received WHERE ($1 = '' OR record = $1 OR recall = $1)
             ORDER BY received_at DESC, recall LIMIT $2",
        )
        .bind(record.map(|record| record.to_string()).unwrap_or_default())
        .bind(sql_limit(limit))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(read).collect()
    }

    /// Recalls by partners, newest first, from the one before `after` on.
    #[boxed]
    pub async fn list_after(&self, after: Option<RecordId>, limit: usize) -> Result<Vec<ReceivedRecall>, StoreError> {
        let mut connection = self.database.read().await?;
        let after = match after {
            None => None,
            Some(after) => {
                let row = query("SELECT received_at FROM recall_received WHERE recall = $1")
                    .bind(after.to_string())
                    .fetch_optional(&mut connection)
                    .await?;
                row.map(|row| Ok::<_, StoreError>((columns::instant(&row, "received_at")?.as_micros(), after)))
                    .transpose()?
            }
        };
        let (at, last) = after.map_or((i64::MAX, String::new()), |(at, last)| (at, last.to_string()));
        let rows = query(
            "SELECT * FROM recall_received WHERE received_at < $1 OR (received_at = $1 AND recall > $2)
             ORDER BY received_at DESC, recall LIMIT $3",
        )
        .bind(at)
        .bind(last)
        .bind(sql_limit(limit))
        .fetch_all(&mut connection)
        .await?;
        rows.iter().map(read).collect()
    }

    /// The reason why a copy may not be destroyed, if there is one.
    #[boxed]
    pub async fn hold(&self, record: RecordId) -> Result<Option<CopyHold>, StoreError> {
        hold(&mut self.database.read().await?, record).await
    }

    /// Stores the reason why a copy may not be destroyed. It replaces an earlier one.
    #[boxed]
    pub async fn put_hold(&self, new: CopyHold) -> Result<(), StoreError> {
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    query(
                        "INSERT INTO copy_hold (record, because, author, approver, at) VALUES ($1, $2, $3, $4, $5)
                         ON CONFLICT (record) DO UPDATE SET because = excluded.because, author = excluded.author,
                             approver = excluded.approver, at = excluded.at",
                    )
                    .bind(new.record.to_string())
                    .bind(new.because)
                    .bind(new.author.to_string())
                    .bind(new.approver.to_string())
                    .bind(new.at.as_micros())
                    .execute(connection)
                    .await?;
                    Ok::<_, StoreError>(())
                })
            })
            .await
    }

    /// Allows a copy to be destroyed again. If it was taken back in the meantime, it is destroyed now.
    #[boxed]
    pub async fn lift_hold(&self, record: RecordId) -> Result<(), StoreError> {
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    query("DELETE FROM copy_hold WHERE record = $1")
                        .bind(record.to_string())
                        .execute(&mut *connection)
                        .await?;
                    let row = query("SELECT retained FROM copy WHERE record = $1")
                        .bind(record.to_string())
                        .fetch_optional(&mut *connection)
                        .await?;
                    if row.map_or(Ok(0), |row| columns::count(&row, "retained"))? > 0 {
                        destroy(connection, record).await?;
                    }
                    Ok::<_, StoreError>(())
                })
            })
            .await
    }
}

async fn hold(connection: &mut Connection, record: RecordId) -> Result<Option<CopyHold>, StoreError> {
    let row =
        query("SELECT * FROM copy_hold WHERE record = $1").bind(record.to_string()).fetch_optional(connection).await?;
    row.map(|row| {
        Ok(CopyHold {
            record,
            because: columns::text(&row, "because")?,
            author: columns::parsed(&row, "author")?,
            approver: columns::parsed(&row, "approver")?,
            at: columns::instant(&row, "at")?,
        })
    })
    .transpose()
}

async fn take(connection: &mut Connection, new: NewReceivedRecall) -> Result<TakenRecall, StoreError> {
    let held = hold(connection, new.record).await?.is_some();
    let (answer, reply) = match new.answer {
        NewAnswer::Destroyed if !held => (Answer::Destroyed, Vec::new()),
        NewAnswer::Retained { reply } if held => (Answer::Retained, reply),
        NewAnswer::CannotComply { reply } => (Answer::CannotComply, reply),
        NewAnswer::Destroyed | NewAnswer::Retained { .. } => return Ok(TakenRecall::Overtaken),
    };
    query(
        "INSERT INTO recall_received (recall, record, origin, envelope, received_at, answer, reply)
         VALUES ($1, $2, $3, $4, $5, $6, $7)
         ON CONFLICT (recall) DO UPDATE SET answer = excluded.answer, reply = excluded.reply, delivered_at = NULL",
    )
    .bind(new.recall.to_string())
    .bind(new.record.to_string())
    .bind(new.origin.as_str())
    .bind(new.envelope)
    .bind(new.at.as_micros())
    .bind(answer.as_str())
    .bind(reply)
    .execute(&mut *connection)
    .await?;
    if answer == Answer::Destroyed {
        destroy(connection, new.record).await?;
        // Also if the copy was deleted earlier, so that those who watch erasures see to the answer.
        connection.note_erasure();
    }
    Ok(TakenRecall::Taken)
}

/// Destroys a copy that is back because the database was restored from a backup.
pub(crate) async fn destroy_unless_held(connection: &mut Connection, record: RecordId) -> Result<(), StoreError> {
    match hold(connection, record).await? {
        Some(_) => Ok(()),
        None => destroy(connection, record).await,
    }
}

/// Deletes a copy and its key, and its page unless another copy needs it.
async fn destroy(connection: &mut Connection, record: RecordId) -> Result<(), StoreError> {
    let row = query("SELECT origin, page FROM copy WHERE record = $1")
        .bind(record.to_string())
        .fetch_optional(&mut *connection)
        .await?;
    let Some(row) = row else { return Ok(()) };
    connection.note_erasure();
    markings::keep_of_copies(connection, &[record.to_string()]).await?;
    query("DELETE FROM copy WHERE record = $1").bind(record.to_string()).execute(&mut *connection).await?;
    query(
        "DELETE FROM copy_page WHERE origin = $1 AND first_number = $2
         AND NOT EXISTS (SELECT 1 FROM copy WHERE origin = $1 AND page = $2)",
    )
    .bind(columns::text(&row, "origin")?)
    .bind(row.get::<i64>("page")?)
    .execute(connection)
    .await?;
    Ok(())
}

fn read(row: &Row) -> Result<ReceivedRecall, StoreError> {
    Ok(ReceivedRecall {
        recall: columns::parsed(row, "recall")?,
        record: columns::parsed(row, "record")?,
        origin: columns::parsed(row, "origin")?,
        received: columns::instant(row, "received_at")?,
        answer: columns::parsed(row, "answer")?,
        reply: columns::bytes(row, "reply")?,
        delivered: columns::instant_if_any(row, "delivered_at")?,
        marking: columns::bytes_if_any(row, "marking")?.map(|it| columns::document(&it, "marking")).transpose()?,
    })
}
