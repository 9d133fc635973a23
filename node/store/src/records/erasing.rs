//! Erases an own record, and what the store keeps about it, in one transaction.
//!
//! The record's row stays without a key, for its id and its marking. Every other row that loses a text gets a new key.
//! So a rotation of the store's key makes unreadable whatever the database still has of the old rows.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::official::gaps::GapId;
use comity_core::personal_data::erased_record::{ERASED_TEXT, ErasedRecord};
use comity_core::records::document::{Document, Recall};
use comity_core::records::marking::{Marking, Tier};
use comity_core::sharing::share_row::ShareEvent;
use comity_core::values::canonical::{self, Hex32};
use comity_core::{RecordId, SpiffeId, Timestamp, VersionId};

use crate::approvals::request_id::{self, ANSWER, NEVER_DELETED};
use crate::boxed::boxed;
use crate::database::columns;
use crate::database::sql::{query, select_in};
use crate::database::{Connection, Database, Dialect};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::notes::{self, ErasedBy, NoteKind, StoredNote};
use crate::open_error::OpenError;
use crate::records::{RecordError, Revision, rows};
use crate::restore::erasure_journal::ErasureJournal;
use crate::sharing::outbox::queue;
use crate::sharing::shares;
use crate::{approvals, recalls};

/// Erases own records, and knows which are erased.
#[derive(Debug, Clone)]
pub struct Eraser {
    pub(crate) database: Database,
    pub(crate) sealer: Sealer,
    pub(crate) erasures: ErasureJournal,
}

impl Eraser {
    /// Erases a record in this version. Repeating the call changes nothing.
    ///
    /// # Errors
    /// There is no such record, it has another version by now, it is being tabled, a partner has got it and it is not
    /// recalled, or the database failed.
    #[boxed]
    pub async fn erase(&self, erased: ErasedRecord, expected: VersionId, at: Timestamp) -> Result<(), RecordError> {
        self.erase_all(vec![(erased, expected)], at).await?.into_values().next().map_or(Ok(()), Err)
    }

    /// Erases these records, each in its version, in one transaction. Returns those that were edited, fetched or tabled
    /// since the caller looked, and so are not erased.
    ///
    /// # Errors
    /// A record does not exist, or the database failed. Then none is erased.
    #[boxed]
    pub async fn erase_all(
        &self,
        records: Vec<(ErasedRecord, VersionId)>,
        at: Timestamp,
    ) -> Result<BTreeMap<RecordId, RecordError>, RecordError> {
        let Self { sealer, erasures, .. } = self.clone();
        let written = self.database.write(move |connection| {
            Box::pin(async move {
                let mut erasable = Vec::new();
                let mut refused = BTreeMap::new();
                for (erased, expected) in records {
                    if rows::is_erased(connection, &erased.record.to_string()).await? {
                        continue;
                    }
                    match ensure_erasable(connection, &sealer, erased.record, expected).await {
                        Ok(()) => erasable.push(erased),
                        Err(refusal @ (RecordError::Conflict { .. } | RecordError::BeingTabled { .. })) => {
                            refused.insert(erased.record, refusal);
                        }
                        Err(error) => return Err(error),
                    }
                }
                if !erasable.is_empty() {
                    erase(connection, &sealer, &erasable, at).await?;
                    // INVARIANT: the lines come before the commit. After a crash, the next start erases them.
                    erasures.add_erased(&erasable).await?;
                }
                Ok(refused)
            })
        });
        written.await.inspect(|_| self.database.notify_queued())
    }

    /// Notes beside the database that the erasure of these records is approved, so that a restore does not forget it.
    #[boxed]
    pub async fn note_approved(&self, records: &[RecordId], seed: Hex32) -> Result<(), StoreError> {
        if records.is_empty() { Ok(()) } else { self.erasures.add_approved(records, seed).await }
    }

    /// The records that the store has although their erasure was approved, each with the seed of that approval.
    #[boxed]
    pub async fn approved_and_not_erased(&self) -> Result<BTreeMap<RecordId, Hex32>, StoreError> {
        let mut approved = self.erasures.approved().clone();
        let keys = Vec::from_iter(approved.keys().map(ToString::to_string));
        let stored = not_erased(&mut self.database.read().await?, &keys).await?;
        approved.retain(|record, _| stored.contains(record));
        Ok(approved)
    }

