//! A SQLite file with ids of accepted commands. It is made when the first ones are added.

use std::io;
use std::path::PathBuf;

use comity_core::list::{CommandId, UsedId};
use comity_core::values::canonical::Hex32;
use sqlx::sqlite::{SqliteConnectOptions, SqliteConnection, SqliteJournalMode, SqliteSynchronous};
use sqlx::{ConnectOptions as _, Connection as _};

use crate::runtime::off_thread::off_thread;

const SCHEMA: &str = "
CREATE TABLE IF NOT EXISTS used_id (id BLOB PRIMARY KEY, leaf INTEGER NOT NULL, hash BLOB NOT NULL) WITHOUT ROWID;
-- Ids were added up to this size of the command log.
CREATE TABLE IF NOT EXISTS covered (id INTEGER PRIMARY KEY CHECK (id = 1), federation BLOB NOT NULL, commands INTEGER NOT NULL);
";

/// How many ids one statement inserts.
const STATEMENT_MAX_IDS: usize = 4_096;
/// SQLite's result codes for a file that is damaged, and for one that is no database.
const DAMAGED_CODES: [i32; 2] = [11, 26];

/// The file must be deleted and filled again.
#[derive(Debug, thiserror::Error)]
#[error("the index of ids: {0}")]
pub(crate) struct CorruptIdFile(String);

impl CorruptIdFile {
    pub(crate) fn is(error: &io::Error) -> bool {
        error.get_ref().is_some_and(|inner| inner.is::<Self>())
    }
}

/// One file of ids.
pub(crate) struct IdFile {
    path: PathBuf,
    federation: Hex32,
    db: Option<SqliteConnection>,
    covered: u64,
}

impl IdFile {
    /// A file that counts as empty until [`Self::load`].
    pub(crate) fn new(path: PathBuf, federation: Hex32) -> Self {
        Self { path, federation, db: None, covered: 0 }
    }

    /// The size of the command log up to which ids were added.
    pub(crate) fn covered(&self) -> u64 {
        self.covered
    }

    /// Continues with the file on the disk, if there is one.
    pub(crate) async fn load(&mut self) -> io::Result<()> {
        if !tokio::fs::try_exists(&self.path).await? {
            return Ok(());
        }
        let query = sqlx::query_as::<_, (Vec<u8>, i64)>("SELECT federation, commands FROM covered");
        let row = query.fetch_optional(self.db().await.map_err(io_error)?).await.map_err(io_error)?;
        match row {
            Some((federation, _)) if federation != self.federation.0 => {
                return Err(corruption_error("it belongs to another coalition"));
            }
            Some((_, commands)) => self.covered = u64::try_from(commands).map_err(corruption_error)?,
            None => {}
        }
        Ok(())
    }

    async fn db(&mut self) -> Result<&mut SqliteConnection, sqlx::Error> {
        let db = match self.db.take() {
            Some(db) => db,
            None => {
                if let Some(folder) = self.path.parent() {
                    tokio::fs::create_dir_all(folder).await?;
                }
                let options = SqliteConnectOptions::new()
                    .filename(&self.path)
                    .create_if_missing(true)
                    // A write-ahead log would stay as large as the largest transaction.
                    .journal_mode(SqliteJournalMode::Delete)
                    .synchronous(SqliteSynchronous::Full)
                    .disable_statement_logging();
                let mut db = options.connect().await?;
                sqlx::raw_sql(SCHEMA).execute(&mut db).await?;
                db
            }
        };
        Ok(self.db.insert(db))
    }

    /// Adds the ids up to the size `covered`, in one transaction. If the file is damaged or gone, the error is [`CorruptIdFile`].
    pub(crate) async fn add(&mut self, mut ids: Vec<UsedId>, covered: u64) -> io::Result<()> {
        if self.covered > 0 && !tokio::fs::try_exists(&self.path).await? {
            return Err(corruption_error("it was deleted"));
        }
        let statements = off_thread(move || {
            // In this order, each page of the file is written once.
            ids.sort_unstable_by_key(|used| used.id);
            let row = |used: &UsedId| format!("[\"{}\",{},\"{}\"]", used.id, used.leaf, used.hash);
            ids.chunks(STATEMENT_MAX_IDS).map(|ids| json_array(ids.iter().map(row))).collect::<Vec<_>>()
        });
        self.insert(statements.await?, covered).await.map_err(io_error)?;
        self.covered = covered;
        Ok(())
    }

    async fn insert(&mut self, statements: Vec<String>, covered: u64) -> Result<(), sqlx::Error> {
        let federation = self.federation;
        let mut transaction = self.db().await?.begin().await?;
        for rows in statements {
            let sql = "INSERT OR IGNORE INTO used_id SELECT unhex(value ->> 0), value ->> 1, unhex(value ->> 2) FROM json_each($1)";
            sqlx::query(sql).bind(rows).execute(&mut *transaction).await?;
        }
        sqlx::query("INSERT OR REPLACE INTO covered VALUES (1, $1, $2)")
            .bind(federation.0.as_slice())
            .bind(i64::try_from(covered).unwrap_or(i64::MAX))
            .execute(&mut *transaction)
            .await?;
        transaction.commit().await
    }

    /// Those of these ids that the file has.
    pub(crate) async fn find(&mut self, ids: &[CommandId]) -> io::Result<Vec<UsedId>> {
        if self.covered == 0 || ids.is_empty() {
            return Ok(Vec::new());
        }
        let sql = "SELECT id, leaf, hash FROM used_id WHERE id IN (SELECT unhex(value) FROM json_each($1))";
        let wanted = json_array(ids.iter().map(|id| format!("\"{id}\"")));
        let query = sqlx::query_as::<_, (Vec<u8>, i64, Vec<u8>)>(sql).bind(wanted);
        let rows = query.fetch_all(self.db().await.map_err(io_error)?).await.map_err(io_error)?;
        let used = |(id, leaf, hash): (Vec<u8>, i64, Vec<u8>)| {
            let (id, hash) = (CommandId::new(id.try_into().ok()?), Hex32(hash.try_into().ok()?));
            Some(UsedId { id, leaf: u64::try_from(leaf).ok()?, hash })
        };
        rows.into_iter().map(|row| used(row).ok_or_else(|| corruption_error("a row was edited"))).collect()
    }

    /// Deletes the file.
    pub(crate) async fn remove(&mut self) -> io::Result<()> {
        self.covered = 0;
        if let Some(db) = self.db.take() {
            // Its contents are not needed any more.
            let _ = db.close().await;
        }
        for path in [self.path.clone(), self.path.with_extension("db-journal")] {
            match tokio::fs::remove_file(path).await {
                Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
                _ => {}
            }
        }
        Ok(())
    }
}

fn json_array(items: impl Iterator<Item = String>) -> String {
    format!("[{}]", items.collect::<Vec<_>>().join(","))
}

fn corruption_error(problem: impl std::fmt::Display) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, CorruptIdFile(problem.to_string()))
}

fn io_error(error: sqlx::Error) -> io::Error {
    let code = error.as_database_error().and_then(|error| error.code()?.parse::<i32>().ok());
    // The low byte is the primary code.
    if code.is_some_and(|code| DAMAGED_CODES.contains(&(code & 0xff))) {
        return corruption_error(error);
    }
    io::Error::other(format!("the index of ids: {error}"))
}
