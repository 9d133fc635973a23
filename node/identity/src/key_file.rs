//! Files with private keys. Their mode is 0600, they are replaced completely or not at all, and they are refused if others can read them.

mod error;
mod existing;
mod unix;

use std::fs::{self, File, Metadata};
use std::io::{self, Read as _};
use std::path::Path;

use comity_system::credential::is_exposed;
use comity_system::file::{NewFile, folder_of, sync_folder_of, with_ending};
use zeroize::Zeroizing;

pub use self::error::{FILE_MAX_BYTES, KeyFileError};
pub use self::existing::ExistingFile;
use self::existing::{PRIVATE_MODE, PUBLIC_MODE, fill};

/// Reads a private file. Checks the mode of the opened file, so that the file cannot be replaced between the check and the read.
///
/// # Errors
/// It is missing, cannot be read, is too large, or is open to the group or others (`mode & 0o077`).
pub fn read_private(path: &Path) -> Result<Zeroizing<Vec<u8>>, KeyFileError> {
    let mut bytes = Zeroizing::new(Vec::new());
    read_into(path, true, &mut bytes)?;
    Ok(bytes)
}

/// Reads a public file, such as a certificate.
///
/// # Errors
/// It is missing, cannot be read or is too large.
pub fn read_public(path: &Path) -> Result<Vec<u8>, KeyFileError> {
    let mut bytes = Vec::new();
    read_into(path, false, &mut bytes)?;
    Ok(bytes)
}

fn read_into(path: &Path, is_private: bool, bytes: &mut Vec<u8>) -> Result<(), KeyFileError> {
    let failed = |source| KeyFileError::reading(path, source);
    let file = File::open(path).map_err(failed)?;
    let metadata = file.metadata().map_err(failed)?;
    if !metadata.is_file() {
        return Err(KeyFileError::NotAFile { path: path.to_owned() });
    }
    if is_private && let Some(mode) = unix::exposing_mode(&metadata).filter(|mode| is_exposed(path, *mode)) {
        return Err(KeyFileError::Exposed { path: path.to_owned(), mode });
    }
    // Reserves the memory at once. A vector that grows would leave copies of the key in memory.
    bytes.reserve_exact(usize::try_from(metadata.len().min(FILE_MAX_BYTES)).unwrap_or_default().saturating_add(1));
    file.take(FILE_MAX_BYTES + 1).read_to_end(bytes).map_err(failed)?;
    if bytes.len() as u64 > FILE_MAX_BYTES {
        return Err(KeyFileError::TooLarge { path: path.to_owned() });
    }
    crate::pem_text::make_plain(bytes);
    Ok(())
}

/// Writes a private file with mode 0600 and syncs it to disk. A missing folder is created with mode 0700. An existing file is replaced
/// only with `force`, and then completely. It keeps its owner, and its mode as far as that keeps it private.
///
/// # Errors
/// The file exists, or cannot be written.
pub fn write_private(path: &Path, bytes: &[u8], force: bool) -> Result<(), KeyFileError> {
    write(path, bytes, PRIVATE_MODE, force)
}

/// Writes a public file, such as a certificate, in the same way.
///
/// # Errors
/// The file exists, or cannot be written.
pub fn write_public(path: &Path, bytes: &[u8], force: bool) -> Result<(), KeyFileError> {
    write(path, bytes, PUBLIC_MODE, force)
}

fn write(path: &Path, bytes: &[u8], mode: u32, force: bool) -> Result<(), KeyFileError> {
    let failed = |source: io::Error| match source.kind() {
        io::ErrorKind::AlreadyExists => KeyFileError::Exists { path: path.to_owned() },
        _ => KeyFileError::Write { path: path.to_owned(), source },
    };
    comity_system::fs::create_private_folder(folder_of(path)).map_err(failed)?;
    if force { replace(path, bytes, mode) } else { create(path, bytes, mode) }.map_err(failed)
}

fn replace(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    let former = fs::symlink_metadata(path).ok().filter(Metadata::is_file);
    let fresh = NewFile::at(with_ending(path, ".new"), if former.is_some() { PRIVATE_MODE } else { mode })?;
    fill(fresh.file(), bytes, mode, former.as_ref())?;
    fresh.keep(path)
}

