//! Queues records within the transaction that changes the decision on them, so that both are stored or neither.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::{MemberId, RecordId, Timestamp};

use crate::database::Connection;
use crate::database::columns;
use crate::database::sql::{Row, insert_rows, query, select_in};
use crate::error::StoreError;
use crate::sharing::shares::table::pair_of;

/// Queues each record for its party.
pub(crate) async fn enqueue_pairs(
    connection: &mut Connection,
    pairs: impl IntoIterator<Item = (RecordId, MemberId)>,
) -> Result<(), StoreError> {
    let mut by_party = BTreeMap::<MemberId, Vec<RecordId>>::new();
    for (record, party) in pairs {
        by_party.entry(party).or_default().push(record);
    }
    for (party, records) in by_party {
        enqueue_all(connection, party, records).await?;
    }
    Ok(())
}

pub(crate) async fn enqueue_all(
    connection: &mut Connection,
    party: MemberId,
    records: impl IntoIterator<Item = RecordId>,
) -> Result<(), StoreError> {
    let records: BTreeSet<RecordId> = records.into_iter().collect();
    if records.is_empty() {
        return Ok(());
    }
    // INVARIANT: a ticket is never given twice to one party. So an earlier decision cannot be mistaken for a later one.
    let count = i64::try_from(records.len()).unwrap_or(i64::MAX);
    let first = tickets(connection, party, count).await? + 1;
    let rows = records
        .into_iter()
        .zip(first..)
        .map(|(record, ticket)| [party.as_str().into(), record.to_string().into(), ticket.into()]);
    insert_rows(
        connection,
        "INSERT INTO outbox_queue (party, record, ticket)",
        " ON CONFLICT (party, record) DO UPDATE SET ticket = excluded.ticket",
        rows.collect(),
    )
    .await
}

/// Reserves `count` tickets. Returns the number before the first one.
pub(super) async fn tickets(connection: &mut Connection, party: MemberId, count: i64) -> Result<i64, StoreError> {
    let row = query(
        "INSERT INTO outbox_party (party, last_number, last_ticket) VALUES ($1, 0, $2)
         ON CONFLICT (party) DO UPDATE SET last_ticket = outbox_party.last_ticket + $2 RETURNING last_ticket",
    )
    .bind(party.as_str())
    .bind(count)
    .fetch_one(connection)
    .await?;
    Ok(row.get::<i64>("last_ticket")? - count)
}

/// Queues every record that is shared with a party or was ever released to it, in one statement. Returns how many.
pub(crate) async fn enqueue_everything(connection: &mut Connection, party: MemberId) -> Result<u64, StoreError> {
    let row = query(
        "SELECT (SELECT COUNT(*) FROM share WHERE party = $1 AND decision = 'shared')
              + (SELECT COUNT(DISTINCT record) FROM outbox_item WHERE party = $1) AS most",
    )
    .bind(party.as_str())
    .fetch_one(&mut *connection)
    .await?;
    let base = tickets(connection, party, row.get("most")?).await?;
    query(
        "INSERT INTO outbox_queue (party, record, ticket)
         SELECT $1, f.record, $2 + ROW_NUMBER() OVER (ORDER BY f.record)
         FROM (SELECT record FROM share WHERE party = $1 AND decision = 'shared'
               UNION SELECT record FROM outbox_item WHERE party = $1) f
         WHERE 1 = 1
         ON CONFLICT (party, record) DO UPDATE SET ticket = excluded.ticket",
    )
    .bind(party.as_str())
    .bind(base)
    .execute(connection)
    .await
}

/// Queues the records that point to these and are shared with a party, because the links that the party may see can change.
pub(super) async fn enqueue_pointing_to(
    connection: &mut Connection,
    party: MemberId,
    targets: &[RecordId],
) -> Result<(), StoreError> {
    let keys: Vec<String> = targets.iter().map(ToString::to_string).collect();
    let rows = select_in(
        connection,
        "SELECT record FROM record_link WHERE EXISTS
             (SELECT 1 FROM share s WHERE s.record = record_link.record AND s.party = $1 AND s.decision = 'shared')
         AND target IN ",
        Some(party.as_str().into()),
        &keys,
        "",
    )
    .await?;
    enqueue_found(connection, party, &rows).await?;
    Ok(())
}

