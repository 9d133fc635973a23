//! Imported official lists. Each import is a snapshot, and any two snapshots can be compared.
//! It uses `database`.

mod changes;
mod import;
mod settings;
mod types;

use std::collections::{BTreeMap, BTreeSet};

use comity_core::Timestamp;
use comity_core::official::designation::Designation;
use comity_core::subjects::subject::{Slug, SourceRecord};

pub use import::Import;
pub use types::{Change, ImportError, ImportResult, LastImport, ListSettings, NewSnapshot, Snapshot, Version};

use crate::boxed::boxed;
use crate::database::Database;
use crate::database::columns::{self, sql_int, sql_limit};
use crate::database::sql::{Row, query};
use crate::error::StoreError;
use crate::official::changes::{changes, designation};
use crate::official::types::snapshot;

#[derive(Debug, Clone)]
pub struct OfficialLists {
    database: Database,
    import_lock: import::ImportLock,
}

impl OfficialLists {
    pub(crate) fn new(database: Database) -> Self {
        Self { database, import_lock: import::ImportLock::default() }
    }

    /// Begins the import of a list. It has no effect before [`Import::finish`].
    ///
    /// # Errors
    /// Another import is running, or the database failed.
    #[boxed]
    pub async fn begin(&self, list: Slug) -> Result<Import, ImportError> {
        Import::begin(self.database.clone(), &self.import_lock, list).await
    }

    /// The last snapshot of each list.
    #[boxed]
    pub async fn current(&self) -> Result<Vec<Snapshot>, StoreError> {
        let rows = query(
            "SELECT * FROM list_snapshot s WHERE number =
             (SELECT MAX(number) FROM list_snapshot l WHERE l.list = s.list) ORDER BY list LIMIT $1",
        )
        .bind(sql_limit(usize::MAX))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter().map(snapshot).collect()
    }

    /// The snapshots of a list, newest first, from below number `before` on.
    #[boxed]
    pub async fn snapshots(&self, list: &Slug, before: Option<u64>, limit: usize) -> Result<Vec<Snapshot>, StoreError> {
        let rows = query("SELECT * FROM list_snapshot WHERE list = $1 AND number < $2 ORDER BY number DESC LIMIT $3")
            .bind(list.as_str())
            .bind(before.map_or(i64::MAX, sql_int))
            .bind(sql_limit(limit))
            .fetch_all(&mut self.database.read().await?)
            .await?;
        rows.iter().map(snapshot).collect()
    }

    /// The snapshots in which a record was added, changed or removed, newest first.
    #[boxed]
    pub async fn versions(&self, record: &SourceRecord) -> Result<Vec<Version>, StoreError> {
        let rows = query(
            "SELECT s.*, CAST(CASE WHEN d.document IS NULL THEN 0 ELSE 1 END AS BIGINT) AS is_there FROM designation d
             JOIN list_snapshot s ON s.list = d.list AND s.number = d.snapshot
             WHERE d.list = $1 AND d.record = $2 ORDER BY d.snapshot DESC LIMIT $3",
        )
        .bind(record.list.as_str())
        .bind(record.id.as_str())
        .bind(sql_limit(usize::MAX))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        rows.iter()
            .map(|row| Ok(Version { snapshot: snapshot(row)?, is_there: columns::count(row, "is_there")? == 1 }))
            .collect()
    }

    /// The records that an import after this time has changed or removed, each with the time of the last such import.
    #[boxed]
    pub async fn changed_after(&self, at: Timestamp) -> Result<BTreeMap<SourceRecord, Timestamp>, StoreError> {
        let select = query(
            "SELECT d.list, d.record, s.at FROM list_snapshot s
             JOIN designation d ON d.list = s.list AND d.snapshot = s.number
             WHERE s.at > $1 AND EXISTS (
                 SELECT 1 FROM designation e WHERE e.list = d.list AND e.record = d.record AND e.snapshot < d.snapshot
             ) ORDER BY s.at",
        );
        let rows = select.bind(at.as_micros()).fetch_all(&mut self.database.read().await?).await?;
        rows.iter().map(|row| Ok((source_record(row)?, columns::instant(row, "at")?))).collect()
    }

