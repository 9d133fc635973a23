//! The temporary folder beside the published one.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use crate::error::PublishError;
use crate::parallel::on_threads;

/// How many files of an old folder are removed at a time.
const REMOVED_AT_A_TIME: usize = 16;

/// The temporary folder: first the new contents, and after the exchange the old ones. It is removed when dropped.
#[derive(Debug)]
pub(crate) struct Part(PathBuf);

impl Part {
    pub(crate) fn create(path: PathBuf) -> Result<Self, PublishError> {
        // Remove the files of a killed run.
        let cleared = remove(&path).or_else(|e| if e.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(e) });
        match cleared.and_then(|()| fs::create_dir(&path)) {
            Ok(()) => Ok(Self(path)),
            Err(source) => Err(PublishError::Io { path, source }),
        }
    }

    pub(crate) fn path(&self) -> &Path {
        &self.0
    }
}

impl Drop for Part {
    fn drop(&mut self) {
        // It does not exist if there was no old folder.
        let _ = remove(&self.0);
    }
}

/// Removes a folder and its contents, many files at a time, because some disks need a millisecond for each.
fn remove(folder: &Path) -> io::Result<()> {
    let (mut folders, mut files) = (vec![folder.to_owned()], Vec::new());
    let mut read = 0;
    while let Some(folder) = folders.get(read).cloned() {
        for file in fs::read_dir(folder)? {
            let file = file?;
            let found = if file.file_type()?.is_dir() { &mut folders } else { &mut files };
            found.push(file.path());
        }
        read += 1;
    }
    on_threads(REMOVED_AT_A_TIME, &files, |file| fs::remove_file(file.as_path()))?;
    // Remove the deepest folders first.
    let depth = |folder: &PathBuf| folder.components().count();
    for level in folders.chunk_by(|a, b| depth(a) == depth(b)).rev() {
        on_threads(REMOVED_AT_A_TIME, level, |folder| fs::remove_dir(folder.as_path()))?;
    }
    Ok(())
}

/// Removes a page, and its folder if that is then empty.
pub(crate) fn remove_page(path: &Path) -> io::Result<()> {
    fs::remove_file(path)?;
    // This fails if the folder is not empty.
    let _ = path.parent().map(fs::remove_dir);
    Ok(())
}
