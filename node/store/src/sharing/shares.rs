//! The only writer of the table `share`, which has one row for each own record and party.
//!
//! INVARIANT: a row changes only by [`next`], within the caller's transaction and together with the queue.

pub(crate) mod codec;
pub(crate) mod migration;
pub(crate) mod table;

use std::collections::BTreeSet;

use comity_core::sharing::share_row::{LaterDecision, ShareEvent, ShareLine, Transition, next};
use comity_core::{MemberId, RecordId, Timestamp};

use self::table::Rows;
use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::{query, select_in};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::sharing::outbox::queue;

/// An own record and a party.
pub(crate) type Pair = (RecordId, MemberId);

/// What events have led to.
#[derive(Debug, Default)]
pub(crate) struct AppliedEvents {
    /// The pairs whose rows differ from before.
    pub(crate) changed: BTreeSet<Pair>,
    pub(crate) queued: BTreeSet<Pair>,
    /// The shares that would undo a later decision. The caller must then roll back.
    pub(crate) refused: Vec<(Pair, LaterDecision)>,
    /// The lines for the file of erasures. The caller appends them last, because a rollback cannot undo them.
    pub(crate) lines: Vec<(Pair, ShareLine)>,
}

/// Applies events in their order, and queues the records that they call for. A record that the store lacks gets its
/// line and no row, because it may be in another backup.
pub(crate) async fn apply(
    connection: &mut Connection,
    sealer: &Sealer,
    events: Vec<(Pair, ShareEvent)>,
) -> Result<AppliedEvents, StoreError> {
    let mut applied = AppliedEvents::default();
    if events.is_empty() {
        return Ok(applied);
    }
    let mut rows = Rows::read(connection, sealer, events.iter().map(|(pair, _)| *pair)).await?;
    let newest = query("SELECT COALESCE(MAX(position), 0) AS position FROM approval").fetch_one(connection).await?;
    let newest_approval = columns::count(&newest, "position")?;
    for (pair, event) in events {
        match next(rows.get(pair), &event, rows.facts(pair.0, newest_approval)) {
            Err(later) => applied.refused.push((pair, later)),
            Ok(Transition { row, is_queued, line }) => {
                applied.lines.extend(line.map(|line| (pair, line)));
                applied.queued.extend((is_queued && rows.has_record(pair.0)).then_some(pair));
                rows.set(pair, row);
            }
        }
    }
    applied.changed = rows.write(connection, sealer).await?;
    queue::enqueue_pairs(connection, applied.queued.iter().copied()).await?;
    Ok(applied)
}

/// Applies one event to many records of one party.
pub(crate) async fn apply_to_party(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    records: impl IntoIterator<Item = RecordId>,
    event: ShareEvent,
) -> Result<AppliedEvents, StoreError> {
    let events = records.into_iter().map(|record| ((record, party), event.clone())).collect();
    apply(connection, sealer, events).await
}

/// Applies an event to each party that has a row of this record. The record is also queued for every party that has
/// ever received it, because such a party may have no row any more.
pub(crate) async fn apply_to_record(
    connection: &mut Connection,
    sealer: &Sealer,
    record: RecordId,
    event: impl Fn(MemberId) -> ShareEvent,
) -> Result<(), StoreError> {
    let found =
        query("SELECT party FROM share WHERE record = $1").bind(record.to_string()).fetch_all(connection).await?;
    let parties: Vec<MemberId> =
        found.iter().map(|row| columns::parse_column(row, "party")).collect::<Result<_, _>>()?;
    let events = parties.into_iter().map(|party| ((record, party), event(party))).collect();
    let queued = apply(connection, sealer, events).await?.queued;
    let receivers = queue::ever_received(connection, record).await?.into_iter().map(|party| (record, party));
    queue::enqueue_pairs(connection, receivers.filter(|pair| !queued.contains(pair))).await
}

/// Ends the shares that name an erased grant. People cannot erase such a grant, so they have come back with a backup.
pub(crate) async fn end_erased_grants(
    connection: &mut Connection,
    sealer: &Sealer,
    grants: &[RecordId],
    at: Timestamp,
) -> Result<(), StoreError> {
    let mut events = Vec::new();
    for &grant in grants {
        let select = query("SELECT record, party FROM share WHERE onward = $1").bind(grant.to_string());
        for row in select.fetch_all(connection).await? {
            events.push((table::pair_of(&row)?, ShareEvent::GrantErased { grant, at }));
        }
    }
    let ended = apply(connection, sealer, events).await?.changed;
    // A party may have the record by a later share. If it has reported before, this share seemed to explain its copy,
    // so it must report again before it loses that.
    let parties: Vec<String> = ended.iter().map(|(_, party)| party.to_string()).collect();
    let ask_again = "UPDATE outbox_taken_up SET answered_at = NULL WHERE number > 0 AND party IN ";
    select_in(connection, ask_again, None, &parties, "").await.map(drop)
}

#[cfg(test)]
mod tests;
