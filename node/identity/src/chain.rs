//! Verifies a node's own certificate chain as a partner would, and says what its administrator must change.

use comity_core::{MemberId, Timestamp};
use rustls::sign::CertifiedKey;
use webpki::KeyUsage;

use crate::anchors::SharedTrust;
use crate::certificate::{self, Leaf};
use crate::provider::crypto_provider;
use crate::refusal::RefusedCertificate;
use crate::verifier::{Expectation, MemberVerifier, unix_time};

/// How much of a name from a certificate is shown.
const NAME_MAX_CHARS: usize = 200;

/// Why others refuse a node's own chain.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ChainError {
    #[error(
        "no authority that the member list names for {member} has issued it. Its chain ends at the issuer \
         \"{issuer}\": if that is an intermediate, append its certificate to the file; otherwise use a certificate \
         that was issued under a root in the member list"
    )]
    UnknownIssuer { member: MemberId, issuer: String },
    #[error(
        "the extended key usage of the certificate or of an intermediate lacks {missing}, and a node is both server and client: have \
         it issued with serverAuth and clientAuth"
    )]
    NotForBothSides { missing: &'static str },
    #[error(
        "the name constraints of an intermediate or of the root refuse it. Nodes refuse every constraint on URIs or directory names, \
         even one that permits this name: have it issued by an authority without such constraints"
    )]
    NameConstraints,
    #[error(
        "the intermediate \"{subject}\" expired at {not_after}: replace it in the file by its renewed certificate, or have a \
         certificate issued by another intermediate"
    )]
    IntermediateExpired { subject: String, not_after: Timestamp },
    #[error(transparent)]
    Refused(RefusedCertificate),
}

impl ChainError {
    /// Whether a newer roster may have the root that is missing.
    pub fn is_root_missing(&self) -> bool {
        matches!(self, Self::UnknownIssuer { .. } | Self::Refused(RefusedCertificate::RootNotValid { .. }))
    }
}

/// A node's certificate with its intermediates.
#[derive(Clone, Copy)]
pub(crate) struct Chain<'a> {
    pub(crate) key: &'a CertifiedKey,
    pub(crate) leaf: &'a Leaf,
    /// Whether it is also shown as a client's.
    pub(crate) is_for_clients: bool,
}

impl Chain<'_> {
    /// `NotYetValid` means that nothing else is wrong.
    pub(crate) fn verify(self, trust: &SharedTrust, member: MemberId, now: Timestamp) -> Result<(), ChainError> {
        let mut at = now;
        // Each certificate of the chain may begin later than the one before.
        for _ in 0..=self.key.cert.len() {
            match self.verify_at(trust, member, at) {
                Err(ChainError::Refused(RefusedCertificate::NotYetValid { not_before })) if not_before > at => {
                    at = not_before;
                }
                Err(error) => return Err(error),
                Ok(()) => break,
            }
        }
        if at == now { Ok(()) } else { Err(ChainError::Refused(RefusedCertificate::NotYetValid { not_before: at })) }
    }

    fn verify_at(self, trust: &SharedTrust, member: MemberId, at: Timestamp) -> Result<(), ChainError> {
        let check = |usage| self.check(usage, trust, member, at);
        let as_server = check(KeyUsage::server_auth());
        let as_client = if self.is_for_clients { check(KeyUsage::client_auth()) } else { Ok(()) };
        match (as_server, as_client) {
            (Ok(()), Ok(())) => Ok(()),
            // The purpose comes first: it stays wrong even if a newer roster has the issuer.
            (Err(RefusedCertificate::WrongPurpose), _) if self.is_for_clients => {
                Err(ChainError::NotForBothSides { missing: "serverAuth" })
            }
            (_, Err(RefusedCertificate::WrongPurpose)) => Err(ChainError::NotForBothSides { missing: "clientAuth" }),
            (Err(refused), _) | (_, Err(refused)) => Err(self.explain(refused, member)),
        }
    }

    /// Checks the chain for one side of a connection, with the verifier that partners use.
    fn check(
        self,
        usage: KeyUsage,
        trust: &SharedTrust,
        member: MemberId,
        now: Timestamp,
    ) -> Result<(), RefusedCertificate> {
        if now > self.leaf.not_after {
            return Err(RefusedCertificate::Expired { not_after: self.leaf.not_after });
        }
        if now < self.leaf.not_before {
            return Err(RefusedCertificate::NotYetValid { not_before: self.leaf.not_before });
        }
        let verifier = MemberVerifier::new(trust.clone(), Expectation::node_of(member), &crypto_provider());
        let Some((first, intermediates)) = self.key.cert.split_first() else {
            return Err(RefusedCertificate::Malformed);
        };
        verifier.check_leaf(self.leaf.clone(), first, intermediates, unix_time(now), usage).map(drop)
    }

    fn explain(self, refused: RefusedCertificate, member: MemberId) -> ChainError {
        match refused {
            RefusedCertificate::WrongIssuer { .. } | RefusedCertificate::BadSignature { .. } => {
                let last = self.key.cert.last().and_then(|der| certificate::parse(der).ok());
                let issuer = last.map(|last| shortened(&last.issuer().to_string())).unwrap_or_default();
                ChainError::UnknownIssuer { member, issuer }
            }
            RefusedCertificate::Chain(webpki::Error::NameConstraintViolation) => ChainError::NameConstraints,
            RefusedCertificate::Expired { not_after } if not_after != self.leaf.not_after => {
                let expired = self.intermediates().find(|(_, end)| *end == not_after);
                ChainError::IntermediateExpired {
                    subject: expired.map(|(subject, _)| subject).unwrap_or_default(),
                    not_after,
                }
            }
            other => ChainError::Refused(other),
        }
    }

    /// When the first certificate expires that is needed to reach a root. The file may have others, such as an old cross-signature.
    pub(crate) fn valid_until(self, trust: &SharedTrust) -> Timestamp {
        let Some(member) = trust.load().member_of(self.leaf.id.trust_domain()) else { return self.leaf.not_after };
        let is_needed = |end: &Timestamp| {
            let Some(after) = Timestamp::from_micros(end.as_micros().saturating_add(1_000_000)) else { return false };
            let checked = self.check(KeyUsage::server_auth(), trust, member, after.max(self.leaf.not_before));
            matches!(checked, Err(RefusedCertificate::Expired { .. }))
        };
        let earlier = self.intermediates().map(|(_, end)| end).filter(|end| *end < self.leaf.not_after);
        earlier.filter(is_needed).min().unwrap_or(self.leaf.not_after)
    }

    /// The subject and the expiry of each certificate after the leaf.
    fn intermediates(self) -> impl Iterator<Item = (String, Timestamp)> {
        self.key.cert.iter().skip(1).filter_map(|der| {
            let parsed = certificate::parse(der).ok()?;
            Some((shortened(&parsed.subject().to_string()), certificate::validity(&parsed).ok()?.1))
        })
    }

    /// Whether both leaves name the same key of the same issuer, and come with the same intermediates.
    pub(crate) fn shares_authority_with(self, other: &CertifiedKey) -> bool {
        let issuer = |key: &CertifiedKey| certificate::issuer_key(key.cert.first()?);
        issuer(self.key).is_some_and(|own| issuer(other) == Some(own)) && self.key.cert.get(1..) == other.cert.get(1..)
    }
}

fn shortened(name: &str) -> String {
    name.chars().filter(|c| !c.is_control()).take(NAME_MAX_CHARS).collect()
}

#[cfg(test)]
#[path = "chain_tests.rs"]
mod tests;
