//! Imports a list in parts. New rows are stored under the number of a snapshot that does not exist yet. They take effect together when
//! the snapshot's own row is stored. Rows that did not change are not stored again.

use std::collections::HashMap;
use std::sync::Arc;

use comity_core::official::designation::{Designation, LostSource, has_shrunk};
use comity_core::sha256;
use comity_core::subjects::subject::Slug;
use comity_core::values::canonical;
use tokio::sync::{Mutex, OwnedMutexGuard};

use crate::boxed::boxed;
use crate::database::columns::{self, sql_int};
use crate::database::sql::{Value, insert_rows, query};
use crate::database::{Connection, Database};
use crate::error::StoreError;
use crate::official::changes::changes;
use crate::official::types::{ImportError, ImportResult, LastImport, NewSnapshot, RECORDS_MAX, Snapshot, snapshot};

/// How many rows are read at a time.
const STEP_ROWS: i64 = 10_000;
/// How many changed records are compared at a time.
const STEP_CHANGES: usize = 50;
const INSERT: &str = "INSERT INTO designation (list, record, snapshot, digest, document)";

/// Ensures that only one list is imported at a time.
#[derive(Debug, Clone, Default)]
pub(super) struct ImportLock(Arc<Mutex<()>>);

/// A running import. If it is dropped before [`Import::finish`], what it stored is never read.
#[derive(Debug)]
pub struct Import {
    database: Database,
    list: Slug,
    last: Option<Snapshot>,
    /// Every record of the last snapshot and of the new one.
    records: HashMap<String, ImportState>,
    added: u64,
    changed: u64,
    _lock: OwnedMutexGuard<()>,
}

#[derive(Debug, Clone, Copy)]
enum ImportState {
    /// It is in the last snapshot with this digest, and the import has not come to it yet.
    Known([u8; 32]),
    Seen,
}

impl Import {
    pub(super) async fn begin(database: Database, import_lock: &ImportLock, list: Slug) -> Result<Self, ImportError> {
        let import_lock = Arc::clone(&import_lock.0).try_lock_owned().map_err(|_| ImportError::Busy)?;
        let (last, records, has_leftovers) = read_last(&database, &list).await?;
        let import = Self { database, list, last, records, added: 0, changed: 0, _lock: import_lock };
        if has_leftovers {
            import.delete_leftovers().await?;
        }
        Ok(import)
    }

    fn number(&self) -> u64 {
        self.last.as_ref().map_or(0, |last| last.number) + 1
    }

    /// Deletes what an earlier import left when it failed.
    async fn delete_leftovers(&self) -> Result<(), StoreError> {
        let (list, number) = (self.list.clone(), sql_int(self.number()));
        self.database
            .write(move |connection| {
                Box::pin(async move {
                    query("DELETE FROM designation WHERE list = $1 AND snapshot >= $2")
                        .bind(list.as_str())
                        .bind(number)
                        .execute(connection)
                        .await?;
                    Ok(())
                })
            })
            .await
    }

    /// Stores designations of the list. The caller has checked them. After an error, the import cannot be continued.
    ///
    /// # Errors
    /// A designation belongs to another list or was there before, there are too many, or the database failed.
    #[boxed]
    pub async fn put(&mut self, designations: Vec<Designation>) -> Result<(), ImportError> {
        let mut rows = Vec::new();
        for designation in designations {
            let id = &designation.record.id;
            let document = canonical::to_vec(&designation);
            let digest = sha256(&document);
            let before = self.records.insert(id.clone(), ImportState::Seen);
            if designation.record.list != self.list || matches!(before, Some(ImportState::Seen)) {
                return Err(ImportError::Record { id: id.clone(), list: self.list.clone() });
            }
            match before {
                Some(ImportState::Known(known)) if known == digest => continue,
                Some(_) => self.changed += 1,
                None => self.added += 1,
            }
            rows.push(self.row(id, Some((digest, document))));
        }
        if self.records.len() > RECORDS_MAX {
            return Err(ImportError::TooMany);
        }
        Ok(self.write(rows).await?)
    }

