//! What goes to each partner: a queue of records to decide on, and the numbered changes that were released.
//!
//! A record is queued for a party whenever the decision on it may have changed. [`Outbox::pending`] returns queued records. The caller
//! decides on each and gives the decisions to [`Outbox::release`], which numbers the changes. Each party has its own numbers, without
//! gaps, and a record that the party may not have gets none. So a partner learns nothing from the numbers.

mod candidates;
mod clock;
mod handle;
mod held;
mod holders;
mod inactive;
mod last_items;
pub(crate) mod lost_copies;
mod partner_versions;
pub(crate) mod queue;
pub(crate) mod refused;
pub(crate) mod release;
mod reports;
pub(crate) mod restore_pause;
mod resume;
pub(crate) mod types;

use std::collections::{BTreeMap, BTreeSet};

use comity_core::sharing::share_row::ShareRow;
use comity_core::sharing::view::Views;
use comity_core::{MemberId, RecordId, Timestamp};
use tokio::sync::watch;

pub use handle::Outbox;
pub use holders::SentCopy;
pub use last_items::LastItem;
pub use restore_pause::RestoreMark;
pub use resume::{PartyPosition, ResumePoint};
pub use types::Release;
pub use types::{
    DeliveryCandidate, HeldDecisions, HeldRecord, Lag, NumberedChange, OutboxError, PartyAccess, Receipt,
    ReleaseDecision, ReleasedChange,
};

use crate::boxed::boxed;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::query;
use crate::error::StoreError;
use crate::records::markings::HiddenMarkings;
use crate::records::rows;

impl Outbox {
    /// Changes whenever a record is queued for any party.
    pub fn watch(&self) -> watch::Receiver<u64> {
        self.database.watch_queued()
    }

    /// Queues one record for one party. A decision on it that is being made does not count any more.
    #[boxed]
    pub async fn enqueue(&self, party: MemberId, record: RecordId) -> Result<(), StoreError> {
        self.requeue_party(party, vec![record]).await
    }

    #[boxed]
    pub async fn requeue_party(&self, party: MemberId, records: Vec<RecordId>) -> Result<(), StoreError> {
        self.database
            .write(move |connection| Box::pin(async move { queue::enqueue_all(connection, party, records).await }))
            .await?;
        self.database.notify_queued();
        Ok(())
    }

    /// Queues every record that is shared with a party or that the party has, after a change of policy, roster or equivalences. Returns
    /// how many.
    #[boxed]
    pub async fn requeue_everything(&self, party: MemberId) -> Result<u64, StoreError> {
        let count =
            self.database.write(move |connection| Box::pin(queue::enqueue_everything(connection, party))).await?;
        self.database.notify_queued();
        Ok(count)
    }

    /// Queues the records whose release ends by `now`. `before` is the `now` of the last call. Returns how many.
    #[boxed]
    pub async fn requeue_ended(&self, before: Timestamp, now: Timestamp) -> Result<usize, StoreError> {
        let ended =
            self.database.write(move |connection| Box::pin(queue::enqueue_ended(connection, before, now))).await?;
        if ended > 0 {
            self.database.notify_queued();
        }
        Ok(ended)
    }

    /// When the next release ends after `now`.
    #[boxed]
    pub async fn next_end(&self, now: Timestamp) -> Result<Option<Timestamp>, StoreError> {
        let row = query("SELECT MIN(ends_at) AS next FROM outbox_item WHERE ends_at > $1")
            .bind(now.as_micros())
            .fetch_one(&mut self.database.read().await?)
            .await?;
        columns::instant_if_any(&row, "next")
    }

    /// Records that are queued for a party, in the order of ids, from the one after `after` on. A caller that continues from the last
    /// one, and begins again after the end, reaches every record. Rows of one record are then next to each other in every index, so that
    /// reading is fast.
    #[boxed]
    pub async fn pending(
        &self,
        party: MemberId,
        after: Option<RecordId>,
        limit: usize,
    ) -> Result<Vec<DeliveryCandidate>, StoreError> {
        let connection = &mut self.database.read().await?;
        candidates::pending(connection, &self.markings, &self.sealer, party, after, limit).await
    }

