//! Turns decisions into numbered changes.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::sharing::release::ReleaseLevel;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, Timestamp, VersionId};

use super::types::{NumberedChange, OutboxError, ReleaseDecision, ReleasedChange};
use super::{clock, queue};
use crate::database::Connection;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Row, Value, insert_rows, query, select_in};
use crate::error::StoreError;

/// What a party has of a record when it has received every numbered change.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Holds {
    /// It never had the record, or the record was retracted.
    Nothing,
    /// This version, this much of it, with the links and terms of this digest.
    Exactly(VersionId, ReleaseLevel, Option<Hex32>),
    /// An upsert was replaced with a retraction before it was sent again. The party may have stored either.
    Unsure,
}

/// The last change about a record for a party.
struct Last {
    holds: Holds,
    number: u64,
    /// When the release ends. `None` also if it has ended and the record was queued.
    ends: Option<Timestamp>,
}

pub(super) async fn release(
    connection: &mut Connection,
    party: MemberId,
    decisions: Vec<ReleaseDecision>,
    limit: usize,
    at: Timestamp,
) -> Result<Vec<NumberedChange>, StoreError> {
    let tickets = decisions.iter().map(|decided| (decided.record, decided.ticket)).collect();
    let valid = still_valid(connection, party, tickets).await?;
    let last_changes = last_released(connection, party, decisions.iter().map(|decided| decided.record)).await?;
    let mut number = queue::last_number(connection, party).await?;
    let (mut released, mut rows, mut shifted, mut taken) = (Vec::new(), Vec::new(), Vec::new(), Vec::new());
    let mut ends = Vec::new();
    for decided in decisions.into_iter().filter(|decided| valid.contains(&decided.record)) {
        if released.len() >= limit {
            break;
        }
        taken.push(decided.record.to_string());
        let last = last_changes.get(&decided.record);
        let holds = last.map_or(Holds::Nothing, |last| last.holds);
        let change = match (decided.access, holds) {
            // INVARIANT: a record that the party may not have and never had gets no number.
            (None, Holds::Nothing) => continue,
            (None, Holds::Exactly(..) | Holds::Unsure) => ReleasedChange::Retract,
            (Some(access), Holds::Exactly(version, level, shown))
                if (version, level, shown) == (decided.version, access.level, access.shown) =>
            {
                // INVARIANT: the present end of a release is always stored, even if no new change is released.
                ends.extend(last.filter(|last| last.ends != access.until).map(|last| (last.number, access.until)));
                continue;
            }
            (Some(access), _) => {
                ReleasedChange::Upsert { version: decided.version, level: access.level, shown: access.shown }
            }
        };
        // The links of other records to this one may have to change, unless only the level has changed. Decisions that were made at the
        // same time may not know that.
        let stayed = matches!((holds, decided.access), (Holds::Exactly(version, _, shown), Some(access))
            if version == decided.version && shown == access.shown);
        if !stayed {
            shifted.push(decided.record);
        }
        number += 1;
        let until = decided.access.and_then(|access| access.until);
        rows.push(row(party, number, decided.record, change, until, at));
        released.push(NumberedChange { number, record: decided.record, change, superseded: false });
    }
    unqueue(connection, party, &taken).await?;
    for (number, end) in ends {
        query("UPDATE outbox_item SET ends_at = $3 WHERE party = $1 AND number = $2")
            .bind(party.as_str())
            .bind(sql_int(number))
            .bind(end.map(Timestamp::as_micros))
            .execute(&mut *connection)
            .await?;
    }
    insert_numbered(connection, party, rows, number).await?;
    queue::enqueue_pointing_to(connection, party, &shifted).await?;
    Ok(released)
}

/// Numbers a retraction of each record, whatever the queue says.
pub(super) async fn retract(
    connection: &mut Connection,
    party: MemberId,
    records: Vec<RecordId>,
    at: Timestamp,
) -> Result<Vec<NumberedChange>, StoreError> {
    let before = queue::last_number(connection, party).await?;
    let change = ReleasedChange::Retract;
    let numbers = records.into_iter().zip(before + 1..);
    let released =
        Vec::from_iter(numbers.map(|(record, number)| NumberedChange { number, record, change, superseded: false }));
    let rows = released.iter().map(|it| row(party, it.number, it.record, change, None, at)).collect();
    insert_numbered(connection, party, rows, before + released.len() as u64).await?;
    Ok(released)
}

