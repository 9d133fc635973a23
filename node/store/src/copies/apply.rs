//! Stores a verified page of a partner's records.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::sharing::view::{Change, DiscoverView, PageItem, SealedItem, ViewName};
use comity_core::values::canonical::Hex32;
use comity_core::{Marking, MemberId, RecordId, RecordKind, Timestamp, VersionId};

use super::item::{discover_of, open_item, seal_item};
use super::replaced;
use crate::database::Connection;
use crate::database::columns::{self, sql_int};
use crate::database::sql::{Value, insert_rows, query, select_in};
use crate::encryption::seal::Sealer;
use crate::error::StoreError;
use crate::records::markings::{self, MarkedVersion};
use crate::records::message_times::{self, CarriedMessage};

/// A verified page, to be stored.
#[derive(Debug, Clone)]
pub struct ReceivedPage {
    /// Who released it.
    pub from: MemberId,
    /// The DSSE envelope, as received.
    pub envelope: Vec<u8>,
    pub items: Vec<ReceivedItem>,
    /// The partner's cursor after this page.
    pub cursor: Vec<u8>,
    /// The time in its signed statement.
    pub released_at: Timestamp,
    pub at: Timestamp,
}

/// One item of a page, and its place in the page's tree.
#[derive(Debug, Clone)]
pub struct ReceivedItem {
    /// The item as it was sent.
    pub sealed: SealedItem,
    /// The same item, parsed.
    pub item: PageItem,
    /// The number of its leaf in the page's tree.
    pub leaf_index: u64,
    /// The inclusion proof of that leaf.
    pub path: Vec<Hex32>,
    /// This node may not hold it. It uses its number, and ends an older copy as a retraction does.
    pub is_refused: bool,
}

/// What was stored of a page.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AppliedPage {
    /// The number of items that were new.
    pub applied: usize,
    /// The number of items that were stored before.
    pub repeated: usize,
    /// The number of the last stored item.
    pub last_number: u64,
}

/// How many of a partner's changes have arrived.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Progress {
    /// The number of the last stored item, or 0.
    pub last_number: u64,
    /// The partner's cursor. Empty before the first page.
    pub cursor: Vec<u8>,
}

