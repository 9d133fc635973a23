//! Owners, modes and links of files on Unix.

use std::ffi::OsStr;
use std::fs::{File, Metadata, OpenOptions, Permissions};
use std::io;
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _, PermissionsExt as _, fchown};
use std::path::{Path, PathBuf};

use rustix::fs::{AtFlags, FileType, Mode, OFlags, openat, renameat, statat, unlinkat};
use rustix::io::Errno;
use rustix::process::geteuid;

use super::error::KeyFileError;

/// An open folder. Its files are reached through it, and not by their paths.
#[derive(Debug)]
pub(super) struct Folder(File);

impl Folder {
    /// Root follows a link on the way only if the link and the folder that has it are root's.
    pub(super) fn open(path: &Path) -> Result<Self, KeyFileError> {
        let failed = |source| KeyFileError::reading(path, source);
        if !geteuid().is_root() {
            return File::open(path).map(Self).map_err(failed);
        }
        let (mut folder, mut walked) = (File::open(".").map_err(failed)?, PathBuf::new());
        for part in path {
            walked.push(part);
            let found = statat(&folder, part, AtFlags::SYMLINK_NOFOLLOW).map_err(|e| failed(e.into()))?;
            let mut flags = OFlags::RDONLY | OFlags::DIRECTORY | OFlags::CLOEXEC;
            if FileType::from_raw_mode(found.st_mode) != FileType::Symlink {
                flags |= OFlags::NOFOLLOW;
            } else if found.st_uid != 0 || folder.metadata().map_err(failed)?.uid() != 0 {
                return Err(KeyFileError::Link { path: walked });
            }
            folder = openat(&folder, part, flags, Mode::empty()).map_err(|e| failed(e.into()))?.into();
        }
        Ok(Self(folder))
    }

    /// Opens the file with the name of `path`. Follows no link, and does not wait for a pipe.
    pub(super) fn open_file(&self, path: &Path) -> Result<File, KeyFileError> {
        let flags = OFlags::RDONLY | OFlags::NOFOLLOW | OFlags::NONBLOCK | OFlags::CLOEXEC;
        match openat(&self.0, path.file_name().unwrap_or_default(), flags, Mode::empty()) {
            Ok(file) => Ok(file.into()),
            Err(Errno::LOOP) => Err(KeyFileError::Link { path: path.to_owned() }),
            Err(error) => Err(KeyFileError::reading(path, error.into())),
        }
    }

    /// Creates a new file with mode 0600.
    pub(super) fn create(&self, name: &OsStr) -> io::Result<File> {
        let flags = OFlags::WRONLY | OFlags::CREATE | OFlags::EXCL | OFlags::CLOEXEC;
        Ok(openat(&self.0, name, flags, Mode::RUSR | Mode::WUSR)?.into())
    }

    /// Gives a file the name of `path`.
    pub(super) fn rename(&self, name: &OsStr, path: &Path) -> io::Result<()> {
        Ok(renameat(&self.0, name, &self.0, path.file_name().unwrap_or_default())?)
    }

    pub(super) fn remove(&self, name: &OsStr) {
        let _ = unlinkat(&self.0, name, AtFlags::empty());
    }

    pub(super) fn sync(&self) -> io::Result<()> {
        self.0.sync_all()
    }
}

pub(super) fn owner_may_replace(config: &Metadata, file: &Metadata) -> bool {
    [0, geteuid().as_raw(), file.uid()].contains(&config.uid())
}

/// The file's mode, if it gives access to others than its owner.
pub(super) fn exposing_mode(metadata: &Metadata) -> Option<u32> {
    Some(metadata.mode() & 0o777).filter(|mode| mode & 0o077 != 0)
}

/// Only root can give a file away. Others keep at most its group.
pub(super) fn copy_owner_and_mode(former: &Metadata, file: &File, is_private: bool) -> io::Result<()> {
    let fresh = file.metadata()?;
    let mut mode = former.mode() & if is_private { 0o700 } else { 0o777 };
    if (fresh.uid(), fresh.gid()) != (former.uid(), former.gid()) {
        if geteuid().is_root() {
            fchown(file, Some(former.uid()), Some(former.gid()))?;
        } else if fchown(file, None, Some(former.gid())).is_err() {
            // What the former group was allowed is not for another one.
            mode = (mode & 0o707) | ((mode & 0o007) << 3);
        }
    }
    // Some file systems of USB drives refuse every change of mode.
    if fresh.mode() & 0o777 == mode { Ok(()) } else { file.set_permissions(Permissions::from_mode(mode)) }
}

pub(super) fn create(path: &Path, mode: u32) -> io::Result<File> {
    OpenOptions::new().write(true).create_new(true).mode(mode).open(path)
}
