//! Puts the new contents into the published folder, which stays the same folder (inode).
//!
//! A bind mount, a chroot and a working directory refer to the folder itself, not to its path. So the temporary folder takes over the
//! path in one step, the published folder gets the new files one by one, and then it returns to its path in one step.
//!
//! INVARIANT: the path always leads to a complete publication, also after a crash. The published folder is never removed.

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::DirEntryExt as _;
use std::path::Path;

use rustix::fs::{AtFlags, CWD, RenameFlags, StatxAttributes, StatxFlags, renameat_with, statx, syncfs};
use rustix::io::Errno;

use crate::access::{Access, FolderAccess, open_folder};
use crate::error::{PublishError, at};
use crate::files::INDEX;
use crate::part::{self, remove};

/// The name of a new file in the published folder, until it replaces the old one.
const NEW_FILE: &str = ".new";

/// Checks that an existing folder can be changed and moved.
pub(crate) fn check_possible(dir: &Path) -> Result<(), PublishError> {
    let found = statx(CWD, dir, AtFlags::empty(), StatxFlags::empty());
    if found.is_ok_and(|found| found.stx_attributes.contains(StatxAttributes::MOUNT_ROOT)) {
        return Err(PublishError::MountPoint(dir.to_owned()));
    }
    match may_write(dir) {
        Ok(()) => may_write(&dir.join("..")).map_err(|_| PublishError::Parent(dir.to_owned())),
        Err(Errno::NOENT) => Ok(()),
        Err(error) => Err(at(dir)(error.into())),
    }
}

/// Checks that these folders in the published one can be changed, so that a renewal does not stop halfway.
pub(crate) fn check_subfolders<'a>(dir: &Path, folders: impl IntoIterator<Item = &'a str>) -> Result<(), PublishError> {
    let mut folders = folders.into_iter().map(|folder| dir.join(folder));
    folders
        .find(|folder| may_write(folder) == Err(Errno::ACCESS))
        .map_or(Ok(()), |folder| Err(PublishError::Subfolder(folder)))
}

fn may_write(path: &Path) -> Result<(), Errno> {
    rustix::fs::access(path, rustix::fs::Access::WRITE_OK)
}

/// Publishes the temporary folder as a new folder.
pub(crate) fn create(dir: &Path, part: &Path) -> Result<(), PublishError> {
    sync(part).map_err(at(part))?;
    fs::rename(part, dir).map_err(at(dir))
}

/// Gives the published folder the contents of the temporary one. Afterwards both have links to the same files.
pub(crate) fn renew(dir: &Path, part: &Path, folders: &Access) -> Result<(), PublishError> {
    move_aside(dir, part)?;
    move_back(dir, part, folders).map_err(|source| PublishError::Unfinished { path: dir.to_owned(), source })
}

/// Completes a renewal that was interrupted.
pub(crate) fn finish_interrupted(dir: &Path, part: &Path) -> Result<(), PublishError> {
    if part::is_published_folder(part)
        && let Some(access) = FolderAccess::of(dir).map_err(at(dir))?
    {
        move_back(dir, part, &access.folders).map_err(at(part))?;
    }
    part::unmark(part).map_err(at(part))
}

fn move_aside(dir: &Path, part: &Path) -> Result<(), PublishError> {
    let marked = part::mark(part, dir).and_then(|()| sync(part)).map_err(at(part));
    let moved = marked.and_then(|()| match exchange(dir, part) {
        Ok(()) => Ok(()),
        Err(Errno::BUSY) => Err(PublishError::MountPoint(dir.to_owned())),
        Err(Errno::INVAL | Errno::XDEV) => Err(PublishError::FileSystem(dir.to_owned())),
        Err(error) => Err(at(dir)(error.into())),
    });
    if moved.is_err() {
        // The first error is the one to report, and a mark that is left does no harm.
        let _ = part::unmark(part);
    }
    moved
}

/// The published folder is at the path `part`, and the new contents are at `dir`.
fn move_back(dir: &Path, part: &Path, folders: &Access) -> io::Result<()> {
    // The first exchange must be on the disk before the published folder changes.
    File::open(dir.join(".."))?.sync_all()?;
    make_same(dir, part, folders)?;
    sync(part)?;
    exchange(dir, part)?;
    // The second one must be there before the mark is gone.
    File::open(dir.join(".."))?.sync_all()?;
    part::unmark(part)
}

