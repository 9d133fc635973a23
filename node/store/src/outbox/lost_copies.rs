//! The copies that parties have of versions which this store has lost. Such a copy may be the last of its version.

use comity_core::{MemberId, RecordId, Timestamp};

use super::handle::Outbox;
use super::types::HeldRecord;
use crate::boxed::boxed;
use crate::columns;
use crate::database::Connection;
use crate::error::StoreError;
use crate::sql::{query, select_in};

/// The reported copies that no later item has replaced or retracted.
const HELD: &str = "SELECT c.record, c.party FROM lost_copy c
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

/// Notes a copy, unless people have taken the record back from its party after it was sent.
pub(crate) async fn note(connection: &mut Connection, party: MemberId, copy: &HeldRecord) -> Result<(), StoreError> {
    let of_copy = |sql| query(sql).bind(copy.record.to_string()).bind(party.as_str());
    // A lost share has come after this taking back.
    let overtaken = of_copy("DELETE FROM share_taken_back WHERE record = $1 AND party = $2 AND at < $3");
    overtaken.bind(copy.released_at.as_micros()).execute(connection).await?;
    let taken_back = of_copy("SELECT at FROM share_taken_back WHERE record = $1 AND party = $2");
    if taken_back.fetch_optional(connection).await?.is_some() {
        return Ok(());
    }
    let insert = of_copy(
        "INSERT INTO lost_copy (record, party, version, ends_at, granted) VALUES ($1, $2, $3, $4, $5)
         ON CONFLICT (record, party) DO UPDATE
         SET version = excluded.version, ends_at = excluded.ends_at, granted = excluded.granted",
    );
    let insert = insert.bind(copy.version.to_string()).bind(copy.access.until.map(Timestamp::as_micros));
    insert.bind(i64::from(copy.purpose.is_some())).execute(connection).await?;
    // This also pauses a share that people approved before they could be told of the copy.
    let withhold = of_copy(
        "INSERT INTO outbox_withheld (record, party)
         SELECT id, $2 FROM record WHERE id = $1 AND state <> 'withdrawn' AND recalled_at IS NULL
         ON CONFLICT (party, record) DO NOTHING",
    );
    withhold.execute(connection).await.map(drop)
}
