//! Recalls by partners.

use comity_core::sharing::recall::Answer;
use comity_core::{MemberId, RecordId, Timestamp};

use super::holds::{self, CopyHold, RetainedCopy};
use super::reasons::{self, ReasonOf};
use super::types::{NewAnswer, NewReceivedRecall, ReceivedRecall, TakenRecall};
use crate::boxed::boxed;
use crate::copies::replaced;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Row, query};
use crate::database::{Connection, Database};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::markings;
use crate::restore::erasure_journal::ErasureJournal;
use crate::restore::known_restrictions;
use crate::restore::restriction_lines::{Restriction, RestrictionLine};

/// Recalls by partners, and the reasons why some copies may not be destroyed.
#[derive(Debug, Clone)]
pub struct ReceivedRecalls {
    database: Database,
    sealer: Sealer,
    erasures: ErasureJournal,
}

/// Selects recalls with their encrypted answers.
macro_rules! select {
    ($rest:literal) => {
        concat!("SELECT * FROM recall_received LEFT JOIN recall_reason ON id = 'reply/' || recall ", $rest)
    };
}

impl ReceivedRecalls {
    pub(crate) fn new(database: Database, sealer: Sealer, erasures: ErasureJournal) -> Self {
        Self { database, sealer, erasures }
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
        let sealer = self.sealer.clone();
        self.database.write(move |connection| Box::pin(async move { take(connection, &sealer, new).await })).await
    }

    /// Removes all deleted keys and texts from SQLite's files, and returns the recalls that can now be answered with `destroyed`.
    ///
    /// # Errors
    /// [`StoreError::StillInLog`] while a reader prevents that.
    #[boxed]
    pub async fn destroyed_unanswered(&self, limit: usize) -> Result<Vec<ReceivedRecall>, StoreError> {
        let rows =
            query(select!("WHERE answer = 'destroyed' AND length(reply) = 0 ORDER BY received_at, recall LIMIT $1"))
                .bind(sql_limit(limit))
                .fetch_all(&mut self.database.read().await?)
                .await?;
        // INVARIANT: nobody is told that a copy is destroyed while the write-ahead log has it.
        self.database.forget_deleted().await?;
        self.read_all(&rows)
    }

    /// Stores the signed answer to one of [`Self::destroyed_unanswered`].
    #[boxed]
    pub async fn answer_destroyed(&self, recall: RecordId, reply: Vec<u8>) -> Result<(), StoreError> {
        let update = query(
            "UPDATE recall_received SET reply = $2 WHERE recall = $1 AND answer = 'destroyed' AND length(reply) = 0",
        );
        let update = update.bind(recall.to_string()).bind(reply);
        self.database.write(move |connection| Box::pin(update.execute(connection))).await.map(drop)
    }

    /// Answers that an originator has not received yet.
    #[boxed]
    pub async fn undelivered(&self, origin: MemberId, limit: usize) -> Result<Vec<ReceivedRecall>, StoreError> {
        let rows = query(select!(
            "WHERE origin = $1 AND delivered_at IS NULL AND (length(reply) > 0 OR id IS NOT NULL)
             ORDER BY received_at, recall LIMIT $2"
        ))
        .bind(origin.as_str())
        .bind(sql_limit(limit))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        let mut answers = self.read_all(&rows)?;
        // The originator would refuse a damaged answer, and get no later one.
        answers.retain(|answer| !answer.reply.is_empty());
        Ok(answers)
    }

    /// Notes that the originator has received an answer, unless there is a newer answer.
    #[boxed]
    pub async fn delivered(&self, recall: RecordId, reply: Vec<u8>, at: Timestamp) -> Result<(), StoreError> {
        let sealer = self.sealer.clone();
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let select = query(select!("WHERE recall = $1")).bind(recall.to_string());
                    let Some(row) = select.fetch_optional(&mut *connection).await? else { return Ok(()) };
                    if read(&row, &sealer)?.reply == reply {
                        let update = query("UPDATE recall_received SET delivered_at = $2 WHERE recall = $1");
                        update.bind(recall.to_string()).bind(at.as_micros()).execute(connection).await?;
                    }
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
        let rows =
            query(select!("WHERE ($1 = '' OR record = $1 OR recall = $1) ORDER BY received_at DESC, recall LIMIT $2"))
                .bind(record.map(|record| record.to_string()).unwrap_or_default())
                .bind(sql_limit(limit))
                .fetch_all(&mut self.database.read().await?)
                .await?;
        self.read_all(&rows)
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
        let rows = query(select!(
            "WHERE received_at < $1 OR (received_at = $1 AND recall > $2) ORDER BY received_at DESC, recall LIMIT $3"
        ))
        .bind(at)
        .bind(last)
        .bind(sql_limit(limit))
        .fetch_all(&mut connection)
        .await?;
        self.read_all(&rows)
    }

    /// The reason why a copy may not be destroyed, if there is one.
    #[boxed]
    pub async fn hold(&self, record: RecordId) -> Result<Option<CopyHold>, StoreError> {
        holds::get(&mut self.database.read().await?, &self.sealer, record).await
    }

