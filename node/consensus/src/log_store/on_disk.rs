//! Makes sure that the disk has everything that SQLite shows, after a sync that failed.

use std::io;

use sqlx::Row as _;
use sqlx::sqlite::SqliteConnection;

/// Writes the whole write-ahead log into the database file, syncs it, and starts the log again.
///
/// If a sync of the write-ahead log fails, the system marks the unwritten pages as written. The next sync succeeds without writing them. A
/// new process sees them in the memory of the system, and everything that it adds after them would be lost with them in a power cut.
///
/// INVARIANT: this is done before anything is read or written that others are told about.
pub(crate) async fn ensure_on_disk(db: &mut SqliteConnection) -> Result<(), sqlx::Error> {
    let moved = sqlx::query("PRAGMA wal_checkpoint(TRUNCATE)").fetch_one(db).await?;
    match moved.try_get::<i64, _>(0)? {
        0 => Ok(()),
        _ => Err(io::Error::new(io::ErrorKind::ResourceBusy, "another process reads it: end that first").into()),
    }
}

#[cfg(test)]
pub(crate) mod testing {
    use std::fs;
    use std::path::{Path, PathBuf};

    use tempfile::TempDir;

    /// A database after a failed sync of the write-ahead log: the system shows data that the disk does not have.
    pub(crate) struct Unsynced {
        folder: TempDir,
        name: &'static str,
        /// The missing part of the write-ahead log, in bytes.
        lost_from: usize,
        lost_to: usize,
    }

    fn log(folder: &Path, name: &str) -> PathBuf {
        folder.join(format!("{name}-wal"))
    }

    /// The length of the write-ahead log.
    pub(crate) fn log_bytes(folder: &Path, name: &str) -> usize {
        fs::read(log(folder, name)).unwrap().len()
    }

    fn copy(from: &Path, name: &str) -> TempDir {
        let to = tempfile::tempdir().unwrap();
        fs::copy(from.join(name), to.path().join(name)).unwrap();
        fs::copy(log(from, name), log(to.path(), name)).unwrap();
        to
    }

    impl Unsynced {
        /// A copy of an open database whose log is missing on the disk from `lost_from` on.
        pub(crate) fn after(folder: &Path, name: &'static str, lost_from: usize) -> Self {
            let lost_to = log_bytes(folder, name);
            assert!(lost_from < lost_to, "nothing was written since");
            Self { folder: copy(folder, name), name, lost_from, lost_to }
        }

        pub(crate) fn path(&self) -> &Path {
            self.folder.path()
        }

        /// Notes that it was opened. The part that was cut off the log since is not needed any more.
        pub(crate) fn opened(&mut self) {
            self.lost_to = self.lost_to.min(log_bytes(self.path(), self.name));
        }

        /// The content of the disk after a power cut: everything synced since, and zeros for the missing part.
        pub(crate) fn power_fails(&self) -> TempDir {
            let left = copy(self.path(), self.name);
            let mut bytes = fs::read(log(left.path(), self.name)).unwrap();
            if self.lost_from < self.lost_to {
                bytes[self.lost_from..self.lost_to].fill(0);
            }
            fs::write(log(left.path(), self.name), bytes).unwrap();
            left
        }
    }
}
