//! Recalls by this member and by partners.
//! It mainly uses `database`, `encryption`, `records` and `restore`.
//!
//! A recall is sent to everybody who ever received any version of the record. Both sides keep it for ever: this member, to send it until
//! everybody has answered; the partners, so that they do not store a destroyed record again.

mod holds;
pub(crate) mod lost_holds;
pub(crate) mod reasons;
pub(crate) mod received;
mod types;

use comity_core::records::document::Document;
use comity_core::sharing::recall::Answer;
use comity_core::sharing::share_row::ShareEvent;
use comity_core::{MemberId, RecordId, Timestamp};

pub use holds::{CopyHold, RetainedCopy};
pub use received::ReceivedRecalls;
pub use types::{
    NewAnswer, NewReceivedRecall, PartyAnswer, RecallError, RecallToSend, ReceivedRecall, StoredRecall, TakenRecall,
};

use self::reasons::ReasonOf;
use crate::boxed::boxed;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Row, query};
use crate::database::{Connection, Database};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::{self, NewRecord, rows};
use crate::restore::erasure_journal::ErasureJournal;
use crate::restore::{lost, taken_back};
use crate::sharing::outbox::queue;
use crate::sharing::shares;

/// After this time without an answer, a recall is sent to the party again.
const ANSWER_MAX_MICROS: i64 = 60_000_000;

/// Recalls by this member.
#[derive(Debug, Clone)]
pub struct Recalls {
    database: Database,
    sealer: Sealer,
    erasures: ErasureJournal,
}

impl Recalls {
    pub(crate) fn new(database: Database, sealer: Sealer, erasures: ErasureJournal) -> Self {
        Self { database, sealer, erasures }
    }

    /// Recalls a record from everybody who ever received it, in one transaction. From then on nobody gets the record, and the recall is
    /// sent to each of them. Repeating the same recall changes nothing.
    ///
    /// # Errors
    /// There is no such record, it was recalled before, or the database failed.
    #[boxed]
    pub async fn start(&self, recall: NewRecord) -> Result<StoredRecall, RecallError> {
        let (sealer, erasures) = (self.sealer.clone(), self.erasures.clone());
        let started = self.database.write(move |c| Box::pin(async move { start(c, &sealer, &erasures, recall).await }));
        let started = started.await?;
        self.database.notify_queued();
        Ok(started)
    }

    /// As [`Recalls::start`], for many lost records in one transaction. Records that were recalled in the meantime are skipped. Returns
    /// the number of others.
    ///
    /// # Errors
    /// One of the records is not lost, or the database failed. Then none is recalled.
    #[boxed]
    pub async fn start_all(&self, recalls: Vec<NewRecord>) -> Result<usize, RecallError> {
        let (sealer, erasures) = (self.sealer.clone(), self.erasures.clone());
        let started = self.database.write(move |connection| {
            Box::pin(async move {
                let mut started = 0;
                for recall in recalls {
                    match start(connection, &sealer, &erasures, recall).await {
                        Ok(_) => started += 1,
                        Err(RecallError::Record(records::RecordError::Recalled { .. })) => {}
                        Err(error) => return Err(error),
                    }
                }
                Ok(started)
            })
        });
        started.await
    }

    /// Finds a recall by its own id or by that of the record.
    #[boxed]
    pub async fn get(&self, id: RecordId) -> Result<Option<StoredRecall>, StoreError> {
        load(&mut self.database.read().await?, &self.sealer, id).await
    }

    /// Recalls, newest first, from the one before `after` on.
    #[boxed]
    pub async fn list(&self, after: Option<RecordId>, limit: usize) -> Result<Vec<StoredRecall>, StoreError> {
        let mut connection = self.database.read().await?;
        let sql = "SELECT id FROM record WHERE kind = 'recall'
             AND position < COALESCE((SELECT position FROM record WHERE id = $1), $2) ORDER BY position DESC LIMIT $3";
        let rows = query(sql)
            .bind(after.map(|id| id.to_string()).unwrap_or_default())
            .bind(i64::MAX)
            .bind(sql_limit(limit))
            .fetch_all(&mut connection)
            .await?;
        let mut found = Vec::with_capacity(rows.len());
        for row in &rows {
            found.extend(load(&mut connection, &self.sealer, columns::parse_column(row, "id")?).await?);
        }
        Ok(found)
    }

