//! What a caller gives to the task that writes.

use comity_core::audit::access::{AccessLeaf, AccessRecord, ArchivedSegment};
use comity_core::values::canonical::Hex32;
use tokio::sync::oneshot;

use crate::audit::access_log::index::SearchKeys;
use crate::audit::access_log::types::AccessLogError;

#[derive(Debug)]
pub(super) struct Append {
    pub(super) leaf: PreparedLeaf,
    pub(super) done: oneshot::Sender<Result<u64, AccessLogError>>,
}

/// A leaf and its search keys.
#[derive(Debug)]
pub(super) struct PreparedLeaf {
    pub(super) leaf: AccessLeaf,
    pub(super) hash: Hex32,
    pub(super) search_keys: SearchKeys,
    pub(super) change: Option<DeclaredChange>,
}

/// What a leaf declares. It takes effect in the same transaction in which the leaf is stored.
#[derive(Debug, Clone)]
pub(super) enum DeclaredChange {
    /// A new incarnation begins with this leaf.
    Incarnation(u64),
    /// These leaves are in an archive and are deleted here.
    Archive(ArchivedSegment),
}

impl PreparedLeaf {
    pub(super) fn new(record: &AccessRecord, leaf: AccessLeaf, change: Option<DeclaredChange>) -> Self {
        Self { hash: leaf.hash(), search_keys: SearchKeys::of(record), leaf, change }
    }
}
