//! Verifies certificates on both sides of a connection, each against the roots of its own trust domain.

use std::sync::Arc;
use std::time::Duration;

use comity_core::{MemberId, Role, Timestamp};
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, WebPkiSupportedAlgorithms, verify_tls13_signature};
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{
    CertificateError, CommonState, DigitallySignedStruct, DistinguishedName, OtherError, PeerIncompatible,
    SignatureScheme,
};
use rustls_pki_types::{CertificateDer, ServerName, UnixTime};
use webpki::{EndEntityCert, KeyUsage};

use crate::anchors::SharedTrust;
use crate::certificate::Leaf;
use crate::handshake;
use crate::peer::Peer;
use crate::provider::crypto_provider;
use crate::refusal::RefusedCertificate;
use crate::revocation::ids::CertificateId;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ExpectedMembers {
    /// Any member or recipient in the roster.
    Any,
    /// Only this member.
    Only(MemberId),
}

/// Who may connect to a listener, or which peer a caller expects.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Expectation {
    pub members: ExpectedMembers,
    pub roles: &'static [Role],
}

impl Expectation {
    /// For the peer port: the nodes of all members.
    pub const fn peers() -> Self {
        Self { members: ExpectedMembers::Any, roles: &[Role::Node] }
    }

    /// For the operator port: the member's own people.
    pub const fn people_of(member: MemberId) -> Self {
        let roles = &[Role::Operator, Role::Approver, Role::Policy, Role::Auditor, Role::Admin];
        Self { members: ExpectedMembers::Only(member), roles }
    }

    /// For connections to a member's node.
    pub const fn node_of(member: MemberId) -> Self {
        Self { members: ExpectedMembers::Only(member), roles: &[Role::Node] }
    }

    /// Checks whether a peer may connect.
    ///
    /// # Errors
    /// Its member or its role may not.
    pub fn admits(&self, peer: &Peer) -> Result<(), RefusedCertificate> {
        if let ExpectedMembers::Only(expected) = self.members
            && expected != peer.member
        {
            return Err(RefusedCertificate::WrongMember { id: peer.id.clone(), actual: peer.member, expected });
        }
        if !self.roles.contains(&peer.role()) {
            return Err(RefusedCertificate::WrongRole { id: peer.id.clone(), expected: self.roles });
        }
        Ok(())
    }
}

/// Verifies certificates of clients and servers for one [`Expectation`].
#[derive(Debug)]
pub struct MemberVerifier {
    trust: SharedTrust,
    expectation: Expectation,
    algorithms: WebPkiSupportedAlgorithms,
}

impl MemberVerifier {
    /// The verifier always uses the newest roots in `trust`.
    pub fn new(trust: SharedTrust, expectation: Expectation, provider: &CryptoProvider) -> Self {
        Self { trust, expectation, algorithms: provider.signature_verification_algorithms }
    }

    /// Checks a certificate chain for one side of a connection at a time.
    ///
    /// # Errors
    /// The first reason to refuse it. The chain and the dates are checked before the member and the role. So `WrongMember` and
    /// `WrongRole` are about a verified identity.
    fn check(
        &self,
        leaf_der: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
        usage: KeyUsage,
    ) -> Result<Peer, RefusedCertificate> {
        self.check_leaf(Leaf::from_der(leaf_der)?, leaf_der, intermediates, now, usage)
    }

    /// The same, for a leaf that was parsed before.
    pub(crate) fn check_leaf(
        &self,
        leaf: Leaf,
        leaf_der: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
        usage: KeyUsage,
    ) -> Result<Peer, RefusedCertificate> {
        let trust_domain = leaf.id.trust_domain().clone();
        let trust = self.trust.load();
        let now_seconds = i64::try_from(now.as_secs()).unwrap_or(i64::MAX);
        // INVARIANT: webpki gets only the roots of the leaf's own trust domain.
        let anchors = match trust.anchors_at(&trust_domain, now_seconds) {
            None => return Err(RefusedCertificate::UnknownTrustDomain { trust_domain }),
            // A clock that is before the root's beginning is before the leaf's, too. The other side is told so, and looks at the clocks.
            Some(anchors) if anchors.is_empty() && now_seconds < leaf.not_before.as_seconds() => {
                return Err(RefusedCertificate::NotYetValid { not_before: leaf.not_before });
            }
            Some(anchors) if anchors.is_empty() => return Err(RefusedCertificate::RootNotValid { trust_domain }),
            Some(anchors) => anchors,
        };
        let end_entity = EndEntityCert::try_from(leaf_der).map_err(|_| RefusedCertificate::Malformed)?;
        let path = end_entity
            .verify_for_usage(self.algorithms.all, &anchors, intermediates, now, usage, None, None)
            .map_err(|error| explain_chain(error, &leaf))?;
        let chain = CertificateId::of_path(&path).ok_or(RefusedCertificate::Malformed)?;
        let peer = Peer::from_leaf(leaf, chain, &trust)?;
        self.expectation.admits(&peer)?;
        Ok(peer)
    }

