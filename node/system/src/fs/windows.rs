//! File operations on Windows. A file has no mode there: it gets the permissions of its folder, unless it is a secret.

pub use std::fs::{File, Metadata, create_dir_all as create_private_folder, metadata, read_dir, symlink_metadata};
use std::io;
use std::os::windows::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::path::Path;
use std::process::Command;

pub use tempfile::tempfile as temporary_file;

const FILE_FLAG_OPEN_REPARSE_POINT: u32 = 0x0020_0000;
const FILE_SHARE_DELETE: u32 = 4;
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

/// Creates a file that does not exist. With a mode that gives others nothing, only this user can read it.
pub fn create_new(path: &Path, mode: u32) -> io::Result<File> {
    if mode & 0o077 != 0 {
        return File::create_new(path);
    }
    // Nobody can open it for reading while it is open here, so nobody gets in before its permissions are changed.
    let file = File::options().read(true).write(true).create_new(true).share_mode(FILE_SHARE_DELETE).open(path)?;
    match restrict_to_user(path) {
        Ok(()) => Ok(file),
        Err(error) => {
            std::fs::remove_file(path).ok();
            Err(error)
        }
    }
}

/// Replaces the inherited permissions. The standard library has no call for that, and `icacls` is part of Windows.
fn restrict_to_user(path: &Path) -> io::Result<()> {
    // The user is named, because the owner of a file that an administrator makes is the group of administrators.
    let user = format!("{}\\{}:F", variable("USERDOMAIN")?, variable("USERNAME")?);
    let mut icacls = Command::new(Path::new(&variable("SystemRoot")?).join("System32").join("icacls.exe"));
    let output = icacls.arg(std::path::absolute(path)?).args(["/inheritance:r", "/grant:r", &user]).output()?;
    if output.status.success() {
        return Ok(());
    }
    Err(io::Error::other("icacls cannot keep other users from reading it: choose a folder of your own on NTFS"))
}

fn variable(name: &str) -> io::Result<String> {
    std::env::var(name).map_err(|_| io::Error::other(format!("the variable {name} is not set")))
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
