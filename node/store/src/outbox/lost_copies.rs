//! The copies that parties have reported, and whose version or share this store has lost.
//!
//! INVARIANT: a row with the present version of its record stands for a lost share, and goes when that version is
//! replaced. Any other row stands for a lost version, of which the party may have the last copy.

use comity_core::{MemberId, RecordId, Timestamp};

use super::handle::Outbox;
use super::types::HeldRecord;
use crate::boxed::boxed;
use crate::columns;
use crate::database::Connection;
use crate::error::StoreError;
use crate::sql::{query, select_in};

/// The reported copies of lost versions that no later item has replaced or retracted.
const HELD: &str = "SELECT c.record, c.party FROM lost_copy c JOIN record r ON r.id = c.record AND r.version <> c.version
    JOIN outbox_item i ON i.record = c.record AND i.party || '' = c.party AND i.version = c.version
    WHERE NOT EXISTS (SELECT 1 FROM outbox_item l WHERE l.record = i.record AND l.party = i.party AND l.number > i.number)
    AND c.record IN ";

impl Outbox {
    /// The parties that have a lost version of one of these records, each after its record.
    #[boxed]
    pub async fn lost_copies(&self, records: &[RecordId]) -> Result<Vec<(RecordId, MemberId)>, StoreError> {
        among(&mut self.database.read().await?, records).await
    }

    /// Whether a party may have any lost version.
    #[boxed]
    pub async fn has_reported_lost_version(&self, party: MemberId) -> Result<bool, StoreError> {
        let select = query("SELECT record FROM lost_copy WHERE party = $1 LIMIT 1").bind(party.as_str());
        Ok(select.fetch_optional(&mut self.database.read().await?).await?.is_some())
    }

    /// Notes that the policy has `ended` some reported copies, and forgets those that the party is `sent_again`.
    #[boxed]
    pub async fn note_decided_copies(
        &self,
        party: MemberId,
        ended: Vec<RecordId>,
        sent_again: Vec<RecordId>,
    ) -> Result<(), StoreError> {
        let [ended, sent_again] = [ended, sent_again].map(|ids| Vec::from_iter(ids.iter().map(RecordId::to_string)));
        let written = self.database.write(move |connection| {
            Box::pin(async move {
                let update = "UPDATE lost_copy SET is_ended_by_policy = 1 WHERE party = $1 AND record IN ";
                select_in(connection, update, Some(party.as_str().into()), &ended, "").await?;
                forget(connection, party, &sent_again).await
            })
        });
        written.await
    }

    /// Queues each of these lost copies again at its time, as if it had been released with that end.
    #[boxed]
    pub async fn decide_again_at(&self, party: MemberId, ends: Vec<(RecordId, Timestamp)>) -> Result<(), StoreError> {
        self.database.write(move |connection| Box::pin(set_ends(connection, party, ends))).await?;
        self.database.notify_queued();
        Ok(())
    }
}

async fn set_ends(
    connection: &mut Connection,
    party: MemberId,
    ends: Vec<(RecordId, Timestamp)>,
) -> Result<(), StoreError> {
    for (record, end) in ends {
        let update = query(
            "UPDATE outbox_item SET ends_at = $3 WHERE record = $1 AND party || '' = $2
             AND version = (SELECT version FROM lost_copy WHERE record = $1 AND party = $2)",
        );
        update.bind(record.to_string()).bind(party.as_str()).bind(end.as_micros()).execute(connection).await?;
    }
    Ok(())
}

pub(crate) async fn among(
    connection: &mut Connection,
    records: &[RecordId],
) -> Result<Vec<(RecordId, MemberId)>, StoreError> {
    let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
    let rows = select_in(connection, HELD, None, &keys, " ORDER BY c.record, c.party").await?;
    rows.iter().map(|row| Ok((columns::parsed(row, "record")?, columns::parsed(row, "party")?))).collect()
}

/// Forgets a party's lost copies of these records, because two people have decided on what it gets.
pub(crate) async fn forget(connection: &mut Connection, party: MemberId, records: &[String]) -> Result<(), StoreError> {
    let delete = "DELETE FROM lost_copy WHERE party = $1 AND record IN ";
    select_in(connection, delete, Some(party.as_str().into()), records, "").await.map(drop)
}

/// Notes a copy, unless people have taken the record back from its party after it was sent. Returns whether it did.
pub(crate) async fn note(
    connection: &mut Connection,
    party: MemberId,
    copy: &HeldRecord,
    sealed_purpose: Option<Vec<u8>>,
) -> Result<bool, StoreError> {
    let of_copy = |sql| query(sql).bind(copy.record.to_string()).bind(party.as_str());
    // A lost share has come after this taking back.
    let overtaken = of_copy("DELETE FROM share_taken_back WHERE record = $1 AND party = $2 AND at < $3");
    overtaken.bind(copy.released_at.as_micros()).execute(connection).await?;
    let taken_back = of_copy("SELECT at FROM share_taken_back WHERE record = $1 AND party = $2");
    if taken_back.fetch_optional(connection).await?.is_some() {
        return Ok(false);
    }
    let insert = of_copy(
        "INSERT INTO lost_copy (record, party, version, ends_at, granted, purpose) VALUES ($1, $2, $3, $4, $5, $6)
         ON CONFLICT (record, party) DO UPDATE
         SET version = excluded.version, ends_at = excluded.ends_at, granted = excluded.granted,
             purpose = excluded.purpose, is_ended_by_policy = 0",
    );
    let insert = insert.bind(copy.version.to_string()).bind(copy.access.until.map(Timestamp::as_micros));
    insert.bind(i64::from(copy.purpose.is_some())).bind(sealed_purpose).execute(connection).await?;
    Ok(true)
}

/// Ends the lost shares of a record, because its present version is replaced.
pub(crate) async fn end_lost_shares(connection: &mut Connection, record: RecordId) -> Result<(), StoreError> {
    let delete =
        query("DELETE FROM lost_copy WHERE record = $1 AND version = (SELECT version FROM record WHERE id = $1)");
    delete.bind(record.to_string()).execute(connection).await.map(drop)
}
