//! Replaces files in a folder that another user may own, such as the node's key and certificate when root renews them.

use std::ffi::OsString;
use std::fs::{File, Metadata};
use std::io::{self, Read as _, Write as _};
use std::path::{Path, PathBuf};

use comity_system::file::folder_of;

use super::error::{FILE_MAX_BYTES, KeyFileError};
use super::unix;

pub(super) const PRIVATE_MODE: u32 = 0o600;
pub(super) const PUBLIC_MODE: u32 = 0o644;

/// A regular file and its folder. The folder stays open, so that its owner cannot lead a later write to another place.
#[derive(Debug)]
pub struct ExistingFile {
    path: PathBuf,
    folder: unix::Folder,
    metadata: Metadata,
    mode: u32,
}

impl ExistingFile {
    /// Opens a public file.
    ///
    /// # Errors
    /// It is missing or not a regular file. Or this is root, and another user could have made a link on the way to it.
    pub fn open(path: &Path) -> Result<Self, KeyFileError> {
        let folder = unix::Folder::open(folder_of(path))?;
        let (_, metadata) = open_regular(&folder, path)?;
        Ok(Self { path: path.to_owned(), folder, metadata, mode: PUBLIC_MODE })
    }

    /// Opens a file whose next contents only its owner may read.
    ///
    /// # Errors
    /// As [`Self::open`].
    pub fn open_private(path: &Path) -> Result<Self, KeyFileError> {
        Ok(Self { mode: PRIVATE_MODE, ..Self::open(path)? })
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// # Errors
    /// It cannot be read, or is too large.
    pub fn read(&self) -> Result<Vec<u8>, KeyFileError> {
        let (file, _) = open_regular(&self.folder, &self.path)?;
        let mut bytes = Vec::new();
        file.take(FILE_MAX_BYTES + 1).read_to_end(&mut bytes).map_err(|e| KeyFileError::reading(&self.path, e))?;
        if bytes.len() as u64 > FILE_MAX_BYTES {
            return Err(KeyFileError::TooLarge { path: self.path.clone() });
        }
        crate::pem_text::make_plain(&mut bytes);
        Ok(bytes)
    }

    /// Whether this configuration may name a file to replace. One that another user owns may name only that user's files.
    pub fn owner_may_replace(&self, file: &Self) -> bool {
        unix::owner_may_replace(&self.metadata, &file.metadata)
    }

    /// Writes all new contents under temporary names, and then renames them in order. So a full disk changes no file. Each keeps its
    /// owner and mode.
    ///
    /// # Errors
    /// A file cannot be written.
    pub fn replace_together(files: &[(&Self, &[u8])]) -> Result<(), KeyFileError> {
        let each = |step: &dyn Fn(&Self, &[u8]) -> io::Result<()>| {
            files.iter().try_for_each(|(file, bytes)| {
                step(file, bytes).map_err(|source| KeyFileError::Write { path: file.path.clone(), source })
            })
        };
        let replaced = each(&Self::prepare)
            .and_then(|()| each(&|file, _| file.folder.rename(&temporary_name(&file.path), &file.path)))
            .and_then(|()| each(&|file, _| file.folder.sync()));
        if replaced.is_err() {
            for (file, _) in files {
                file.folder.remove(&temporary_name(&file.path));
            }
        }
        replaced
    }

    fn prepare(&self, bytes: &[u8]) -> io::Result<()> {
        let name = temporary_name(&self.path);
        // It was left by a run that was interrupted.
        self.folder.remove(&name);
        fill(&self.folder.create(&name)?, bytes, self.mode, Some(&self.metadata))
    }
}

fn open_regular(folder: &unix::Folder, path: &Path) -> Result<(File, Metadata), KeyFileError> {
    let file = folder.open_file(path)?;
    let metadata = file.metadata().map_err(|e| KeyFileError::reading(path, e))?;
    if metadata.is_file() { Ok((file, metadata)) } else { Err(KeyFileError::NotAFile { path: path.to_owned() }) }
}

/// Writes and syncs a new file, with the owner and mode of the one that it replaces.
pub(super) fn fill(mut file: &File, bytes: &[u8], mode: u32, former: Option<&Metadata>) -> io::Result<()> {
    if let Some(former) = former {
        unix::copy_owner_and_mode(former, file, mode == PRIVATE_MODE)?;
    }
    file.write_all(bytes)?;
    file.sync_all()
}

fn temporary_name(path: &Path) -> OsString {
    let mut name = path.file_name().unwrap_or_default().to_owned();
    name.push(".new");
    name
}