    /// Whether there is a copy that could be retained, even a closed one.
    #[boxed]
    pub async fn has_copy(&self, record: RecordId) -> Result<bool, StoreError> {
        holds::has_copy(&mut self.database.read().await?, record).await
    }

    /// Stores the reason why a copy may not be destroyed. It replaces an earlier one. Returns `false`, and stores
    /// nothing, if there is no copy.
    #[boxed]
    pub async fn put_hold(&self, new: CopyHold) -> Result<bool, StoreError> {
        let Self { sealer, erasures, .. } = self.clone();
        let line = RestrictionLine::now(Restriction::Retention { record: new.record });
        let written = self.database.write(move |connection| {
            Box::pin(async move {
                if !holds::has_copy(connection, new.record).await? {
                    return Ok(false);
                }
                holds::insert(connection, &sealer, new).await?;
                known_restrictions::append(connection, &erasures, &[line]).await.map(|()| true)
            })
        });
        written.await
    }

    /// Allows a copy to be destroyed again. What was replaced or taken back in the meantime is destroyed now.
    #[boxed]
    pub async fn lift_hold(&self, record: RecordId) -> Result<(), StoreError> {
        let Self { sealer, erasures, .. } = self.clone();
        let line = RestrictionLine::now(Restriction::RetentionEnded { record });
        let written = self.database.write(move |connection| {
            Box::pin(async move {
                lift_hold(connection, &sealer, record).await?;
                known_restrictions::append(connection, &erasures, &[line]).await
            })
        });
        written.await
    }

    /// The records whose copies may not be destroyed, in the order of their ids.
    #[boxed]
    pub async fn retained(&self) -> Result<Vec<RetainedCopy>, StoreError> {
        holds::retained_copies(&mut self.database.read().await?).await
    }

    fn read_all(&self, rows: &[Row]) -> Result<Vec<ReceivedRecall>, StoreError> {
        rows.iter().map(|row| read(row, &self.sealer)).collect()
    }
}

async fn take(connection: &mut Connection, sealer: &Sealer, new: NewReceivedRecall) -> Result<TakenRecall, StoreError> {
    let held = holds::get(connection, sealer, new.record).await?.is_some();
    let (answer, reply) = match new.answer {
        NewAnswer::Destroyed if !held => (Answer::Destroyed, None),
        NewAnswer::Retained { reply } if held => (Answer::Retained, Some(reply)),
        NewAnswer::CannotComply { reply } => (Answer::CannotComply, Some(reply)),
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
    .bind(Vec::<u8>::new())
    .execute(&mut *connection)
    .await?;
    ReasonOf::Reply(new.recall).set(connection, sealer, reply.as_deref()).await?;
    if answer == Answer::Retained {
        // INVARIANT: nobody opens a copy after its recall, even if no retraction follows.
        replaced::keep_consents(connection, sealer, &[new.record.to_string()]).await?;
        let close = query("UPDATE copy SET retained = 1 WHERE record = $1");
        close.bind(new.record.to_string()).execute(&mut *connection).await?;
    }
    if answer == Answer::Destroyed {
        destroy(connection, sealer, new.record).await?;
        // Also if the copy was deleted earlier, so that those who watch erasures see to the answer.
        connection.note_erasure();
    }
    Ok(TakenRecall::Taken)
}

pub(super) async fn lift_hold(
    connection: &mut Connection,
    sealer: &Sealer,
    record: RecordId,
) -> Result<(), StoreError> {
    if holds::lift(connection, sealer, record).await? {
        destroy(connection, sealer, record).await?;
    }
    Ok(())
}

/// Destroys a copy that is back because the database was restored from a backup.
pub(crate) async fn destroy_unless_held(
    connection: &mut Connection,
    sealer: &Sealer,
    record: RecordId,
) -> Result<(), StoreError> {
    let held = query("SELECT record FROM copy_hold WHERE record = $1").bind(record.to_string());
    match held.fetch_optional(&mut *connection).await? {
        Some(_) => Ok(()),
        None => destroy(connection, sealer, record).await,
    }
}

/// Deletes a copy and its key, and its page unless another copy needs it.
async fn destroy(connection: &mut Connection, sealer: &Sealer, record: RecordId) -> Result<(), StoreError> {
    let row = query("SELECT origin, page FROM copy WHERE record = $1")
        .bind(record.to_string())
        .fetch_optional(&mut *connection)
        .await?;
    let Some(row) = row else { return Ok(()) };
    connection.note_erasure();
    markings::keep_of_copies(connection, &[record.to_string()]).await?;
    replaced::keep_consents(connection, sealer, &[record.to_string()]).await?;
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

fn read(row: &Row, sealer: &Sealer) -> Result<ReceivedRecall, StoreError> {
    Ok(ReceivedRecall {
        recall: columns::parse_column(row, "recall")?,
        record: columns::parse_column(row, "record")?,
        origin: columns::parse_column(row, "origin")?,
        received: columns::instant(row, "received_at")?,
        answer: columns::parse_column(row, "answer")?,
        reply: reasons::open(row, sealer)?.unwrap_or(columns::bytes(row, "reply")?),
        delivered: columns::instant_if_any(row, "delivered_at")?,
        marking: columns::bytes_if_any(row, "marking")?.map(|it| columns::document(&it, "marking")).transpose()?,
    })
}