    /// Erases the reasons of the review with this approval. Repeating the call changes nothing.
    #[boxed]
    pub async fn erase_reasons(&self, review: &str) -> Result<(), StoreError> {
        let review = review.to_owned();
        let erasures = self.erasures.clone();
        let written = self.database.write(move |connection| {
            Box::pin(async move {
                if delete_reasons(connection, std::slice::from_ref(&review)).await? {
                    erasures.add_erased_reasons(&review).await?;
                }
                Ok(())
            })
        });
        written.await
    }

    /// Erases what the file of erasures names and the database has again, because it comes from a backup.
    pub(crate) async fn erase_again(&self, at: Timestamp) -> Result<(), OpenError> {
        let reviews = self.erasures.erased_reasons()?;
        if !reviews.is_empty() {
            self.database.write(move |c| Box::pin(async move { delete_reasons(c, &reviews).await })).await?;
        }
        Ok(self.erase_records_again(self.erasures.erased()?, at).await?)
    }

    async fn erase_records_again(&self, mut all: Vec<ErasedRecord>, at: Timestamp) -> Result<(), StoreError> {
        let keys = Vec::from_iter(all.iter().map(|it| it.record.to_string()));
        let mut back = not_erased(&mut self.database.writer().await?, &keys).await?;
        all.retain(|erased| back.remove(&erased.record));
        if all.is_empty() {
            return Ok(());
        }
        let sealer = self.sealer.clone();
        self.database.write(move |c| Box::pin(async move { erase(c, &sealer, &all, at).await })).await
    }

    #[boxed]
    pub async fn is_erased(&self, id: RecordId) -> Result<bool, StoreError> {
        rows::is_erased(&mut self.database.read().await?, &id.to_string()).await
    }

    /// Whether the erasure of a proposal dismisses a gap or keeps the digest of a key, unless that is known to be false.
    #[boxed]
    pub async fn may_dismiss(&self, id: RecordId) -> Result<bool, StoreError> {
        let connection = &mut self.database.read().await?;
        // An erased proposal no longer says which gaps it had.
        let select = query("SELECT id FROM record WHERE id = $1 AND is_keyed = 0 AND LENGTH(seal_key) > 0");
        let has_no_key = select.bind(id.to_string()).fetch_optional(&mut *connection).await?.is_some();
        Ok(!has_no_key || !gaps_of(connection, &self.sealer, id).await?.0.is_empty())
    }

    /// The people who drafted the erased proposals.
    #[boxed]
    pub async fn authors_of_erased(&self) -> Result<Vec<SpiffeId>, StoreError> {
        let select = query("SELECT DISTINCT author FROM record WHERE kind = 'proposal' AND LENGTH(seal_key) = 0");
        let rows = select.fetch_all(&mut self.database.read().await?).await?;
        rows.iter().map(|row| columns::parse_column(row, "author")).collect()
    }

    /// Whether the database is PostgreSQL, which keeps deleted rows for a time.
    pub fn keeps_deleted_rows(&self) -> bool {
        self.database.dialect() == Dialect::Postgres
    }

    /// Removes what was erased from SQLite's write-ahead log. Returns `false` if a reader prevents that.
    #[boxed]
    pub async fn empty_log(&self) -> Result<bool, StoreError> {
        self.database.forget_deleted_patiently().await
    }
}

/// Selects the records that exist and are not erased.
async fn not_erased(connection: &mut Connection, ids: &[String]) -> Result<BTreeSet<RecordId>, StoreError> {
    let select = "SELECT id FROM record WHERE LENGTH(seal_key) > 0 AND id IN ";
    let rows = select_in(connection, select, None, ids, "").await?;
    rows.iter().map(|row| columns::parse_column(row, "id")).collect()
}

/// Returns whether any of these reviews had reasons.
async fn delete_reasons(connection: &mut Connection, reviews: &[String]) -> Result<bool, StoreError> {
    let has_deleted = delete_notes(connection, ErasedBy::ReviewErasure, reviews).await?;
    if has_deleted {
        connection.note_erasure();
    }
    Ok(has_deleted)
}