    fn verify(
        &self,
        leaf_der: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
        usage: KeyUsage,
    ) -> Result<(), rustls::Error> {
        self.check(leaf_der, intermediates, now, usage).map(drop).map_err(|refusal| {
            handshake::note(&refusal);
            with_alert(refusal, now).into()
        })
    }

    fn verify_tls13(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signature: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        verify_tls13_signature(message, certificate, signature, &self.algorithms)
    }
}

/// The client of a finished handshake. rustls keeps only the certificates that were sent, so the chain is built again.
pub(crate) fn client_of(session: &CommonState, trust: &SharedTrust) -> Result<Peer, RefusedCertificate> {
    peer_of(session, trust, KeyUsage::client_auth())
}

/// The server of a finished handshake.
///
/// # Errors
/// It has been revoked, has expired or has left the roster since the handshake.
pub fn server_of(session: &CommonState, trust: &SharedTrust) -> Result<Peer, RefusedCertificate> {
    peer_of(session, trust, KeyUsage::server_auth())
}

fn peer_of(session: &CommonState, trust: &SharedTrust, usage: KeyUsage) -> Result<Peer, RefusedCertificate> {
    let (leaf, intermediates) =
        session.peer_certificates().and_then(<[_]>::split_first).ok_or(RefusedCertificate::Malformed)?;
    let anybody = Expectation { members: ExpectedMembers::Any, roles: &Role::ALL };
    MemberVerifier::new(trust.clone(), anybody, &crypto_provider()).check(leaf, intermediates, UnixTime::now(), usage)
}

fn explain_chain(error: webpki::Error, leaf: &Leaf) -> RefusedCertificate {
    let trust_domain = leaf.id.trust_domain().clone();
    match error {
        webpki::Error::CertExpired { not_after, .. } => {
            RefusedCertificate::Expired { not_after: instant(not_after).unwrap_or(leaf.not_after) }
        }
        webpki::Error::CertNotValidYet { not_before, .. } => {
            RefusedCertificate::NotYetValid { not_before: instant(not_before).unwrap_or(leaf.not_before) }
        }
        webpki::Error::UnknownIssuer => RefusedCertificate::WrongIssuer { trust_domain },
        webpki::Error::InvalidSignatureForPublicKey => RefusedCertificate::BadSignature { trust_domain },
        webpki::Error::CaUsedAsEndEntity => RefusedCertificate::IsCa,
        webpki::Error::RequiredEkuNotFoundContext(_) => RefusedCertificate::WrongPurpose,
        webpki::Error::BadDer | webpki::Error::BadDerTime => RefusedCertificate::Malformed,
        other => RefusedCertificate::Chain(other),
    }
}

fn instant(time: UnixTime) -> Option<Timestamp> {
    i64::try_from(time.as_secs()).ok()?.checked_mul(1_000_000).and_then(Timestamp::from_micros)
}

pub(crate) fn unix_time(instant: Timestamp) -> UnixTime {
    UnixTime::since_unix_epoch(Duration::from_secs(u64::try_from(instant.as_seconds()).unwrap_or_default()))
}

/// Chooses the standard error whose alert tells the other side most. If none fits, returns our own error.
fn with_alert(refusal: RefusedCertificate, now: UnixTime) -> CertificateError {
    use RefusedCertificate as R;
    match refusal {
        R::Expired { not_after } => CertificateError::ExpiredContext { time: now, not_after: unix_time(not_after) },
        R::NotYetValid { not_before } => {
            CertificateError::NotValidYetContext { time: now, not_before: unix_time(not_before) }
        }
        // unknown_ca
        R::UnknownTrustDomain { .. } | R::WrongIssuer { .. } | R::BadSignature { .. } | R::RootNotValid { .. } => {
            CertificateError::UnknownIssuer
        }
        // access_denied: "a valid certificate was received, but the sender decided not to proceed" (RFC 8446, 6.2)
        R::WrongMember { .. } | R::WrongRole { .. } => CertificateError::ApplicationVerificationFailure,
        // certificate_revoked
        R::Revoked(_) => CertificateError::Revoked,
        // unsupported_certificate
        R::WrongPurpose => CertificateError::InvalidPurpose,
        // bad_certificate
        R::Malformed => CertificateError::BadEncoding,
        // certificate_unknown
        other => CertificateError::Other(OtherError(Arc::new(other))),
    }
}

impl ClientCertVerifier for MemberVerifier {
    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        // Strangers must not learn which authorities are trusted here.
        &[]
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, rustls::Error> {
        self.verify(end_entity, intermediates, now, KeyUsage::client_auth())?;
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
        self.verify_tls13(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

impl ServerCertVerifier for MemberVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        self.verify(end_entity, intermediates, now, KeyUsage::server_auth())?;
        Ok(ServerCertVerified::assertion())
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
        self.verify_tls13(message, certificate, signature)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}

#[cfg(test)]
#[path = "verifier_tests.rs"]
mod tests;
