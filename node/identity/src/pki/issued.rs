//! A new certificate with its key, and their files.

use std::path::{Path, PathBuf};

use comity_core::{SpiffeId, Timestamp};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;
use zeroize::Zeroizing;

use crate::key_file::{KeyFileError, write_private, write_public};

/// A new certificate with its private key.
pub struct IssuedCertificate {
    pub id: SpiffeId,
    /// The end of its validity.
    pub not_after: Timestamp,
    /// The certificate in PEM, without the root.
    pub chain_pem: String,
    /// The private key in PKCS#8 PEM. It is overwritten in memory when it is dropped.
    pub key_pem: Zeroizing<String>,
    /// The name of its files: `ROLE-NAME`, or `server-NAME` if it has DNS names, so that neither replaces the other.
    pub file_stem: String,
}

/// The files that [`IssuedCertificate::save`] wrote.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IssuedPaths {
    /// Such as `ROLE-NAME.pem`.
    pub chain: PathBuf,
    /// Such as `ROLE-NAME.key`.
    pub key: PathBuf,
}

impl IssuedCertificate {
    /// Writes the certificate (`.pem`) and the key (`.key`, mode 0600) into a folder. Their names begin with [`Self::file_stem`].
    ///
    /// # Errors
    /// One of the files exists and `force` is false, or the folder cannot be written.
    pub fn save(&self, folder: &Path, force: bool) -> Result<IssuedPaths, KeyFileError> {
        let stem = &self.file_stem;
        let paths = IssuedPaths { chain: folder.join(format!("{stem}.pem")), key: folder.join(format!("{stem}.key")) };
        if !force && paths.chain.exists() {
            return Err(KeyFileError::Exists { path: paths.chain });
        }
        write_private(&paths.key, self.key_pem.as_bytes(), force)?;
        write_public(&paths.chain, self.chain_pem.as_bytes(), force)?;
        Ok(paths)
    }

    /// The leaf certificate in DER.
    pub fn leaf_der(&self) -> Option<Vec<u8>> {
        CertificateDer::from_pem_slice(self.chain_pem.as_bytes()).ok().map(|der| der.to_vec())
    }
}

impl std::fmt::Debug for IssuedCertificate {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Issued").field("id", &self.id).field("not_after", &self.not_after).finish_non_exhaustive()
    }
}