    /// Makes the imported designations the newest snapshot, in one step.
    ///
    /// # Errors
    /// The import is empty, the database failed, or the list does not look like the successor of the last snapshot, unless `anyway` is
    /// set. Then the last snapshot stays the newest one.
    #[boxed]
    pub async fn finish(self, new: NewSnapshot, anyway: bool) -> Result<ImportResult, ImportError> {
        let gone = self.records.iter().filter(|(_, read_last)| matches!(read_last, ImportState::Known(_)));
        let gone: Vec<_> = gone.map(|(id, _)| self.row(id, None)).collect();
        let (removed, records) = (gone.len() as u64, (self.records.len() - gone.len()) as u64);
        if records == 0 {
            return Err(ImportError::Empty);
        }
        let import =
            LastImport { at: new.at, unread: new.unread, has_only_official_columns: new.has_only_official_columns };
        // The member may have been wrong in the last import, and the date or the sources may have been missing.
        if let Some(last) = &self.last
            && (self.added, self.changed, removed) == (0, 0, 0)
            && (new.member, &new.programmes) == (last.member, &last.programmes)
            && (new.published.is_none() || last.published.is_some())
            && (new.sources.is_empty() || !last.sources.is_empty())
        {
            let list = self.list.clone();
            self.database.write(move |connection| Box::pin(note_import(connection, list, import))).await?;
            return Ok(ImportResult::Unchanged(last.clone()));
        }
        if let Some(last) = self.last.as_ref().filter(|_| !anyway) {
            ensure_follows(&new, removed, last)?;
        }
        self.write(gone).await?;
        if self.last.as_ref().is_some_and(|last| !anyway && !is_newer(&new, last))
            && (self.added, self.changed, removed) != (0, 0, 0)
            && let Some(number) = self.find_identical_snapshot(records).await?
        {
            return Err(ImportError::Earlier { number });
        }
        let NewSnapshot { member, published, programmes, sources, author, at, .. } = new;
        let (list, number, added, changed) = (self.list.clone(), self.number(), self.added, self.changed);
        let snapshot = Snapshot {
            list,
            number,
            member,
            published,
            programmes,
            sources,
            records,
            added,
            changed,
            removed,
            author,
            at,
        };
        let made = snapshot.clone();
        // INVARIANT: storing this one row puts the whole snapshot into effect.
        self.database.write(move |connection| Box::pin(insert_snapshot(connection, snapshot, import))).await?;
        Ok(ImportResult::New(made))
    }

    /// The newest snapshot that has exactly the records that this import has stored.
    async fn find_identical_snapshot(&self, records: u64) -> Result<Option<u64>, StoreError> {
        let mut connection = self.database.read().await?;
        let select = query("SELECT number FROM list_snapshot WHERE list = $1 AND records = $2 ORDER BY number DESC");
        for row in select.bind(self.list.as_str()).bind(sql_int(records)).fetch_all(&mut connection).await? {
            let number = columns::count(&row, "number")?;
            if changes(&mut connection, &self.list, (number, self.number()), "", STEP_CHANGES).await?.is_empty() {
                return Ok(Some(number));
            }
        }
        Ok(None)
    }

    fn row(&self, id: &str, says: Option<([u8; 32], Vec<u8>)>) -> [Value; 5] {
        let (digest, document) = says.map(|(digest, document)| (digest.to_vec(), document)).unzip();
        [self.list.as_str().into(), id.into(), sql_int(self.number()).into(), digest.into(), document.into()]
    }

    async fn write(&self, rows: Vec<[Value; 5]>) -> Result<(), StoreError> {
        if rows.is_empty() {
            return Ok(());
        }
        self.database.write(move |connection| Box::pin(insert_rows(connection, INSERT, "", rows))).await
    }
}

