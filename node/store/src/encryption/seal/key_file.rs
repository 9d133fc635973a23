//! The file with the store's key. It is outside the database.

use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::{fmt, fs, io};

use comity_core::sha256;
use comity_system::{credential, file};
use zeroize::{Zeroize as _, Zeroizing};

pub(crate) const KEY_BYTES: usize = 32;
pub(crate) const KEY_ID_BYTES: usize = 8;

const FORMAT: &str = "comity-store-key/1";
/// Larger files are no key files and are not read.
const FILE_MAX_BYTES: u64 = 4_096;

/// A key that encrypts the keys of records.
pub(crate) struct StoreKey {
    pub(crate) id: [u8; KEY_ID_BYTES],
    pub(crate) key: Zeroizing<[u8; KEY_BYTES]>,
}

impl StoreKey {
    pub(crate) fn of(key: [u8; KEY_BYTES]) -> Self {
        let mut named = b"comity-store-key-id/1\0".to_vec();
        named.extend_from_slice(&key);
        let mut id = [0; KEY_ID_BYTES];
        for (to, from) in id.iter_mut().zip(sha256(&named)) {
            *to = from;
        }
        named.zeroize();
        Self { id, key: Zeroizing::new(key) }
    }

    pub(crate) fn fresh() -> Result<Self, KeyFileError> {
        let mut key = Zeroizing::new([0; KEY_BYTES]);
        getrandom::fill(key.as_mut()).map_err(|_| KeyFileError::Random)?;
        Ok(Self::of(*key))
    }
}

/// The first line is `comity-store-key/1`. The next line has 64 hexadecimal digits, the present key. While the key is being replaced,
/// another line has the previous key.
#[derive(Clone)]
pub struct KeyFile {
    path: PathBuf,
    /// The content, if it must never reach a disk. The path then only names it in errors.
    in_memory: Option<Arc<Mutex<Zeroizing<String>>>>,
}

impl fmt::Debug for KeyFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("KeyFile").field("path", &self.path).finish_non_exhaustive()
    }
}

/// Why the store's key cannot be read or written.
#[derive(Debug, thiserror::Error)]
pub enum KeyFileError {
    #[error("database key {path}: {source}")]
    File { path: PathBuf, source: io::Error },
    #[error("database key {path}: mode {mode:o}, others may read it: chmod 600 it")]
    Readable { path: PathBuf, mode: u32 },
    #[error("database key {path}: expected {FORMAT} and one or two lines of 64 hexadecimal digits")]
    Format { path: PathBuf },
    #[error("database key {path} is missing, and this database was sealed with it: put it back from where it is kept")]
    Missing { path: PathBuf },
    #[error("database key {path} is not the one that this database was sealed with: put the right one back")]
    Other { path: PathBuf },
    #[error(
        "database key {path} and the backup have more than two keys together: move this file away, and keep it until \
         the node serves"
    )]
    TooMany { path: PathBuf },
    #[error(
        "database key {path} is a systemd credential, which is read-only. To replace it, root runs `comity-node seal \
         --new-store-key`. To restore a backup with an earlier key, root first runs `comity-node seal --undo`"
    )]
    Credential { path: PathBuf },
    #[error("the system gave no random bytes")]
    Random,
}

impl KeyFile {
    pub fn at(path: impl Into<PathBuf>) -> Self {
        Self { path: path.into(), in_memory: None }
    }

