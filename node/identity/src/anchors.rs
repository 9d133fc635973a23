//! The trusted roots: for each trust domain, its member and the certificates of the member's authority.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arc_swap::ArcSwap;
use comity_core::{MemberId, Timestamp, TrustDomain, sha256};
use rustls_pki_types::{CertificateDer, TrustAnchor};

use crate::certificate;
use crate::revocation::ids::{CertificateId, IssuerId};
use crate::revocation::in_force::InForce;

/// The roots of one member, as in the roster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MemberAnchors {
    pub member: MemberId,
    /// The only trust domain that these roots can issue certificates for.
    pub trust_domain: TrustDomain,
    /// Root certificates in DER. There can be two while one replaces the other.
    pub roots_der: Vec<Vec<u8>>,
}

/// Why a trust store cannot be made.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum InvalidTrust {
    #[error("{member}: no root certificate; add its authority's certificate to the member list")]
    NoRoots { member: MemberId },
    #[error("{member}: {count} root certificates; expected at most {max}, remove those that are no longer used", max = TrustStore::MAX_ROOTS)]
    TooManyRoots { member: MemberId, count: usize },
    #[error("{member}: root {index} is not an X.509 certificate; expected the DER of a CA certificate")]
    NotACertificate { member: MemberId, index: usize },
    #[error("{member}: root {index} is not the certificate of an authority (CA:TRUE); expected the member's ca.pem")]
    NotAnAuthority { member: MemberId, index: usize },
    #[error("trust domain {trust_domain} is claimed by {first} and by {second}: give each member its own")]
    SharedTrustDomain { trust_domain: TrustDomain, first: MemberId, second: MemberId },
    #[error("{member} appears twice, with {first} and {second}: a member has one trust domain")]
    SecondTrustDomain { member: MemberId, first: TrustDomain, second: TrustDomain },
    #[error("{first} and {second} share the key of a root: each member needs an authority of its own")]
    SharedRoot { first: MemberId, second: MemberId },
}

/// The roots of every member, each for its own trust domain. They never change: a new roster needs a new store.
#[derive(Debug, Default)]
pub struct TrustStore {
    domains: BTreeMap<TrustDomain, DomainTrust>,
    revocations: InForce,
}

#[derive(Debug)]
struct DomainTrust {
    member: MemberId,
    roots: Vec<Root>,
}

#[derive(Debug)]
struct Root {
    der: Vec<u8>,
    id: IssuerId,
    anchor: TrustAnchor<'static>,
    not_before: Timestamp,
    not_after: Timestamp,
}

impl TrustStore {
    /// The most roots of one member.
    pub const MAX_ROOTS: usize = 8;

    /// Makes a store. Two members must not have the same trust domain or the same root key.
    ///
    /// # Errors
    /// The member, and what is wrong.
    pub fn new(members: &[MemberAnchors]) -> Result<Self, InvalidTrust> {
        let mut domains: BTreeMap<TrustDomain, DomainTrust> = BTreeMap::new();
        let mut keys: BTreeMap<[u8; 32], MemberId> = BTreeMap::new();
        let mut seen: BTreeMap<MemberId, &TrustDomain> = BTreeMap::new();
        for MemberAnchors { member, trust_domain, roots_der } in members {
            let member = *member;
            if let Some(other) = domains.get(trust_domain) {
                let trust_domain = trust_domain.clone();
                return Err(InvalidTrust::SharedTrustDomain { trust_domain, first: other.member, second: member });
            }
            if let Some(first) = seen.insert(member, trust_domain) {
                let (first, second) = (first.clone(), trust_domain.clone());
                return Err(InvalidTrust::SecondTrustDomain { member, first, second });
            }
            match roots_der.len() {
                0 => return Err(InvalidTrust::NoRoots { member }),
                count if count > Self::MAX_ROOTS => return Err(InvalidTrust::TooManyRoots { member, count }),
                _ => {}
            }
            let mut roots = Vec::with_capacity(roots_der.len());
            for (index, der) in roots_der.iter().enumerate() {
                let (root, key) = Root::parse(member, index, der)?;
                match keys.insert(key, member) {
                    Some(first) if first != member => {
                        return Err(InvalidTrust::SharedRoot { first, second: member });
                    }
                    _ => roots.push(root),
                }
            }
            domains.insert(trust_domain.clone(), DomainTrust { member, roots });
        }
        Ok(Self { domains, revocations: InForce::default() })
    }

