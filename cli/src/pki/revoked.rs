//! What a member's authorities have revoked, so that it gets no new certificate.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use comity_identity::pki::CertificateInfo;
use rustls_pki_types::CertificateRevocationListDer;
use rustls_pki_types::pem::PemObject as _;

use super::folder::entries;
use crate::failure::Failure;

pub(super) struct Revoked {
    serials: BTreeSet<Vec<u8>>,
    keys: BTreeSet<Vec<u8>>,
}

impl Revoked {
    /// Reads the revocation lists in a member's folder. `known` gives the keys of the certificates on them.
    pub(super) fn read(folder: &Path, known: &[(PathBuf, CertificateInfo)]) -> Result<Self, Failure> {
        let mut serials = BTreeSet::new();
        for path in entries(folder)?.iter().filter(|path| path.extension().is_some_and(|extension| extension == "crl"))
        {
            serials.extend(serials_in(path).ok_or_else(|| {
                let message = format!(
                    "{}: cannot be read as a revocation list, so it is unknown what is revoked",
                    path.display()
                );
                Failure::error(message).next("restore the file from a copy of the keys folder")
            })?);
        }
        let revoked = known.iter().filter(|(_, certificate)| serials.contains(&certificate.serial));
        let keys = revoked.map(|(_, certificate)| certificate.public_key.clone()).collect();
        Ok(Self { serials, keys })
    }

    /// Whether this certificate, or another one for its key, is revoked.
    pub(super) fn has(&self, certificate: &CertificateInfo) -> bool {
        self.serials.contains(&certificate.serial) || self.has_key(&certificate.public_key)
    }

    pub(super) fn has_key(&self, public_key: &[u8]) -> bool {
        self.keys.contains(public_key)
    }
}

fn serials_in(path: &Path) -> Option<Vec<Vec<u8>>> {
    let bytes = fs::read(path).ok()?;
    let der = CertificateRevocationListDer::from_pem_slice(&bytes).unwrap_or_else(|_| bytes.as_slice().into());
    let (_, list) = x509_parser::parse_x509_crl(&der).ok()?;
    Some(list.iter_revoked_certificates().map(|revoked| revoked.raw_serial().to_vec()).collect())
}
