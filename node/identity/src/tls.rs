//! TLS settings for both sides: only version 1.3, both sides authenticated, h2, and no resumption.
//!
//! INVARIANT: every connection has a full handshake. A resumed connection would not be verified, so a revoked or suspended peer could
//! connect again. So no sessions are stored, no tickets are sent, and the client keeps none.

use std::sync::Arc;

use comity_core::MemberId;
use rustls::ClientConfig;
use rustls::client::Resumption;
use rustls::server::{ClientHello, NoServerSessionStorage, ResolvesServerCert};
use rustls::sign::CertifiedKey;

pub use crate::provider::crypto_provider;
pub use rustls::ServerConfig;

use crate::anchors::SharedTrust;
use crate::replaceable::{SharedCredentials, SharedDnsCredentials};
use crate::verifier::{Expectation, MemberVerifier};

/// The only application protocol.
pub const ALPN: &[u8] = b"h2";

/// The TLS settings are contradictory.
#[derive(Debug, Clone, thiserror::Error)]
#[error("TLS cannot be set up: {0}; this is a bug, please report it")]
pub struct TlsSetupError(#[from] rustls::Error);

/// The settings of a listener that admits `expectation`.
///
/// # Errors
/// The provider does not support TLS 1.3.
pub fn server_config(
    credentials: impl Into<SharedCredentials>,
    trust: SharedTrust,
    expectation: Expectation,
) -> Result<Arc<ServerConfig>, TlsSetupError> {
    listener_config(Arc::new(credentials.into()), trust, expectation)
}

/// The settings of a member's operator port. Callers that ask for a name (SNI) get the certificate `dns`.
///
/// # Errors
/// The provider does not support TLS 1.3.
pub fn operator_config(
    credentials: impl Into<SharedCredentials>,
    dns: impl Into<SharedDnsCredentials>,
    trust: SharedTrust,
    member: MemberId,
) -> Result<Arc<ServerConfig>, TlsSetupError> {
    listener_config(
        Arc::new(ByName { node: credentials.into(), dns: dns.into() }),
        trust,
        Expectation::people_of(member),
    )
}

/// Shows the node's certificate to callers that ask for no name, such as comity itself. All others get the certificate with DNS names,
/// whichever name they ask for. If the name is wrong, the client's error message has both names.
#[derive(Debug)]
struct ByName {
    node: SharedCredentials,
    dns: SharedDnsCredentials,
}

impl ResolvesServerCert for ByName {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let by_name = hello.server_name().is_some();
        Some(if by_name { self.dns.load().certified_key() } else { self.node.load().certified_key() })
    }
}

fn listener_config(
    shown: Arc<dyn ResolvesServerCert>,
    trust: SharedTrust,
    expectation: Expectation,
) -> Result<Arc<ServerConfig>, TlsSetupError> {
    let provider = crypto_provider();
    let verifier = Arc::new(MemberVerifier::new(trust, expectation, &provider));
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .with_client_cert_verifier(verifier)
        .with_cert_resolver(shown);
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    Ok(Arc::new(config))
}

/// The settings of a caller that expects `expectation` on the other side.
///
/// # Errors
/// The provider does not support TLS 1.3.
pub fn client_config(
    credentials: impl Into<SharedCredentials>,
    trust: SharedTrust,
    expectation: Expectation,
) -> Result<Arc<ClientConfig>, TlsSetupError> {
    let provider = crypto_provider();
    let verifier = Arc::new(MemberVerifier::new(trust, expectation, &provider));
    let mut config = ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(verifier)
        .with_client_cert_resolver(Arc::new(credentials.into()));
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.resumption = Resumption::disabled();
    // The SPIFFE id identifies the node. A host name is sent unencrypted and would only show observers who connects to whom.
    config.enable_sni = false;
    Ok(Arc::new(config))
}
