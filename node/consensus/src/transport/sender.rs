//! The sender of a message.

use comity_core::MemberId;

use crate::types::NodeId;

/// A sender whose message and certificate name the same node.
#[derive(Debug, Clone, Copy)]
pub(crate) struct KnownSender {
    pub(crate) member: MemberId,
    pub(crate) node: NodeId,
}