async fn insert_numbered(
    connection: &mut Connection,
    party: MemberId,
    rows: Vec<[Value; 8]>,
    last_number: u64,
) -> Result<(), StoreError> {
    if rows.is_empty() {
        return Ok(());
    }
    let insert = "INSERT INTO outbox_item (party, number, record, version, level, shown, ends_at, at)";
    insert_rows(connection, insert, "", rows).await?;
    let update = query("UPDATE outbox_party SET last_number = $2 WHERE party = $1");
    update.bind(party.as_str()).bind(sql_int(last_number)).execute(connection).await.map(drop)
}

async fn unqueue(connection: &mut Connection, party: MemberId, records: &[String]) -> Result<(), StoreError> {
    if records.is_empty() {
        return Ok(());
    }
    let delete = "DELETE FROM outbox_queue WHERE party = $1 AND record IN ";
    select_in(connection, delete, Some(party.as_str().into()), records, "").await?;
    clock::note_decision(connection, party).await
}

/// Takes records off the queue without giving numbers. Records that were released and point to them may show a link that is not allowed
/// any more, so they are queued. Returns how many those are.
pub(super) async fn dismiss(
    connection: &mut Connection,
    party: MemberId,
    tickets: BTreeMap<RecordId, u64>,
) -> Result<usize, StoreError> {
    let valid = still_valid(connection, party, tickets).await?;
    let records: Vec<String> = valid.iter().map(ToString::to_string).collect();
    unqueue(connection, party, &records).await?;
    queue::enqueue_released_pointing_to(connection, party, &records).await
}

/// Finds the decisions that still count: the record was not queued again since.
async fn still_valid(
    connection: &mut Connection,
    party: MemberId,
    tickets: BTreeMap<RecordId, u64>,
) -> Result<BTreeSet<RecordId>, StoreError> {
    let keys: Vec<String> = tickets.keys().map(ToString::to_string).collect();
    // Tickets only increase. So if the number of rows and the sum of tickets are the same, the tickets are the same. That is the usual
    // case.
    let sums = select_in(
        connection,
        "SELECT COUNT(*) AS rows, CAST(COALESCE(SUM(ticket), 0) AS BIGINT) AS tickets FROM outbox_queue
         WHERE party = $1 AND record IN ",
        Some(party.as_str().into()),
        &keys,
        "",
    )
    .await?;
    let (mut rows, mut sum) = (0, 0);
    for row in &sums {
        rows += columns::count(row, "rows")?;
        sum += columns::count(row, "tickets")?;
    }
    if (rows, sum) == (tickets.len() as u64, tickets.values().sum()) {
        return Ok(tickets.into_keys().collect());
    }
    let queued = select_in(
        connection,
        "SELECT record, ticket FROM outbox_queue WHERE party = $1 AND record IN ",
        Some(party.as_str().into()),
        &keys,
        "",
    )
    .await?;
    let mut valid = BTreeSet::new();
    for row in &queued {
        let record = columns::parse_column(row, "record")?;
        if tickets.get(&record) == Some(&columns::count(row, "ticket")?) {
            valid.insert(record);
        }
    }
    Ok(valid)
}

pub(crate) async fn ever_released(
    connection: &mut Connection,
    party: MemberId,
    records: &[RecordId],
) -> Result<BTreeSet<RecordId>, StoreError> {
    let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
    let rows = select_in(
        connection,
        "SELECT DISTINCT record FROM outbox_item WHERE party || '' = $1 AND record IN ",
        Some(party.as_str().into()),
        &keys,
        "",
    )
    .await?;
    rows.iter().map(|row| columns::parse_column(row, "record")).collect()
}

