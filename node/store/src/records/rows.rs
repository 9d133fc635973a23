//! The SQL statements for records.

use std::collections::BTreeMap;

use comity_core::records::document::Document;
use comity_core::sharing::share_row::StoredShare;
use comity_core::sharing::view::Views;
use comity_core::values::canonical::Hex32;
use comity_core::{MemberId, RecordId, Timestamp, VersionId};

use super::types::{
    EarlierVersions, LostVersion, NewRecord, RecordError, RecordState, Revision, StoredRecord, VersionInfo,
};
use crate::approvals::request_id::{OF_KEY, RequestKind, keep_created};
use crate::database::Connection;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Row, Value, insert_rows, query, select_in};
use crate::encryption::seal::{RecordKey, Sealer};
use crate::error::StoreError;
use crate::records::sealed_title;
use crate::sharing::outbox::lost_copies;
use crate::sharing::shares::codec;

const DOCUMENT: &str = "document";
pub(crate) const VIEWS: &str = "views";

/// Stores a record and its first version.
pub(super) async fn insert(
    connection: &mut Connection,
    sealer: &Sealer,
    new: NewRecord,
    marking: i64,
    position: i64,
) -> Result<(), StoreError> {
    let NewRecord { id, version, document, author, at, salts, request_id } = new;
    let (key, wrapped) = sealer.new_key(&id.to_string())?;
    query(
        "INSERT INTO record (id, position, kind, state, version, marking, about, author, seal_key,
             written_at, created_at, updated_at, document_version, is_keyed)
         VALUES ($1, $2, $3, 'draft', $4, $5, $6, $7, $8, $9, $9, $9, $10, $11)",
    )
    .bind(id.to_string())
    .bind(position)
    .bind(id.kind().as_str())
    .bind(version.to_string())
    .bind(marking)
    .bind(document.about().map(|about| about.to_string()))
    .bind(author.to_string())
    .bind(wrapped)
    .bind(at.as_micros())
    .bind(i64::from(document.version().get()))
    .bind(i64::from(request_id.as_ref().is_some_and(|request| request.text.starts_with(OF_KEY))))
    .execute(&mut *connection)
    .await?;
    if let Some(request) = request_id {
        keep_created(connection, sealer, &author, RequestKind::Record, &request, id.to_string()).await?;
    }
    insert_version(connection, &key, id, 1, &Revision { version, document, author, at, salts }).await
}

pub(crate) async fn insert_version(
    connection: &mut Connection,
    key: &RecordKey,
    id: RecordId,
    ordinal: u64,
    revision: &Revision,
) -> Result<(), StoreError> {
    let views = Views::of(id, revision.version, &revision.document, revision.salts);
    query(
        "INSERT INTO record_version (record, version, ordinal, document, views, author, at, document_kind)
         VALUES ($1, $2, $3, $4, $5, $6, $7, $8)",
    )
    .bind(id.to_string())
    .bind(revision.version.to_string())
    .bind(sql_int(ordinal))
    .bind(key.seal(DOCUMENT, &revision.document.to_json())?)
    .bind(key.seal(VIEWS, &pack(&views))?)
    .bind(revision.author.to_string())
    .bind(revision.at.as_micros())
    .bind(revision.document.kind().as_str())
    .execute(&mut *connection)
    .await?;
    sealed_title::keep_own(connection, key, id, &revision.document).await?;
    query("DELETE FROM record_link WHERE record = $1").bind(id.to_string()).execute(&mut *connection).await?;
    let mut links: Vec<String> = revision.document.links().iter().map(ToString::to_string).collect();
    // The row makes a covering note be decided again whenever its proposal is.
    links.extend(revision.document.accompanied(id).map(|proposal| proposal.to_string()));
    links.sort();
    links.dedup();
    let rows = links.into_iter().map(|target| [Value::from(id.to_string()), target.into()]).collect();
    insert_rows(connection, "INSERT INTO record_link (record, target)", "", rows).await
}

pub(super) async fn next_position(connection: &mut Connection) -> Result<i64, StoreError> {
    let row = query("SELECT COALESCE(MAX(position), 0) + 1 AS next FROM record").fetch_one(connection).await?;
    row.get("next")
}

