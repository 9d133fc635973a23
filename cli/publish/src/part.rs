//! The temporary folder beside the published one.

use std::ffi::{OsStr, OsString};
use std::fs;
use std::io;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::{MetadataExt as _, symlink};
use std::path::{Path, PathBuf};

use comity_system::parallel::on_threads;

use crate::error::PublishError;

/// How many files of an old folder are removed at a time.
const REMOVED_AT_A_TIME: usize = 16;

/// The temporary folder with the new contents. It is removed when dropped.
#[derive(Debug)]
pub(crate) struct Part(PathBuf);

impl Part {
    pub(crate) fn create(path: PathBuf) -> Result<Self, PublishError> {
        // Remove the files of a killed run.
        match remove(&path).and_then(|()| fs::create_dir(&path)) {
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
        if !is_published_folder(&self.0) {
            // If this fails, the next publication removes it.
            let _ = remove(&self.0);
        }
    }
}

/// The name of the temporary folder beside the published folder of this name.
pub(crate) fn name_for(published: &OsStr) -> OsString {
    [".".as_ref(), published, ".part".as_ref()].into_iter().collect()
}

/// A path to `dir` that always leads to a complete publication. `here` is the working directory. A path that begins inside the folder,
/// such as `.`, would follow the folder while it is moved aside and renewed, and it may be aside at this moment.
pub fn stable_path(here: &Path, dir: &Path) -> PathBuf {
    let mut usual = PathBuf::new();
    for name in here {
        let published = name.as_bytes().strip_prefix(b".").and_then(|name| name.strip_suffix(b".part"));
        usual.push(published.map(OsStr::from_bytes).filter(|name| usual.join(name).is_dir()).unwrap_or(name));
    }
    match usual.join(dir).canonicalize() {
        Ok(whole) if usual.starts_with(&whole) => whole,
        _ => dir.to_owned(),
    }
}

/// Notes the inode of the published folder, before that is moved to the path `part`. The note is a symbolic link, because that is
/// written in one step.
pub(crate) fn mark(part: &Path, published: &Path) -> io::Result<()> {
    symlink(fs::metadata(published)?.ino().to_string(), mark_of(part))
}

pub(crate) fn unmark(part: &Path) -> io::Result<()> {
    remove(&mark_of(part))
}

/// Whether the published folder is at the path of the temporary one.
pub(crate) fn is_published_folder(part: &Path) -> bool {
    let marked = fs::read_link(mark_of(part)).ok().zip(fs::symlink_metadata(part).ok());
    marked.is_some_and(|(inode, found)| inode.as_os_str() == found.ino().to_string().as_str())
}

fn mark_of(part: &Path) -> PathBuf {
    part.with_extension("inode")
}

/// Removes a file, or a folder and its contents, if it exists. Many files are removed at a time, because some disks need a millisecond
/// for each.
pub(crate) fn remove(path: &Path) -> io::Result<()> {
    match fs::symlink_metadata(path) {
        Ok(found) if found.is_dir() => {}
        Ok(_) => return fs::remove_file(path),
        Err(error) => return if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) },
    }
    let (mut folders, mut files) = (vec![path.to_owned()], Vec::new());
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_path_from_inside_leads_to_the_usual_place_while_the_folder_is_aside() {
        let home = tempfile::tempdir().unwrap();
        let home = home.path().canonicalize().unwrap();
        let (list, aside) = (home.join("list"), home.join(name_for("list".as_ref())));
        for folder in [&list, &aside] {
            fs::create_dir_all(folder.join("en")).unwrap();
            assert_eq!(stable_path(folder, Path::new(".")), list);
            assert_eq!(stable_path(&folder.join("en"), Path::new("..")), list);
        }
        assert_eq!(stable_path(&home, Path::new("list")), Path::new("list"));
    }
}
