//! Writes a bag completely or not at all.

use std::collections::HashSet;
use std::fs::{self, File, Permissions};
use std::io::{self, Write as _};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};

use comity_core::canonical::Hex32;
use comity_core::sha256;
use comity_system::file::{folder_of, rename};
use tempfile::TempDir;

use crate::bag::{DECLARATION, INFO, PAYLOAD};
use crate::error::IntakeError;
use crate::listing::is_within;
use crate::report::{PayloadFile, in_one_line, manifest};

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
        let part = tempfile::Builder::new()
            .prefix("unfinished-bag-")
            .permissions(Permissions::from_mode(0o700))
            .tempdir_in(folder_of(path));
        let part = part.map_err(|error| IntakeError::Write { path: path.to_owned(), source: error.kind().into() })?;
        Ok(Self { path: path.to_owned(), part })
    }

    /// Writes a file of the payload.
    pub fn add(&self, name: &str, bytes: &[u8]) -> Result<PayloadFile, IntakeError> {
        self.write(PAYLOAD, name, bytes)
    }

    /// Writes the manifests for these files, and gives the bag its name.
    pub fn finish(self, payload: &[PayloadFile]) -> Result<(), IntakeError> {
        self.finish_with(payload, Vec::new())
    }

    pub(crate) fn finish_with(self, payload: &[PayloadFile], mut tags: Vec<PayloadFile>) -> Result<(), IntakeError> {
        let (mut names, mut all) = (HashSet::new(), payload.iter().chain(&tags));
        if let Some(name) = payload.iter().find_map(|file| names.replace(in_one_line(&file.name))) {
            return Err(IntakeError::SameName(name));
        }
        // Version 1.0 would need `%25`, which neither `sha256sum` nor the Library of Congress's Python library reads.
        let version = if all.any(|file| file.name.contains('%')) { "0.97" } else { "1.0" };
        let bytes: u64 = payload.iter().map(|file| file.bytes).sum();
        let day = comity_system::now().to_jiff().strftime("%F").to_string();
        for (name, text) in [
            ("manifest-sha256.txt", manifest(PAYLOAD, payload)),
            (INFO, format!("Bagging-Date: {day}\nPayload-Oxum: {bytes}.{}\n", payload.len())),
            (DECLARATION, format!("BagIt-Version: {version}\nTag-File-Character-Encoding: UTF-8\n")),
        ] {
            tags.push(self.write("", name, text.as_bytes())?);
        }
        self.write("", "tagmanifest-sha256.txt", manifest("", &tags).as_bytes())?;
        // One call for all files: there can be a million.
        let synced = File::open(self.part.path()).and_then(|folder| Ok(rustix::fs::syncfs(folder)?));
        synced.and_then(|()| rename(self.part.path(), &self.path)).map_err(|error| self.failed(error))
    }

    fn write(&self, prefix: &str, name: &str, bytes: &[u8]) -> Result<PayloadFile, IntakeError> {
        self.file(&format!("{prefix}{name}"))?.write_all(bytes).map_err(|error| self.failed(error))?;
        Ok(PayloadFile { name: name.to_owned(), sha256: Hex32(sha256(bytes)), bytes: bytes.len() as u64 })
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