    /// The records that their lists have had, and no longer have.
    #[boxed]
    pub async fn removed(&self) -> Result<BTreeSet<SourceRecord>, StoreError> {
        let select = query(
            "SELECT d.list, d.record FROM designation d WHERE d.document IS NULL AND NOT EXISTS (
                 SELECT 1 FROM designation e WHERE e.list = d.list AND e.record = d.record AND e.snapshot > d.snapshot
             )",
        );
        select.fetch_all(&mut self.database.read().await?).await?.iter().map(source_record).collect()
    }

    /// The texts of a record, the oldest first, each with the snapshot that brought it. At most the newest 1,000.
    #[boxed]
    pub async fn texts(&self, record: &SourceRecord) -> Result<Vec<(Snapshot, Designation)>, StoreError> {
        let rows = query(
            "SELECT s.*, d.document FROM designation d JOIN list_snapshot s ON s.list = d.list AND s.number = d.snapshot
             WHERE d.list = $1 AND d.record = $2 AND d.document IS NOT NULL ORDER BY d.snapshot DESC LIMIT 1000",
        )
        .bind(record.list.as_str())
        .bind(record.id.as_str())
        .fetch_all(&mut self.database.read().await?)
        .await?;
        let read = |row: &Row| Ok((snapshot(row)?, columns::document(&columns::bytes(row, "document")?, "document")?));
        rows.iter().rev().map(read).collect()
    }

    /// The newest text of a record, even if it is not on its list any more.
    #[boxed]
    pub async fn designation(&self, record: &SourceRecord) -> Result<Option<Designation>, StoreError> {
        let row = query(
            "SELECT d.document FROM designation d JOIN list_snapshot s ON s.list = d.list AND s.number = d.snapshot
             WHERE d.list = $1 AND d.record = $2 AND d.document IS NOT NULL ORDER BY d.snapshot DESC LIMIT 1",
        )
        .bind(record.list.as_str())
        .bind(record.id.as_str())
        .fetch_optional(&mut self.database.read().await?)
        .await?;
        row.map_or(Ok(None), |row| designation(&row, "document"))
    }

    /// The text of a record at a moment, by the snapshots that had been imported by then. `None` if the list did not have it yet.
    #[boxed]
    pub async fn designation_then(
        &self,
        record: &SourceRecord,
        then: Timestamp,
    ) -> Result<Option<Designation>, StoreError> {
        let row = query(
            "SELECT d.document FROM designation d JOIN list_snapshot s ON s.list = d.list AND s.number = d.snapshot
             WHERE d.list = $1 AND d.record = $2 AND s.at <= $3 AND d.document IS NOT NULL
             ORDER BY d.snapshot DESC LIMIT 1",
        )
        .bind(record.list.as_str())
        .bind(record.id.as_str())
        .bind(then.as_micros())
        .fetch_optional(&mut self.database.read().await?)
        .await?;
        row.map_or(Ok(None), |row| designation(&row, "document"))
    }

    /// Every record that was on a list up to a snapshot, in the order of ids, after one: its last text, and the snapshot that removed it,
    /// if any.
    #[boxed]
    pub async fn designations(
        &self,
        list: &Slug,
        number: u64,
        after: &str,
        limit: usize,
    ) -> Result<Vec<(Designation, Option<u64>)>, StoreError> {
        let rows = query(
            "SELECT document, (SELECT MIN(snapshot) FROM designation g
                 WHERE g.list = d.list AND g.record = d.record AND g.snapshot > d.snapshot AND g.snapshot <= $3) AS gone_in
             FROM designation d WHERE list = $1 AND record > $2 AND snapshot =
                 (SELECT MAX(snapshot) FROM designation l
                  WHERE l.list = d.list AND l.record = d.record AND l.snapshot <= $3 AND l.digest IS NOT NULL)
             ORDER BY record LIMIT $4",
        )
        .bind(list.as_str())
        .bind(after)
        .bind(sql_int(number))
        .bind(sql_limit(limit))
        .fetch_all(&mut self.database.read().await?)
        .await?;
        let read = |row: &Row| {
            let gone: Option<i64> = row.get("gone_in")?;
            let designation = columns::document(&columns::bytes(row, "document")?, "document")?;
            Ok((designation, gone.and_then(|number| u64::try_from(number).ok())))
        };
        rows.iter().map(read).collect()
    }

    /// The records that differ between two snapshots of a list, in the order of ids, after one. Snapshot 0 is empty. An empty answer
    /// means that there are no more. A record that was changed and changed back is left out.
    #[boxed]
    pub async fn changes(
        &self,
        list: &Slug,
        between: (u64, u64),
        after: &str,
        limit: usize,
    ) -> Result<Vec<Change>, StoreError> {
        changes(&mut self.database.read().await?, list, between, after, limit).await
    }
}

fn source_record(row: &Row) -> Result<SourceRecord, StoreError> {
    Ok(SourceRecord { list: columns::parse_column(row, "list")?, id: columns::parse_column(row, "record")? })
}

#[cfg(test)]
mod tests;
