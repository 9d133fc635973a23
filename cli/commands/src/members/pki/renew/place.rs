//! A file with a certificate that can be renewed, and its key if that is on this machine.

use std::fs;
use std::path::Path;

use comity_identity::key_file::{ExistingFile, KeyFileError};
use comity_identity::pki::{self, CertificateInfo};
use comity_offline::failure::Failure;

pub(super) struct RenewableCertificate {
    pub(super) certificate: CertificateInfo,
    pub(super) pem: String,
    pub(super) file: ExistingFile,
    pub(super) key: Option<ExistingFile>,
    /// Whether the node on this machine reads it.
    pub(super) is_installed: bool,
}

impl RenewableCertificate {
    /// A file in the member's folder. `None` if it is not a certificate under the name that comity gave it, such as
    /// an authority's, or an older copy that somebody keeps.
    pub(super) fn in_folder(path: &Path) -> Result<Option<Self>, Failure> {
        let stem = path.file_stem().and_then(|stem| stem.to_str()).unwrap_or_default();
        let kind = stem.split_once('-').map_or("", |(kind, _)| kind);
        if kind != "server" && kind.parse::<comity_core::Role>().is_err() {
            return Ok(None);
        }
        Ok(Some(Self::open(path, &path.with_extension("key"))?).filter(|place| place.stem() == stem))
    }

    pub(super) fn open(certificate: &Path, key: &Path) -> Result<Self, Failure> {
        let file = ExistingFile::open(certificate).map_err(Failure::error)?;
        let pem = String::from_utf8_lossy(&file.read().map_err(Failure::error)?).into_owned();
        // Replacing this file would lose the key.
        if pem.contains("PRIVATE KEY-----") {
            let path = certificate.display();
            return Err(Failure::error(format!(
                "{path}: also has a private key; keep the certificate and its key in two files"
            )));
        }
        let certificate = CertificateInfo::from_pem(pem.as_bytes()).ok_or_else(|| {
            let path = certificate.display();
            Failure::error(format!(
                "{path}: not the certificate of a node or a person; replace it with one of `comity pki issue`"
            ))
        })?;
        let key = match ExistingFile::open_private(key) {
            Err(KeyFileError::Missing { .. }) => None,
            key => Some(key.map_err(Failure::error)?),
        };
        Ok(Self { certificate, pem, file, key, is_installed: false })
    }

    pub(super) fn stem(&self) -> String {
        pki::file_stem(&self.certificate.id, &self.certificate.dns_names)
    }

    pub(super) fn is_same_file(&self, other: &Self) -> bool {
        fs::canonicalize(self.file.path())
            .is_ok_and(|own| fs::canonicalize(other.file.path()).is_ok_and(|other| own == other))
    }
}
