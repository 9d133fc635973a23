//! The calls with which an administrator maintains a node.

use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;

use super::access_log::ArchivedSegment;
use super::approval::Approval;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire;

/// The result of replacing the key that encrypts the keys of records.
#[derive(Debug, Clone, Serialize)]
pub struct StoreKeyRotation {
    /// How many keys of records were encrypted again.
    pub wrapped: u64,
}

impl StoreKeyRotation {
    pub async fn run(node: &Node) -> Result<Self, CallError> {
        let request = v1::RotateStoreKeyRequest { request_id: node.request_id() };
        Ok(Self { wrapped: node.node().rotate_store_key(request).await?.into_inner().wrapped })
    }
}

/// Old leaves of the access log that were just moved to one archive file.
#[derive(Debug, Clone)]
pub struct ArchiveResult {
    /// `None` if there was nothing to move.
    pub segment: Option<ArchivedSegment>,
    /// How many more leaves can be moved.
    pub remaining: u64,
    /// How many are old enough, but stay until an auditor has signed them off.
    pub unreviewed: u64,
}

impl ArchiveResult {
    /// Moves the next leaves from before a time.
    pub async fn next(node: &Node, before: Timestamp) -> Result<Self, CallError> {
        let request = v1::ArchiveLogRequest { before: Some(wire::to_wire(before)), request_id: node.request_id() };
        let v1::ArchiveLogResponse { segment, remaining, unreviewed } =
            node.node().archive_log(request).await?.into_inner();
        Ok(Self { segment: segment.map(Into::into), remaining, unreviewed })
    }
}

/// Requests approval to declare the missing leaves of the access log lost.
pub async fn declare_loss(node: &Node, reason: &str) -> Result<Approval, CallError> {
    let request = v1::DeclareLossRequest { reason: reason.to_owned(), request_id: node.request_id() };
    node.node().declare_loss(request).await?.into_inner().try_into()
}

/// Lets the node serve although too few members have confirmed its access log.
pub async fn start_unconfirmed(node: &Node, reason: &str) -> Result<(), CallError> {
    let request = v1::StartUnconfirmedRequest { reason: reason.to_owned(), request_id: node.request_id() };
    node.node().start_unconfirmed(request).await?;
    Ok(())
}