/// Deletes the notes about these matters that go with this cause. Returns whether there were any.
async fn delete_notes(connection: &mut Connection, cause: ErasedBy, matters: &[String]) -> Result<bool, StoreError> {
    let delete = "DELETE FROM judgement WHERE kind = $1 AND matter IN ";
    let mut has_deleted = false;
    for kind in NoteKind::all_erased_by(cause) {
        let deleted = select_in(connection, delete, Some(kind.as_str().into()), matters, " RETURNING id").await?;
        has_deleted |= !deleted.is_empty();
    }
    Ok(has_deleted)
}

async fn ensure_erasable(
    connection: &mut Connection,
    sealer: &Sealer,
    id: RecordId,
    expected: VersionId,
) -> Result<(), RecordError> {
    let row = rows::require(connection, sealer, id).await?;
    row.expect_no_tabling(None)?;
    // A partner may have fetched it since the caller looked.
    let has_left = row.recalled.is_none() && !queue::ever_received(connection, id).await?.is_empty();
    if row.version != expected || has_left {
        return Err(RecordError::Conflict { id, current: row.version });
    }
    Ok(())
}

async fn erase(
    connection: &mut Connection,
    sealer: &Sealer,
    erased: &[ErasedRecord],
    at: Timestamp,
) -> Result<(), StoreError> {
    // These two read whole tables, so they do it once for all records.
    approvals::erasing::erase_texts(connection, sealer, erased).await?;
    erase_answers(connection, sealer, erased).await?;
    for ErasedRecord { record, .. } in erased {
        erase_record(connection, sealer, *record, at).await?;
    }
    Ok(())
}

async fn erase_record(
    connection: &mut Connection,
    sealer: &Sealer,
    id: RecordId,
    at: Timestamp,
) -> Result<(), StoreError> {
    dismiss_gaps(connection, sealer, id, at).await?;
    let reason = erase_reason_of_recall(connection, sealer, id).await;
    sealer.unless_damaged(id, reason)?;
    // A restored store has lost the recall, and its partners get a retraction.
    shares::apply_to_record(connection, sealer, id, |_| ShareEvent::Erased).await?;
    shares::end_erased_grants(connection, sealer, &[id], at).await?;
    for sql in [
        "DELETE FROM record_version WHERE record = $1",
        "UPDATE record SET request_id = NULL WHERE id = $1",
        "DELETE FROM record_link WHERE record = $1",
    ] {
        query(sql).bind(id.to_string()).execute(connection).await?;
    }
    delete_notes(connection, ErasedBy::RecordErasure, &[id.to_string()]).await?;
    let update =
        query("UPDATE record SET state = 'withdrawn', seal_key = $2, title = NULL, updated_at = $3 WHERE id = $1");
    update.bind(id.to_string()).bind(Vec::new()).bind(at.as_micros()).execute(connection).await?;
    recalls::erase_reasons_of_parties(connection, id).await?;
    sealer.damaged.send_if_modified(|damaged| damaged.remove(&id.to_string()));
    connection.note_erasure();
    Ok(())
}

/// The gaps for which a proposal was drafted, and those of its official records. Also the ids of the notes that say so.
async fn gaps_of(
    connection: &mut Connection,
    sealer: &Sealer,
    id: RecordId,
) -> Result<(BTreeSet<String>, Vec<String>), StoreError> {
    let mut gaps = BTreeSet::new();
    let mut notes = Vec::new();
    let row = sealer.unless_damaged(id, rows::load(connection, sealer, id).await)?.flatten();
    if let Some(Document::Proposal(proposal)) = row.map(|row| row.document) {
        gaps.extend(proposal.subject.source_records.iter().map(|record| GapId::of_subject(record).to_string()));
    }
    for kind in NoteKind::all_erased_by(ErasedBy::ProposalErasure) {
        for row in query("SELECT * FROM judgement WHERE kind = $1").bind(kind.as_str()).fetch_all(connection).await? {
            let note = notes::read(sealer, kind, &row).ok();
            if let Some(note) = note.filter(|note| String::from_utf8_lossy(&note.document).contains(&id.to_string())) {
                notes.push(note.id());
                gaps.insert(note.matter);
            }
        }
    }
    Ok((gaps, notes))
}

