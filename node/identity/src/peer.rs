//! The identity of the other side of a connection.

use std::sync::Arc;

use comity_core::audit::access::certificate::LoggedCertificate;
use comity_core::{MemberId, Role, SpiffeId, Timestamp};

use crate::anchors::TrustStore;
use crate::certificate::Leaf;
use crate::refusal::RefusedCertificate;
use crate::revocation::ids::CertificateId;

/// An authenticated peer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Peer {
    /// The member whose authority issued the certificate.
    pub member: MemberId,
    pub id: SpiffeId,
    /// The end of the certificate's validity. The connection must end by then.
    pub not_after: Timestamp,
    pub certificate_sha256: [u8; 32],
    /// How the access log names its certificate.
    pub logged: LoggedCertificate,
    /// Its certificate and the intermediates. The connection must end if one of them is revoked.
    pub chain: Arc<[CertificateId]>,
}

impl Peer {
    /// The identity in a verified chain, unless it is revoked.
    pub(crate) fn from_leaf(
        leaf: Leaf,
        chain: Vec<CertificateId>,
        trust: &TrustStore,
    ) -> Result<Self, RefusedCertificate> {
        let trust_domain = leaf.id.trust_domain();
        let member = trust
            .member_of(trust_domain)
            .ok_or_else(|| RefusedCertificate::UnknownTrustDomain { trust_domain: trust_domain.clone() })?;
        if trust.revocations().revokes(member, &chain) {
            return Err(RefusedCertificate::revoked(&leaf.id, &leaf.logged));
        }
        Ok(Self {
            member,
            id: leaf.id,
            not_after: leaf.not_after,
            certificate_sha256: leaf.sha256,
            logged: leaf.logged,
            chain: chain.into(),
        })
    }

    /// Checks on each request whether the peer would still be accepted, because a connection can last longer than the certificate and the
    /// roster that it began with. If a root was removed but its member is still in the roster, this does not notice it. New connections
    /// are refused then.
    ///
    /// # Errors
    /// The certificate has expired or is revoked, or its trust domain has left the roster or belongs to another member now.
    pub fn check_again(&self, trust: &TrustStore, now: Timestamp) -> Result<(), RefusedCertificate> {
        if self.not_after < now {
            return Err(RefusedCertificate::Expired { not_after: self.not_after });
        }
        if trust.member_of(self.id.trust_domain()) != Some(self.member) {
            return Err(RefusedCertificate::UnknownTrustDomain { trust_domain: self.id.trust_domain().clone() });
        }
        if trust.revocations().revokes(self.member, &self.chain) {
            return Err(RefusedCertificate::revoked(&self.id, &self.logged));
        }
        Ok(())
    }

    /// Resolves as soon as its certificate is revoked.
    pub fn until_revoked(&self, trust: &TrustStore) -> impl Future<Output = ()> + Send + use<> {
        trust.revocations().clone().until_revoked(self.member, Arc::clone(&self.chain))
    }

    pub fn role(&self) -> Role {
        self.id.role()
    }
}