    /// Grows whenever a record is queued for the party.
    #[boxed]
    pub async fn last_ticket(&self, party: MemberId) -> Result<u64, StoreError> {
        queue::last_ticket(&mut self.database.read().await?, party).await
    }

    /// The data for a decision on records and a party, whether or not they are queued. Records of other members are left out.
    #[boxed]
    pub async fn candidates(
        &self,
        party: MemberId,
        records: &[RecordId],
    ) -> Result<Vec<DeliveryCandidate>, StoreError> {
        candidates::of(&mut self.database.read().await?, &self.markings, &self.sealer, party, records, false).await
    }

    /// As [`Outbox::candidates`], with what [`Outbox::documents`] needs.
    #[boxed]
    pub async fn candidates_with_documents(
        &self,
        party: MemberId,
        records: &[RecordId],
    ) -> Result<Vec<DeliveryCandidate>, StoreError> {
        let connection = &mut self.database.read().await?;
        candidates::of(connection, &self.markings, &self.sealer, party, records, true).await
    }

    /// The rows of those of the records that are paused, capped or taken back, or that were shared after an annulment.
    /// They are read apart from the candidates, which may be older than the policy that a cap is to hold back.
    #[boxed]
    pub async fn exceptions(
        &self,
        party: MemberId,
        records: &BTreeSet<RecordId>,
    ) -> Result<BTreeMap<RecordId, ShareRow>, StoreError> {
        candidates::exceptions(&mut self.database.read().await?, &self.sealer, party, records).await
    }

    /// The records that are shared with a party or were ever released to it, in the order of ids, from the one after `after` on.
    #[boxed]
    pub async fn concerned(
        &self,
        party: MemberId,
        after: Option<RecordId>,
        limit: usize,
    ) -> Result<Vec<RecordId>, StoreError> {
        let rows = query(
            "SELECT record FROM share WHERE party = $1 AND decision = 'shared' AND record > $2
             UNION SELECT record FROM outbox_item WHERE party = $1 AND record > $2 ORDER BY 1 LIMIT $3",
        )
        .bind(party.as_str())
        .bind(after.map(|id| id.to_string()).unwrap_or_default())
        .bind(sql_limit(limit))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(|row| columns::parse_column(row, "record")).collect()
    }

    /// The documents of the present versions of records.
    #[boxed]
    pub async fn views(&self, records: &[RecordId]) -> Result<BTreeMap<RecordId, Views>, StoreError> {
        rows::current_views(&mut self.database.read().await?, &self.sealer, records).await
    }

    /// The documents of a candidate's version. `None` if there is a newer version, or if they were destroyed.
    #[boxed]
    pub async fn documents(&self, candidate: &DeliveryCandidate) -> Result<Option<Views>, StoreError> {
        let DeliveryCandidate { record, version, sealed, .. } = candidate;
        let opened = sealed.as_ref().map(|s| rows::open_views(&self.sealer, *record, *version, &s.key, &s.views));
        if let Some(Ok(views)) = opened {
            return Ok(Some(views));
        }
        // They were too large to be read with the candidate, or the store's key has changed since.
        let mut views = self.views(&[*record]).await?;
        if let Some(views) = views.remove(record) {
            return Ok((views.version == *version).then_some(views));
        }
        let now = self.candidates(candidate.record.originator(), &[*record]).await?;
        match now.iter().any(|now| now.version == *version && !now.taken_back) {
            true => Err(StoreError::Corrupt { column: rows::VIEWS }),
            false => Ok(None),
        }
    }

    /// Selects the records of which anything was ever released to a party.
    #[boxed]
    pub async fn ever_released(&self, party: MemberId, records: &[RecordId]) -> Result<BTreeSet<RecordId>, StoreError> {
        release::ever_released(&mut self.database.read().await?, party, records).await
    }