/// Dismisses the gaps of a proposal. No note names the proposal afterwards.
async fn dismiss_gaps(
    connection: &mut Connection,
    sealer: &Sealer,
    id: RecordId,
    at: Timestamp,
) -> Result<(), StoreError> {
    let (gaps, notes) = gaps_of(connection, sealer, id).await?;
    select_in(connection, "DELETE FROM judgement WHERE id IN ", None, &notes, "").await?;
    let row = query("SELECT author FROM record WHERE id = $1").bind(id.to_string()).fetch_one(connection).await?;
    // The marking of a damaged draft cannot be read, and may have been the highest.
    let draft = sealer.unless_damaged(id, rows::load(connection, sealer, id).await)?.flatten();
    let marking = draft.map_or_else(|| Marking::originator_only(Tier::TopSecret), |row| row.document.marking().clone());
    for matter in gaps {
        let (position, author) =
            (notes::newest_position(connection).await? + 1, columns::parse_column(&row, "author")?);
        let note = StoredNote {
            position,
            kind: NoteKind::ErasedDraft,
            matter,
            document: canonical::to_vec(&marking),
            author,
            at,
        };
        notes::insert(connection, sealer, note).await?;
    }
    Ok(())
}

/// Replaces the reason of the record's recall. The recall stays, for the parties that have not answered.
async fn erase_reason_of_recall(connection: &mut Connection, sealer: &Sealer, id: RecordId) -> Result<(), StoreError> {
    let Some(recall) = recalls::load(connection, sealer, id).await? else { return Ok(()) };
    let Some(row) = rows::load(connection, sealer, recall.recall).await? else { return Ok(()) };
    let document = Document::Recall(Recall { marking: recall.marking, about: id, reason: ERASED_TEXT.to_owned() });
    let (key, wrapped) = sealer.new_key(&row.id.to_string())?;
    query("DELETE FROM record_version WHERE record = $1").bind(row.id.to_string()).execute(connection).await?;
    let update = query("UPDATE record SET seal_key = $2 WHERE id = $1");
    update.bind(row.id.to_string()).bind(wrapped).execute(connection).await?;
    // The salts have nothing left to hide.
    let salts = [Hex32([0; 32]); 2];
    let revision = Revision { version: row.version, document, author: row.author, at: row.written, salts };
    rows::insert_version(connection, &key, row.id, row.ordinal, &revision).await
}

/// Empties the stored answers that have one of [`ErasedRecord::ids`], and forgets the digests of their requests.
/// Their rows stay, so that a repeated request is refused and not executed again. So does the id of a created record.
async fn erase_answers(
    connection: &mut Connection,
    sealer: &Sealer,
    erased: &[ErasedRecord],
) -> Result<(), StoreError> {
    let ids: Vec<String> = erased.iter().flat_map(ErasedRecord::ids).collect();
    let mut after = String::new();
    loop {
        let select = query("SELECT id, seal_key, answer, at FROM answered_call WHERE id > $1 ORDER BY id LIMIT 500");
        let rows = select.bind(after.as_str()).fetch_all(connection).await?;
        if rows.is_empty() {
            return Ok(());
        }
        for row in rows {
            after = columns::text(&row, "id")?;
            let (key, sealed) = (sealer.key(&after, &columns::bytes(&row, "seal_key")?), columns::bytes(&row, ANSWER)?);
            // Nobody can read one that is damaged.
            let answer = key.and_then(|key| key.open(ANSWER, &sealed)).unwrap_or_default();
            let text = String::from_utf8_lossy(&answer);
            if ids.iter().any(|id| text.contains(id)) {
                let at = row.get("at")?;
                let kept = if at == NEVER_DELETED { answer.as_slice() } else { &[] };
                query("DELETE FROM answered_call WHERE id = $1").bind(after.as_str()).execute(connection).await?;
                request_id::insert(connection, sealer, after.clone(), Hex32([0; 32]), kept, at).await?;
            }
        }
    }
}

#[cfg(test)]
#[path = "erasing_tests.rs"]
mod tests;
