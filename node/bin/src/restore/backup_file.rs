//! The backup that is being restored.

use std::fs::File;
use std::path::{Path, PathBuf};

use comity_identity::revocation::{RevocationList, folder};

use super::error::{RestoreError, at};
use crate::backup::key::PrivateKeys;
use crate::backup::manifest::{Manifest, REVOCATIONS};
use crate::backup::reader;

/// A backup that is complete and matches its signature. [`Manifest::ensure_of`] must still say whose it is.
pub(super) struct BackupFile {
    pub(super) manifest: Manifest,
    path: PathBuf,
    /// Opened by root, because the node's user may have no access to the medium.
    file: File,
    keys: PrivateKeys,
}

impl BackupFile {
    pub(super) fn verify(path: &Path, keys_folder: &Path) -> Result<Self, RestoreError> {
        let keys = PrivateKeys::load(keys_folder)?;
        let manifest = reader::verify(path, &keys)?;
        Ok(Self { manifest, path: path.to_owned(), file: File::open(path).map_err(at(path))?, keys })
    }

    /// The member's own revocation lists in it.
    pub(super) fn revocation_lists(&self) -> Result<Vec<RevocationList>, RestoreError> {
        let (prefix, mut files) = (format!("{REVOCATIONS}/{}-", self.manifest.member.to_lowercase()), Vec::new());
        if reader::collect(&self.file, &self.path, &self.keys, &prefix, &mut files)? != self.manifest {
            return Err(RestoreError::Replaced { path: self.path.clone() });
        }
        Ok(files.iter().filter_map(|(name, bytes)| folder::parse(Path::new(name), bytes).ok()).collect())
    }

    /// Writes its files into an empty private folder. After an error, nothing in that folder may be used.
    pub(super) fn extract(&self, into: &Path) -> Result<(), RestoreError> {
        if reader::extract(&self.file, &self.path, &self.keys, into)? == self.manifest {
            return Ok(());
        }
        Err(RestoreError::Replaced { path: self.path.clone() })
    }
}
