//! Why a folder could not be checked or packed.

use std::io;
use std::path::{Path, PathBuf};

/// The most files and folders of a delivery, and the most lines of a manifest.
pub(crate) const FILES_MAX: usize = 1_000_000;

#[derive(Debug, thiserror::Error)]
pub enum IntakeError {
    #[error("{}: cannot be read: {source}", path.display())]
    Read { path: PathBuf, source: io::Error },
    #[error("{}: cannot be written, and nothing was left there: {source}", path.display())]
    Write { path: PathBuf, source: io::Error },
    #[error("{}: is not a folder: name the folder of the delivery, and unpack an archive first", .0.display())]
    NotAFolder(PathBuf),
    #[error("{}: has no files: check that the disk is mounted", .0.display())]
    Empty(PathBuf),
    #[error("{}: is too large: a delivery has at most {FILES_MAX} files, and a manifest as many lines and 512 MiB; split the delivery", .0.display())]
    TooLarge(PathBuf),
    #[error("{}: {what} is not supported: ask for a bag of BagIt 0.96 to 1.0, in UTF-8 and with SHA-256", path.display())]
    Unsupported { path: PathBuf, what: String },
    #[error("{}: already exists: name a new folder", .0.display())]
    Exists(PathBuf),
    #[error("{}: is inside the delivery, which must not change: name a folder elsewhere", .0.display())]
    Inside(PathBuf),
    #[error("{}: changed while it was read, and nothing was written: try again when nothing writes to it", .0.display())]
    Changed(PathBuf),
    #[error("{0}: a manifest cannot tell this name from one with a line break: put one of them into an archive")]
    SameName(String),
}

pub(crate) fn unreadable(path: &Path) -> impl Fn(io::Error) -> IntakeError {
    move |source| IntakeError::Read { path: path.to_owned(), source }
}
