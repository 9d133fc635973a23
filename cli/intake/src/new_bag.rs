//! Writes a bag completely or not at all.

use std::collections::HashSet;
use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use comity_core::records::bag::{PayloadFile, in_one_line, tag_files};
use comity_system::file::{folder_of, rename};
use comity_system::fs::sync_file_system;
use tempfile::TempDir;

use crate::bag::PAYLOAD;
use crate::error::IntakeError;
use crate::listing::is_within;

/// A bag under a temporary name, which only its owner can open. It is removed unless it is finished.
#[derive(Debug)]
pub struct NewBag {
    path: PathBuf,
    part: TempDir,
}

impl NewBag {
    /// `path` must be new, or an empty folder.
    pub fn create(path: &Path) -> Result<Self, IntakeError> {
        if path
            .symlink_metadata()
            .is_ok_and(|it| !it.is_dir() || !path.read_dir().is_ok_and(|mut files| files.next().is_none()))
        {
            return Err(IntakeError::Exists(path.to_owned()));
        }
        let mut builder = tempfile::Builder::new();
        #[cfg(unix)]
        builder.permissions(std::os::unix::fs::PermissionsExt::from_mode(0o700));
        let part = builder.prefix("unfinished-bag-").tempdir_in(folder_of(path));
        let part = part.map_err(|error| IntakeError::Write { path: path.to_owned(), source: error.kind().into() })?;
        Ok(Self { path: path.to_owned(), part })
    }

    /// Writes a file of the payload.
    pub fn add(&self, name: &str, bytes: &[u8]) -> Result<PayloadFile, IntakeError> {
        self.write(&format!("{PAYLOAD}{name}"), bytes).map(|()| PayloadFile::of(name, bytes))
    }

    /// Writes the manifests for these files, and gives the bag its name.
    pub fn finish(self, payload: &[PayloadFile]) -> Result<(), IntakeError> {
        self.finish_with(payload, Vec::new())
    }

    pub(crate) fn finish_with(self, payload: &[PayloadFile], tags: Vec<PayloadFile>) -> Result<(), IntakeError> {
        let mut names = HashSet::new();
        if let Some(name) = payload.iter().find_map(|file| names.replace(in_one_line(&file.name))) {
            return Err(IntakeError::SameName(name));
        }
        for (name, text) in tag_files(payload, tags) {
            self.write(name, text.as_bytes())?;
        }
        // One call for all files: there can be a million.
        let synced = sync_file_system(self.part.path());
        if cfg!(windows) {
            // On Windows, not every file system lets a rename replace an empty folder. `remove_dir` removes only an
            // empty one.
            fs::remove_dir(&self.path).ok();
        }
        synced.and_then(|()| rename(self.part.path(), &self.path)).map_err(|error| self.failed(error))
    }

    fn write(&self, name: &str, bytes: &[u8]) -> Result<(), IntakeError> {
        self.file(name)?.write_all(bytes).map_err(|error| self.failed(error))
    }

    pub(crate) fn file(&self, name: &str) -> Result<File, IntakeError> {
        let path = self.part.path().join(name);
        let created = match is_within(name, "") {
            true => fs::create_dir_all(folder_of(&path)).and_then(|()| File::create_new(&path)),
            false => Err(io::ErrorKind::InvalidFilename.into()),
        };
        created.map_err(|source| IntakeError::Write { path: self.path.join(name), source })
    }

    pub(crate) fn failed(&self, source: io::Error) -> IntakeError {
        IntakeError::Write { path: self.path.clone(), source }
    }
}
