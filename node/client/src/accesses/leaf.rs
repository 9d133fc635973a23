//! A leaf of the access log as a node sends it for a proof.

use comity_core::audit::access::AccessLeaf;
use comity_core::values::canonical::Hex32;
use comity_proto::v1;

#[derive(Debug, Clone)]
pub(crate) enum SentLeaf {
    Whole(AccessLeaf),
    /// The leaf is in an archive, and the node has only its hash.
    Archived(Hex32),
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum InvalidLeaf {
    #[error("the hash of archived log entry {leaf} is invalid")]
    Hash { leaf: u64 },
    #[error("log entry {leaf} has a salt of {bytes} bytes, expected 32")]
    Salt { leaf: u64, bytes: usize },
}

impl TryFrom<v1::AccessLeaf> for SentLeaf {
    type Error = InvalidLeaf;

    fn try_from(sent: v1::AccessLeaf) -> Result<Self, InvalidLeaf> {
        let leaf = sent.leaf;
        if !sent.archived_hash.is_empty() {
            let hash = sent.archived_hash.as_slice().try_into().map_err(|_| InvalidLeaf::Hash { leaf })?;
            return Ok(Self::Archived(Hex32(hash)));
        }
        let salt = sent.salt.as_slice().try_into().map_err(|_| InvalidLeaf::Salt { leaf, bytes: sent.salt.len() })?;
        Ok(Self::Whole(AccessLeaf { salt: Hex32(salt), record: sent.record, annex: sent.annex }))
    }
}
