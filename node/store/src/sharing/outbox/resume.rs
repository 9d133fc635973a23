//! Continues with a party after this store was restored from a copy or created anew. If the party has numbers that this store never gave,
//! its numbers continue from there, and everything is decided again.

use comity_core::{MemberId, Timestamp};

use crate::boxed::boxed;
use crate::database::Connection;
use crate::database::columns::{self, sql_int};
use crate::database::sql::query;
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::sharing::outbox::handle::Outbox;
use crate::sharing::outbox::held;
use crate::sharing::outbox::restore_pause::{self, RestoreMark};
use crate::sharing::outbox::types::{HeldDecisions, HeldRecord};
use crate::sharing::outbox::{holders, queue};

/// The point from which a party's numbers continue, although this store did not give the numbers before it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ResumePoint {
    /// The last number that the party had stored.
    pub number: u64,
    /// The cursor that the party sent.
    pub cursor: Vec<u8>,
    /// Whether the party has said since which records it has.
    pub is_answered: bool,
    /// Whether the party's node has a version that cannot say so.
    pub cannot_say: bool,
    /// The incarnation of the access log for which it was decided what to withhold from the party. 0 if there is none.
    pub incarnation: u64,
}

impl ResumePoint {
    /// Whether the party can be asked which records it has, and has not answered.
    pub fn awaits_report(&self) -> bool {
        self.number > 0 && !self.is_answered && !self.cannot_say
    }
}

/// What a party sends when it connects to a restored store.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PartyPosition {
    /// The last number that it has stored.
    pub number: u64,
    pub cursor: Vec<u8>,
    /// Whether its node has a version that cannot say which records it has.
    pub cannot_say: bool,
}

impl Outbox {
    /// When a number was given to a party. `None` if this store did not give it.
    #[boxed]
    pub async fn released_at(&self, party: MemberId, number: u64) -> Result<Option<Timestamp>, StoreError> {
        let row = query("SELECT at FROM outbox_item WHERE party = $1 AND number = $2")
            .bind(party.as_str())
            .bind(sql_int(number))
            .fetch_optional(&mut self.database.read().await?)
            .await?;
        row.map(|row| columns::instant(&row, "at")).transpose()
    }

    /// The last point from which a party's numbers continued although this store did not give the numbers before it.
    #[boxed]
    pub async fn resume_point(&self, party: MemberId) -> Result<Option<ResumePoint>, StoreError> {
        let row = query("SELECT * FROM outbox_taken_up WHERE party = $1")
            .bind(party.as_str())
            .fetch_optional(&mut self.database.read().await?)
            .await?;
        row.map(|row| {
            Ok(ResumePoint {
                number: columns::count(&row, "number")?,
                cursor: columns::bytes(&row, "page_cursor")?,
                is_answered: columns::instant_if_any(&row, "answered_at")?.is_some(),
                cannot_say: columns::count(&row, "cannot_say")? > 0,
                incarnation: columns::count(&row, "incarnation")?,
            })
        })
        .transpose()
    }

    /// Continues after the last number that a party has stored, although this store did not give it. It is unknown what the party has, so
    /// every record is decided again, and the party must be asked. If this store was `restored` from a copy, the records that the copy
    /// shares are withheld until the party has answered or somebody decides.
    #[boxed]
    pub async fn resume_after_unknown(
        &self,
        party: MemberId,
        arrival: PartyPosition,
        restored: Option<RestoreMark>,
    ) -> Result<(), StoreError> {
        let sealer = self.sealer.clone();
        self.database
            .write(move |connection| {
                Box::pin(async move { resume_after_unknown(connection, &sealer, party, arrival, restored).await })
            })
            .await?;
        self.database.notify_queued();
        Ok(())
    }

    /// Continues after a number that this store gave the party, or from the beginning, for the first time since the store was `restored`.
    /// Records that the copy shares and that were not released to the party by that number are withheld.
    #[boxed]
    pub async fn resume_after_known(
        &self,
        party: MemberId,
        arrival: PartyPosition,
        restored: RestoreMark,
    ) -> Result<(), StoreError> {
        let sealer = self.sealer.clone();
        self.database
            .write(move |connection| {
                Box::pin(async move { resume_after_known(connection, &sealer, party, arrival, restored).await })
            })
            .await
    }

