//! The markings of own records and of copies, also of versions that were replaced or deleted. Reading them decrypts
//! nothing.

use std::collections::BTreeMap;

use comity_core::values::canonical;
use comity_core::{Marking, RecordId, Timestamp, VersionId};

use crate::boxed::boxed;
use crate::database::columns;
use crate::database::sql::{Row, Value, insert_rows, query, select_in};
use crate::database::{Connection, Database};
use crate::error::StoreError;
use crate::records::known_markings::KnownMarkings;

/// The markings that this store knows.
#[derive(Debug, Clone)]
pub struct Markings {
    database: Database,
    known: KnownMarkings,
}

/// One version of an own record or of a copy, with its marking.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MarkedVersion {
    pub version: VersionId,
    pub marking: Marking,
    /// When it was written or received.
    pub since: Timestamp,
}

/// The end of each version of a copy, by its [`MarkedVersion::since`].
pub type EndsOfCopy = BTreeMap<Timestamp, Timestamp>;

/// The markings whose records a count leaves out. By default, none.
#[derive(Debug, Clone, Default)]
pub struct HiddenMarkings(Vec<i64>);

impl HiddenMarkings {
    /// The parameter for the condition `$1 NOT LIKE '%,' || marking || ',%'`.
    pub(crate) fn to_sql(&self) -> String {
        format!(",{},", Vec::from_iter(self.0.iter().map(i64::to_string)).join(","))
    }
}

const CURRENT: [&str; 2] = [
    "SELECT id AS record, version, written_at AS since, marking FROM record WHERE id IN ",
    "SELECT c.record, c.version, COALESCE(c.arrived_at, p.received_at) AS since, c.marking
     FROM copy c JOIN copy_page p ON p.origin = c.origin AND p.first_number = c.page
     WHERE c.marking IS NOT NULL AND c.record IN ",
];
const FORMER: &str = "SELECT record, version, since, marking FROM former_marking WHERE record IN ";

impl Markings {
    pub(crate) fn new(database: Database) -> Self {
        Self { database, known: KnownMarkings::default() }
    }

    /// The versions of evidence that were replaced or deleted.
    #[boxed]
    pub async fn former_evidence(&self) -> Result<Vec<(RecordId, MarkedVersion)>, StoreError> {
        let select = query(
            "SELECT f.record, f.version, f.since, m.text
             FROM former_marking f JOIN marking m ON m.id = f.marking WHERE f.record LIKE '%-E-%' ORDER BY f.since",
        );
        let rows = select.fetch_all(&mut self.database.read().await?).await?;
        rows.iter().map(|row| Ok((columns::parse_column(row, "record")?, marked_version(row)?))).collect()
    }

    /// The versions of each record, the newest last. A record of which none is known is left out.
    #[boxed]
    pub async fn histories(&self, ids: &[RecordId]) -> Result<BTreeMap<RecordId, Vec<MarkedVersion>>, StoreError> {
        let mut histories = BTreeMap::<RecordId, Vec<MarkedVersion>>::new();
        if ids.is_empty() {
            return Ok(histories);
        }
        let (keys, mut connection) = (Vec::from_iter(ids.iter().map(RecordId::to_string)), self.database.read().await?);
        // In this order, so that a version that is replaced meanwhile is not missed.
        let mut current = Vec::new();
        for select in CURRENT {
            if current.len() < keys.len() {
                current.extend(select_in(&mut connection, select, None, &keys, "").await?);
            }
        }
        for row in select_in(&mut connection, FORMER, None, &keys, " ORDER BY since").await?.iter().chain(&current) {
            let marking = self.known.get(&mut connection, row.get("marking")?).await?;
            let version = MarkedVersion {
                version: columns::parse_column(row, "version")?,
                marking: Marking::clone(&marking),
                since: columns::instant(row, "since")?,
            };
            histories.entry(columns::parse_column(row, "record")?).or_default().push(version);
        }
        Ok(histories)
    }

    /// The copies that their originators have replaced or retracted since a time: for each, when which of its versions
    /// ended, by the time at which that version had come.
    #[boxed]
    pub async fn ends_since(&self, since: Timestamp) -> Result<BTreeMap<RecordId, EndsOfCopy>, StoreError> {
        let select = query("SELECT record, since, ended_at FROM former_marking WHERE ended_at >= $1");
        let mut ends = BTreeMap::<RecordId, EndsOfCopy>::new();
        for row in select.bind(since.as_micros()).fetch_all(&mut self.database.read().await?).await? {
            let of_copy = ends.entry(columns::parse_column(&row, "record")?).or_default();
            of_copy.insert(columns::instant(&row, "since")?, columns::instant(&row, "ended_at")?);
        }
        Ok(ends)
    }

