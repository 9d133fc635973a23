//! The private key that opens backups: an identity file of age, in the keys folder.

use std::fs::DirBuilder;
use std::io;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use age::pq::Identity;
use age::secrecy::ExposeSecret as _;
use comity_identity::key_file::{self, KeyFileError};
use zeroize::Zeroizing;

pub(crate) const FILE: &str = "backup.key";

#[derive(Debug, thiserror::Error)]
pub(crate) enum KeyError {
    #[error("{path} has no {FILE}: name the keys folder with --keys, and see whether its medium is mounted")]
    Missing { path: PathBuf },
    #[error("{path} is not a backup key: expected lines that begin with AGE-SECRET-KEY-PQ-1")]
    Format { path: PathBuf },
    #[error("the folder {path} cannot be made")]
    Folder { path: PathBuf, source: io::Error },
    #[error(transparent)]
    File(#[from] KeyFileError),
}

/// At least one key. A file has several if older ones were appended to it.
pub(crate) struct PrivateKeys(Vec<Identity>);

impl PrivateKeys {
    /// `path` is the keys folder, or the key's file.
    pub(crate) fn load(path: &Path) -> Result<Self, KeyError> {
        let file = if path.is_file() { path.to_owned() } else { path.join(FILE) };
        let keys = if file.try_exists().unwrap_or(true) { read(&file)? } else { Vec::new() };
        if keys.is_empty() { Err(KeyError::Missing { path: path.to_owned() }) } else { Ok(Self(keys)) }
    }

    pub(super) fn identities(&self) -> impl Iterator<Item = &dyn age::Identity> {
        self.0.iter().map(|key| key as &dyn age::Identity)
    }
}

/// Makes the key in the keys folder unless it is there. Returns its public half.
pub(crate) fn create_or_load(folder: &Path) -> Result<String, KeyError> {
    let path = folder.join(FILE);
    if !path.exists() {
        let made = DirBuilder::new().recursive(true).mode(0o700).create(folder);
        made.map_err(|source| KeyError::Folder { path: folder.to_owned(), source })?;
        let key = Identity::generate();
        let text = Zeroizing::new(format!("# public key: {}\n{}\n", key.to_public(), key.to_string().expose_secret()));
        key_file::write_private(&path, text.as_bytes(), false)?;
    }
    read(&path)?.first().map(|key| key.to_public().to_string()).ok_or(KeyError::Format { path })
}

fn read(path: &Path) -> Result<Vec<Identity>, KeyError> {
    let (bytes, format) = (key_file::read_private(path)?, || KeyError::Format { path: path.to_owned() });
    let lines = std::str::from_utf8(&bytes).map_err(|_| format())?.lines().map(str::trim);
    let lines = lines.filter(|line| !line.is_empty() && !line.starts_with('#'));
    lines.map(|line| line.parse().map_err(|_| format())).collect()
}