pub(super) async fn set_version(
    connection: &mut Connection,
    id: RecordId,
    revision: &Revision,
    marking: i64,
) -> Result<(), StoreError> {
    query(
        "UPDATE record SET version = $2, marking = $3, about = $4, written_at = $5, updated_at = $5, state = 'draft',
             document_version = $6
         WHERE id = $1",
    )
    .bind(id.to_string())
    .bind(revision.version.to_string())
    .bind(marking)
    .bind(revision.document.about().map(|about| about.to_string()))
    .bind(revision.at.as_micros())
    .bind(i64::from(revision.document.version().get()))
    .execute(connection)
    .await?;
    Ok(())
}

pub(super) async fn set_state(
    connection: &mut Connection,
    id: RecordId,
    state: RecordState,
    at: Timestamp,
) -> Result<(), StoreError> {
    query("UPDATE record SET state = $2, updated_at = $3 WHERE id = $1")
        .bind(id.to_string())
        .bind(state.as_str())
        .bind(at.as_micros())
        .execute(connection)
        .await?;
    Ok(())
}

pub(crate) async fn set_recalled(connection: &mut Connection, id: RecordId, at: Timestamp) -> Result<(), StoreError> {
    let update = query("UPDATE record SET recalled_at = $2, updated_at = $2 WHERE id = $1");
    update.bind(id.to_string()).bind(at.as_micros()).execute(connection).await.map(drop)
}

pub(super) async fn position(connection: &mut Connection, id: RecordId) -> Result<Option<i64>, StoreError> {
    let row =
        query("SELECT position FROM record WHERE id = $1").bind(id.to_string()).fetch_optional(connection).await?;
    row.map(|row| row.get("position")).transpose()
}

/// Whether this is the id of an own record that was erased. Its row has no key.
pub(crate) async fn is_erased(connection: &mut Connection, id: &str) -> Result<bool, StoreError> {
    let select = query("SELECT position FROM record WHERE id = $1 AND LENGTH(seal_key) = 0");
    Ok(select.bind(id).fetch_optional(connection).await?.is_some())
}

pub(crate) async fn require(
    connection: &mut Connection,
    sealer: &Sealer,
    id: RecordId,
) -> Result<StoredRecord, RecordError> {
    load(connection, sealer, id).await?.ok_or(RecordError::NotFound { id })
}

pub(crate) async fn load(
    connection: &mut Connection,
    sealer: &Sealer,
    id: RecordId,
) -> Result<Option<StoredRecord>, StoreError> {
    match load_all(connection, sealer, &[id]).await?.pop() {
        None if sealer.damaged.borrow().contains(&id.to_string()) => Err(StoreError::Corrupt { column: DOCUMENT }),
        found => Ok(found),
    }
}

/// Records in the given order. Missing and damaged ones are left out.
pub(super) async fn load_all(
    connection: &mut Connection,
    sealer: &Sealer,
    ids: &[RecordId],
) -> Result<Vec<StoredRecord>, StoreError> {
    let keys: Vec<String> = ids.iter().map(ToString::to_string).collect();
    let rows = select_in(
        connection,
        "SELECT r.id, r.position, r.state, r.version, r.author, r.seal_key, r.written_at, r.created_at, r.updated_at, r.ballot,
             r.tabling, r.recalled_at, r.in_doubt, v.ordinal, v.document, v.document_kind
         FROM record r JOIN record_version v ON v.record = r.id AND v.version = r.version WHERE r.id IN ",
        None,
        &keys,
        "",
    )
    .await?;
    let mut share_rows = share_rows(connection, &keys).await?;
    let mut found = BTreeMap::new();
    for row in &rows {
        let id: RecordId = columns::parse_column(row, "id")?;
        let record = async {
            let key = sealer.key(&id.to_string(), &columns::bytes(row, "seal_key")?)?;
            let shares = shares(&share_rows.remove(&id).unwrap_or_default(), &key)?;
            read(row, id, &key, shares, lost_version(connection, row, id).await?)
        };
        found.extend(sealer.unless_damaged(id, record.await)?.map(|record| (id, record)));
    }
    Ok(ids.iter().filter_map(|id| found.remove(id)).collect())
}