    /// The number of own records that are neither erased nor hidden.
    #[boxed]
    pub async fn count_records(&self, hidden: &HiddenMarkings) -> Result<u64, StoreError> {
        let count =
            "SELECT COUNT(*) AS n FROM record WHERE LENGTH(seal_key) > 0 AND $1 NOT LIKE '%,' || marking || ',%'";
        let row = query(count).bind(hidden.to_sql()).fetch_one(&mut self.database.read().await?).await?;
        columns::count(&row, "n")
    }

    /// Whether an own record that is not erased, or a copy, has such a marking.
    #[boxed]
    pub async fn is_any_in_use(&self, is_meant: &(dyn Fn(&Marking) -> bool + Sync)) -> Result<bool, StoreError> {
        let select = query(
            "SELECT text FROM marking
             WHERE id IN (SELECT marking FROM record WHERE LENGTH(seal_key) > 0 UNION SELECT marking FROM copy)",
        );
        let rows = select.fetch_all(&mut self.database.read().await?).await?;
        Ok(rows.iter().filter_map(|row| read(row).ok()).any(|marking| is_meant(&marking)))
    }

    /// Selects among all markings that records and copies have.
    #[boxed]
    pub async fn hidden(&self, is_hidden: &(dyn Fn(&Marking) -> bool + Sync)) -> Result<HiddenMarkings, StoreError> {
        let mut hidden = Vec::new();
        for row in query("SELECT id, text FROM marking").fetch_all(&mut self.database.read().await?).await? {
            if is_hidden(&read(&row)?) {
                hidden.push(row.get("id")?);
            }
        }
        Ok(HiddenMarkings(hidden))
    }
}

/// From the columns `version`, `since` and `text`.
pub(crate) fn marked_version(row: &Row) -> Result<MarkedVersion, StoreError> {
    let since = columns::instant(row, "since")?;
    Ok(MarkedVersion { version: columns::parse_column(row, "version")?, marking: read(row)?, since })
}

/// From the column `text`.
pub(crate) fn read(row: &Row) -> Result<Marking, StoreError> {
    columns::document(columns::text(row, "text")?.as_bytes(), "text")
}

/// Keeps the marking of a version that is not, or no longer, the stored one.
pub(crate) async fn keep(connection: &mut Connection, id: RecordId, former: &MarkedVersion) -> Result<(), StoreError> {
    let (since, marking) = (former.since.as_micros(), intern(connection, &former.marking).await?);
    let row = [Value::from(id.to_string()), since.into(), former.version.to_string().into(), marking.into()];
    let insert = "INSERT INTO former_marking (record, since, version, marking)";
    insert_rows(connection, insert, " ON CONFLICT DO NOTHING", vec![row]).await
}

/// Keeps the markings of copies.
///
/// INVARIANT: every transaction that replaces or deletes a copy calls this first.
pub(crate) async fn keep_of_copies(connection: &mut Connection, records: &[String]) -> Result<(), StoreError> {
    let insert = "INSERT INTO former_marking (record, since, version, marking)
                  SELECT c.record, COALESCE(c.arrived_at, p.received_at), c.version, c.marking
                  FROM copy c JOIN copy_page p ON p.origin = c.origin AND p.first_number = c.page
                  WHERE c.marking IS NOT NULL AND c.record IN ";
    select_in(connection, insert, None, records, " ON CONFLICT DO NOTHING").await.map(drop)
}

/// Notes that the open copies of these records end now. It follows [`keep_of_copies`].
pub(crate) async fn note_end_of_copies(
    connection: &mut Connection,
    records: &[String],
    at: Timestamp,
) -> Result<(), StoreError> {
    let update = "UPDATE former_marking SET ended_at = $1 WHERE since =
                      (SELECT COALESCE(c.arrived_at, p.received_at)
                       FROM copy c JOIN copy_page p ON p.origin = c.origin AND p.first_number = c.page
                       WHERE c.record = former_marking.record AND c.retained = 0)
                  AND record IN ";
    select_in(connection, update, Some(at.as_micros().into()), records, "").await.map(drop)
}

/// The number of a marking. A new marking gets one.
pub(crate) async fn intern(connection: &mut Connection, marking: &Marking) -> Result<i64, StoreError> {
    // INVARIANT: what `to_vec` writes is UTF-8.
    let text = String::from_utf8_lossy(&canonical::to_vec(marking)).into_owned();
    let found =
        query("SELECT id FROM marking WHERE text = $1").bind(text.as_str()).fetch_optional(&mut *connection).await?;
    if let Some(row) = found {
        return row.get("id");
    }
    let row = query(
        "INSERT INTO marking (id, text) VALUES ((SELECT COALESCE(MAX(id), 0) + 1 FROM marking), $1) RETURNING id",
    )
    .bind(text)
    .fetch_one(connection)
    .await?;
    row.get("id")
}

#[cfg(test)]
mod tests;
