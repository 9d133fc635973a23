//! TLS of the console's port. The handshake only establishes that the browser holds the key of the certificate that it shows. Whether that
//! certificate is trusted is decided for each request, because browsers cannot explain a refused handshake.

use std::fmt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use comity_core::{MemberId, Timestamp};
use rustls::client::danger::HandshakeSignatureValid;
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls13_signature_with_raw_key};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::server::{ClientHello, NoServerSessionStorage, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls::{
    CertificateError, DigitallySignedStruct, DistinguishedName, PeerIncompatible, ServerConfig, SignatureScheme,
};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime};
use webpki::EndEntityCert;

use crate::anchors::SharedTrust;
use crate::browser::fault::{self, CertificateFault};
use crate::certificate;
use crate::credentials::{CredentialsError, load_pair};
use crate::dns::DnsName;
use crate::provider::crypto_provider;
use crate::replaceable::Replaceable;
use crate::tls::TlsSetupError;

/// The certificate that the port shows, from any authority that the ministry's browsers trust. The key is never printed.
#[derive(Clone)]
pub struct PortCertificate {
    key: Arc<CertifiedKey>,
    not_after: Timestamp,
}

#[derive(Debug, thiserror::Error)]
pub enum PortCertificateError {
    #[error(transparent)]
    Credentials(#[from] CredentialsError),
    #[error("{}: the certificate is not for {host}, so browsers would refuse it: issue one with this DNS name, or correct the name", path.display())]
    OtherHost { path: PathBuf, host: DnsName },
    #[error("{}: browsers would refuse it, because {fault}", path.display())]
    Refused { path: PathBuf, fault: CertificateFault },
}

impl PortCertificate {
    /// Reads a chain, leaf first, and its key from PEM files. The certificate may have expired.
    ///
    /// # Errors
    /// A file cannot be used, or the certificate lacks one of the `hosts`.
    pub fn load(chain: &Path, key: &Path, hosts: &[DnsName]) -> Result<Self, PortCertificateError> {
        let (key, (_, not_after)) = load_pair(chain, key, |der| certificate::validity(&certificate::parse(der)?))?;
        let is_for = |host: &DnsName| {
            let leaf = key.cert.first().and_then(|der| EndEntityCert::try_from(der).ok());
            let name = ServerName::try_from(host.as_str()).ok();
            leaf.zip(name).is_some_and(|(leaf, name)| leaf.verify_is_valid_for_subject_name(&name).is_ok())
        };
        match hosts.iter().find(|host| !is_for(host)) {
            Some(host) => Err(PortCertificateError::OtherHost { path: chain.to_owned(), host: host.clone() }),
            None => Ok(Self { key, not_after }),
        }
    }

    /// Why browsers would refuse it at this time, if they would.
    pub fn fault(&self, trust: &SharedTrust, member: MemberId, now: Timestamp) -> Option<CertificateFault> {
        fault::find(&self.key, trust, member, now)
    }

    pub fn not_after(&self) -> Timestamp {
        self.not_after
    }

    /// Whether the certificate and all intermediates are the same.
    pub fn is_same_chain(&self, other: &Self) -> bool {
        self.key.cert == other.key.cert
    }
}

impl fmt::Debug for PortCertificate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PortCertificate").field("not_after", &self.not_after).finish_non_exhaustive()
    }
}

impl ResolvesServerCert for Replaceable<PortCertificate> {
    fn resolve(&self, _hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(Arc::clone(&self.load().key))
    }
}

/// TLS 1.3 and HTTP/1.1, without resumption: a smart card must sign for every connection.
///
/// # Errors
/// The provider does not support TLS 1.3.
pub fn port_config(shown: Replaceable<PortCertificate>) -> Result<Arc<ServerConfig>, TlsSetupError> {
    let provider = crypto_provider();
    let verifier = Arc::new(KeyPossession(provider.signature_verification_algorithms));
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .with_client_cert_verifier(verifier)
        .with_cert_resolver(Arc::new(shown));
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    Ok(Arc::new(config))
}

/// Accepts any certificate or none, but verifies the handshake's signature.
#[derive(Debug)]
struct KeyPossession(WebPkiSupportedAlgorithms);

impl ClientCertVerifier for KeyPossession {
    fn client_auth_mandatory(&self) -> bool {
        false
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        // Strangers must not learn which authorities are trusted here.
        &[]
    }

    fn verify_client_cert(
        &self,
        _leaf: &CertificateDer<'_>,
        _intermediates: &[CertificateDer<'_>],
        _now: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        Ok(ClientCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        _message: &[u8],
        _certificate: &CertificateDer<'_>,
        _signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        Err(PeerIncompatible::ServerTlsVersionIsDisabledByOurConfig.into())
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        // webpki refuses to read a certificate with critical policies, as many cards have.
        let parsed = certificate::parse(certificate).map_err(|_| CertificateError::BadEncoding)?;
        verify_tls13_signature_with_raw_key(message, &parsed.public_key().raw.into(), signature, &self.0)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.0.supported_schemes()
    }
}