fn read(
    row: &Row,
    id: RecordId,
    key: &RecordKey,
    shares: BTreeMap<MemberId, StoredShare>,
    lost_version: Option<LostVersion>,
) -> Result<StoredRecord, StoreError> {
    Ok(StoredRecord {
        id,
        position: columns::count(row, "position")?,
        state: columns::parse_column(row, "state")?,
        version: columns::parse_column(row, "version")?,
        ordinal: columns::count(row, "ordinal")?,
        written: columns::instant(row, "written_at")?,
        document: document_of(row, id, key)?,
        author: columns::parse_column(row, "author")?,
        created: columns::instant(row, "created_at")?,
        updated: columns::instant(row, "updated_at")?,
        shares,
        ballot: columns::digest_if_any(row, "ballot")?,
        tabling: row.get("tabling")?,
        recalled: columns::instant_if_any(row, "recalled_at")?,
        lost_version,
    })
}

async fn lost_version(connection: &mut Connection, row: &Row, id: RecordId) -> Result<Option<LostVersion>, StoreError> {
    let doubt: i64 = row.get("in_doubt")?;
    if doubt == LostVersionState::None as i64 {
        return Ok(None);
    }
    let holders = lost_copies::among(connection, &[id]).await?.into_iter().map(|(_, party)| party).collect();
    Ok(Some(LostVersion { holders, is_saved_again: doubt == LostVersionState::SavedAgain as i64 }))
}

/// The values of the column `in_doubt`.
#[derive(Debug, Clone, Copy)]
pub(crate) enum LostVersionState {
    None = 0,
    /// The present version was replaced or withdrawn after the backup.
    Replaced = 1,
    /// The present version was saved after one that is lost.
    SavedAgain = 2,
}

pub(crate) async fn set_lost_version_state(
    connection: &mut Connection,
    id: RecordId,
    doubt: LostVersionState,
) -> Result<(), StoreError> {
    let update = query("UPDATE record SET in_doubt = $2 WHERE id = $1");
    update.bind(id.to_string()).bind(doubt as i64).execute(connection).await.map(drop)
}

fn document_of(row: &Row, id: RecordId, key: &RecordKey) -> Result<Document, StoreError> {
    let document = key.open(DOCUMENT, &columns::bytes(row, DOCUMENT)?)?;
    let kind = columns::parsed_if_any(row, "document_kind")?.unwrap_or(id.kind());
    Document::from_json(kind, &document).map_err(|_| StoreError::Corrupt { column: DOCUMENT })
}

async fn share_rows(connection: &mut Connection, ids: &[String]) -> Result<BTreeMap<RecordId, Vec<Row>>, StoreError> {
    let select = "SELECT record, party, ends_at, onward, purpose FROM share WHERE decision = 'shared' AND record IN ";
    let mut by_record = BTreeMap::<RecordId, Vec<Row>>::new();
    for row in select_in(connection, select, None, ids, "").await? {
        by_record.entry(columns::parse_column(&row, "record")?).or_default().push(row);
    }
    Ok(by_record)
}

fn shares(rows: &[Row], key: &RecordKey) -> Result<BTreeMap<MemberId, StoredShare>, StoreError> {
    rows.iter().map(|row| Ok((columns::parse_column(row, "party")?, codec::terms(row, || Ok(key))?))).collect()
}

pub(super) async fn key_of(
    connection: &mut Connection,
    sealer: &Sealer,
    id: RecordId,
) -> Result<Option<RecordKey>, StoreError> {
    let row = query("SELECT seal_key FROM record WHERE id = $1 AND LENGTH(seal_key) > 0")
        .bind(id.to_string())
        .fetch_optional(connection)
        .await?;
    row.map(|row| sealer.key(&id.to_string(), &columns::bytes(&row, "seal_key")?)).transpose()
}

/// The documents of the present versions, by record.
pub(crate) async fn current_views(
    connection: &mut Connection,
    sealer: &Sealer,
    records: &[RecordId],
) -> Result<BTreeMap<RecordId, Views>, StoreError> {
    let keys: Vec<String> = records.iter().map(ToString::to_string).collect();
    let rows = select_in(
        connection,
        "SELECT r.id, r.version, r.seal_key, v.views FROM record r
         JOIN record_version v ON v.record = r.id AND v.version = r.version WHERE r.id IN ",
        None,
        &keys,
        "",
    )
    .await?;
    let mut found = BTreeMap::new();
    for row in &rows {
        let id: RecordId = columns::parse_column(row, "id")?;
        let (key, views) = (columns::bytes(row, "seal_key")?, columns::bytes(row, VIEWS)?);
        let views = open_views(sealer, id, columns::parse_column(row, "version")?, &key, &views);
        found.extend(sealer.unless_damaged(id, views)?.map(|views| (id, views)));
    }
    Ok(found)
}

