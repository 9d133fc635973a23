//! Remembers which publications of a list were verified, so that their signatures need not be verified again.

use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

use crate::list::export::format::{ExportedPublication, ListExport};
use crate::list::export::verified::VerifiedList;
use crate::values::canonical::Hex32;

/// The publications that were verified, as a digest. Whoever can change this value can make the check useless.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct CheckedBefore {
    /// The software version that verified them. Another version may check more.
    pub version: String,
    pub federation: Hex32,
    /// The number of verified publications, from the first on.
    pub publications: u64,
    /// The digest of everything that the export contains about them.
    pub sha256: Hex32,
}

impl CheckedBefore {
    const VERSION: &'static str = env!("CARGO_PKG_VERSION");

    /// All publications of an export. INVARIANT: the export was verified, and `proved` is the result.
    pub fn all_of(export: &ListExport, proved: &VerifiedList) -> Self {
        let count = usize::try_from(proved.size).unwrap_or(usize::MAX);
        Self {
            version: Self::VERSION.to_owned(),
            federation: export.federation,
            publications: proved.size,
            sha256: digest(export.publications.get(..count).unwrap_or_default()),
        }
    }

    /// How many publications of an export need no further check: all of these, or none if anything in them has changed. For example,
    /// annulling an entry removes texts.
    pub(super) fn holds_for(&self, export: &ListExport) -> u64 {
        let count = usize::try_from(self.publications).unwrap_or(usize::MAX);
        let same = self.version == Self::VERSION
            && self.federation == export.federation
            && export.publications.get(..count).is_some_and(|publications| digest(publications) == self.sha256);
        if same { self.publications } else { 0 }
    }
}

fn digest(publications: &[ExportedPublication]) -> Hex32 {
    let mut hash = Sha256::new();
    let mut add = |part: &[u8]| {
        // The length is included, so that two different lists of parts never have the same digest.
        hash.update((part.len() as u64).to_be_bytes());
        hash.update(part);
    };
    for publication in publications {
        add(publication.leaf.as_bytes());
        add(publication.text.as_ref().map(|text| text.salt.0.as_slice()).unwrap_or_default());
        add(publication.text.as_ref().map(|text| text.text.as_bytes()).unwrap_or_default());
        add(&(publication.evidence.len() as u64).to_be_bytes());
        publication.evidence.iter().for_each(|envelope| add(envelope.as_bytes()));
    }
    Hex32(hash.finalize().into())
}
