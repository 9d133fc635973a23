//! How nodes name their revocation lists to each other.

use std::sync::Arc;

use comity_core::sha256;
use comity_identity::revocation::{CrlNumber, IssuerId, ListId, RevocationList};
use comity_proto::v1;
use prost::Message as _;

/// The most lists that are read from one message: more than all members can have.
pub(crate) const VERSIONS_MAX: usize = 16_384;

/// The lists that this node passes on, by member and issuer.
#[derive(Debug)]
pub(crate) struct Versions(pub(crate) Vec<Arc<RevocationList>>);

impl Versions {
    pub(crate) fn digest(&self) -> Vec<u8> {
        let lists = self.0.iter().map(|list| version_of(list)).collect();
        sha256(&v1::RevocationSummary { lists, ..Default::default() }.encode_to_vec()).to_vec()
    }

    /// For the answer to a greeting with this digest.
    pub(crate) fn summary_for(&self, callers_digest: &[u8]) -> v1::RevocationSummary {
        let digest = self.digest();
        let differs = !callers_digest.is_empty() && callers_digest != digest;
        let lists = self.0.iter().filter(|_| differs).map(|list| version_of(list)).collect();
        v1::RevocationSummary { digest, lists, keeps_partitions: true }
    }
}

pub(crate) fn version_of(list: &RevocationList) -> v1::RevocationListVersion {
    v1::RevocationListVersion { root: list.root.0.to_vec(), number: list.number.to_string(), ..list_version(list.id()) }
}

pub(crate) fn list_version(id: ListId) -> v1::RevocationListVersion {
    let scope = id.scope.map(|scope| scope.0.to_vec()).unwrap_or_default();
    v1::RevocationListVersion {
        member: id.member.to_string(),
        issuer: id.issuer.0.to_vec(),
        scope,
        ..Default::default()
    }
}

pub(crate) fn id_of(version: &v1::RevocationListVersion) -> Option<ListId> {
    ListId::from_parts(&version.member, &version.issuer, &version.scope)
}

/// A list that a partner says it has.
#[derive(Debug, Clone)]
pub(crate) struct OfferedList {
    pub(crate) id: ListId,
    pub(crate) root: IssuerId,
    pub(crate) number: CrlNumber,
}

impl OfferedList {
    /// Leaves out what cannot be read.
    pub(crate) fn all_in(summary: &v1::RevocationSummary) -> Vec<Self> {
        let read = |version: &v1::RevocationListVersion| {
            Some(Self {
                id: id_of(version)?,
                root: IssuerId::from_bytes(&version.root)?,
                number: CrlNumber::from_decimal(&version.number)?,
            })
        };
        summary.lists.iter().take(VERSIONS_MAX).filter_map(read).collect()
    }
}
