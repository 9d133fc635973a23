//! Certificate requests (PKCS#10, RFC 2986), so that a private key is made where it is used.

use comity_core::{MemberId, SpiffeId};
use rcgen::{KeyPair, PKCS_ECDSA_P256_SHA256, PublicKeyData as _};
use rustls_pki_types::CertificateSigningRequestDer;
use rustls_pki_types::pem::PemObject as _;
use x509_parser::asn1_rs::FromDer as _;
use x509_parser::certification_request::X509CertificationRequest;
use x509_parser::extensions::{GeneralName, ParsedExtension};
use zeroize::Zeroizing;

use super::error::PkiError;
use super::profile;
use crate::dns::DnsName;
use crate::public_key::{ensure_usable, has_signed};

/// A request that was made here, with its key. It asks for what comity's own authority would issue.
pub struct Request {
    pub csr_pem: String,
    /// The private key in PKCS#8 PEM.
    pub key_pem: Zeroizing<String>,
    /// The SubjectPublicKeyInfo in DER.
    pub public_key: Vec<u8>,
}

impl Request {
    /// Makes a new key and a request for it.
    ///
    /// # Errors
    /// The DNS names are too many or not for a node.
    pub fn new(member: MemberId, id: &SpiffeId, dns: &[DnsName]) -> Result<Self, PkiError> {
        Self::signed_with(&KeyPair::generate_for(&PKCS_ECDSA_P256_SHA256)?, member, id, dns)
    }

    /// Makes a request for a key that exists.
    ///
    /// # Errors
    /// As [`Self::new`]. Or the key cannot be read.
    pub fn for_key(member: MemberId, id: &SpiffeId, dns: &[DnsName], key_pem: &[u8]) -> Result<Self, PkiError> {
        let key = std::str::from_utf8(key_pem).ok().and_then(|pem| KeyPair::from_pem(pem).ok());
        Self::signed_with(&key.ok_or(PkiError::UnusableKey)?, member, id, dns)
    }

    fn signed_with(key: &KeyPair, member: MemberId, id: &SpiffeId, dns: &[DnsName]) -> Result<Self, PkiError> {
        let csr_pem = profile::parameters(member, id, dns)?.serialize_request(key)?.pem()?;
        Ok(Self { csr_pem, key_pem: Zeroizing::new(key.serialize_pem()), public_key: key.subject_public_key_info() })
    }
}

impl std::fmt::Debug for Request {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Request").finish_non_exhaustive()
    }
}

/// A request whose signature shows that its maker has the private key.
///
/// INVARIANT: only its key goes into a certificate. The signer decides the name, the role and every extension.
#[derive(Debug, Clone)]
pub struct ReceivedRequest {
    /// The SubjectPublicKeyInfo in DER.
    pub public_key: Vec<u8>,
    /// The first SPIFFE id that it asks for, to show to the signer.
    pub asks_for: Option<SpiffeId>,
}

impl ReceivedRequest {
    /// # Errors
    /// It is not a request, its key cannot be used, or its signature is invalid.
    pub fn from_pem(pem: &[u8]) -> Result<Self, PkiError> {
        // The tools of Windows and Java write this older label.
        let pem = String::from_utf8_lossy(pem).replace("NEW CERTIFICATE REQUEST", "CERTIFICATE REQUEST");
        let der = CertificateSigningRequestDer::from_pem_slice(pem.as_bytes()).map_err(|_| PkiError::NotARequest)?;
        let (_, request) = X509CertificationRequest::from_der(&der).map_err(|_| PkiError::NotARequest)?;
        let info = &request.certification_request_info;
        ensure_usable(info.subject_pki.raw)?;
        // The second also takes SHA-1, the default of Windows. The signature only shows who has the key.
        if !has_signed(info.subject_pki.raw, info.raw, &request.signature_value.data)
            && request.verify_signature().is_err()
        {
            return Err(PkiError::RequestSignature);
        }
        let asks_for = request.requested_extensions().into_iter().flatten().find_map(|extension| {
            let ParsedExtension::SubjectAlternativeName(names) = extension else { return None };
            names.general_names.iter().find_map(|name| match name {
                GeneralName::URI(uri) => uri.parse().ok(),
                _ => None,
            })
        });
        Ok(Self { public_key: request.certification_request_info.subject_pki.raw.to_vec(), asks_for })
    }
}