/// Why a page was not stored. Nothing of it was stored then.
#[derive(Debug, thiserror::Error)]
pub enum CopyError {
    #[error("item {found} from {from}: expected {expected}: pull again from the stored cursor")]
    Gap { from: MemberId, expected: u64, found: u64 },
    #[error("item {number} from {from}: {record} is another's record")]
    ForeignRecord { from: MemberId, number: u64, record: RecordId },
    #[error(transparent)]
    Store(#[from] StoreError),
}

pub(super) async fn apply(
    connection: &mut Connection,
    sealer: &Sealer,
    page: ReceivedPage,
) -> Result<AppliedPage, CopyError> {
    let ReceivedPage { from, envelope, items, cursor, released_at, at } = page;
    let mut last_number = progress(connection, from).await?.last_number;
    let mut fresh = Vec::with_capacity(items.len());
    let (mut repeated, mut repeated_to) = (0, 0);
    for mut received in items {
        if received.is_refused {
            received.item.change = Change::Retract;
        }
        let (number, record) = (received.item.number, received.item.record);
        if record.originator() != from {
            return Err(CopyError::ForeignRecord { from, number, record });
        }
        if fresh.is_empty() && number <= last_number {
            repeated += 1;
            repeated_to = number;
            continue;
        }
        if number != last_number + 1 {
            return Err(CopyError::Gap { from, expected: last_number + 1, found: number });
        }
        last_number = number;
        fresh.push(received);
    }
    let Some(first) = fresh.first().map(|received| received.item.number) else {
        // A partner that sends everything again has also made new cursors.
        if repeated == 0 || repeated_to == last_number {
            save_progress(connection, from, last_number, cursor, at).await?;
        }
        return Ok(AppliedPage { applied: 0, repeated, last_number });
    };
    save_progress(connection, from, last_number, cursor, at).await?;
    query("INSERT INTO copy_page (origin, first_number, envelope, received_at) VALUES ($1, $2, $3, $4)")
        .bind(from.as_str())
        .bind(sql_int(first))
        .bind(envelope)
        .bind(at.as_micros())
        .execute(&mut *connection)
        .await?;
    let applied = fresh.len();
    let mut marked = BTreeMap::new();
    let mut messages = Vec::new();
    for ReceivedItem { item, .. } in &fresh {
        let Some(version) = marked_version(item, at)? else { continue };
        messages.extend(CarriedMessage::of(item, version.version));
        marked.insert(item.record, version);
    }
    message_times::note_received(connection, &messages, released_at).await?;
    // If a page has several items about a record, the last one counts.
    let latest: BTreeMap<RecordId, ReceivedItem> = fresh.into_iter().map(|r| (r.item.record, r)).collect();
    let keys: Vec<String> = latest.keys().map(ToString::to_string).collect();
    note_refusals(connection, &keys, &latest).await?;
    // Pages that may have no copy left, such as this one if it has only retractions.
    let mut maybe_unused = BTreeSet::from([first]);
    let standing =
        select_in(connection, "SELECT record, page, position FROM copy WHERE record IN ", None, &keys, "").await?;
    let arrivals = earlier_arrivals(connection, sealer, &latest).await?;
    if !standing.is_empty() {
        connection.note_erasure();
        markings::keep_of_copies(connection, &keys).await?;
        let ended = latest.keys().filter(|record| !arrivals.contains_key(record));
        markings::note_end_of_copies(connection, &Vec::from_iter(ended.map(RecordId::to_string)), at).await?;
        replaced::keep_consents(connection, sealer, &keys).await?;
        let upserts = latest.iter().filter(|(_, received)| received.item.change != Change::Retract);
        let upserts = Vec::from_iter(upserts.map(|(record, _)| record.to_string()));
        replaced::keep_retained(connection, sealer, &upserts).await?;
    }
    let mut positions: BTreeMap<RecordId, i64> = BTreeMap::new();
    for row in &standing {
        maybe_unused.insert(columns::count(row, "page")?);
        positions.insert(columns::parse_column(row, "record")?, row.get("position")?);
    }
    let destroyed = select_in(
        connection,
        "SELECT record FROM recall_received WHERE answer = 'destroyed' AND record IN ",
        None,
        &keys,
        "",
    )
    .await?;
    let destroyed: BTreeSet<RecordId> =
        destroyed.iter().map(|row| columns::parse_column(row, "record")).collect::<Result<_, _>>()?;
    let (mut upserts, mut gone) = (Vec::new(), Vec::new());
    let mut next = next_position(connection).await?;
    let mut numbers: Vec<(Marking, i64)> = Vec::new();
    for (record, received) in latest {
        match (&received.item.change, marked.remove(&record)) {
            (Change::Upsert(_), Some(MarkedVersion { version, marking, .. })) if !destroyed.contains(&record) => {
                let number = match numbers.iter().find(|(known, _)| *known == marking) {
                    Some((_, number)) => *number,
                    None => {
                        let number = markings::intern(connection, &marking).await?;
                        numbers.push((marking, number));
                        number
                    }
                };
                let position = *positions.entry(record).or_insert_with(|| {
                    next += 1;
                    next - 1
                });
                let arrived = arrivals.get(&record).copied().unwrap_or(at);
                upserts.push(row(sealer, from, (first, arrived), position, (version, number), received)?);
            }
            // INVARIANT: a record that was destroyed because its originator asked for it is not stored again, whoever sends it.
            (_, not_stored) => {
                if let Some(version) = not_stored {
                    markings::keep(connection, record, &version).await?;
                }
                gone.push(record.to_string());
            }
        }
    }
    // Copies that must not be destroyed are retained. From now on nobody may read them.
    let held = select_in(connection, "SELECT record FROM copy_hold WHERE record IN ", None, &gone, "").await?;
    let held: BTreeSet<String> = held.iter().map(|row| columns::text(row, "record")).collect::<Result<_, _>>()?;
    let (held, gone): (Vec<String>, Vec<String>) = gone.into_iter().partition(|record| held.contains(record));
    select_in(connection, "UPDATE copy SET retained = 1 WHERE record IN ", None, &held, "").await?;
    select_in(connection, "DELETE FROM copy WHERE record IN ", None, &gone, "").await?;
    insert_rows(
        connection,
        "INSERT INTO copy (record, position, kind, origin, page, number, leaf_index, path, seal_key, item,
             version, marking, arrived_at)",
        " ON CONFLICT (record) DO UPDATE SET page = excluded.page, number = excluded.number,
             version = excluded.version, marking = excluded.marking, arrived_at = excluded.arrived_at,
             leaf_index = excluded.leaf_index, path = excluded.path, seal_key = excluded.seal_key, item = excluded.item, retained = 0,
             title = NULL",
        upserts,
    )
    .await?;
    for page in maybe_unused {
        query(
            "DELETE FROM copy_page WHERE origin = $1 AND first_number = $2
             AND NOT EXISTS (SELECT 1 FROM copy WHERE origin = $1 AND page = $2)",
        )
        .bind(from.as_str())
        .bind(sql_int(page))
        .execute(&mut *connection)
        .await?;
    }
    Ok(AppliedPage { applied, repeated, last_number })
}

