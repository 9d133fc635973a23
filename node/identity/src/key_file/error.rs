//! Why a key or a certificate was not read or written.

use std::io;
use std::path::{Path, PathBuf};

/// The largest PEM file that is read. A key or a short chain is much smaller.
pub const FILE_MAX_BYTES: u64 = 64 * 1024;

#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum KeyFileError {
    #[error("{}: no such file; create it, or correct the path in the configuration", path.display())]
    Missing { path: PathBuf },
    #[error("{}: cannot be read: {source}; check its owner and mode", path.display())]
    Read { path: PathBuf, source: io::Error },
    #[error("{0}: mode {mode:03o} gives other users access to this private key; run `chmod 600 {0}`, and replace the key if it was exposed", path.display())]
    Exposed { path: PathBuf, mode: u32 },
    #[error("{}: not a regular file; expected a PEM file", path.display())]
    NotAFile { path: PathBuf },
    #[error("{}: larger than {FILE_MAX_BYTES} bytes; expected a PEM file", path.display())]
    TooLarge { path: PathBuf },
    #[error("{}: already exists and was not changed; remove it, or choose another path", path.display())]
    Exists { path: PathBuf },
    #[error("{}: cannot be written: {source}; check the folder's owner, mode and free space", path.display())]
    Write { path: PathBuf, source: io::Error },
    #[error("{}: is a symbolic link, which is not followed here; put the file or folder itself there, or use the path that it points to", path.display())]
    Link { path: PathBuf },
    #[error("{}: is encrypted with a passphrase; only the authority's key and the recovery key may be, and neither belongs on a node or in a context", path.display())]
    Encrypted { path: PathBuf },
    #[error("{}: wrong passphrase", path.display())]
    WrongPassphrase { path: PathBuf },
    #[error("{}: cannot be decrypted: it is damaged, or was not encrypted with a passphrase by comity; restore it from a copy", path.display())]
    Damaged { path: PathBuf },
}

impl KeyFileError {
    pub(super) fn reading(path: &Path, source: io::Error) -> Self {
        match source.kind() {
            io::ErrorKind::NotFound => Self::Missing { path: path.to_owned() },
            _ => Self::Read { path: path.to_owned(), source },
        }
    }
}
