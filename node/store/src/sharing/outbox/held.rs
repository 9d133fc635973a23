//! Records that a party proved to have. If this store was restored from a copy, it may not know that they were released.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::{MemberId, RecordId, Timestamp};

use super::types::{HeldDecisions, HeldRecord, PartyAccess};
use super::{queue, release, reports};
use crate::database::Connection;
use crate::database::columns::{self, sql_int};
use crate::database::sql::{Row, Value, insert_rows, query, select_in};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;

/// Notes which records a party proved to have. It uses only a few statements, except for lost versions.
pub(crate) async fn note_held(
    connection: &mut Connection,
    sealer: &Sealer,
    party: MemberId,
    held: &[HeldRecord],
    decisions: &HeldDecisions,
    at: Timestamp,
) -> Result<(), StoreError> {
    let keys: Vec<String> = held.iter().map(|held| held.record.to_string()).collect();
    let released = last_releases(connection, party, &keys).await?;
    let asked_up_to = asked_up_to(connection, party).await?;
    note_as_held(connection, party, held, &released, asked_up_to).await?;
    let not_released: Vec<&HeldRecord> = held.iter().filter(|held| !released.contains_key(&held.record)).collect();
    let keys: Vec<String> = not_released.iter().map(|held| held.record.to_string()).collect();
    let rows = select_in(connection, "SELECT id FROM record WHERE id IN ", None, &keys, "").await?;
    let known: BTreeSet<RecordId> =
        rows.iter().map(|row| columns::parse_column(row, "id")).collect::<Result<_, _>>()?;
    let (known, lost): (Vec<&HeldRecord>, Vec<&HeldRecord>) =
        not_released.into_iter().partition(|h| known.contains(&h.record));
    let renumbered = note_earlier_release(connection, party, &known, asked_up_to, at).await?;
    reports::note(connection, sealer, party, held, decisions, at).await?;
    let open = known.iter().map(|held| held.record).chain(released.into_keys());
    let open = open.filter(|record| !decisions.settled.contains(record)).chain(renumbered);
    queue::enqueue_all(connection, party, open).await?;
    let lost = lost
        .iter()
        .map(|held| -> [Value; 3] { [held.record.to_string().into(), party.as_str().into(), at.as_micros().into()] });
    let insert = "INSERT INTO lost_record (record, party, at)";
    insert_rows(connection, insert, " ON CONFLICT (record, party) DO NOTHING", lost.collect()).await?;
    // INVARIANT: a recall is sent to everybody who ever received the record, even if that is found out only later. A party that has
    // destroyed its copy and proves to have one again has restored its own store. The recall is sent to it again.
    let mut recalled =
        select_in(connection, "SELECT DISTINCT recall, record FROM recall_party WHERE record IN ", None, &keys, "")
            .await?;
    let without_parties = "SELECT id AS recall, about AS record FROM record r WHERE kind = 'recall'
         AND NOT EXISTS (SELECT 1 FROM recall_party p WHERE p.recall = r.id) AND about IN ";
    recalled.extend(select_in(connection, without_parties, None, &keys, "").await?);
    for row in &recalled {
        query(
            "INSERT INTO recall_party (recall, record, party, position)
             VALUES ($1, $2, $3, (SELECT COALESCE(MAX(position), 0) + 1 FROM recall_party WHERE party = $3))
             ON CONFLICT (recall, party) DO UPDATE SET fetched_at = NULL, answer = NULL, envelope = NULL, answered_at = NULL",
        )
        .bind(columns::text(row, "recall")?)
        .bind(columns::text(row, "record")?)
        .bind(party.as_str())
        .execute(&mut *connection)
        .await?;
    }
    Ok(())
}

/// The last change about a record that was released to a party, and whether the party may have something else.
struct LastRelease {
    number: u64,
    unsure: bool,
    at: i64,
}

async fn last_releases(
    connection: &mut Connection,
    party: MemberId,
    records: &[String],
) -> Result<BTreeMap<RecordId, LastRelease>, StoreError> {
    let rows = select_in(
        connection,
        "SELECT i.record, i.number, i.unsure, i.at FROM outbox_item i
         WHERE i.party || '' = $1 AND NOT EXISTS
             (SELECT 1 FROM outbox_item l WHERE l.record = i.record AND l.party = i.party AND l.number > i.number)
         AND i.record IN ",
        Some(party.as_str().into()),
        records,
        "",
    )
    .await?;
    let read = |row: &Row| {
        let (number, unsure) = (columns::count(row, "number")?, columns::count(row, "unsure")? > 0);
        Ok((columns::parse_column(row, "record")?, LastRelease { number, unsure, at: row.get("at")? }))
    };
    rows.iter().map(read).collect()
}

