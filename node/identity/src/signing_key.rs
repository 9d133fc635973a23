//! Files with a member's Ed25519 signing keys: the decision key, the node key and the recovery key. None of them is used for TLS.

use std::fmt;
use std::path::{Path, PathBuf};

use ed25519_dalek::pkcs8::spki::der::pem::LineEnding;
use ed25519_dalek::pkcs8::{DecodePrivateKey as _, EncodePrivateKey as _};
use ed25519_dalek::{SigningKey, VerifyingKey};
use zeroize::Zeroizing;

use crate::key_file::{self, KeyFileError};
use crate::passphrase::{self, Passphrase};

#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum SigningKeyError {
    #[error(transparent)]
    File(#[from] KeyFileError),
    #[error("{}: not an Ed25519 private key; expected PKCS#8 PEM, `BEGIN PRIVATE KEY`, not encrypted", path.display())]
    NotAKey { path: PathBuf },
    #[error("{}: names a key in a token, but {problem}", path.display())]
    TokenKey { path: PathBuf, problem: String },
    #[error("the system gave no random bytes: {0}; check the kernel's random source")]
    Random(#[from] getrandom::Error),
    #[error("the signing key could not be encoded; this is a bug, please report it")]
    Encode,
}

/// An Ed25519 signing key in a file (PKCS#8 PEM, mode 0600). It is overwritten in memory when it is dropped, and never printed.
pub struct SigningKeyFile {
    key: SigningKey,
}

impl SigningKeyFile {
    /// Makes a new random key.
    ///
    /// # Errors
    /// The system gave no random bytes.
    pub fn generate() -> Result<Self, SigningKeyError> {
        let mut seed = Zeroizing::new([0; 32]);
        getrandom::fill(seed.as_mut())?;
        Ok(Self { key: SigningKey::from_bytes(&seed) })
    }

    /// # Errors
    /// The file is missing, open to others, or has no Ed25519 key.
    pub fn load(path: &Path) -> Result<Self, SigningKeyError> {
        Self::load_with(path, None)
    }

    /// Reads a key that may be encrypted, as a recovery key can be.
    ///
    /// # Errors
    /// As [`Self::load`]. Or the passphrase is wrong.
    pub fn load_with(path: &Path, passphrase: Option<&Passphrase>) -> Result<Self, SigningKeyError> {
        let pem = passphrase::read_key(path, passphrase)?;
        let key = std::str::from_utf8(&pem).ok().and_then(|pem| SigningKey::from_pkcs8_pem(pem).ok());
        key.map(|key| Self { key }).ok_or_else(|| SigningKeyError::NotAKey { path: path.to_owned() })
    }

    /// Writes the key with mode 0600.
    ///
    /// # Errors
    /// The file exists and `force` is false, or it cannot be written.
    pub fn save(&self, path: &Path, force: bool) -> Result<(), SigningKeyError> {
        self.save_with(path, None, force)
    }

    /// The same, encrypted if there is a passphrase.
    ///
    /// # Errors
    /// As [`Self::save`].
    pub fn save_with(&self, path: &Path, passphrase: Option<&Passphrase>, force: bool) -> Result<(), SigningKeyError> {
        let pem = self.key.to_pkcs8_pem(LineEnding::LF).map_err(|_| SigningKeyError::Encode)?;
        key_file::write_private(path, &passphrase::file_contents(path, pem.as_bytes(), passphrase)?, force)?;
        Ok(())
    }

    pub fn signing_key(&self) -> &SigningKey {
        &self.key
    }

    /// The public key.
    pub fn verifying_key(&self) -> VerifyingKey {
        self.key.verifying_key()
    }

    /// The public key as 64 lower-case hexadecimal digits, as in the roster.
    pub fn verifying_key_hex(&self) -> String {
        hex::encode(self.key.verifying_key().as_bytes())
    }
}

impl fmt::Debug for SigningKeyFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "SigningKeyFile({})", self.verifying_key_hex())
    }
}

#[cfg(test)]
mod tests {
    use std::fs;
    use std::os::unix::fs::PermissionsExt as _;

    use ed25519_dalek::Signer as _;

    use super::*;

    #[test]
    fn a_key_is_read_as_it_was_written() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("decision.key");
        let made = SigningKeyFile::generate().unwrap();
        made.save(&path, false).unwrap();
        let read = SigningKeyFile::load(&path).unwrap();
        assert_eq!(read.verifying_key_hex(), made.verifying_key_hex());
        let signature = read.signing_key().sign(b"message");
        assert!(made.verifying_key().verify_strict(b"message", &signature).is_ok());
        assert!(matches!(made.save(&path, false), Err(SigningKeyError::File(KeyFileError::Exists { .. }))));
        assert_ne!(SigningKeyFile::generate().unwrap().verifying_key_hex(), made.verifying_key_hex());

        fs::set_permissions(&path, fs::Permissions::from_mode(0o640)).unwrap();
        assert!(matches!(SigningKeyFile::load(&path), Err(SigningKeyError::File(KeyFileError::Exposed { .. }))));
        let other = dir.path().join("other.key");
        key_file::write_private(&other, b"-----BEGIN NOTHING-----", false).unwrap();
        assert!(matches!(SigningKeyFile::load(&other), Err(SigningKeyError::NotAKey { .. })));
    }
}