/// Replaces what was refused of these records with what their latest items say.
async fn note_refusals(
    connection: &mut Connection,
    keys: &[String],
    latest: &BTreeMap<RecordId, ReceivedItem>,
) -> Result<(), StoreError> {
    select_in(connection, "DELETE FROM copy_refusal WHERE record IN ", None, keys, "").await?;
    let refused = latest.iter().filter(|(_, received)| received.is_refused);
    let rows = refused.map(|(record, received)| -> [Value; 3] {
        [record.to_string().into(), record.originator().as_str().into(), sql_int(received.item.number).into()]
    });
    insert_rows(connection, "INSERT INTO copy_refusal (record, origin, number)", "", rows.collect()).await
}

/// The version and the marking in an item. `None` for a retraction.
pub(crate) fn marked_version(item: &PageItem, since: Timestamp) -> Result<Option<MarkedVersion>, StoreError> {
    Ok(discover_of(item)?.map(|DiscoverView { version, marking, .. }| MarkedVersion { version, marking, since }))
}

/// When the evidence arrived that these items bring again with nothing changed but its links.
///
/// INVARIANT: such a copy keeps its time. A new one would tell every reader that a linked record has come or gone.
async fn earlier_arrivals(
    connection: &mut Connection,
    sealer: &Sealer,
    items: &BTreeMap<RecordId, ReceivedItem>,
) -> Result<BTreeMap<RecordId, Timestamp>, StoreError> {
    let evidence = Vec::from_iter(items.keys().filter(|id| id.kind() == RecordKind::Evidence).map(RecordId::to_string));
    let select = "SELECT c.record, c.seal_key, c.item, COALESCE(c.arrived_at, p.received_at) AS received_at
                  FROM copy c JOIN copy_page p ON p.origin = c.origin AND p.first_number = c.page
                  WHERE c.retained = 0 AND c.record IN ";
    let mut arrivals = BTreeMap::new();
    for row in select_in(connection, select, None, &evidence, "").await? {
        // A damaged copy is replaced like any other.
        let Ok((stored, _)) = open_item(&row, sealer) else { continue };
        if items.get(&stored.record).is_some_and(|new| is_same_but_links(&new.item, &stored)) {
            arrivals.insert(stored.record, columns::instant(&row, "received_at")?);
        }
    }
    Ok(arrivals)
}

fn is_same_but_links(new: &PageItem, stored: &PageItem) -> bool {
    let (Change::Upsert(new), Change::Upsert(stored)) = (&new.change, &stored.change) else { return false };
    new.iter().filter(|it| it.view != ViewName::Links).eq(stored.iter().filter(|it| it.view != ViewName::Links))
}

async fn next_position(connection: &mut Connection) -> Result<i64, StoreError> {
    let row = query("SELECT COALESCE(MAX(position), 0) + 1 AS next FROM copy").fetch_one(connection).await?;
    row.get("next")
}

/// The row of a copy. Each copy that arrives is encrypted with a new key, so that the copy that it replaces cannot be read any more.
fn row(
    sealer: &Sealer,
    from: MemberId,
    (page, arrived): (u64, Timestamp),
    position: i64,
    (version, marking): (VersionId, i64),
    received: ReceivedItem,
) -> Result<[Value; 13], StoreError> {
    let record = received.item.record;
    let (wrapped, sealed) = seal_item(sealer, &record.to_string(), &received.sealed)?;
    let path: Vec<u8> = received.path.iter().flat_map(|hash| hash.0).collect();
    Ok([
        record.to_string().into(),
        position.into(),
        record.kind().as_str().into(),
        from.as_str().into(),
        sql_int(page).into(),
        sql_int(received.item.number).into(),
        sql_int(received.leaf_index).into(),
        path.into(),
        wrapped.into(),
        sealed.into(),
        version.to_string().into(),
        marking.into(),
        arrived.as_micros().into(),
    ])
}

pub(super) async fn progress(connection: &mut Connection, from: MemberId) -> Result<Progress, StoreError> {
    let row = query("SELECT last_number, page_cursor FROM copy_source WHERE origin = $1")
        .bind(from.as_str())
        .fetch_optional(connection)
        .await?;
    let Some(row) = row else { return Ok(Progress { last_number: 0, cursor: Vec::new() }) };
    Ok(Progress { last_number: columns::count(&row, "last_number")?, cursor: columns::bytes(&row, "page_cursor")? })
}

async fn save_progress(
    connection: &mut Connection,
    from: MemberId,
    last_number: u64,
    cursor: Vec<u8>,
    at: Timestamp,
) -> Result<(), StoreError> {
    query(
        "INSERT INTO copy_source (origin, last_number, page_cursor, updated_at) VALUES ($1, $2, $3, $4)
         ON CONFLICT (origin) DO UPDATE SET last_number = excluded.last_number,
             page_cursor = excluded.page_cursor, updated_at = excluded.updated_at",
    )
    .bind(from.as_str())
    .bind(sql_int(last_number))
    .bind(cursor)
    .bind(at.as_micros())
    .execute(connection)
    .await?;
    Ok(())
}
