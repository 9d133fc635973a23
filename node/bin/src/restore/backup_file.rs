//! The backup that is being restored.

use std::fs::File;
use std::path::{Path, PathBuf};

use comity_identity::decision_key::DecisionKey;
use comity_identity::revocation::{RevocationList, folder};
use zeroize::Zeroizing;

use super::error::{RestoreError, at};
use crate::backup::key::PrivateKeys;
use crate::backup::manifest::{CONFIG, DUMP, Manifest, REVOCATIONS, STORE_KEY, TOKEN_KEY};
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
        let files = self.small_files(&format!("{REVOCATIONS}/{}-", self.manifest.member.to_lowercase()))?;
        Ok(files.iter().filter_map(|(name, bytes)| folder::parse(Path::new(name), bytes).ok()).collect())
    }

    /// The node's decision key, if that was in a token.
    pub(super) fn token_key(&self) -> Result<Option<DecisionKey>, RestoreError> {
        Ok(self.small_files(TOKEN_KEY)?.pop().and_then(|(_, bytes)| DecisionKey::in_token(&bytes).ok()))
    }

    /// The file of the store's key.
    pub(super) fn store_key(&self) -> Result<Zeroizing<Vec<u8>>, RestoreError> {
        Ok(Zeroizing::new(self.small_files(STORE_KEY)?.pop().unwrap_or_default().1))
    }

    /// The `node.toml` in it.
    pub(super) fn config(&self) -> Result<String, RestoreError> {
        let (_, bytes) = self.small_files(CONFIG)?.pop().unwrap_or_default();
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    }

    fn small_files(&self, prefix: &str) -> Result<Vec<(String, Vec<u8>)>, RestoreError> {
        let mut files = Vec::new();
        self.ensure_same(&reader::collect(&self.file, &self.path, &self.keys, prefix, &mut files)?)?;
        Ok(files)
    }

    /// Writes its files into an empty private folder. After an error, nothing in that folder may be used.
    pub(super) fn extract(&self, into: &Path) -> Result<(), RestoreError> {
        self.ensure_same(&reader::extract(&self.file, &self.path, &self.keys, into)?)
    }

    /// Writes its dump of PostgreSQL as a new private file, completely or not at all.
    pub(super) fn extract_dump(&self, to: &Path) -> Result<(), RestoreError> {
        if !self.manifest.has_dump {
            return Err(RestoreError::NoDump { path: self.path.clone() });
        }
        if to.symlink_metadata().is_ok() {
            return Err(RestoreError::DumpExists { path: to.to_owned() });
        }
        let folder = tempfile::tempdir_in(to.parent().unwrap_or(to)).map_err(at(to))?;
        self.ensure_same(&reader::extract_only(&self.file, &self.path, &self.keys, &[DUMP], folder.path())?)?;
        std::fs::rename(folder.path().join(DUMP), to).map_err(at(to))
    }

    fn ensure_same(&self, read_again: &Manifest) -> Result<(), RestoreError> {
        if *read_again == self.manifest { Ok(()) } else { Err(RestoreError::Replaced { path: self.path.clone() }) }
    }
}
