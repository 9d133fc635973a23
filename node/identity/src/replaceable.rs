//! Certificates that can be replaced while listeners and connectors use them.

use std::fmt;
use std::sync::Arc;

use arc_swap::ArcSwap;
use rustls::SignatureScheme;
use rustls::client::ResolvesClientCert;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;

use crate::credentials::Credentials;
use crate::dns::DnsCredentials;

/// The certificate and key in use. Clones share it. When it is replaced, all later handshakes use the new one. Open connections are not
/// affected.
pub struct Replaceable<C>(Arc<ArcSwap<C>>);

/// The certificate of a node or person.
pub type SharedCredentials = Replaceable<Credentials>;
/// The certificate with DNS names.
pub type SharedDnsCredentials = Replaceable<DnsCredentials>;

impl<C> Replaceable<C> {
    pub fn new(shown: C) -> Self {
        Self(Arc::new(ArcSwap::from_pointee(shown)))
    }

    /// Replaces the certificate.
    pub fn replace(&self, shown: C) {
        self.0.store(Arc::new(shown));
    }

    /// The certificate in use.
    pub fn load(&self) -> Arc<C> {
        self.0.load_full()
    }
}

impl<C> Clone for Replaceable<C> {
    fn clone(&self) -> Self {
        Self(Arc::clone(&self.0))
    }
}

impl<C: fmt::Debug> fmt::Debug for Replaceable<C> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_tuple("Shared").field(&self.load()).finish()
    }
}

impl From<&SharedCredentials> for SharedCredentials {
    fn from(shared: &SharedCredentials) -> Self {
        shared.clone()
    }
}

impl From<&Credentials> for SharedCredentials {
    fn from(shown: &Credentials) -> Self {
        Self::new(shown.clone())
    }
}

impl From<&SharedDnsCredentials> for SharedDnsCredentials {
    fn from(shared: &SharedDnsCredentials) -> Self {
        shared.clone()
    }
}

impl From<&DnsCredentials> for SharedDnsCredentials {
    fn from(shown: &DnsCredentials) -> Self {
        Self::new(shown.clone())
    }
}

impl ResolvesServerCert for SharedCredentials {
    fn resolve(&self, _hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.load().certified_key())
    }
}

impl ResolvesClientCert for SharedCredentials {
    fn resolve(&self, _root_hints: &[&[u8]], _schemes: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        Some(self.load().certified_key())
    }

    fn has_certs(&self) -> bool {
        true
    }
}
