//! The copies that parties have reported, and whose version or share this store has lost.
//!
//! INVARIANT: a report of the present version stands for a lost share, and goes when that version is replaced. Any
//! other report stands for a lost version, of which the party may have the last copy.

use comity_core::sharing::share_row::ShareEvent;
use comity_core::{MemberId, RecordId, Timestamp};

use super::handle::Outbox;
use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::sql::{query, select_in};
use crate::error::StoreError;
use crate::sharing::shares::{self, table::pair_of};

/// The reported copies of lost versions that no later item has replaced or retracted.
const HELD: &str = "SELECT c.record, c.party
    FROM share c JOIN record r ON r.id = c.record AND r.version <> c.reported_version
    JOIN outbox_item i ON i.record = c.record AND i.party || '' = c.party AND i.version = c.reported_version
    WHERE NOT EXISTS (SELECT 1 FROM outbox_item l WHERE l.record = i.record AND l.party = i.party AND l.number > i.number)
    AND c.record IN ";

pub(crate) const ANY_OF_PARTY: &str =
    "SELECT record FROM share WHERE party = $1 AND reported_version IS NOT NULL LIMIT 1";

impl Outbox {
    /// The parties that have a lost version of one of these records, each after its record.
    #[boxed]
    pub async fn lost_copies(&self, records: &[RecordId]) -> Result<Vec<(RecordId, MemberId)>, StoreError> {
        among(&mut self.database.read().await?, records).await
    }

    /// Whether a party may have any lost version.
    #[boxed]
    pub async fn has_reported_lost_version(&self, party: MemberId) -> Result<bool, StoreError> {
        let select = query(ANY_OF_PARTY).bind(party.as_str());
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
        let ended = ended.into_iter().map(|record| ((record, party), ShareEvent::EndedByPolicy));
        let events =
            ended.chain(sent_again.into_iter().map(|record| ((record, party), ShareEvent::SentAgain))).collect();
        let sealer = self.sealer.clone();
        self.database.write(move |c| Box::pin(async move { shares::apply(c, &sealer, events).await.map(drop) })).await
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
             AND version = (SELECT reported_version FROM share WHERE record = $1 AND party = $2)",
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
    rows.iter().map(pair_of).collect()
}