    /// The recalls with which a party has last answered that it cannot comply, at this time or later.
    #[boxed]
    pub async fn not_complied_with(&self, since: Timestamp) -> Result<Vec<StoredRecall>, StoreError> {
        let mut connection = self.database.read().await?;
        let rows = query("SELECT DISTINCT recall FROM recall_party WHERE answer = $1 AND answered_at >= $2")
            .bind(Answer::CannotComply.as_str())
            .bind(since.as_micros())
            .fetch_all(&mut connection)
            .await?;
        let mut found = Vec::with_capacity(rows.len());
        for row in &rows {
            found.extend(load(&mut connection, &self.sealer, columns::parse_column(row, "recall")?).await?);
        }
        Ok(found)
    }

    /// The recalls to send to a party, beginning after a position that the party gives. Notes that the party asked. After them come
    /// earlier recalls that the party did not answer: if this store was restored from a copy, the party's position can be that of a
    /// recall that was lost, and its answers can be lost, too.
    #[boxed]
    pub async fn to_send(
        &self,
        party: MemberId,
        after: u64,
        limit: usize,
        at: Timestamp,
    ) -> Result<Vec<RecallToSend>, StoreError> {
        self.database.write(move |connection| Box::pin(to_send(connection, party, after, limit, at))).await
    }

    /// The position of the last recall that a party has not answered.
    #[boxed]
    pub async fn waits_for(&self, party: MemberId) -> Result<Option<u64>, StoreError> {
        let row =
            query("SELECT COALESCE(MAX(position), 0) AS last FROM recall_party WHERE party = $1 AND answer IS NULL")
                .bind(party.as_str())
                .fetch_one(&mut self.database.read().await?)
                .await?;
        Ok(Some(columns::count(&row, "last")?).filter(|last| *last > 0))
    }

    /// Stores a party's answer. It replaces an earlier one. The caller has verified it.
    ///
    /// # Errors
    /// The recall was not sent to this party, or the database failed.
    #[boxed]
    pub async fn answered(
        &self,
        party: MemberId,
        recall: RecordId,
        answer: Answer,
        envelope: Vec<u8>,
        at: Timestamp,
    ) -> Result<(), RecallError> {
        let sealer = self.sealer.clone();
        // Only the other answers have a reason.
        let (plain, sealed) = if answer == Answer::Destroyed { (Some(envelope), None) } else { (None, Some(envelope)) };
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let changed = query(
                        "UPDATE recall_party SET answer = $3, envelope = $4, answered_at = $5
                         WHERE recall = $1 AND party = $2",
                    )
                    .bind(recall.to_string())
                    .bind(party.as_str())
                    .bind(answer.as_str())
                    .bind(plain)
                    .bind(at.as_micros())
                    .execute(connection)
                    .await?;
                    if changed == 0 {
                        return Err(RecallError::NotAsked { recall, party });
                    }
                    ReasonOf::Answer(recall, party).set(connection, &sealer, sealed.as_deref()).await?;
                    Ok(erase_reasons_of_parties(connection, recall).await?)
                })
            })
            .await
    }
}

async fn start(
    connection: &mut Connection,
    sealer: &Sealer,
    erasures: &ErasureJournal,
    recall: NewRecord,
) -> Result<StoredRecall, RecallError> {
    let Document::Recall(document) = &recall.document else {
        return Err(RecallError::NotARecall { id: recall.id });
    };
    if let Some(found) = load(connection, sealer, recall.id).await? {
        return Ok(found);
    }
    let (id, about, at) = (recall.id, document.about, recall.at);
    let record = rows::load(connection, sealer, about).await?;
    let parties = match &record {
        Some(record) => {
            if let Some(at) = record.recalled {
                return Err(records::RecordError::Recalled { id: about, at }.into());
            }
            // There are none if it has left only in a dossier.
            queue::ever_received(connection, about).await?
        }
        None => {
            let parties = lost::parties(connection, about).await?;
            if parties.is_empty() {
                return Err(records::RecordError::NotFound { id: about }.into());
            }
            if let Some(before) = load(connection, sealer, about).await? {
                return Err(records::RecordError::Recalled { id: about, at: before.started }.into());
            }
            parties
        }
    };
    records::insert(connection, sealer, recall).await?;
    // A lost record may be in another backup.
    taken_back::note(connection, erasures, about, None).await?;
    if record.is_some() {
        shares::apply_to_record(connection, sealer, about, |_| ShareEvent::Recalled).await?;
        rows::set_recalled(connection, about, at).await?;
        for note in records::covering_notes::ending_with(connection, &[about].into()).await? {
            records::withdraw(connection, sealer, erasures, note, at).await?;
        }
    }
    if parties.is_empty() {
        // No party's row leads from the record to its recall, so this does.
        query("UPDATE record SET about = $2 WHERE id = $1")
            .bind(id.to_string())
            .bind(about.to_string())
            .execute(&mut *connection)
            .await?;
    }
    for party in parties {
        query(
            "INSERT INTO recall_party (recall, record, party, position)
             VALUES ($1, $2, $3, (SELECT COALESCE(MAX(position), 0) + 1 FROM recall_party WHERE party = $3))",
        )
        .bind(id.to_string())
        .bind(about.to_string())
        .bind(party.as_str())
        .execute(&mut *connection)
        .await?;
    }
    load(connection, sealer, id).await?.ok_or(RecallError::NotARecall { id })
}

