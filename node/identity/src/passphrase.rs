//! Private keys that are encrypted with a passphrase. The file is the key's PEM in armored age (age-encryption.org/v1) with scrypt, so
//! `age --decrypt` opens it, too.

use std::io;
use std::path::Path;

use age::secrecy::SecretString;
use zeroize::Zeroizing;

use crate::key_file::{self, KeyFileError};

/// The logarithm of scrypt's cost: 256 MiB and about a second. It is fixed, so that a slower machine opens what a faster one wrote.
const WORK_FACTOR: u8 = 18;
/// A file that asks for more than 1 GiB is refused.
const WORK_FACTOR_MAX: u8 = 20;

/// A passphrase. It is overwritten in memory when it is dropped, and never printed.
#[derive(Debug, Clone)]
pub struct Passphrase {
    secret: SecretString,
    work_factor: u8,
}

impl Passphrase {
    pub fn new(text: &str) -> Self {
        Self { secret: text.into(), work_factor: WORK_FACTOR }
    }

    /// For tests: what it encrypts can be guessed quickly.
    #[must_use]
    pub fn danger_with_little_work(self) -> Self {
        Self { work_factor: 2, ..self }
    }
}

/// Whether a private file is encrypted.
///
/// # Errors
/// As [`key_file::read_private`].
pub fn is_encrypted(path: &Path) -> Result<bool, KeyFileError> {
    Ok(is_age(&key_file::read_private(path)?))
}

fn is_age(bytes: &[u8]) -> bool {
    bytes.starts_with(b"-----BEGIN AGE ENCRYPTED FILE-----") || bytes.starts_with(b"age-encryption.org/")
}

/// Reads a private key, and decrypts it if it is encrypted.
///
/// # Errors
/// As [`key_file::read_private`]. Or it is encrypted, and the passphrase is missing or wrong.
pub fn read_key(path: &Path, passphrase: Option<&Passphrase>) -> Result<Zeroizing<Vec<u8>>, KeyFileError> {
    let bytes = key_file::read_private(path)?;
    if !is_age(&bytes) {
        return Ok(bytes);
    }
    let path = path.to_owned();
    let Some(passphrase) = passphrase else { return Err(KeyFileError::Encrypted { path }) };
    let mut identity = age::scrypt::Identity::new(passphrase.secret.clone());
    identity.set_max_work_factor(WORK_FACTOR_MAX);
    age::decrypt(&identity, &bytes).map(Zeroizing::new).map_err(|error| match error {
        age::DecryptError::DecryptionFailed => KeyFileError::WrongPassphrase { path },
        _ => KeyFileError::Damaged { path },
    })
}

/// The contents for the file of a private key: encrypted if there is a passphrase.
///
/// # Errors
/// It cannot be encrypted.
pub fn file_contents(
    path: &Path,
    key_pem: &[u8],
    passphrase: Option<&Passphrase>,
) -> Result<Zeroizing<Vec<u8>>, KeyFileError> {
    let Some(passphrase) = passphrase else { return Ok(Zeroizing::new(key_pem.to_vec())) };
    let mut recipient = age::scrypt::Recipient::new(passphrase.secret.clone());
    recipient.set_work_factor(passphrase.work_factor);
    let armored = age::encrypt_and_armor(&recipient, key_pem)
        .map_err(|error| KeyFileError::Write { path: path.to_owned(), source: io::Error::other(error.to_string()) })?;
    Ok(Zeroizing::new(armored.into_bytes()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_encrypted_key_opens_only_with_its_passphrase() {
        let dir = tempfile::tempdir().unwrap();
        let (path, right) = (dir.path().join("ca.key"), Passphrase::new("horse staple").danger_with_little_work());
        let contents = file_contents(&path, b"the key", Some(&right)).unwrap();
        key_file::write_private(&path, &contents, false).unwrap();
        assert!(is_encrypted(&path).unwrap());
        assert!(!format!("{right:?}").contains("horse"));
        assert_eq!(read_key(&path, Some(&right)).unwrap().as_slice(), b"the key");
        assert!(matches!(read_key(&path, None), Err(KeyFileError::Encrypted { .. })));
        assert!(matches!(read_key(&path, Some(&Passphrase::new("other"))), Err(KeyFileError::WrongPassphrase { .. })));
        key_file::write_private(&path, &contents[..contents.len() / 2], true).unwrap();
        assert!(matches!(read_key(&path, Some(&right)), Err(KeyFileError::Damaged { .. })));
    }
}
