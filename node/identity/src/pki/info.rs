//! What an authority needs to know of a certificate to renew or revoke it.

use std::time::Duration;

use comity_core::{SpiffeId, Timestamp};
use rustls_pki_types::CertificateDer;
use rustls_pki_types::pem::PemObject as _;

use crate::certificate::{self, Leaf};
use crate::dns::DnsName;

/// A certificate is valid from this long before it was made, because clocks differ.
pub const BACKDATE_SECONDS: u64 = 300;

/// The certificate of a node or a person. Its issuer is verified only by [`Self::is_issued_by`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CertificateInfo {
    pub id: SpiffeId,
    /// Empty, except in a node's certificate for standard clients.
    pub dns_names: Vec<DnsName>,
    /// The serial number's bytes, as in the certificate.
    pub serial: Vec<u8>,
    pub not_before: Timestamp,
    pub not_after: Timestamp,
    /// The SubjectPublicKeyInfo in DER.
    pub public_key: Vec<u8>,
    pub der: Vec<u8>,
}

impl CertificateInfo {
    /// For how long it was issued, without the minutes by which it is backdated.
    pub fn lifetime(&self) -> Duration {
        let valid_s = self.not_after.as_seconds().abs_diff(self.not_before.as_seconds());
        Duration::from_secs(valid_s.saturating_sub(BACKDATE_SECONDS))
    }

    /// Reads the first certificate. `None` if there is none, or it is not a node's or a person's.
    pub fn from_pem(pem: &[u8]) -> Option<Self> {
        let der = CertificateDer::from_pem_slice(pem).ok()?;
        let plain = Leaf::from_der(&der).map(|leaf| (leaf, Vec::new()));
        let (leaf, names) = plain.or_else(|_| Leaf::with_dns_names(&der)).ok()?;
        let parsed = certificate::parse(&der).ok()?;
        Some(Self {
            id: leaf.id,
            dns_names: names.iter().map(|name| name.parse().ok()).collect::<Option<_>>()?,
            serial: parsed.raw_serial().to_vec(),
            not_before: leaf.not_before,
            not_after: leaf.not_after,
            public_key: parsed.public_key().raw.to_vec(),
            der: der.to_vec(),
        })
    }

    /// Whether the key of this authority's certificate signed it.
    pub fn is_issued_by(&self, authority_pem: &str) -> bool {
        let Ok(der) = CertificateDer::from_pem_slice(authority_pem.as_bytes()) else { return false };
        match (certificate::parse(&self.der), certificate::parse(&der)) {
            (Ok(own), Ok(authority)) => own.verify_signature(Some(authority.public_key())).is_ok(),
            _ => false,
        }
    }
}