    /// Makes a store from the roster in force, even if members have written mistakes into their own rows. An invalid root is left out,
    /// and so is a member without a valid one. Returns what was left out. If a member names the root of another as its own, the other can
    /// issue certificates for its people. That harms only the member itself.
    pub fn lenient(members: &[MemberAnchors]) -> (Self, Vec<InvalidTrust>) {
        let (mut domains, mut left_out) = (BTreeMap::new(), Vec::new());
        for MemberAnchors { member, trust_domain, roots_der } in members {
            let parsed = roots_der.iter().take(Self::MAX_ROOTS).enumerate();
            let mut roots = Vec::new();
            for root in parsed.map(|(index, der)| Root::parse(*member, index, der)) {
                match root {
                    Ok((root, _)) => roots.push(root),
                    Err(problem) => left_out.push(problem),
                }
            }
            if roots.is_empty() {
                left_out.push(InvalidTrust::NoRoots { member: *member });
            } else {
                domains.entry(trust_domain.clone()).or_insert(DomainTrust { member: *member, roots });
            }
        }
        (Self { domains, revocations: InForce::default() }, left_out)
    }

    /// The member of a trust domain. `None` if it is not in the roster.
    pub fn member_of(&self, trust_domain: &TrustDomain) -> Option<MemberId> {
        self.domains.get(trust_domain).map(|trust| trust.member)
    }

    /// The trust domain of a member. `None` if it is not in the roster.
    pub fn trust_domain_of(&self, member: MemberId) -> Option<&TrustDomain> {
        self.domains.iter().find(|(_, trust)| trust.member == member).map(|(domain, _)| domain)
    }

    pub fn members(&self) -> BTreeSet<MemberId> {
        self.domains.values().map(|trust| trust.member).collect()
    }

    /// For each member, when its last root expires. No certificate of this member is trusted after that.
    pub fn ends(&self) -> BTreeMap<MemberId, Timestamp> {
        let last = |trust: &DomainTrust| trust.roots.iter().map(|root| root.not_after).max();
        self.domains.values().filter_map(|trust| Some((trust.member, last(trust)?))).collect()
    }

    /// Whether a member has revoked one of these certificates.
    pub fn is_revoked(&self, member: MemberId, chain: &[CertificateId]) -> bool {
        self.revocations.revokes(member, chain)
    }

    /// When a member has last revoked a certificate.
    pub fn last_revoked(&self, member: MemberId) -> Option<Timestamp> {
        self.revocations.all().iter().filter(|list| list.member == member).filter_map(|list| list.last_revoked).max()
    }

    pub(crate) fn revocations(&self) -> &InForce {
        &self.revocations
    }

    /// A member's roots in DER, whether they are valid now or not.
    pub(crate) fn root_certificates(&self, member: MemberId) -> Vec<Vec<u8>> {
        self.roots_of(member).map(|root| root.der.clone()).collect()
    }

    pub fn has_root(&self, member: MemberId, id: IssuerId) -> bool {
        self.roots_of(member).any(|root| root.id == id)
    }

    fn roots_of(&self, member: MemberId) -> impl Iterator<Item = &Root> {
        self.domains.values().filter(move |trust| trust.member == member).flat_map(|trust| &trust.roots)
    }

    /// The roots of a trust domain that are valid at a time. webpki does not check the dates of roots, so without this an expired
    /// authority would still be trusted.
    pub(crate) fn anchors_at(&self, trust_domain: &TrustDomain, now_seconds: i64) -> Option<Vec<TrustAnchor<'static>>> {
        let trust = self.domains.get(trust_domain)?;
        let valid = trust.roots.iter().filter(|root| root.is_valid_at(now_seconds));
        Some(valid.map(|root| root.anchor.clone()).collect())
    }
}

impl Root {
    /// Parses a root. Returns it with the digest of its public key.
    fn parse(member: MemberId, index: usize, der: &[u8]) -> Result<(Self, [u8; 32]), InvalidTrust> {
        let unreadable = || InvalidTrust::NotACertificate { member, index };
        let certificate = certificate::parse(der).map_err(|_| unreadable())?;
        if !certificate.is_ca() {
            return Err(InvalidTrust::NotAnAuthority { member, index });
        }
        let (not_before, not_after) = certificate::validity(&certificate).map_err(|_| unreadable())?;
        let key = sha256(certificate.public_key().raw);
        let der = CertificateDer::from(der);
        let anchor = webpki::anchor_from_trusted_cert(&der).map_err(|_| unreadable())?.to_owned();
        Ok((Self { der: der.to_vec(), id: IssuerId::of_anchor(&anchor), anchor, not_before, not_after }, key))
    }

    fn is_valid_at(&self, now_seconds: i64) -> bool {
        (self.not_before.as_seconds()..=self.not_after.as_seconds()).contains(&now_seconds)
    }
}

/// The trust store in use, shared by every listener and connector. When a new roster replaces it, all later handshakes use the new one.
#[derive(Debug, Clone)]
pub struct SharedTrust(Arc<ArcSwap<TrustStore>>);

