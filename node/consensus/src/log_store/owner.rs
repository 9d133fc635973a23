//! The node to which a log belongs.

use comity_core::MemberId;
use comity_core::values::canonical::Hex32;

use crate::types::NodeId;

#[derive(Debug, Clone, Copy)]
pub(crate) struct LogOwner {
    pub(crate) federation: Hex32,
    pub(crate) member: MemberId,
    pub(crate) node: NodeId,
}