/// The same, only for records that were released to the party. All others get the right links when they are released. Returns how many.
pub(super) async fn enqueue_released_pointing_to(
    connection: &mut Connection,
    party: MemberId,
    targets: &[String],
) -> Result<usize, StoreError> {
    let rows = select_in(
        connection,
        "SELECT record FROM record_link WHERE EXISTS
             (SELECT 1 FROM outbox_item i WHERE i.record = record_link.record AND i.party || '' = $1) AND target IN ",
        Some(party.as_str().into()),
        targets,
        "",
    )
    .await?;
    enqueue_found(connection, party, &rows).await
}

async fn enqueue_found(connection: &mut Connection, party: MemberId, rows: &[Row]) -> Result<usize, StoreError> {
    // A record that points to several of them is queued once.
    let pointing: BTreeSet<RecordId> =
        rows.iter().map(|row| columns::parse_column(row, "record")).collect::<Result<_, _>>()?;
    let count = pointing.len();
    enqueue_all(connection, party, pointing).await?;
    Ok(count)
}

/// An item loses its end when it is queued for it. That of a withheld record keeps it for each later decision, so it
/// counts only if it ended after `$1`. So does the share of such a record, which can end before its copy.
pub(crate) const ENDED: &str = "SELECT party, record FROM outbox_item i WHERE ends_at <= $2 AND (ends_at > $1
        OR NOT EXISTS (SELECT 1 FROM share s WHERE s.party = i.party AND s.record = i.record AND s.is_paused = 1))
    UNION SELECT party, record FROM share WHERE is_paused = 1 AND ends_at > $1 AND ends_at <= $2";

/// Queues the records whose release ends by `now`. `before` is the `now` of the last call. Returns how many.
pub(super) async fn enqueue_ended(
    connection: &mut Connection,
    before: Timestamp,
    now: Timestamp,
) -> Result<usize, StoreError> {
    let rows = query(ENDED).bind(before.as_micros()).bind(now.as_micros()).fetch_all(&mut *connection).await?;
    if rows.is_empty() {
        return Ok(0);
    }
    let ended: Vec<_> = rows.iter().map(pair_of).collect::<Result<_, _>>()?;
    enqueue_pairs(connection, ended).await?;
    let forget = query(
        "UPDATE outbox_item SET ends_at = NULL WHERE ends_at <= $1 AND NOT EXISTS
             (SELECT 1 FROM share s
              WHERE s.party = outbox_item.party AND s.record = outbox_item.record AND s.is_paused = 1)",
    );
    forget.bind(now.as_micros()).execute(connection).await?;
    Ok(rows.len())
}

pub(crate) async fn ever_received(
    connection: &mut Connection,
    record: RecordId,
) -> Result<BTreeSet<MemberId>, StoreError> {
    let rows = query("SELECT DISTINCT party FROM outbox_item WHERE record = $1")
        .bind(record.to_string())
        .fetch_all(connection)
        .await?;
    rows.iter().map(|row| columns::parse_column(row, "party")).collect()
}

pub(super) async fn last_ticket(connection: &mut Connection, party: MemberId) -> Result<u64, StoreError> {
    let row = query("SELECT last_ticket FROM outbox_party WHERE party = $1")
        .bind(party.as_str())
        .fetch_optional(connection)
        .await?;
    row.map_or(Ok(0), |row| columns::count(&row, "last_ticket"))
}

pub(crate) async fn last_number(connection: &mut Connection, party: MemberId) -> Result<u64, StoreError> {
    let row = query("SELECT last_number FROM outbox_party WHERE party = $1")
        .bind(party.as_str())
        .fetch_optional(connection)
        .await?;
    row.map_or(Ok(0), |row| columns::count(&row, "last_number"))
}
