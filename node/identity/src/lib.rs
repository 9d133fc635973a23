//! Identifies the other side of a connection: SPIFFE identities, trusted roots for each member, TLS on both sides, and issuing of
//! certificates.
//!
//! It uses `comity-core` for the types of the domain, and rustls with aws-lc-rs for the cryptography. Consensus, api, bin, client and cli
//! use it. It must not know records, policies, the list or gRPC: it says who a peer is and whether that peer may connect, never what the
//! peer may see.
//!
//! INVARIANT: a certificate is checked only against the roots of the trust domain that it names. So one member's authority can never
//! issue a certificate for another member's people.
#![allow(missing_docs, reason = "a name that says everything needs no comment")]

pub mod acceptor;
pub mod anchors;
pub mod browser;
mod causes;
pub mod certificate;
mod chain;
mod connect_error;
pub mod connector;
pub mod credentials;
pub mod decision_key;
pub mod dns;
mod expiring_connection;
mod explain;
mod first_failure;
mod handshake;
pub mod key_file;
pub mod passphrase;
pub mod peer;
mod pem_text;
pub mod pki;
mod provider;
mod proxy;
pub mod public_key;
mod refusal;
pub mod replaceable;
pub mod revocation;
pub mod signing_key;
pub mod tls;
pub mod token;
pub mod verifier;
mod x500_name;

#[cfg(test)]
mod fixtures;
mod socket;

pub use acceptor::{Acceptor, AcceptorLimits, Connection, ConnectionPermit, RefusedHandshake, RefusedHandshakes};
pub use anchors::{InvalidTrust, MemberAnchors, SharedTrust, TrustStore};
pub use causes::{causes, root_cause, with_causes};
pub use chain::ChainError;
pub use connector::{ConnectError, ConnectorLimits, MemberConnector};
pub use credentials::{Credentials, CredentialsError};
pub use dns::{DnsCredentials, DnsName};
pub use expiring_connection::ExpiringConnection;
pub use explain::{
    explain_tls_error, far_certificate_has_expired, own_certificate_was_out_of_date, own_certificate_was_revoked,
    refused_certificate,
};
pub use first_failure::FirstFailure;
pub use passphrase::Passphrase;
pub use peer::Peer;
pub use pki::{Authority, IssuedCertificate, PkiError};
pub use proxy::{InvalidProxy, Proxy, ProxyProblem};
pub use refusal::{PresentedCertificate, RefusedCertificate};
pub use replaceable::{SharedCredentials, SharedDnsCredentials};
pub use signing_key::{SigningKeyError, SigningKeyFile};
pub use verifier::{Expectation, ExpectedMembers, MemberVerifier};