    /// Notes whether a party's node can say which records it has. Its version can change.
    #[boxed]
    pub async fn note_version(&self, party: MemberId, cannot_say: bool) -> Result<(), StoreError> {
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    query("UPDATE outbox_taken_up SET cannot_say = $2 WHERE party = $1")
                        .bind(party.as_str())
                        .bind(i64::from(cannot_say))
                        .execute(connection)
                        .await?;
                    Ok::<_, StoreError>(())
                })
            })
            .await
    }

    /// Notes the records that a party proved to have from the lost store. Records that exist here are decided again, unless `decisions`
    /// says that this is not needed. Others are stored as lost.
    #[boxed]
    pub async fn note_held(
        &self,
        party: MemberId,
        records: Vec<HeldRecord>,
        decisions: HeldDecisions,
        at: Timestamp,
    ) -> Result<(), StoreError> {
        let sealer = self.sealer.clone();
        self.database
            .write(move |connection| {
                Box::pin(async move { held::note_held(connection, &sealer, party, &records, &decisions, at).await })
            })
            .await?;
        self.database.notify_queued();
        Ok(())
    }

    /// Notes that a party has said everything that it has.
    #[boxed]
    pub async fn note_answered(&self, party: MemberId, at: Timestamp) -> Result<(), StoreError> {
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    query("UPDATE outbox_taken_up SET answered_at = $2 WHERE party = $1")
                        .bind(party.as_str())
                        .bind(at.as_micros())
                        .execute(connection)
                        .await?;
                    Ok::<_, StoreError>(())
                })
            })
            .await?;
        // Its queue has waited for this.
        self.database.notify_queued();
        Ok(())
    }
}

async fn resume_after_unknown(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    arrival: PartyPosition,
    restored: Option<RestoreMark>,
) -> Result<(), StoreError> {
    let PartyPosition { number, cursor, cannot_say } = arrival;
    if let Some(restored) = restored {
        // It is unknown what the party's numbers stand for, so nothing counts as released.
        restore_pause::pause_after_restore(connection, sealer, party, restored, 0).await?;
    }
    // Creates the row of the party, if there is none.
    queue::tickets(connection, party, 0).await?;
    query("UPDATE outbox_party SET last_number = $2 WHERE party = $1 AND last_number < $2")
        .bind(party.as_str())
        .bind(sql_int(number))
        .execute(&mut *connection)
        .await?;
    holders::set_acknowledged(connection, party, number).await?;
    query("UPDATE outbox_item SET unsure = 1 WHERE party = $1").bind(party.as_str()).execute(&mut *connection).await?;
    queue::enqueue_everything(connection, party).await?;
    restore_pause::unqueue_withheld(connection, party, cannot_say).await?;
    query(
        "INSERT INTO outbox_taken_up (party, number, page_cursor, incarnation, cannot_say) VALUES ($1, $2, $3, $4, $5)
         ON CONFLICT (party) DO UPDATE
         SET number = excluded.number, page_cursor = excluded.page_cursor, answered_at = NULL, cannot_say = excluded.cannot_say,
             incarnation = CASE WHEN excluded.incarnation > outbox_taken_up.incarnation
                                THEN excluded.incarnation ELSE outbox_taken_up.incarnation END",
    )
    .bind(party.as_str())
    .bind(sql_int(number))
    .bind(cursor)
    .bind(sql_int(restored.map_or(0, |restored| restored.incarnation)))
    .bind(i64::from(cannot_say))
    .execute(connection)
    .await?;
    Ok(())
}

async fn resume_after_known(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    arrival: PartyPosition,
    restored: RestoreMark,
) -> Result<(), StoreError> {
    restore_pause::pause_after_restore(connection, sealer, party, restored, arrival.number).await?;
    queue::tickets(connection, party, 0).await?;
    // A party at number 0 has nothing, and one at a known number has what was released up to it. But a party whose node cannot say what
    // it has and begins again at 0 may have everything.
    let is_open = arrival.cannot_say && arrival.number == 0;
    query(
        "INSERT INTO outbox_taken_up (party, number, page_cursor, answered_at, incarnation, cannot_say)
         VALUES ($1, 0, $2, $3, $4, $5)
         ON CONFLICT (party) DO UPDATE SET incarnation = excluded.incarnation, cannot_say = excluded.cannot_say,
             answered_at = CASE WHEN excluded.answered_at IS NULL THEN NULL ELSE outbox_taken_up.answered_at END",
    )
    .bind(party.as_str())
    .bind(Vec::<u8>::new())
    .bind((!is_open).then(|| restored.at.as_micros()))
    .bind(sql_int(restored.incarnation))
    .bind(i64::from(arrival.cannot_say))
    .execute(connection)
    .await?;
    Ok(())
}
