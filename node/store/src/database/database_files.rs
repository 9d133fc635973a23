//! Checks that SQLite's files are still where they were opened. SQLite continues to write to a file that was moved or deleted, and nobody
//! would find what it writes there.

use std::io;
use std::os::unix::fs::MetadataExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Mutex, PoisonError};

use crate::error::StoreError;

/// The database file and its write-ahead log, as they were opened.
#[derive(Debug)]
pub(crate) struct DatabaseFiles {
    database: PathBuf,
    opened: FileId,
    log: PathBuf,
    /// `None` until the connection that writes has created or opened it.
    log_opened: Mutex<Option<FileId>>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct FileId {
    device: u64,
    inode: u64,
}

impl DatabaseFiles {
    /// The database must exist. Links in its path are followed once, as SQLite does.
    pub(crate) fn of(database: &Path) -> io::Result<Self> {
        let database = database.canonicalize()?;
        let opened = file_at(&database)?.ok_or(io::ErrorKind::NotFound)?;
        let mut log = database.as_os_str().to_owned();
        log.push("-wal");
        Ok(Self { database, opened, log: log.into(), log_opened: Mutex::default() })
    }

    /// Call this before a reader is opened.
    ///
    /// # Errors
    /// A path leads to no file or to another file, or must not be followed any more.
    pub(crate) fn ensure_unmoved(&self) -> Result<(), StoreError> {
        expect(&self.database, self.opened)?;
        match *self.log_opened.lock().unwrap_or_else(PoisonError::into_inner) {
            Some(opened) => expect(&self.log, opened),
            None => Ok(()),
        }
    }

    /// The same, within a transaction that writes. The write-ahead log is open then and stays open as long as the connection, so its
    /// identity can be noted now.
    ///
    /// # Errors
    /// A path leads to no file or to another file.
    pub(crate) fn ensure_unmoved_writing(&self) -> Result<(), StoreError> {
        self.ensure_unmoved()?;
        let mut known = self.log_opened.lock().unwrap_or_else(PoisonError::into_inner);
        if known.is_none() {
            *known = file_at(&self.log).map_err(|_| moved_error(&self.log))?;
        }
        Ok(())
    }

    /// The connection that writes was closed. The next one may create a new write-ahead log.
    pub(crate) fn forget_log(&self) {
        *self.log_opened.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }
}

fn expect(path: &Path, opened: FileId) -> Result<(), StoreError> {
    match file_at(path) {
        Ok(Some(found)) if found == opened => Ok(()),
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => {
            Err(StoreError::Forbidden { file: name(path) })
        }
        _ => Err(moved_error(path)),
    }
}

fn moved_error(path: &Path) -> StoreError {
    StoreError::Moved { file: name(path) }
}

fn name(path: &Path) -> String {
    path.file_name().unwrap_or_default().to_string_lossy().into_owned()
}

fn file_at(path: &Path) -> io::Result<Option<FileId>> {
    match path.metadata() {
        Ok(found) => Ok(Some(FileId { device: found.dev(), inode: found.ino() })),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}
