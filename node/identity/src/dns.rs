//! A node's second certificate, with DNS names. Standard gRPC clients identify a server by its DNS name and do not know SPIFFE ids.
//!
//! INVARIANT: a DNS name identifies nobody to comity. The verifier refuses every certificate that has one, on both sides of a connection.
//! Only the operator port shows such a certificate, and only to callers that ask for a name.

use std::fmt;
use std::net::IpAddr;
use std::path::Path;
use std::str::FromStr;
use std::sync::Arc;

use comity_core::{MemberId, SpiffeId, Timestamp};
use rustls::sign::CertifiedKey;

use crate::anchors::SharedTrust;
use crate::certificate::Leaf;
use crate::chain::{Chain, ChainError};
use crate::credentials::{Credentials, CredentialsError, load_pair};

/// A DNS name in lower case (RFC 1123, section 2.1).
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct DnsName(String);

/// A text is not a [`DnsName`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum InvalidDnsName {
    #[error(
        "it is an IP address, and a client that connects to one sends no server name: give a DNS name, and configure it in the client as the server name"
    )]
    Address,
    #[error(
        "expected a DNS name such as node.fr.example: letters, digits and hyphens between dots, at most 63 to a part and 253 in all"
    )]
    Form,
}

impl DnsName {
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for DnsName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.0)
    }
}

impl FromStr for DnsName {
    type Err = InvalidDnsName;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let is_part = |part: &str| {
            (1..=63).contains(&part.len())
                && part.bytes().all(|b| b.is_ascii_alphanumeric() || b == b'-')
                && !part.starts_with('-')
                && !part.ends_with('-')
        };
        if text.parse::<IpAddr>().is_ok() {
            return Err(InvalidDnsName::Address);
        }
        // Verifiers take a name whose last part has only digits for an address.
        let ends_in_digits = text.rsplit('.').next().is_some_and(|part| part.bytes().all(|b| b.is_ascii_digit()));
        if text.len() > 253 || !text.split('.').all(is_part) || ends_in_digits {
            return Err(InvalidDnsName::Form);
        }
        Ok(Self(text.to_ascii_lowercase()))
    }
}

/// The second certificate with its key. Cheap to clone. The key is never printed.
#[derive(Clone)]
pub struct DnsCredentials {
    key: Arc<CertifiedKey>,
    leaf: Arc<Leaf>,
    names: Arc<[String]>,
}

impl DnsCredentials {
    /// Reads a chain, leaf first, and its key from PEM files. [`Self::verify`] says whether standard clients accept it.
    ///
    /// # Errors
    /// The file, what is wrong, and what to do.
    pub fn load(chain: &Path, key: &Path) -> Result<Self, CredentialsError> {
        let (key, (leaf, names)) = load_pair(chain, key, Leaf::with_dns_names)?;
        Ok(Self { key, leaf: Arc::new(leaf), names: names.into() })
    }

    /// The SPIFFE id of the node.
    pub fn id(&self) -> &SpiffeId {
        &self.leaf.id
    }

    pub fn names(&self) -> &[String] {
        &self.names
    }

    /// The end of the certificate's validity.
    pub fn not_after(&self) -> Timestamp {
        self.leaf.not_after
    }

    /// When the certificate expires, or an intermediate that it needs if that is earlier.
    pub fn valid_until(&self, trust: &SharedTrust) -> Timestamp {
        self.chain().valid_until(trust)
    }

    /// Checks that a client that trusts the member's roots accepts this as a server's chain at a time.
    ///
    /// # Errors
    /// As [`Credentials::verify`].
    pub fn verify(&self, trust: &SharedTrust, member: MemberId, now: Timestamp) -> Result<(), ChainError> {
        self.chain().verify(trust, member, now)
    }

    /// Whether both certificates name the same key of the same authority, and come with the same intermediates.
    pub fn shares_authority_with(&self, node: &Credentials) -> bool {
        self.chain().shares_authority_with(&node.certified_key())
    }

    /// Whether the certificate and all intermediates are the same.
    pub fn is_same_chain(&self, other: &Self) -> bool {
        self.key.cert == other.key.cert
    }

    fn chain(&self) -> Chain<'_> {
        Chain { key: &self.key, leaf: &self.leaf, is_for_clients: false }
    }

    pub(crate) fn certified_key(&self) -> Arc<CertifiedKey> {
        Arc::clone(&self.key)
    }
}

impl fmt::Debug for DnsCredentials {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("DnsCredentials").field("leaf", &self.leaf).field("names", &self.names).finish_non_exhaustive()
    }
}

#[cfg(test)]
#[path = "dns_tests.rs"]
mod tests;