    /// Carries out decisions in one transaction: takes the records off the queue and numbers the changes for the party.
    ///
    /// A denied record gets no number if the party does not have it, and becomes a retraction if it has it. An upsert of what the party
    /// already has is dropped. A record that was queued again since [`Outbox::pending`] stays queued, whatever was decided. So do the
    /// remaining ones once `limit` numbers were given.
    ///
    /// # Errors
    /// The database failed. Then nothing is numbered.
    #[boxed]
    pub async fn release(
        &self,
        party: MemberId,
        decisions: Vec<ReleaseDecision>,
        limit: usize,
        at: Timestamp,
    ) -> Result<Vec<NumberedChange>, StoreError> {
        let database = self.database.changing(decisions.iter().map(|decided| decided.record));
        database.write(move |connection| Box::pin(release::release(connection, party, decisions, limit, at))).await
    }

    /// Takes records off the queue that a party may not have and never had, unless they were queued again since they got their ticket.
    #[boxed]
    pub async fn dismiss(&self, party: MemberId, tickets: BTreeMap<RecordId, u64>) -> Result<(), StoreError> {
        let database = self.database.changing(tickets.keys().copied());
        let queued = database.write(move |connection| Box::pin(release::dismiss(connection, party, tickets))).await?;
        if queued > 0 {
            self.database.notify_queued();
        }
        Ok(())
    }

    /// The changes for a party with a number above `number`, in order: they are sent again if the connection may have lost them. The
    /// caller must decide on each again.
    #[boxed]
    pub async fn released_after(
        &self,
        party: MemberId,
        number: u64,
        limit: usize,
    ) -> Result<Vec<NumberedChange>, StoreError> {
        release::released_after(&mut self.database.read().await?, party, number, limit).await
    }

    /// Replaces an upsert with a retraction of the same number, because it must be sent again but is not allowed any more. The party may
    /// have stored the upsert, so the record is queued, and the next decision is released in any case.
    ///
    /// # Errors
    /// There is no such number, or the database failed.
    #[boxed]
    pub async fn rewrite_as_retraction(&self, party: MemberId, number: u64) -> Result<NumberedChange, OutboxError> {
        let rewritten = self
            .database
            .write(move |connection| Box::pin(release::rewrite_as_retraction(connection, party, number)))
            .await?;
        self.database.notify_queued();
        Ok(rewritten)
    }

