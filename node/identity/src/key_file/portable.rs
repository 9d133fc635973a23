//! Files on systems without Unix owners and modes. A new file has the permissions of its folder.

use std::ffi::OsStr;
use std::fs::{self, File, Metadata};
use std::io;
use std::path::{Path, PathBuf};

use super::error::KeyFileError;

#[derive(Debug)]
pub(super) struct Folder(PathBuf);

impl Folder {
    pub(super) fn open(path: &Path) -> Result<Self, KeyFileError> {
        Ok(Self(path.to_owned()))
    }

    pub(super) fn open_file(&self, path: &Path) -> Result<File, KeyFileError> {
        File::open(path).map_err(|e| KeyFileError::reading(path, e))
    }

    pub(super) fn create(&self, name: &OsStr) -> io::Result<File> {
        File::create_new(self.0.join(name))
    }

    pub(super) fn rename(&self, name: &OsStr, path: &Path) -> io::Result<()> {
        fs::rename(self.0.join(name), path)
    }

    pub(super) fn remove(&self, name: &OsStr) {
        let _ = fs::remove_file(self.0.join(name));
    }

    pub(super) fn sync(&self) -> io::Result<()> {
        Ok(())
    }
}

pub(super) fn may_name(_: &Metadata, _: &Metadata) -> bool {
    true
}

pub(super) fn exposing_mode(_: &Metadata) -> Option<u32> {
    None
}

pub(super) fn copy_owner_and_mode(_: &Metadata, _: &File, _: bool) -> io::Result<()> {
    Ok(())
}

pub(super) fn create(path: &Path, _: u32) -> io::Result<File> {
    File::create_new(path)
}

pub(super) fn create_folder(path: &Path) -> io::Result<()> {
    fs::create_dir_all(path)
}

pub(super) fn sync_folder(_: &Path) -> io::Result<()> {
    Ok(())
}
