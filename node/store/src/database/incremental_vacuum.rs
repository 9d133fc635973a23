//! Makes SQLite's file able to get smaller (`auto_vacuum = INCREMENTAL`). SQLite can set that only for an empty file or for a copy.
//!
//! The copy is made beside the file. A plain `VACUUM` would write it, with the keys of all records, to the system's temporary folder.

use std::fs::{self, File};
use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::Path;

use comity_system::file::{sync_folder_of, with_ending};
use sqlx::sqlite::{SqliteAutoVacuum, SqliteConnectOptions};
use sqlx::{ConnectOptions as _, Connection as _, SqliteConnection};

use crate::database::lock::{Lock, create_private};
use crate::error::StoreError;
use crate::open_error::OpenError;

/// The copy is made only if it leaves so much room on the disk.
const SPARE_BYTES: u64 = 64 * 1024 * 1024;

/// Sets the mode of an empty file, and deletes the copy of a conversion that was interrupted. The caller must hold the lock.
pub(crate) async fn prepare(path: &Path) -> Result<(), OpenError> {
    let failed = |source| OpenError::File { path: path.to_owned(), source };
    let database = path.canonicalize().map_err(failed)?;
    remove_copy(&database);
    if database.metadata().map_err(failed)?.len() == 0 {
        connect(&database).await?.close().await.map_err(StoreError::from)?;
    }
    Ok(())
}

/// Replaces the file of a closed store with a copy that has the mode. After a failure or a crash the store is as it was, and SQLite
/// still uses its free pages again.
///
/// # Errors
/// The store is in use, or the folder could not be synced after the file was replaced.
pub(crate) async fn convert(path: &Path) -> Result<(), OpenError> {
    let _lock = Lock::take(path)?;
    let failed = |source| OpenError::File { path: path.to_owned(), source };
    let database = path.canonicalize().map_err(failed)?;
    tracing::info!("copying the national database once, so that it can give space back");
    if let Err(error) = replace_with_copy(&database).await {
        remove_copy(&database);
        tracing::warn!(%error, "the national database cannot give space back yet: the next start tries again");
        return Ok(());
    }
    // INVARIANT: nothing is written to the copy while a power failure could still bring back the old file.
    let synced = tokio::task::spawn_blocking(move || sync_folder_of(&database));
    synced.await.map_err(|_| StoreError::Interrupted)?.map_err(failed)
}

async fn replace_with_copy(database: &Path) -> io::Result<()> {
    let (old, copy, log) = (database.metadata()?, with_ending(database, ".copy"), with_ending(database, "-wal"));
    let disk = rustix::fs::statvfs(database)?;
    if disk.f_blocks > 0 && disk.f_bavail.saturating_mul(disk.f_frsize) < old.len().saturating_add(SPARE_BYTES) {
        return Err(io::Error::other("the disk has no room for a copy of it"));
    }
    create_private(&copy).map_err(io::Error::other)?;
    let name = copy.to_str().ok_or_else(|| io::Error::other("its path is not UTF-8"))?.to_owned();
    let mut connection = connect(database).await.map_err(io::Error::other)?;
    let copied = sqlx::query("VACUUM INTO $1").bind(name).execute(&mut connection).await;
    connection.close().await.and(copied).map_err(io::Error::other)?;
    let database = database.to_owned();
    let replaced = tokio::task::spawn_blocking(move || {
        std::os::unix::fs::chown(&copy, Some(old.uid()), Some(old.gid()))?;
        fs::set_permissions(&copy, old.permissions())?;
        File::open(&copy)?.sync_all()?;
        // The last connection deletes the write-ahead log. One that is left belongs to the old file.
        if log.try_exists()? {
            return Err(io::Error::other("another program has it open"));
        }
        fs::rename(&copy, database)
    });
    replaced.await.map_err(io::Error::other)?
}

async fn connect(database: &Path) -> Result<SqliteConnection, StoreError> {
    let options = SqliteConnectOptions::new().filename(database).auto_vacuum(SqliteAutoVacuum::Incremental);
    // Otherwise a key that is destroyed later could stay in an unused part of a page of the copy.
    Ok(options.pragma("secure_delete", "ON").disable_statement_logging().connect().await?)
}

fn remove_copy(database: &Path) {
    for ending in [".copy", ".copy-journal"] {
        fs::remove_file(with_ending(database, ending)).ok();
    }
}
