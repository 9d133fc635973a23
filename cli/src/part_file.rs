//! Writes a file under a temporary name and renames it when it is complete, so that a partial file never looks
//! finished.

use std::fs;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use crate::failure::Failure;

/// A temporary file beside its destination. It is removed on drop unless it was finished.
#[derive(Debug)]
pub(crate) struct PartFile {
    path: PathBuf,
    part: PathBuf,
    file: fs::File,
}

impl PartFile {
    /// Creates it so that only its owner can read it.
    pub(crate) fn create_private(path: &Path) -> Result<Self, Failure> {
        use std::os::unix::fs::OpenOptionsExt as _;
        let part = part_of(path);
        // Remove the leftover of a killed run, which would keep its permissions.
        fs::remove_file(&part).ok();
        let file = fs::OpenOptions::new()
            .write(true)
            .create_new(true)
            .mode(0o600)
            .open(&part)
            .map_err(|e| failed(path, &e))?;
        Ok(Self { path: path.to_owned(), part, file })
    }

    pub(crate) fn write(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        self.file.write_all(bytes).map_err(|e| failed(&self.path, &e))
    }

    /// Syncs the file and gives it its final name.
    pub(crate) fn finish(self) -> Result<(), Failure> {
        let placed = self.file.sync_all().and_then(|()| fs::rename(&self.part, &self.path));
        placed.map_err(|e| failed(&self.path, &e))
    }
}

impl Drop for PartFile {
    fn drop(&mut self) {
        // After `finish` it no longer exists.
        let _ = fs::remove_file(&self.part);
    }
}

fn part_of(path: &Path) -> PathBuf {
    let mut name = path.file_name().unwrap_or_default().to_owned();
    name.push(format!(".part-{}", std::process::id()));
    path.with_file_name(name)
}

fn failed(path: &Path, error: &io::Error) -> Failure {
    Failure::error(format!("{}: cannot be written: {error}", path.display()))
}
