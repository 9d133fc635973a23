//! Unpacks a backup in the data folder, and moves its files to their places. All of this runs as the node's user.

use std::fs::{self, DirBuilder, File};
use std::io::{self, Read};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use comity_app::PinsFile;
use comity_core::Timestamp;
use comity_store::{KeyFile, RESTORED_FILE, merge_erasures};
use comity_system::file::{NewFile, PRIVATE, rename};

use super::backup_file::BackupFile;
use super::error::{RestoreError, at};
use super::newer_files::NewerFiles;
use crate::backup::manifest::{ARCHIVES, DATABASE, ERASURES, Manifest, POLICIES, REVOCATIONS, STORE_KEY};
use crate::lifecycle::disk_space::free_bytes;

const MB: u64 = 1_000_000;
/// What the node needs to start.
const SPARE_BYTES: u64 = 10 * MB;
/// Where the backup's policy files go. The node writes those that are in force from its store.
const POLICIES_OF_BACKUP: &str = "policies-of-backup";

/// In the data folder: when the backup was made. It shows that a restore is being repeated.
const RESTORED_FROM: &str = "restored-from";

/// What the data folder has after a restore, beside the backup's database.
#[derive(Debug, Clone, Copy)]
pub(super) struct KeptFiles {
    pub(super) has_newer_erasures: bool,
    /// When the newest pinned keys were applied.
    pub(super) pins_of: Option<Timestamp>,
}

/// The files of a backup, in a private folder. It is deleted when dropped, or by the next run.
pub(super) struct UnpackedBackup {
    data_dir: PathBuf,
    folder: PathBuf,
    has_database: bool,
    made: Timestamp,
}

impl Drop for UnpackedBackup {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.folder);
    }
}

impl UnpackedBackup {
    pub(super) fn new(backup: &BackupFile, data_dir: &Path) -> Result<Self, RestoreError> {
        let (database, has_database) = (data_dir.join(DATABASE), backup.manifest.has_database);
        // INVARIANT: a database is replaced only if a restore has put it there and no node has used it since.
        if has_database && database.symlink_metadata().is_ok() && !data_dir.join(RESTORED_FILE).exists() {
            return Err(RestoreError::StoreExists { path: database });
        }
        let folder = data_dir.join("restore.part");
        unless_missing(fs::remove_dir_all(&folder)).map_err(at(&folder))?;
        let unpacked = Self { data_dir: data_dir.to_owned(), folder, has_database, made: backup.manifest.created_at };
        create_folder(&unpacked.folder)?;
        if has_database {
            // SQLite would take the lost file's write-ahead log for the backup's.
            for path in ["", "-wal", "-shm", "-journal"].map(|end| data_dir.join(format!("{DATABASE}{end}"))) {
                unless_missing(fs::remove_file(&path)).map_err(at(&path))?;
            }
        }
        let needed = backup.manifest.bytes.saturating_add(SPARE_BYTES);
        if let Some(free) = free_bytes(data_dir).filter(|free| *free < needed) {
            let (free_mb, needed_mb) = (free / MB, needed.div_ceil(MB));
            return Err(RestoreError::NoRoom { path: data_dir.to_owned(), free_mb, needed_mb });
        }
        backup.extract(&unpacked.folder)?;
        Ok(unpacked)
    }

    pub(super) fn path(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }

    /// A text file of the backup, if it has it.
    pub(super) fn text(&self, name: &str) -> Result<Option<String>, RestoreError> {
        text(&self.path(name))
    }

    /// `erasures` are merged with the backup's and with those in the data folder. Of the pinned keys, the newest stay.
    ///
    /// INVARIANT: the file that demands a declaration of loss comes first, and the database last. So no interruption leaves a database
    /// that serves, or one without its key and its erasures.
    pub(super) fn put_in_place(
        self,
        store_key: &Path,
        archive_dir: &Path,
        NewerFiles { mut erasures, mut pins }: NewerFiles,
    ) -> Result<KeptFiles, RestoreError> {
        write(&self.data_dir.join(RESTORED_FILE), io::empty())?;
        KeyFile::at(store_key).add_keys_of(&KeyFile::at(self.folder.join(STORE_KEY)))?;
        let (path, of_backup) = (self.data_dir.join(ERASURES), self.text(ERASURES)?.unwrap_or_default());
        erasures.extend(text(&path)?);
        let length = of_backup.len();
        let merged = merge_erasures(of_backup, erasures);
        write(&path, merged.as_bytes())?;
        let pins_file = PinsFile::in_folder(&self.data_dir);
        pins.extend(PinsFile::in_folder(&self.folder).read()?.into_iter().chain(pins_file.read()?));
        let newest = pins.iter().max_by_key(|version| version.at);
        newest.map(|newest| pins_file.write(newest)).transpose()?;
        self.add_missing(ARCHIVES, archive_dir)?;
        self.add_missing(REVOCATIONS, &self.data_dir.join(REVOCATIONS))?;
        if self.has_database {
            let path = self.data_dir.join(DATABASE);
            rename(&self.folder.join(DATABASE), &path).map_err(at(&path))?;
        } else {
            // They are the only copy if the server's database is lost, too.
            self.add_missing(POLICIES, &self.data_dir.join(POLICIES_OF_BACKUP))?;
        }
        write(&self.data_dir.join(RESTORED_FROM), self.made.to_string().as_bytes())?;
        Ok(KeptFiles { has_newer_erasures: merged.len() > length, pins_of: newest.map(|newest| newest.at) })
    }

    /// Moves the files of one of the backup's folders. A file that is there already stays, because it is the same or newer.
    fn add_missing(&self, name: &str, to: &Path) -> Result<(), RestoreError> {
        let from = self.folder.join(name);
        let Some(entries) = unless_missing(fs::read_dir(&from)).map_err(at(&from))? else { return Ok(()) };
        create_folder(to)?;
        for entry in entries.collect::<io::Result<Vec<_>>>().map_err(at(&from))? {
            let (source, target) = (entry.path(), to.join(entry.file_name()));
            if target.exists() {
                continue;
            }
            match rename(&source, &target) {
                Err(error) if error.kind() == io::ErrorKind::CrossesDevices => {
                    write(&target, File::open(&source).map_err(at(&source))?)?;
                }
                moved => moved.map_err(at(&target))?,
            }
        }
        Ok(())
    }
}

/// Whether the last restore in a data folder was that of this backup.
pub(super) fn is_restored_from(data_dir: &Path, backup: &Manifest) -> Result<bool, RestoreError> {
    Ok(text(&data_dir.join(RESTORED_FROM))? == Some(backup.created_at.to_string()))
}

pub(super) fn text(path: &Path) -> Result<Option<String>, RestoreError> {
    unless_missing(fs::read_to_string(path)).map_err(at(path))
}

/// Writes a private file, completely or not at all.
pub(super) fn write(path: &Path, mut content: impl Read) -> Result<(), RestoreError> {
    let mut file = NewFile::at(path.with_file_name(".restore.new"), PRIVATE).map_err(at(path))?;
    io::copy(&mut content, &mut file).and_then(|_| file.keep(path)).map_err(at(path))
}

pub(super) fn create_folder(path: &Path) -> Result<(), RestoreError> {
    DirBuilder::new().recursive(true).mode(0o700).create(path).map_err(at(path))
}

fn unless_missing<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        other => other.map(Some),
    }
}