    /// A file with this content that is read and changed only in memory.
    pub fn in_memory(name: impl Into<PathBuf>, content: &[u8]) -> Self {
        let text = Zeroizing::new(String::from_utf8_lossy(content).into_owned());
        Self { path: name.into(), in_memory: Some(Arc::new(Mutex::new(text))) }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Adds the keys of a backup to this file, which need not exist. The present key stays the present one, so the store is encrypted
    /// with it again when it is opened.
    ///
    /// # Errors
    /// A file is invalid or cannot be written, or they have more than two keys together. Nothing is changed then.
    pub fn add_keys_of(&self, backup: &Self) -> Result<(), KeyFileError> {
        let mut keys = self.read()?.unwrap_or_default();
        let before = keys.len();
        for key in backup.require()? {
            if keys.iter().all(|known| known.id != key.id) {
                keys.push(key);
            }
        }
        match keys.len() {
            count if count == before => Ok(()),
            ..=2 => self.write(&keys.iter().collect::<Vec<_>>()),
            _ => Err(KeyFileError::TooMany { path: self.path.clone() }),
        }
    }

    /// Puts a new key before the present one, unless a change was begun already. A store that is opened with both
    /// encrypts everything with the new one.
    ///
    /// # Errors
    /// The file is missing or invalid, or cannot be written.
    pub fn begin_change(&self) -> Result<(), KeyFileError> {
        match self.require()?.as_slice() {
            [present] => self.write(&[&StoreKey::fresh()?, present]),
            _ => Ok(()),
        }
    }

    /// Deletes the previous key. Call this only when nothing is encrypted with it any more.
    ///
    /// # Errors
    /// As [`Self::begin_change`].
    pub fn end_change(&self) -> Result<(), KeyFileError> {
        self.write(&Vec::from_iter(self.require()?.first()))
    }

    pub(crate) fn is_credential(&self) -> bool {
        credential::is_credential(&self.path)
    }

    pub(crate) fn require(&self) -> Result<Vec<StoreKey>, KeyFileError> {
        self.read()?.ok_or_else(|| KeyFileError::Missing { path: self.path.clone() })
    }

    /// The keys in the file, the present one first. `None` if there is no file.
    pub(crate) fn read(&self) -> Result<Option<Vec<StoreKey>>, KeyFileError> {
        if let Some(text) = &self.in_memory {
            return self.parse(&text.lock().unwrap_or_else(PoisonError::into_inner)).map(Some);
        }
        let path = || self.path.clone();
        let failed = |source| KeyFileError::File { path: path(), source };
        let metadata = match fs::metadata(&self.path) {
            Ok(metadata) => metadata,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            Err(error) => return Err(failed(error)),
        };
        let mode = metadata.permissions().mode() & 0o777;
        if credential::is_exposed(&self.path, mode) {
            return Err(KeyFileError::Readable { path: path(), mode });
        }
        if metadata.len() > FILE_MAX_BYTES {
            return Err(KeyFileError::Format { path: path() });
        }
        self.parse(&Zeroizing::new(fs::read_to_string(&self.path).map_err(failed)?)).map(Some)
    }

    fn parse(&self, text: &str) -> Result<Vec<StoreKey>, KeyFileError> {
        let format = || KeyFileError::Format { path: self.path.clone() };
        let mut lines = text.lines();
        if lines.next() != Some(FORMAT) {
            return Err(format());
        }
        let mut keys = Vec::new();
        for line in lines.filter(|line| !line.trim().is_empty()) {
            let mut key = Zeroizing::new([0; KEY_BYTES]);
            hex::decode_to_slice(line.trim(), key.as_mut()).map_err(|_| format())?;
            keys.push(StoreKey::of(*key));
        }
        if keys.is_empty() || keys.len() > 2 {
            return Err(format());
        }
        Ok(keys)
    }

    /// Replaces the file's content with these keys. After a crash, the file has either the old or the new content.
    pub(crate) fn write(&self, keys: &[&StoreKey]) -> Result<(), KeyFileError> {
        if self.is_credential() {
            return Err(KeyFileError::Credential { path: self.path.clone() });
        }
        let failed = |source| KeyFileError::File { path: self.path.clone(), source };
        let mut text = Zeroizing::new(format!("{FORMAT}\n"));
        for key in keys {
            text.push_str(&Zeroizing::new(hex::encode(key.key.as_slice())));
            text.push('\n');
        }
        if let Some(content) = &self.in_memory {
            *content.lock().unwrap_or_else(PoisonError::into_inner) = text;
            return Ok(());
        }
        file::write(&self.path, text.as_bytes(), file::PRIVATE).map_err(failed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_key_of_a_backup_is_added_after_the_present_one() {
        let folder = tempfile::tempdir().unwrap();
        let file = |name: &str| KeyFile::at(folder.path().join(name));
        let with = |key: u8| {
            let backup = file("backup");
            backup.write(&[&StoreKey::of([key; KEY_BYTES])]).unwrap();
            let is_added = file("own").add_keys_of(&backup).is_ok();
            (is_added, file("own").read().unwrap().unwrap().iter().map(|key| key.key[0]).collect::<Vec<_>>())
        };
        assert_eq!([1, 1, 2, 3].map(with), [(true, vec![1]), (true, vec![1]), (true, vec![1, 2]), (false, vec![1, 2])]);
    }

    #[test]
    fn keys_are_saved_to_a_private_file_and_loaded() {
        let folder = tempfile::tempdir().unwrap();
        let file = KeyFile::at(folder.path().join("store.key"));
        assert!(file.read().unwrap().is_none());
        let (new, old) = (StoreKey::fresh().unwrap(), StoreKey::fresh().unwrap());
        file.write(&[&new, &old]).unwrap();
        let read = file.read().unwrap().unwrap();
        assert_eq!(read.iter().map(|k| k.id).collect::<Vec<_>>(), [new.id, old.id]);
        assert_eq!(read[0].key, new.key);
        file.write(&[&new]).unwrap();
        assert_eq!(file.read().unwrap().unwrap().len(), 1);
        assert_eq!(fs::metadata(file.path()).unwrap().permissions().mode() & 0o777, 0o600);
        fs::set_permissions(file.path(), fs::Permissions::from_mode(0o640)).unwrap();
        assert!(matches!(file.read(), Err(KeyFileError::Readable { mode: 0o640, .. })));
    }

    #[test]
    fn a_key_in_memory_is_changed_without_a_file() {
        let folder = tempfile::tempdir().unwrap();
        let content = format!("{FORMAT}\n{}\n{}\n", "ab".repeat(32), "cd".repeat(32));
        let file = KeyFile::in_memory(folder.path().join("store.key"), content.as_bytes());
        file.end_change().unwrap();
        assert_eq!(Vec::from_iter(file.require().unwrap().iter().map(|key| key.key[0])), [0xab]);
        assert!(!file.path().exists());
    }

    #[test]
    fn invalid_key_files_are_refused() {
        let folder = tempfile::tempdir().unwrap();
        let file = KeyFile::at(folder.path().join("store.key"));
        let line = "ab".repeat(32);
        for text in [
            String::new(),
            format!("{FORMAT}\n"),
            format!("{FORMAT}\n{line}\n{line}\n{line}\n"),
            format!("comity-store-key/2\n{line}\n"),
            format!("{FORMAT}\n{}\n", line.replace('a', "x")),
            format!("{FORMAT}\n{}\n", "ab".repeat(31)),
            "x".repeat(5_000),
        ] {
            fs::write(file.path(), text).unwrap();
            fs::set_permissions(file.path(), fs::Permissions::from_mode(0o600)).unwrap();
            assert!(matches!(file.read(), Err(KeyFileError::Format { .. })));
        }
    }
}