/// Checks that a list looks like what the authority published after the last one.
fn ensure_follows(new: &NewSnapshot, removed: u64, last: &Snapshot) -> Result<(), ImportError> {
    if new.programmes != last.programmes {
        return Err(ImportError::OtherProgrammes);
    }
    match (new.published, last.published) {
        (Some(published), Some(current)) if published.is_earlier(current) => {
            return Err(ImportError::Older { published, current });
        }
        // It may be older than the last one.
        (None, Some(current)) => return Err(ImportError::Undated { current }),
        _ => {}
    }
    if let Some(LostSource { name, rows, before }) = LostSource::between(&last.sources, &new.sources, removed) {
        return Err(ImportError::SourceGone { name, rows, before });
    }
    if has_shrunk(removed, last.records) {
        return Err(ImportError::Shrunk { removed, records: last.records });
    }
    Ok(())
}

/// Whether a list's date shows that it follows a snapshot. One without a date may be of the day of its import.
fn is_newer(new: &NewSnapshot, last: &Snapshot) -> bool {
    new.published.is_some_and(|day| last.published.map_or(!day.is_before(last.at), |last| last.is_earlier(day)))
}

/// The list's last snapshot, its records, and whether a failed import left rows.
async fn read_last(
    database: &Database,
    list: &Slug,
) -> Result<(Option<Snapshot>, HashMap<String, ImportState>, bool), StoreError> {
    let mut connection = database.read().await?;
    let last = query("SELECT * FROM list_snapshot WHERE list = $1 ORDER BY number DESC LIMIT 1")
        .bind(list.as_str())
        .fetch_optional(&mut connection)
        .await?;
    let last = last.map(|row| snapshot(&row)).transpose()?;
    let number = sql_int(last.as_ref().map_or(0, |last| last.number));
    let rest = query("SELECT record FROM designation WHERE list = $1 AND snapshot > $2 LIMIT 1")
        .bind(list.as_str())
        .bind(number)
        .fetch_optional(&mut connection)
        .await?;
    let mut records = HashMap::new();
    let mut after = String::new();
    loop {
        let rows = query(
            "SELECT record, digest FROM designation d WHERE list = $1 AND record > $2 AND digest IS NOT NULL AND snapshot =
             (SELECT MAX(snapshot) FROM designation l WHERE l.list = d.list AND l.record = d.record AND l.snapshot <= $3)
             ORDER BY record LIMIT $4",
        )
        .bind(list.as_str())
        .bind(after.as_str())
        .bind(number)
        .bind(STEP_ROWS)
        .fetch_all(&mut connection)
        .await?;
        for row in &rows {
            after = columns::text(row, "record")?;
            records.insert(after.clone(), ImportState::Known(columns::digest(row, "digest")?.0));
        }
        if rows.is_empty() {
            return Ok((last, records, rest.is_some()));
        }
    }
}

async fn insert_snapshot(connection: &mut Connection, new: Snapshot, import: LastImport) -> Result<(), StoreError> {
    query(
        "INSERT INTO list_snapshot
             (list, number, member, published, programmes, records, added, changed, removed, author, at, sources)
         VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12)",
    )
    .bind(new.list.as_str())
    .bind(sql_int(new.number))
    .bind(new.member.map(|member| member.to_string()))
    .bind(new.published.map(|date| date.to_string()))
    .bind(canonical::to_vec(&new.programmes))
    .bind(sql_int(new.records))
    .bind(sql_int(new.added))
    .bind(sql_int(new.changed))
    .bind(sql_int(new.removed))
    .bind(new.author.to_string())
    .bind(new.at.as_micros())
    .bind(canonical::to_vec(&new.sources))
    .execute(&mut *connection)
    .await?;
    note_import(connection, new.list, import).await
}

async fn note_import(connection: &mut Connection, list: Slug, import: LastImport) -> Result<(), StoreError> {
    query(
        "INSERT INTO official_list (list, imported_at, unread, has_only_official_columns) VALUES ($1, $2, $3, $4)
         ON CONFLICT (list) DO UPDATE SET imported_at = excluded.imported_at, unread = excluded.unread,
             has_only_official_columns = excluded.has_only_official_columns",
    )
    .bind(list.as_str())
    .bind(import.at.as_micros())
    .bind(import.unread.map(|unread| unread.to_string()))
    .bind(i64::from(import.has_only_official_columns))
    .execute(connection)
    .await?;
    Ok(())
}
