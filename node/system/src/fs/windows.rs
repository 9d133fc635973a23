//! File operations on Windows. A file has no mode there: it gets the permissions of its folder.

pub use std::fs::{File, Metadata, create_dir_all as create_private_folder, metadata, read_dir, symlink_metadata};
use std::io;
use std::os::windows::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::path::Path;

pub use tempfile::tempfile as temporary_file;

const FILE_FLAG_OPEN_REPARSE_POINT: u32 = 0x0020_0000;
const FILE_ATTRIBUTE_REPARSE_POINT: u32 = 0x400;

/// Opens a file without following a symbolic link.
pub fn open_regular(path: &Path) -> io::Result<File> {
    let file = File::options().read(true).custom_flags(FILE_FLAG_OPEN_REPARSE_POINT).open(path)?;
    let found = file.metadata()?;
    if found.is_symlink() {
        return Err(io::Error::other("it is a link"));
    }
    // A file in OneDrive, or a deduplicated one, is a reparse point, too. It has its contents only if that is followed.
    if found.file_attributes() & FILE_ATTRIBUTE_REPARSE_POINT == 0 { Ok(file) } else { File::open(path) }
}

/// The times that change when a file is written to or replaced.
pub fn change_times(file: &Metadata) -> [i64; 4] {
    [file.last_write_time().cast_signed(), file.creation_time().cast_signed(), 0, 0]
}

/// Creates a file that does not exist.
pub fn create_new(path: &Path, _mode: u32) -> io::Result<File> {
    File::create_new(path)
}

/// Syncs a file, or all files in a folder and below it. Only an administrator may sync a whole volume.
pub fn sync_file_system(path: &Path) -> io::Result<()> {
    let mut unsynced = vec![path.to_owned()];
    while let Some(path) = unsynced.pop() {
        if !symlink_metadata(&path)?.is_dir() {
            File::options().write(true).open(&path)?.sync_all()?;
            continue;
        }
        for entry in read_dir(&path)? {
            unsynced.push(entry?.path());
        }
    }
    Ok(())
}
