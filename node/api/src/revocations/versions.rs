//! How nodes name their revocation lists to each other.

use std::sync::Arc;

use comity_core::{MemberId, sha256};
use comity_identity::revocation::{CrlNumber, IssuerId, RevocationList};
use comity_proto::v1;
use prost::Message as _;

/// The most lists that are read from one message: more than all members can have.
pub(crate) const VERSIONS_MAX: usize = 4_096;

/// The lists that this node passes on, by member and issuer.
#[derive(Debug)]
pub(crate) struct Versions(pub(crate) Vec<Arc<RevocationList>>);

impl Versions {
    pub(crate) fn digest(&self) -> Vec<u8> {
        let lists = self.0.iter().map(|list| version_of(list)).collect();
        sha256(&v1::RevocationSummary { digest: Vec::new(), lists }.encode_to_vec()).to_vec()
    }

    /// For the answer to a greeting with this digest.
    pub(crate) fn summary_for(&self, callers_digest: &[u8]) -> v1::RevocationSummary {
        let digest = self.digest();
        let differs = !callers_digest.is_empty() && callers_digest != digest;
        let lists = self.0.iter().filter(|_| differs).map(|list| version_of(list)).collect();
        v1::RevocationSummary { digest, lists }
    }
}

pub(crate) fn version_of(list: &RevocationList) -> v1::RevocationListVersion {
    v1::RevocationListVersion {
        member: list.member.to_string(),
        issuer: list.issuer.0.to_vec(),
        root: list.root.0.to_vec(),
        number: list.number.to_string(),
    }
}

/// A list that a partner says it has.
#[derive(Debug, Clone)]
pub(crate) struct Offered {
    pub(crate) member: MemberId,
    pub(crate) issuer: IssuerId,
    pub(crate) root: IssuerId,
    pub(crate) number: CrlNumber,
}

impl Offered {
    /// Leaves out what cannot be read.
    pub(crate) fn all_in(summary: &v1::RevocationSummary) -> Vec<Self> {
        let read = |version: &v1::RevocationListVersion| {
            Some(Self {
                member: version.member.parse().ok()?,
                issuer: IssuerId::from_bytes(&version.issuer)?,
                root: IssuerId::from_bytes(&version.root)?,
                number: CrlNumber::from_decimal(&version.number)?,
            })
        };
        summary.lists.iter().take(VERSIONS_MAX).filter_map(read).collect()
    }
}
