//! Undoes the decisions that were made while the clock was ahead.
//!
//! INVARIANT: a record leaves the queue only together with the time at which that happened. So a share that seemed to
//! have expired is decided again when the clock is right, even after a restart.

use comity_core::MemberId;

use super::handle::Outbox;
use super::queue;
use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::query;
use crate::error::StoreError;

impl Outbox {
    /// Queues everything for each party about which something was decided at a time that is yet to come. Returns them.
    #[boxed]
    pub async fn requeue_after_clock_jump(&self) -> Result<Vec<MemberId>, StoreError> {
        let rows =
            query("SELECT party, decided_at FROM outbox_party").fetch_all(&mut self.database.read().await?).await?;
        // The clock is read after the rows, or a decision in between would look like one from the future.
        let now = comity_system::now();
        let mut parties = Vec::new();
        for row in &rows {
            if columns::instant(row, "decided_at")? > now {
                parties.push(columns::parse_column(row, "party")?);
            }
        }
        for &party in &parties {
            self.database.write(move |connection| Box::pin(requeue(connection, party))).await?;
            self.database.notify_queued();
        }
        Ok(parties)
    }
}

async fn requeue(connection: &mut Connection, party: MemberId) -> Result<(), StoreError> {
    queue::enqueue_everything(connection, party).await?;
    let update = query("UPDATE outbox_party SET decided_at = 0 WHERE party = $1");
    update.bind(party.as_str()).execute(connection).await.map(drop)
}

/// Notes that records of this party are being decided now.
pub(super) async fn note_decision(connection: &mut Connection, party: MemberId) -> Result<(), StoreError> {
    let update = query("UPDATE outbox_party SET decided_at = $2 WHERE party = $1 AND decided_at < $2");
    update.bind(party.as_str()).bind(comity_system::now().as_micros()).execute(connection).await.map(drop)
}