    /// [`Outbox::rewrite_as_retraction`] of many, in one transaction.
    ///
    /// # Errors
    /// One of the numbers does not exist, or the database failed. Then nothing is replaced.
    #[boxed]
    pub async fn rewrite_all_as_retractions(&self, party: MemberId, numbers: Vec<u64>) -> Result<(), OutboxError> {
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    for number in numbers {
                        release::rewrite_as_retraction(connection, party, number).await?;
                    }
                    Ok::<_, OutboxError>(())
                })
            })
            .await?;
        self.database.notify_queued();
        Ok(())
    }

    /// The last number that was given to a party, or 0.
    #[boxed]
    pub async fn last_number(&self, party: MemberId) -> Result<u64, StoreError> {
        queue::last_number(&mut self.database.read().await?, party).await
    }

    /// Stores a party's signed receipt. The caller has verified it.
    ///
    /// # Errors
    /// The receipt is for a number that does not exist, or the database failed.
    #[boxed]
    pub async fn record_receipt(&self, party: MemberId, receipt: Receipt) -> Result<(), OutboxError> {
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    let last_number = queue::last_number(connection, party).await?;
                    if receipt.last_number == 0 || receipt.last_number > last_number {
                        return Err(OutboxError::NoSuchNumber { party, number: receipt.last_number, last_number });
                    }
                    query(
                        "INSERT INTO outbox_receipt (party, last_number, root, envelope, at) VALUES ($1, $2, $3, $4, $5)
                         ON CONFLICT (party, last_number) DO UPDATE
                         SET root = excluded.root, envelope = excluded.envelope, at = excluded.at",
                    )
                    .bind(party.as_str())
                    .bind(sql_int(receipt.last_number))
                    .bind(receipt.root.0.to_vec())
                    .bind(receipt.envelope)
                    .bind(receipt.at.as_micros())
                    .execute(&mut *connection)
                    .await?;
                    query("UPDATE outbox_party SET acknowledged = $2 WHERE party = $1 AND acknowledged < $2")
                        .bind(party.as_str())
                        .bind(sql_int(receipt.last_number))
                        .execute(connection)
                        .await?;
                    Ok(())
                })
            })
            .await
    }

    /// The receipts of a party for numbers above `number`, in order.
    #[boxed]
    pub async fn receipts(&self, party: MemberId, number: u64, limit: usize) -> Result<Vec<Receipt>, StoreError> {
        let rows = query(
            "SELECT last_number, root, envelope, at FROM outbox_receipt WHERE party = $1 AND last_number > $2
             ORDER BY last_number LIMIT $3",
        )
        .bind(party.as_str())
        .bind(sql_int(number))
        .bind(sql_limit(limit))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter()
            .map(|row| {
                Ok(Receipt {
                    last_number: columns::count(row, "last_number")?,
                    root: columns::digest(row, "root")?,
                    envelope: columns::bytes(row, "envelope")?,
                    at: columns::instant(row, "at")?,
                })
            })
            .collect()
    }

    /// How many changes a party has not received yet.
    #[boxed]
    pub async fn lag(&self, party: MemberId, hidden: &HiddenMarkings) -> Result<Lag, StoreError> {
        // Items about records that were lost with an earlier store have no marking.
        let row = query(
            "WITH confirmed AS (SELECT acknowledged AS number FROM outbox_party WHERE party = $1),
             counted AS NOT MATERIALIZED (
                 SELECT i.number FROM outbox_item i LEFT JOIN record r ON r.id = i.record
                 WHERE i.party = $1 AND $2 NOT LIKE '%,' || COALESCE(r.marking, 0) || ',%')
             SELECT (SELECT COUNT(*) FROM outbox_queue q LEFT JOIN record r ON r.id = q.record
                     WHERE q.party = $1 AND $2 NOT LIKE '%,' || COALESCE(r.marking, 0) || ',%') AS queued,
                    (SELECT COUNT(*) FROM counted WHERE number > (SELECT number FROM confirmed)) AS unacknowledged,
                    (SELECT at FROM outbox_receipt WHERE party = $1 AND last_number >= (
                         SELECT number FROM counted
                         WHERE number <= (SELECT MAX(last_number) FROM outbox_receipt WHERE party = $1)
                         ORDER BY number DESC LIMIT 1)
                     ORDER BY last_number LIMIT 1) AS receipt_at",
        );
        let row = row.bind(party.as_str()).bind(hidden.to_sql()).fetch_one(&mut self.database.read().await?).await?;
        Ok(Lag {
            queued: columns::count(&row, "queued")?,
            unacknowledged: columns::count(&row, "unacknowledged")?,
            receipt_at: columns::instant_if_any(&row, "receipt_at")?,
        })
    }

    /// When each party was first sent each view of each version of a record, the earliest first.
    #[boxed]
    pub async fn releases_of(&self, record: RecordId) -> Result<Vec<Release>, StoreError> {
        // An item that was turned into a retraction may have arrived as a copy before.
        let select = query(
            "SELECT party, COALESCE(version, replaced_version) AS sent, COALESCE(level, replaced_level) AS seen,
                 MIN(at) AS first_at
             FROM outbox_item WHERE record = $1 AND COALESCE(version, replaced_version) IS NOT NULL
             GROUP BY 1, 2, 3 ORDER BY 4, 1",
        );
        let rows = select.bind(record.to_string()).fetch_all(&mut self.database.read().await?).await?;
        let releases = rows.iter().map(|row| {
            Ok(Release {
                party: columns::parse_column(row, "party")?,
                version: columns::parse_column(row, "sent")?,
                view: columns::action(&columns::text(row, "seen")?, "level")?,
                at: columns::instant(row, "first_at")?,
            })
        });
        releases.collect()
    }

    /// Every party that a record was ever released to, even if it was retracted since.
    #[boxed]
    pub async fn ever_received(&self, record: RecordId) -> Result<BTreeSet<MemberId>, StoreError> {
        queue::ever_received(&mut self.database.read().await?, record).await
    }
}

#[cfg(test)]
mod tests;
