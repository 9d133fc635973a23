//! The copy of a SQLite store that exists from before a migration until its result is checked.

use std::ffi::OsString;
use std::fs;
use std::io;
use std::os::unix::ffi::OsStringExt as _;
use std::path::PathBuf;

use comity_system::file::{NewFile, PRIVATE, sync_folder_of, with_ending};
use sqlx::ConnectOptions as _;
use sqlx::sqlite::{SqliteConnectOptions, SqlitePoolOptions};

use crate::database::columns;
use crate::database::sql::{Connection, query};
use crate::error::StoreError;
use crate::open_error::OpenError;

const MB: u64 = 1_000_000;
/// Room for the migrations themselves, besides a tenth of the store's size.
const SPARE_BYTES: u64 = 8 * MB;

/// What no migration may change the number of.
pub(crate) const COUNTS: &str =
    "SELECT (SELECT COUNT(*) FROM record) || ' records, ' || (SELECT COUNT(*) FROM record_version) || ' versions, '
    || (SELECT COUNT(*) FROM copy) || ' copies, ' || (SELECT COUNT(*) FROM access_leaf) || ' log entries' AS counts";

/// The place of the copy, beside the store.
#[derive(Debug, Clone)]
pub(crate) struct MigrationCopy {
    store: PathBuf,
}

impl MigrationCopy {
    pub(crate) async fn of(store: &mut Connection) -> Result<Self, StoreError> {
        let row = query("SELECT CAST(file AS BLOB) AS file FROM pragma_database_list WHERE name = 'main'");
        let file = columns::bytes(&row.fetch_one(store).await?, "file")?;
        Ok(Self { store: OsString::from_vec(file).into() })
    }

    pub(crate) fn path(&self) -> PathBuf {
        with_ending(&self.store, ".before-migration")
    }

    /// A copy has its name only when it is complete and on the disk.
    pub(crate) fn exists(&self) -> bool {
        self.path().exists()
    }

    /// Makes the copy, instead of an earlier one.
    ///
    /// # Errors
    /// The disk has no room or fails. Nothing of the copy is left.
    pub(crate) async fn make(&self, store: &mut Connection) -> Result<(), OpenError> {
        self.remove().await?;
        let failed = |source| OpenError::MigrationCopy { path: self.path(), source };
        let bytes = self.store.metadata().map_err(failed)?.len();
        let disk = rustix::fs::statvfs(&self.store).map_err(|error| failed(error.into()))?;
        let (needed, free) = (bytes + bytes / 10 + SPARE_BYTES, disk.f_bavail.saturating_mul(disk.f_frsize));
        // File systems without a fixed size report no blocks at all.
        if disk.f_blocks > 0 && free < needed {
            let (needed_mb, free_mb) = (needed.div_ceil(MB), free / MB);
            return Err(OpenError::NoRoomToMigrate { path: self.store.clone(), needed_mb, free_mb });
        }
        tracing::info!(bytes, "copying the national database before its migration");
        let written = self.write(store).await;
        if written.is_err() {
            self.remove().await.ok();
        }
        written.map_err(failed)
    }

    async fn write(&self, store: &mut Connection) -> io::Result<()> {
        let (partial, path) = (with_ending(&self.store, ".before-migration.new"), self.path());
        let partial = NewFile::at(partial, PRIVATE)?;
        let name = partial.path().to_str().ok_or_else(|| io::Error::other("its path is not UTF-8"))?;
        // SQLite makes it, because closing a descriptor of the store's file would release SQLite's locks.
        query("VACUUM INTO $1").bind(name).execute(store).await.map_err(io::Error::other)?;
        tokio::task::spawn_blocking(move || partial.keep(&path)).await.map_err(io::Error::other)?
    }

    /// Runs a statement on the copy that gives one text.
    pub(crate) async fn text(&self, sql: &'static str, column: &'static str) -> Result<String, StoreError> {
        let options = SqliteConnectOptions::new().filename(self.path()).immutable(true).read_only(true);
        let pool =
            SqlitePoolOptions::new().max_connections(1).connect_with(options.disable_statement_logging()).await?;
        let row = async { query(sql).fetch_one(&mut pool.acquire().await?.into()).await }.await;
        pool.close().await;
        columns::text(&row?, column)
    }

    /// What is wrong with the migrated store, if anything is.
    pub(crate) async fn problem_of(&self, store: &mut Connection) -> Result<Option<String>, StoreError> {
        let structure = columns::text(&query("PRAGMA quick_check(1)").fetch_one(store).await?, "quick_check")?;
        if structure != "ok" {
            return Ok(Some(structure));
        }
        let before = self.text(COUNTS, "counts").await?;
        let after = columns::text(&query(COUNTS).fetch_one(store).await?, "counts")?;
        Ok((before != after).then(|| format!("it has {after}, and the copy has {before}")))
    }

    /// Also removes an incomplete copy.
    ///
    /// INVARIANT: the copy is gone, even after a power failure, before the store is used. It would keep records that are destroyed later.
    pub(crate) async fn remove(&self) -> Result<(), OpenError> {
        let paths = [".before-migration.new", ".before-migration.new-journal", ".before-migration"];
        let paths: Vec<PathBuf> = paths.into_iter().map(|ending| with_ending(&self.store, ending)).collect();
        let removed = tokio::task::spawn_blocking(move || {
            paths.into_iter().filter(|path| path.exists()).try_for_each(|path| {
                let removed = fs::remove_file(&path).and_then(|()| sync_folder_of(&path));
                removed.map_err(|source| (path, source))
            })
        });
        removed.await.map_err(|_| StoreError::Interrupted)?.map_err(|(path, source)| OpenError::File { path, source })
    }
}
