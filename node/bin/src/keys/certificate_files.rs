//! Reads and replaces the node's certificate and key.
//!
//! INVARIANT: after a crash at any point, there is a key for the certificate. The new key is first written beside the old one, then the
//! certificate is replaced, then the key.

use std::ffi::OsString;
use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use comity_identity::key_file::{self, KeyFileError};
use comity_identity::{Credentials, CredentialsError};
use comity_system::file::folder_of;
use rustix::fs::{FlockOperation, flock};
use zeroize::Zeroizing;

use crate::config::Tls;

/// Reads the certificate and its key, also after a replacement was interrupted. It changes nothing.
pub(crate) fn load(files: &Tls) -> Result<Credentials, CredentialsError> {
    Credentials::load(&files.certificate, &files.key).or_else(|error| match error {
        CredentialsError::KeyMismatch { .. } => Credentials::load(&files.certificate, &next_key(files)).or(Err(error)),
        error => Err(error),
    })
}

fn next_key(files: &Tls) -> PathBuf {
    let mut path = OsString::from(&files.key);
    path.push(".next");
    path.into()
}

/// The right to replace both files. One process at a time has it.
#[derive(Debug)]
pub(crate) struct ReplacementLock {
    files: Tls,
    /// The key's folder, locked until this is dropped.
    folder: File,
}

impl ReplacementLock {
    /// Checks that both folders can be written, and completes a replacement that was interrupted. `None` if another process has the right.
    pub(crate) fn begin(files: &Tls) -> Result<Option<Self>, KeyFileError> {
        let failed = |path: &Path| {
            let path = path.to_owned();
            move |source: io::Error| KeyFileError::Write { path, source }
        };
        let folder = File::open(folder_of(&files.key)).map_err(failed(&files.key))?;
        match flock(&folder, FlockOperation::NonBlockingLockExclusive) {
            Err(rustix::io::Errno::WOULDBLOCK) => return Ok(None),
            locked => locked.map_err(io::Error::from).map_err(failed(&files.key))?,
        }
        let replacement = Self { files: files.clone(), folder };
        for path in [&files.certificate, &files.key] {
            tempfile::tempfile_in(folder_of(path)).map_err(failed(path))?;
        }
        if is_interrupted(files) {
            replacement.complete()?;
        }
        Ok(Some(replacement))
    }

    pub(crate) fn present_key(&self) -> Result<Zeroizing<Vec<u8>>, KeyFileError> {
        key_file::read_private(&self.files.key)
    }

    pub(crate) fn replace(self, chain_pem: &[u8], key_pem: &[u8]) -> Result<(), KeyFileError> {
        key_file::write_private(&next_key(&self.files), key_pem, true)?;
        key_file::write_public(&self.files.certificate, chain_pem, true)?;
        self.complete()
    }

    fn complete(&self) -> Result<(), KeyFileError> {
        let renamed = fs::rename(next_key(&self.files), &self.files.key).and_then(|()| self.folder.sync_all());
        renamed.map_err(|source| KeyFileError::Write { path: self.files.key.clone(), source })
    }
}

impl Drop for ReplacementLock {
    fn drop(&mut self) {
        // A program that is just being started has a copy of the descriptor, so closing it may not release the lock.
        let _ = flock(&self.folder, FlockOperation::Unlock);
    }
}

/// Whether the certificate's key is still beside the key's file.
pub(crate) fn is_interrupted(files: &Tls) -> bool {
    Credentials::load(&files.certificate, &next_key(files)).is_ok()
}

#[cfg(test)]
mod tests {
    use comity_core::Role;
    use comity_identity::Authority;
    use comity_identity::pki::days;

    use super::*;

    #[test]
    fn a_replacement_can_be_interrupted_after_each_step() {
        let (folder, now) = (tempfile::tempdir().unwrap(), comity_system::now());
        let fr = Authority::create("FR".parse().unwrap(), &"fr.comity.example".parse().unwrap(), now, 9).unwrap();
        let [old, new] = [1, 2].map(|valid| fr.issue(Role::Node, "node-1", now, days(valid)).unwrap());
        let saved = old.save(folder.path(), false).unwrap();
        let files = Tls { certificate: saved.chain, key: saved.key };
        let in_force = || load(&files).unwrap().not_after().as_seconds();

        key_file::write_private(&next_key(&files), new.key_pem.as_bytes(), true).unwrap();
        drop(ReplacementLock::begin(&files).unwrap().unwrap());
        assert_eq!(in_force(), old.not_after.as_seconds());

        key_file::write_public(&files.certificate, new.chain_pem.as_bytes(), true).unwrap();
        assert_eq!(in_force(), new.not_after.as_seconds());
        let first = ReplacementLock::begin(&files).unwrap().unwrap();
        assert!(Credentials::load(&files.certificate, &files.key).is_ok() && !next_key(&files).exists());
        assert!(ReplacementLock::begin(&files).unwrap().is_none());
        drop(first);
    }
}
