//! The private temporary folder of a rehearsal.

use std::fs::{self, File, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _};
use std::path::Path;

use tempfile::TempDir;

use super::rehearsal_error::RehearsalError;

const PREFIX: &str = "comity-rehearsal-";

/// The folder is deleted on drop, and locked until then. So an unlocked one was left by a killed rehearsal.
pub(super) struct RehearsalFolder {
    folder: TempDir,
    _lock: File,
}

impl RehearsalFolder {
    /// Makes the folder in `parent`, after deleting those that killed rehearsals of this user have left there.
    pub(super) fn new(parent: &Path) -> Result<Self, RehearsalError> {
        let unusable = |source| RehearsalError::Folder { path: parent.to_owned(), source };
        for entry in fs::read_dir(parent).map_err(unusable)?.flatten() {
            if entry.file_name().to_string_lossy().starts_with(PREFIX) {
                let path = entry.path();
                delete_if_left(&path).map_err(|source| RehearsalError::NotDeleted { path, source })?;
            }
        }
        let private = Permissions::from_mode(0o700);
        let folder =
            tempfile::Builder::new().prefix(PREFIX).permissions(private).tempdir_in(parent).map_err(unusable)?;
        let lock = File::open(folder.path()).map_err(unusable)?;
        lock.lock().map_err(unusable)?;
        Ok(Self { folder, _lock: lock })
    }

    pub(super) fn path(&self) -> &Path {
        self.folder.path()
    }

    pub(super) fn delete(self) -> Result<(), RehearsalError> {
        let path = self.path().to_owned();
        self.folder.close().map_err(|source| RehearsalError::NotDeleted { path, source })
    }
}

/// Deletes a folder that a killed rehearsal has left. Links and other users' folders with such a name stay.
fn delete_if_left(path: &Path) -> io::Result<()> {
    let user = rustix::process::geteuid().as_raw();
    let is_own = fs::symlink_metadata(path).is_ok_and(|found| found.is_dir() && found.uid() == user);
    // The folder may vanish before it is opened, because the rehearsal that made it is deleting it.
    let Some(folder) = is_own.then(|| File::open(path).ok()).flatten() else { return Ok(()) };
    match folder.try_lock() {
        Ok(()) if path.exists() => fs::remove_dir_all(path),
        Ok(()) | Err(_) => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_folders_of_killed_rehearsals_are_deleted() {
        let parent = tempfile::tempdir().unwrap();
        let at = |name: &str| parent.path().join(name);
        let running = RehearsalFolder::new(parent.path()).unwrap();
        for folder in ["comity-rehearsal-killed", "other"] {
            fs::create_dir(at(folder)).unwrap();
            fs::write(at(folder).join("national.db"), "").unwrap();
        }
        std::os::unix::fs::symlink(at("other"), at("comity-rehearsal-link")).unwrap();
        let next = RehearsalFolder::new(parent.path()).unwrap();
        assert_eq!(next.path().metadata().unwrap().mode() & 0o777, 0o700);
        assert!(!at("comity-rehearsal-killed").exists());
        assert!(running.path().exists() && at("other/national.db").exists());
    }
}