impl SharedTrust {
    pub fn new(store: TrustStore) -> Self {
        Self(Arc::new(ArcSwap::from_pointee(store)))
    }

    /// Replaces the roots. The revocation lists stay.
    pub fn replace(&self, store: TrustStore) {
        self.0.store(Arc::new(self.with_own_revocations(store)));
    }

    /// Trust in other roots, which follows the same revocation lists as this one.
    pub fn with_roots(&self, store: TrustStore) -> Self {
        Self::new(self.with_own_revocations(store))
    }

    fn with_own_revocations(&self, store: TrustStore) -> TrustStore {
        TrustStore { revocations: self.load().revocations.clone(), ..store }
    }

    /// The store in use.
    pub fn load(&self) -> Arc<TrustStore> {
        self.0.load_full()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::fixtures::{authority, now};

    #[test]
    fn each_member_has_a_domain_and_a_key_of_its_own() {
        let (fr, de) = (authority("FR", "fr.comity.example"), authority("DE", "de.comity.example"));
        let store = TrustStore::new(&[fr.anchors(), de.anchors()]).unwrap();
        assert_eq!(store.member_of(fr.trust_domain()), Some(fr.member()));
        assert_eq!(store.trust_domain_of(de.member()), Some(de.trust_domain()));

        let mut thief = de.anchors();
        thief.trust_domain = fr.trust_domain().clone();
        let refused = TrustStore::new(&[fr.anchors(), thief]).unwrap_err();
        assert!(matches!(refused, InvalidTrust::SharedTrustDomain { .. }), "{refused}");

        let mut second = fr.anchors();
        second.trust_domain = "fr2.comity.example".parse().unwrap();
        let refused = TrustStore::new(&[fr.anchors(), second]).unwrap_err();
        assert!(matches!(refused, InvalidTrust::SecondTrustDomain { .. }), "{refused}");

        let mut borrower = de.anchors();
        borrower.roots_der = fr.anchors().roots_der;
        let refused = TrustStore::new(&[fr.anchors(), borrower]).unwrap_err();
        assert!(matches!(refused, InvalidTrust::SharedRoot { .. }), "{refused}");
    }

    #[test]
    fn roots_are_certificates_of_authorities() {
        let fr = authority("FR", "fr.comity.example");
        let with = |roots_der| TrustStore::new(&[MemberAnchors { roots_der, ..fr.anchors() }]).unwrap_err();
        assert!(matches!(with(vec![]), InvalidTrust::NoRoots { .. }));
        assert!(matches!(with(vec![vec![0x30; 40]]), InvalidTrust::NotACertificate { index: 0, .. }));
        assert!(matches!(with(vec![fr.anchors().roots_der[0].clone(); 9]), InvalidTrust::TooManyRoots { .. }));
        let leaf = fr.issue(comity_core::Role::Node, "paris-1", now(), crate::pki::days(1)).unwrap();
        let leaf = leaf.leaf_der().unwrap();
        assert!(matches!(with(vec![leaf]), InvalidTrust::NotAnAuthority { .. }));
    }

    #[test]
    fn invalid_roots_of_one_member_do_not_affect_others() {
        let (fr, de) = (authority("FR", "fr.comity.example"), authority("DE", "de.comity.example"));
        let nonsense = MemberAnchors { roots_der: vec![vec![0x30; 40]], ..de.anchors() };
        let (store, left_out) = TrustStore::lenient(&[fr.anchors(), nonsense]);
        assert_eq!(store.members(), [fr.member()].into());
        assert_eq!(left_out.len(), 2, "{left_out:?}");
        let borrower = MemberAnchors { roots_der: fr.anchors().roots_der, ..de.anchors() };
        let (store, left_out) = TrustStore::lenient(&[fr.anchors(), borrower]);
        assert_eq!((store.members().len(), left_out.len()), (2, 0));
    }

    #[test]
    fn a_root_is_used_only_while_it_is_valid() {
        let fr = authority("FR", "fr.comity.example");
        let store = TrustStore::new(&[fr.anchors()]).unwrap();
        let at = |seconds| store.anchors_at(fr.trust_domain(), seconds).unwrap().len();
        assert_eq!(at(now().as_seconds()), 1);
        assert_eq!(at(now().as_seconds() + 3 * 366 * 86_400), 0);
        assert_eq!(at(now().as_seconds() - 86_400), 0);
        assert!(store.anchors_at(&"xx.comity.example".parse().unwrap(), now().as_seconds()).is_none());
        let end = store.ends()[&fr.member()].as_seconds();
        assert_eq!((at(end), at(end + 1)), (1, 0));
    }
}