/// Creates a new file (`O_EXCL`), and deletes it if it cannot be written.
fn create(path: &Path, bytes: &[u8], mode: u32) -> io::Result<()> {
    fill(&unix::create(path, mode)?, bytes, mode, None).inspect_err(|_| drop(fs::remove_file(path)))?;
    sync_folder_of(path)
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::{MetadataExt as _, PermissionsExt as _, chown, lchown, symlink};

    use super::*;

    #[test]
    fn private_files_are_readable_only_by_their_owner() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("keys/node.key");
        write_private(&path, b"secret", false).unwrap();
        let mode = |path: &Path| fs::metadata(path).unwrap().permissions().mode() & 0o777;
        assert_eq!((mode(&path), mode(path.parent().unwrap())), (0o600, 0o700));
        assert_eq!(read_private(&path).unwrap().as_slice(), b"secret");

        for exposed in [0o640, 0o604, 0o620, 0o666] {
            fs::set_permissions(&path, fs::Permissions::from_mode(exposed)).unwrap();
            let refused = read_private(&path).unwrap_err();
            assert!(matches!(refused, KeyFileError::Exposed { mode, .. } if mode == exposed), "{refused}");
            assert!(refused.to_string().contains("chmod 600"), "{refused}");
        }
    }

    #[test]
    fn an_existing_file_is_replaced_only_by_force() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("ca.key");
        write_private(&path, b"first", false).unwrap();
        assert!(matches!(write_private(&path, b"second", false), Err(KeyFileError::Exists { .. })));
        assert_eq!(read_private(&path).unwrap().as_slice(), b"first");
        write_private(&path, b"second", true).unwrap();
        assert_eq!(read_private(&path).unwrap().as_slice(), b"second");
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
    }

    /// Another user than the one who runs the test, if that is root.
    fn other_user() -> Option<u32> {
        rustix::process::geteuid().is_root().then_some(4242)
    }

    #[test]
    fn a_replaced_file_keeps_its_owner_and_mode_but_a_key_is_never_exposed() {
        let dir = tempfile::tempdir().unwrap();
        let (key, certificate) = (dir.path().join("node.key"), dir.path().join("node.pem"));
        let by_force = || {
            write_private(&key, b"new key", true).unwrap();
            write_public(&certificate, b"new certificate", true).unwrap();
        };
        let together = || {
            let files = [ExistingFile::open_private(&key).unwrap(), ExistingFile::open(&certificate).unwrap()];
            ExistingFile::replace_together(&[(&files[0], b"new key"), (&files[1], b"new certificate")]).unwrap();
        };
        for replace in [&by_force as &dyn Fn(), &together] {
            for path in [&key, &certificate] {
                fs::write(path, "old").unwrap();
                fs::set_permissions(path, fs::Permissions::from_mode(0o640)).unwrap();
                chown(path, other_user(), other_user()).unwrap();
            }
            let before = fs::metadata(&key).unwrap();
            replace();
            for (path, mode, text) in [(&key, 0o600, "new key"), (&certificate, 0o640, "new certificate")] {
                let after = fs::metadata(path).unwrap();
                assert_eq!((after.uid(), after.gid(), after.mode() & 0o777), (before.uid(), before.gid(), mode));
                assert_eq!(fs::read_to_string(path).unwrap(), text);
            }
            assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 2);
        }
    }

    #[test]
    fn if_one_file_cannot_be_written_none_is_replaced() {
        let dir = tempfile::tempdir().unwrap();
        let paths = ["node.key", "node.pem"].map(|name| dir.path().join(name));
        for path in &paths {
            write_private(path, b"old", false).unwrap();
        }
        fs::create_dir(dir.path().join("node.pem.new")).unwrap();
        let files = paths.each_ref().map(|path| ExistingFile::open(path).unwrap());
        let refused = ExistingFile::replace_together(&[(&files[0], b"new"), (&files[1], b"new")]);
        assert!(matches!(refused, Err(KeyFileError::Write { .. })));
        assert_eq!(paths.map(|path| fs::read_to_string(path).unwrap()), ["old", "old"]);
        assert!(!dir.path().join("node.key.new").exists());
    }

    #[test]
    fn links_of_other_users_are_not_followed() {
        let dir = tempfile::tempdir().unwrap();
        let at = |name: &str| dir.path().join(name);
        write_private(&at("real/node.key"), b"key", false).unwrap();
        symlink("real/node.key", at("node.key")).unwrap();
        symlink("real", at("keys")).unwrap();
        assert!(matches!(ExistingFile::open(&at("node.key")), Err(KeyFileError::Link { .. })));
        assert_eq!(ExistingFile::open(&at("keys/node.key")).unwrap().read().unwrap(), b"key");
        if other_user().is_some() {
            lchown(at("keys"), other_user(), None).unwrap();
            assert!(matches!(ExistingFile::open(&at("keys/node.key")), Err(KeyFileError::Link { .. })));
        }
    }

    #[test]
    fn missing_large_and_other_files_are_refused() {
        let dir = tempfile::tempdir().unwrap();
        assert!(matches!(read_private(&dir.path().join("none")), Err(KeyFileError::Missing { .. })));
        assert!(matches!(read_public(dir.path()), Err(KeyFileError::NotAFile { .. })));
        let large = dir.path().join("large");
        write_private(&large, &vec![b'a'; 64 * 1024 + 1], false).unwrap();
        assert!(matches!(read_private(&large), Err(KeyFileError::TooLarge { .. })));
    }
}