fn exchange(dir: &Path, part: &Path) -> Result<(), Errno> {
    renameat_with(CWD, part, CWD, dir, RenameFlags::EXCHANGE)
}

/// Syncs the whole file system with one call, because there are thousands of files.
fn sync(folder: &Path) -> io::Result<()> {
    Ok(syncfs(File::open(folder)?)?)
}

/// Makes `to` have links to the files of `from`, and nothing else. Each file is replaced in one step. The index comes after the files
/// that it names, and old files are removed last.
fn make_same(from: &Path, to: &Path, folders: &Access) -> io::Result<()> {
    let mut old = contents(to)?;
    if old.remove(&OsString::from(NEW_FILE)).is_some() {
        remove(&to.join(NEW_FILE))?;
    }
    let mut new: Vec<_> = contents(from)?.into_iter().collect();
    new.sort_by_key(|(name, _)| name == INDEX);
    for (name, kind) in new {
        match (kind, old.remove(&name)) {
            (Kind::Folder, Some(Kind::Folder)) => make_same(&from.join(&name), &to.join(&name), folders)?,
            (Kind::Folder, was) => {
                let folder = to.join(&name);
                was.map_or(Ok(()), |_| remove(&folder))?;
                fs::create_dir(&folder)?;
                folders.give_to_folder(&folder)?;
                make_same(&from.join(&name), &folder, folders)?;
            }
            (file, Some(was)) if file == was => {}
            (_, was) => {
                if was == Some(Kind::Folder) {
                    remove(&to.join(&name))?;
                }
                fs::hard_link(from.join(&name), to.join(NEW_FILE))?;
                fs::rename(to.join(NEW_FILE), to.join(&name))?;
            }
        }
    }
    old.into_keys().try_for_each(|name| remove(&to.join(name)))?;
    // A folder that is newer than the index looks edited, and the next publication reads every file. Only its owner can set the time.
    let _ = open_folder(to)?.set_modified(fs::metadata(from)?.modified()?);
    Ok(())
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Kind {
    Folder,
    File { inode: u64 },
}

fn contents(folder: &Path) -> io::Result<BTreeMap<OsString, Kind>> {
    let contents = fs::read_dir(folder)?.map(|file| {
        let file = file?;
        let kind = if file.file_type()?.is_dir() { Kind::Folder } else { Kind::File { inode: file.ino() } };
        Ok((file.file_name(), kind))
    });
    contents.collect()
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::MetadataExt as _;

    use super::*;
    use crate::part::Part;

    #[test]
    fn an_interrupted_renewal_is_completed_in_the_same_folder() {
        let home = tempfile::tempdir().unwrap();
        let (dir, hidden) = (home.path().join("list"), home.path().join(".list.part"));
        let part = Part::create(hidden.clone()).unwrap();
        for (folder, name) in [(&dir, "old"), (&hidden, "new")] {
            fs::create_dir_all(folder.join(name)).unwrap();
            fs::write(folder.join(name).join("page"), name).unwrap();
            fs::write(folder.join(INDEX), name).unwrap();
        }
        let inode = fs::metadata(&dir).unwrap().ino();
        move_aside(&dir, &hidden).unwrap();
        fs::write(hidden.join(NEW_FILE), "half").unwrap();
        drop(part);
        assert_eq!(fs::read_to_string(dir.join(INDEX)).unwrap(), "new");
        assert_eq!(fs::read_to_string(hidden.join(INDEX)).unwrap(), "old");

        finish_interrupted(&dir, &hidden).unwrap();
        assert_eq!(fs::metadata(&dir).unwrap().ino(), inode);
        assert_eq!(contents(&dir).unwrap().into_keys().collect::<Vec<_>>(), [INDEX, "new"]);
        assert_eq!([INDEX, "new/page"].map(|name| fs::read_to_string(dir.join(name)).unwrap()), ["new", "new"]);
        drop(Part::create(hidden).unwrap());
        assert_eq!(fs::read_dir(home.path()).unwrap().count(), 1, "nothing is left beside the folder");
    }
}