/// The last number that the party had when it was asked which records it has. The only numbers up to this one in this store come from the
/// copy that it was restored from.
async fn asked_up_to(connection: &mut Connection, party: MemberId) -> Result<u64, StoreError> {
    let row = query("SELECT number FROM outbox_taken_up WHERE party = $1")
        .bind(party.as_str())
        .fetch_optional(connection)
        .await?;
    row.map_or(Ok(0), |row| columns::count(&row, "number"))
}

/// Notes what a party has of the records that were not released to it again since it was asked. They are not released again if that is
/// what the party may have.
async fn note_as_held(
    connection: &mut Connection,
    party: MemberId,
    held: &[HeldRecord],
    released: &BTreeMap<RecordId, LastRelease>,
    asked_up_to: u64,
) -> Result<(), StoreError> {
    let rows = held.iter().filter_map(|held| {
        let last = released.get(&held.record).filter(|last| last.unsure && last.number <= asked_up_to)?;
        Some(row(party, held, last.number, last.at))
    });
    insert_rows(
        connection,
        INSERT,
        " ON CONFLICT (party, number) DO UPDATE SET version = excluded.version, level = excluded.level, shown = excluded.shown,
             ends_at = excluded.ends_at, unsure = 0",
        rows.collect(),
    )
    .await
}

/// Notes records that are here and that the lost store released to the party. They get the numbers under which the party has them. If
/// this store used such a number for another record, the record gets a new number, as if retracted. Returns these records, because they
/// must be released again.
async fn note_earlier_release(
    connection: &mut Connection,
    party: MemberId,
    held: &[&HeldRecord],
    asked_up_to: u64,
    at: Timestamp,
) -> Result<Vec<RecordId>, StoreError> {
    if held.is_empty() {
        return Ok(Vec::new());
    }
    let rows = held.iter().filter(|held| held.number <= asked_up_to);
    let rows = rows.map(|held| row(party, held, held.number, at.as_micros())).collect();
    insert_rows(connection, INSERT, " ON CONFLICT (party, number) DO NOTHING", rows).await?;
    let records: Vec<RecordId> = held.iter().map(|held| held.record).collect();
    let written = release::ever_released(connection, party, &records).await?;
    let last = queue::last_number(connection, party).await?;
    let others: Vec<RecordId> = records.into_iter().filter(|record| !written.contains(record)).collect();
    if others.is_empty() {
        return Ok(others);
    }
    let renumbered = held.iter().filter(|held| !written.contains(&held.record)).zip(last + 1..);
    let rows = renumbered.map(|(held, number)| -> [Value; 7] {
        [
            party.as_str().into(),
            sql_int(number).into(),
            held.record.to_string().into(),
            held.version.to_string().into(),
            held.access.level.as_str().into(),
            1_i64.into(),
            at.as_micros().into(),
        ]
    });
    let next = last + others.len() as u64;
    let insert = "INSERT INTO outbox_item (party, number, record, replaced_version, replaced_level, unsure, at)";
    insert_rows(connection, insert, "", rows.collect()).await?;
    query("UPDATE outbox_party SET last_number = $2 WHERE party = $1")
        .bind(party.as_str())
        .bind(sql_int(next))
        .execute(connection)
        .await?;
    Ok(others)
}

const INSERT: &str = "INSERT INTO outbox_item (party, number, record, version, level, shown, ends_at, at)";

/// The row of `outbox_item` for a record that a party has.
fn row(party: MemberId, held: &HeldRecord, number: u64, at: i64) -> [Value; 8] {
    let PartyAccess { level, shown, until } = held.access;
    [
        party.as_str().into(),
        sql_int(number).into(),
        held.record.to_string().into(),
        held.version.to_string().into(),
        level.as_str().into(),
        shown.map(|shown| shown.0.to_vec()).into(),
        until.map(Timestamp::as_micros).into(),
        at.into(),
    ]
}
