//! Writes a file so that, after an error or a power failure, its path has the old contents or the new ones.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};

use crate::fs::{create_new, read_text, sync_file_system};

/// The mode of a file that only its owner may read.
pub const PRIVATE: u32 = 0o600;
/// The mode that leaves it to the umask.
pub const ORDINARY: u32 = 0o666;

/// A file under a temporary name. It is removed unless it is kept, so a full disk gets its room back.
#[derive(Debug)]
pub struct NewFile {
    file: File,
    part: PathBuf,
}

impl NewFile {
    /// Begins a file that has one writer. It replaces what a crash has left at `part`. Under a random name, old secrets
    /// would stay there.
    pub fn at(part: PathBuf, mode: u32) -> io::Result<Self> {
        fs::remove_file(&part).ok();
        Ok(Self { file: create_new(&part, mode)?, part })
    }

    /// Begins a file that several programs or threads may write at the same time.
    pub fn beside(path: &Path, mode: u32) -> io::Result<Self> {
        static COUNT: AtomicU64 = AtomicU64::new(0);
        let ending = format!(".part-{}-{}", std::process::id(), COUNT.fetch_add(1, Ordering::Relaxed));
        Self::at(with_ending(path, &ending), mode)
    }

    /// The open file.
    pub fn file(&self) -> &File {
        &self.file
    }

    /// Its temporary name.
    pub fn path(&self) -> &Path {
        &self.part
    }

    /// Syncs it, and gives it its name.
    pub fn keep(mut self, path: &Path) -> io::Result<()> {
        self.file.sync_all()?;
        rename(&self.part, path)?;
        self.part.clear();
        Ok(())
    }
}

impl Write for NewFile {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

impl Drop for NewFile {
    fn drop(&mut self) {
        // After `keep` the path is empty.
        fs::remove_file(&self.part).ok();
    }
}

/// Creates or replaces a file that has one writer.
pub fn write(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    let mut file = NewFile::at(with_ending(path, ".new"), mode)?;
    file.write_all(bytes)?;
    file.keep(path)
}

/// A file that a person has named cannot be read.
#[derive(Debug, thiserror::Error)]
#[error("{}: cannot be read: {source}", path.display())]
pub struct Unreadable {
    /// As it was named.
    pub path: PathBuf,
    /// What the system has answered.
    pub source: io::Error,
}

/// [`read_text`], with an error that names the file.
pub fn read_bounded(path: &Path, max_bytes: u64) -> Result<Vec<u8>, Unreadable> {
    read_text(path, max_bytes).map_err(|source| Unreadable { path: path.to_owned(), source })
}

/// Replaces a file completely and syncs it, or leaves the old one.
pub fn write_whole(path: &Path, bytes: &[u8]) -> io::Result<()> {
    fs::create_dir_all(folder_of(path))?;
    let mut file = NewFile::beside(path, ORDINARY)?;
    file.write_all(bytes)?;
    file.keep(path)
}

/// Creates a file for a secret, and its folder. It never replaces one, and leaves none if it fails.
#[cfg(not(target_family = "wasm"))]
pub fn create_private(path: &Path, bytes: &[u8]) -> io::Result<()> {
    crate::fs::create_private_folder(folder_of(path))?;
    let mut file = create_new(path, PRIVATE)?;
    file.write_all(bytes).and_then(|()| file.sync_all()).inspect_err(|_| drop(fs::remove_file(path)))?;
    sync_folder_of(path)
}

/// Renames a file or folder that is synced, and syncs its new name.
pub fn rename(from: &Path, to: &Path) -> io::Result<()> {
    fs::rename(from, to)?;
    sync_folder_of(to)
}

/// Makes it survive a power failure that `path` was created, renamed or removed.
pub fn sync_folder_of(path: &Path) -> io::Result<()> {
    // Windows cannot open a folder as a file. NTFS writes a change of names to its journal, whole or not at all.
    if cfg!(windows) {
        return Ok(());
    }
    match File::open(folder_of(path)) {
        // A folder that can be written but not read is synced with the file system of `path`, if that exists.
        Err(error) if error.kind() == io::ErrorKind::PermissionDenied => sync_file_system(path),
        folder => folder?.sync_all(),
    }
}

/// `.` for a bare name.
pub fn folder_of(path: &Path) -> &Path {
    path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// The path with more text at the end of its name.
pub fn with_ending(path: &Path, ending: &str) -> PathBuf {
    let mut name = path.file_name().unwrap_or_default().to_owned();
    name.push(ending);
    path.with_file_name(name)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::{MetadataExt as _, symlink};

    use super::*;

    #[test]
    fn of_two_writers_only_the_one_that_finishes_leaves_anything() {
        let folder = tempfile::tempdir().unwrap();
        let path = folder.path().join("file");
        fs::write(&path, "old").unwrap();
        let [mut kept, mut dropped] = [(); 2].map(|()| NewFile::beside(&path, ORDINARY).unwrap());
        kept.write_all(b"new").and(dropped.write_all(b"other")).unwrap();
        drop(dropped);
        assert_eq!(fs::read(&path).unwrap(), b"old");
        kept.keep(&path).unwrap();
        assert_eq!((fs::read(&path).unwrap(), folder.path().read_dir().unwrap().count()), (b"new".to_vec(), 1));
    }

    #[test]
    fn what_has_the_temporary_name_gets_no_secret() {
        let folder = tempfile::tempdir().unwrap();
        let [key, left, other] = ["key", "key.new", "other"].map(|name| folder.path().join(name));
        fs::write(&other, "").and(symlink(&other, &left)).unwrap();
        write(&key, b"secret", PRIVATE).unwrap();
        assert_eq!(key.metadata().unwrap().mode() & 0o777, PRIVATE);
        assert!(fs::read(other).unwrap().is_empty() && !left.exists());
    }
}