/// Decrypts the documents of a version.
pub(crate) fn open_views(
    sealer: &Sealer,
    id: RecordId,
    version: VersionId,
    key: &[u8],
    sealed: &[u8],
) -> Result<Views, StoreError> {
    let views = sealer.key(&id.to_string(), key)?.open(VIEWS, sealed)?;
    unpack(id, version, &views).ok_or(StoreError::Corrupt { column: VIEWS })
}

pub(crate) async fn document(
    connection: &mut Connection,
    sealer: &Sealer,
    id: RecordId,
    version: VersionId,
) -> Result<Option<Document>, StoreError> {
    let Some(key) = key_of(connection, sealer, id).await? else { return Ok(None) };
    let row = query("SELECT document, document_kind FROM record_version WHERE record = $1 AND version = $2")
        .bind(id.to_string())
        .bind(version.to_string())
        .fetch_optional(connection)
        .await?;
    row.map(|row| document_of(&row, id, &key)).transpose()
}

/// The versions of each record that come before the ordinal in `present`.
pub(super) async fn earlier_versions(
    connection: &mut Connection,
    sealer: &Sealer,
    present: &BTreeMap<RecordId, u64>,
) -> Result<EarlierVersions, StoreError> {
    let keys: Vec<String> = present.keys().map(ToString::to_string).collect();
    let select = "SELECT r.id, r.seal_key, v.ordinal, v.at, v.document, v.document_kind
                  FROM record r JOIN record_version v ON v.record = r.id AND v.version <> r.version WHERE r.id IN ";
    let mut found = EarlierVersions::new();
    for row in select_in(connection, select, None, &keys, " ORDER BY v.ordinal").await? {
        let id: RecordId = columns::parse_column(&row, "id")?;
        if present.get(&id) <= Some(&columns::count(&row, "ordinal")?) {
            continue;
        }
        let key = sealer.key(&id.to_string(), &columns::bytes(&row, "seal_key")?);
        if let Some(document) = sealer.unless_damaged(id, key.and_then(|key| document_of(&row, id, &key)))? {
            found.entry(id).or_default().push((columns::instant(&row, "at")?, document));
        }
    }
    Ok(found)
}

pub(super) async fn versions(connection: &mut Connection, id: RecordId) -> Result<Vec<VersionInfo>, StoreError> {
    let rows =
        query("SELECT version, ordinal, author, at FROM record_version WHERE record = $1 ORDER BY ordinal LIMIT $2")
            .bind(id.to_string())
            .bind(sql_limit(usize::MAX))
            .fetch_all(connection)
            .await?;
    let read = |row: &Row| {
        Ok(VersionInfo {
            version: columns::parse_column(row, "version")?,
            ordinal: columns::count(row, "ordinal")?,
            author: columns::parse_column(row, "author")?,
            at: columns::instant(row, "at")?,
        })
    };
    rows.iter().map(read).collect()
}

/// The salts, the length of the read document, the read document, and the sources document.
fn pack(views: &Views) -> Vec<u8> {
    let length = u32::try_from(views.read.len()).unwrap_or(u32::MAX);
    [&views.read_salt.0, &views.read_sources_salt.0, length.to_be_bytes().as_slice(), &views.read, &views.read_sources]
        .concat()
}

fn unpack(record: RecordId, version: VersionId, packed: &[u8]) -> Option<Views> {
    let (read_salt, rest) = packed.split_first_chunk::<32>()?;
    let (read_sources_salt, rest) = rest.split_first_chunk::<32>()?;
    let (length, rest) = rest.split_first_chunk::<4>()?;
    let (read, read_sources) = rest.split_at_checked(usize::try_from(u32::from_be_bytes(*length)).ok()?)?;
    Some(Views {
        record,
        version,
        read: read.to_vec(),
        read_salt: Hex32(*read_salt),
        read_sources: read_sources.to_vec(),
        read_sources_salt: Hex32(*read_sources_salt),
    })
}
