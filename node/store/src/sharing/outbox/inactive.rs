//! What a suspended or expelled party is still sent: the retractions of what people have taken back.

use comity_core::sharing::share_row::ShareEvent;
use comity_core::{MemberId, RecordId, Timestamp};

use super::handle::Outbox;
use super::release;
use super::types::NumberedChange;
use crate::boxed::boxed;
use crate::database::columns::{self, sql_limit};
use crate::database::sql::query;
use crate::error::StoreError;
use crate::sharing::shares;

/// The records whose last item is no certain retraction, and that people took back. Also those whose last item was
/// turned into a retraction, which the party may have stored as a copy before, and those whose items may be lost.
const DUE: &str = "SELECT f.record AS record
    FROM (SELECT record FROM outbox_queue WHERE party = $1
          UNION SELECT record FROM share WHERE party = $1 AND decision = 'taken_back') f
    JOIN record r ON r.id = f.record JOIN outbox_item i ON i.record = f.record AND i.party || '' = $1
    WHERE (i.level IS NOT NULL OR i.unsure = 1)
    AND NOT EXISTS (SELECT 1 FROM outbox_item l WHERE l.record = i.record AND l.party = i.party AND l.number > i.number)
    AND (r.state = 'withdrawn' OR r.recalled_at IS NOT NULL OR (i.level IS NULL AND i.replaced_level IS NOT NULL)
         OR EXISTS (SELECT 1 FROM share b
                    WHERE b.party = i.party AND b.record = i.record AND b.decision = 'taken_back'))
    UNION SELECT record FROM share WHERE party = $1 AND decision = 'taken_back' AND blind = 1
    ORDER BY record LIMIT $2";

impl Outbox {
    /// The first records for which a retraction may be due to a party that is not active.
    #[boxed]
    pub async fn to_retract(&self, party: MemberId, limit: usize) -> Result<Vec<RecordId>, StoreError> {
        let select = query(DUE).bind(party.as_str()).bind(sql_limit(limit));
        let rows = select.fetch_all(&mut self.database.read().await?).await?;
        rows.iter().map(|row| columns::parse_column(row, "record")).collect()
    }

    /// Numbers retractions for a party that is not active.
    ///
    /// INVARIANT: no row leaves the queue, so that each is decided after a readmission.
    #[boxed]
    pub async fn retract(
        &self,
        party: MemberId,
        records: Vec<RecordId>,
        at: Timestamp,
    ) -> Result<Vec<NumberedChange>, StoreError> {
        if records.is_empty() {
            return Ok(Vec::new());
        }
        let sealer = self.sealer.clone();
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    shares::apply_to_party(connection, &sealer, party, records.clone(), ShareEvent::Retracted).await?;
                    release::retract(connection, party, records, at).await
                })
            })
            .await
    }
}