/// The last change for each of the records that has one.
async fn last_released(
    connection: &mut Connection,
    party: MemberId,
    records: impl Iterator<Item = RecordId>,
) -> Result<BTreeMap<RecordId, Last>, StoreError> {
    let keys: Vec<String> = records.map(|record| record.to_string()).collect();
    // The expression `party || ''` makes both databases search by record, and not through everything that was ever released to the party.
    let rows = select_in(
        connection,
        "SELECT i.record, i.version, i.level, i.shown, i.unsure, i.number, i.ends_at FROM outbox_item i
         WHERE i.party || '' = $1 AND NOT EXISTS
             (SELECT 1 FROM outbox_item l WHERE l.record = i.record AND l.party = i.party AND l.number > i.number)
         AND i.record IN ",
        Some(party.as_str().into()),
        &keys,
        "",
    )
    .await?;
    let read = |row: &Row| {
        let holds = match (columns::count(row, "unsure")?, columns::text_if_any(row, "level")?) {
            (1.., _) => Holds::Unsure,
            (0, None) => Holds::Nothing,
            (0, Some(level)) => Holds::Exactly(
                columns::parse_column(row, "version")?,
                columns::action(&level, "level")?,
                columns::digest_if_any(row, "shown")?,
            ),
        };
        let last =
            Last { holds, number: columns::count(row, "number")?, ends: columns::instant_if_any(row, "ends_at")? };
        Ok((columns::parse_column(row, "record")?, last))
    };
    rows.iter().map(read).collect()
}

fn row(
    party: MemberId,
    number: u64,
    record: RecordId,
    change: ReleasedChange,
    until: Option<Timestamp>,
    at: Timestamp,
) -> [Value; 8] {
    let (version, level, shown) = match change {
        ReleasedChange::Upsert { version, level, shown } => {
            (Some(version.to_string()), Some(level.as_str().to_owned()), shown.map(|shown| shown.0.to_vec()))
        }
        ReleasedChange::Retract => (None, None, None),
    };
    [
        party.as_str().into(),
        sql_int(number).into(),
        record.to_string().into(),
        version.into(),
        level.into(),
        shown.into(),
        until.map(Timestamp::as_micros).into(),
        at.as_micros().into(),
    ]
}

pub(super) async fn released_after(
    connection: &mut Connection,
    party: MemberId,
    number: u64,
    limit: usize,
) -> Result<Vec<NumberedChange>, StoreError> {
    let rows = query(
        "SELECT i.number, i.record, i.version, i.level, i.shown,
             (SELECT MAX(l.number) FROM outbox_item l WHERE l.record = i.record AND l.party = i.party) AS latest
         FROM outbox_item i WHERE i.party = $1 AND i.number > $2 ORDER BY i.number LIMIT $3",
    )
    .bind(party.as_str())
    .bind(sql_int(number))
    .bind(sql_limit(limit))
    .fetch_all(connection)
    .await?;
    rows.iter().map(numbered).collect()
}

fn numbered(row: &Row) -> Result<NumberedChange, StoreError> {
    let number = columns::count(row, "number")?;
    let change = match columns::text_if_any(row, "level")? {
        None => ReleasedChange::Retract,
        Some(level) => ReleasedChange::Upsert {
            version: columns::parse_column(row, "version")?,
            level: columns::action(&level, "level")?,
            shown: columns::digest_if_any(row, "shown")?,
        },
    };
    let superseded = columns::count(row, "latest")? > number;
    Ok(NumberedChange { number, record: columns::parse_column(row, "record")?, change, superseded })
}

pub(super) async fn rewrite_as_retraction(
    connection: &mut Connection,
    party: MemberId,
    number: u64,
) -> Result<NumberedChange, OutboxError> {
    let found = released_after(connection, party, number.saturating_sub(1), 1).await?;
    let Some(mut item) = found.into_iter().find(|item| item.number == number) else {
        let last_number = queue::last_number(connection, party).await?;
        return Err(OutboxError::NoSuchNumber { party, number, last_number });
    };
    if item.change == ReleasedChange::Retract {
        return Ok(item);
    }
    item.change = ReleasedChange::Retract;
    // If there is a later change, that one says what the party has.
    let unsure = i64::from(!item.superseded);
    query(
        "UPDATE outbox_item SET replaced_version = version, replaced_level = level,
             version = NULL, level = NULL, shown = NULL, ends_at = NULL, unsure = $3
         WHERE party = $1 AND number = $2",
    )
    .bind(party.as_str())
    .bind(sql_int(number))
    .bind(unsure)
    .execute(&mut *connection)
    .await?;
    if !item.superseded {
        queue::enqueue_all(connection, party, [item.record]).await?;
    }
    Ok(item)
}