/// Deletes the signed answers that have a party's reason, if their record is erased. `id` is that of the record or of
/// its recall. What each party answered stays.
pub(crate) async fn erase_reasons_of_parties(connection: &mut Connection, id: RecordId) -> Result<(), StoreError> {
    let delete = query(
        "DELETE FROM recall_reason WHERE id IN
             (SELECT 'answer/' || p.recall || '/' || p.party FROM recall_party p JOIN record r ON r.id = p.record
              WHERE (p.record = $1 OR p.recall = $1) AND LENGTH(r.seal_key) = 0)",
    );
    delete.bind(id.to_string()).execute(connection).await.map(drop)
}

pub(crate) async fn load(
    connection: &mut Connection,
    sealer: &Sealer,
    id: RecordId,
) -> Result<Option<StoredRecall>, StoreError> {
    let rows = query(
        "SELECT * FROM recall_party LEFT JOIN recall_reason ON id = 'answer/' || recall || '/' || party
         WHERE recall = $1 OR record = $1 ORDER BY party LIMIT $2",
    )
    .bind(id.to_string())
    .bind(sql_limit(usize::MAX))
    .fetch_all(&mut *connection)
    .await?;
    let without_parties = match rows.is_empty() {
        true => {
            let select = query("SELECT id AS recall FROM record WHERE (id = $1 OR about = $1) AND kind = 'recall'");
            select.bind(id.to_string()).fetch_optional(&mut *connection).await?
        }
        false => None,
    };
    let Some(first) = rows.first().or(without_parties.as_ref()) else { return Ok(None) };
    let recall: RecordId = columns::parse_column(first, "recall")?;
    let Some(own) = rows::load(connection, sealer, recall).await? else { return Ok(None) };
    let Document::Recall(document) = own.document else { return Err(StoreError::Corrupt { column: "document" }) };
    let parties = rows.iter().map(|row| answer_of(row, sealer)).collect::<Result<_, _>>()?;
    Ok(Some(StoredRecall {
        recall,
        record: document.about,
        reason: document.reason,
        marking: document.marking,
        author: own.author,
        started: own.created,
        parties,
    }))
}

fn answer_of(row: &Row, sealer: &Sealer) -> Result<PartyAnswer, StoreError> {
    Ok(PartyAnswer {
        party: columns::parse_column(row, "party")?,
        fetched: columns::instant_if_any(row, "fetched_at")?,
        answer: columns::parsed_if_any(row, "answer")?,
        envelope: reasons::open(row, sealer)?.or(columns::bytes_if_any(row, "envelope")?),
        answered: columns::instant_if_any(row, "answered_at")?,
    })
}

async fn to_send(
    connection: &mut Connection,
    party: MemberId,
    after: u64,
    limit: usize,
    at: Timestamp,
) -> Result<Vec<RecallToSend>, StoreError> {
    let rows = query(
        "SELECT p.position, p.recall, p.record, r.created_at FROM recall_party p JOIN record r ON r.id = p.recall
         WHERE p.party = $1 AND (p.position > $2 OR p.answer IS NULL AND (p.fetched_at IS NULL OR p.fetched_at <= $4))
         ORDER BY CASE WHEN p.position > $2 THEN 0 ELSE 1 END, p.position LIMIT $3",
    )
    .bind(party.as_str())
    .bind(sql_int(after))
    .bind(sql_limit(limit))
    .bind(at.as_micros().saturating_sub(ANSWER_MAX_MICROS))
    .fetch_all(&mut *connection)
    .await?;
    let mut recalls = Vec::with_capacity(rows.len());
    for row in &rows {
        let recall: RecordId = columns::parse_column(row, "recall")?;
        query("UPDATE recall_party SET fetched_at = $3 WHERE recall = $1 AND party = $2 AND fetched_at IS NULL")
            .bind(recall.to_string())
            .bind(party.as_str())
            .bind(at.as_micros())
            .execute(&mut *connection)
            .await?;
        recalls.push(RecallToSend {
            position: columns::count(row, "position")?,
            recall,
            record: columns::parse_column(row, "record")?,
            started: columns::instant(row, "created_at")?,
        });
    }
    Ok(recalls)
}

#[cfg(test)]
mod retained_tests;
#[cfg(test)]
mod tests;
