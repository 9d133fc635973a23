//! A revocation list as a file, together with the certificates of its signer.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rustls_pki_types::pem::PemObject as _;
use rustls_pki_types::{CertificateDer, CertificateRevocationListDer};

use crate::revocation::error::InvalidCrl;
use crate::revocation::ids::Serial;

/// About 25,000 entries.
const DER_MAX_BYTES: usize = 1024 * 1024;
const CERTIFICATES_MAX: usize = 8;
const CERTIFICATE_MAX_BYTES: usize = 16_000;
/// The first byte of a list or certificate in DER.
const SEQUENCE: u8 = 0x30;
const PEM_LINE_BYTES: usize = 48;

/// Nothing in it is verified.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CrlFile {
    pub(crate) der: Vec<u8>,
    /// In DER.
    pub(crate) certificates: Vec<Vec<u8>>,
}

impl CrlFile {
    /// Enough for the largest list with its certificates in PEM.
    pub const MAX_BYTES: usize = 2 * DER_MAX_BYTES;

    /// Reads a list in DER, or in PEM with any certificates beside it.
    ///
    /// # Errors
    /// It is too large, or does not have exactly one list.
    pub fn parse(bytes: &[u8]) -> Result<Self, InvalidCrl> {
        let too_large = |bytes| InvalidCrl::TooLarge { bytes, max: DER_MAX_BYTES };
        if bytes.len() > Self::MAX_BYTES {
            return Err(too_large(bytes.len()));
        }
        let file = Self::of_any_size(bytes)?;
        if file.der.len() > DER_MAX_BYTES { Err(too_large(file.der.len())) } else { Ok(file) }
    }

    /// For a list that is not sent to partners.
    pub(crate) fn of_any_size(bytes: &[u8]) -> Result<Self, InvalidCrl> {
        let mut file = Self { der: bytes.to_vec(), certificates: Vec::new() };
        if bytes.first() != Some(&SEQUENCE) {
            let mut text = bytes.to_vec();
            crate::pem_text::make_plain(&mut text);
            let bytes = text.as_slice();
            let mut lists = CertificateRevocationListDer::pem_slice_iter(bytes);
            let (Some(Ok(list)), None) = (lists.next(), lists.next()) else { return Err(InvalidCrl::Malformed) };
            file.der = list.to_vec();
            file.add_certificates(bytes)?;
        }
        Ok(file)
    }

    /// Adds one certificate in DER, or several in PEM. Returns how many it found.
    ///
    /// # Errors
    /// They are too many, too large, or cannot be read.
    pub fn add_certificates(&mut self, bytes: &[u8]) -> Result<usize, InvalidCrl> {
        let invalid = || InvalidCrl::Certificates { max: CERTIFICATES_MAX };
        let found: Vec<CertificateDer<'_>> = match bytes.first() {
            Some(&SEQUENCE) => vec![CertificateDer::from(bytes)],
            _ => CertificateDer::pem_slice_iter(bytes).collect::<Result<_, _>>().map_err(|_| invalid())?,
        };
        for der in &found {
            if der.len() > CERTIFICATE_MAX_BYTES || self.certificates.len() >= CERTIFICATES_MAX {
                return Err(invalid());
            }
            self.certificates.push(der.to_vec());
        }
        Ok(found.len())
    }

    /// The certificates that it names.
    ///
    /// # Errors
    /// It is malformed.
    pub fn serials(&self) -> Result<Vec<Serial>, InvalidCrl> {
        let (_, list) = x509_parser::parse_x509_crl(&self.der).map_err(|_| InvalidCrl::Malformed)?;
        Ok(list.iter_revoked_certificates().map(|entry| Serial::new(entry.raw_serial())).collect())
    }

    /// The list, then its certificates.
    pub fn to_pem(&self) -> String {
        let certificates = self.certificates.iter().map(|der| pem("CERTIFICATE", der));
        std::iter::once(pem("X509 CRL", &self.der)).chain(certificates).collect()
    }
}

fn pem(label: &str, der: &[u8]) -> String {
    let lines: Vec<String> = der.chunks(PEM_LINE_BYTES).map(|line| STANDARD.encode(line)).collect();
    format!("-----BEGIN {label}-----\n{}\n-----END {label}-----\n", lines.join("\n"))
}
