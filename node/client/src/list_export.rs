//! Gets the export of a node's public list.

use std::time::Duration;

use comity_proto::v1;

use crate::connection::Node;

/// The largest export of the list.
pub const LIST_MAX_BYTES: u64 = 1024 * 1024 * 1024;
/// The longest wait for the next part of an export.
const IDLE_TIMEOUT: Duration = Duration::from_secs(120);

/// Why the public list of a node could not be read.
#[derive(Debug, thiserror::Error)]
pub enum NoList {
    #[error("{0}")]
    Status(#[from] tonic::Status),
    #[error("the list is larger than {LIST_MAX_BYTES} bytes")]
    TooLarge,
    #[error("the node said nothing for {} s", IDLE_TIMEOUT.as_secs())]
    TimedOut,
}

/// The export of a node's public list. It is not verified yet.
pub async fn exported_list(node: &Node) -> Result<Vec<u8>, NoList> {
    let request = v1::ExportListRequest { include_commands: false };
    let mut chunks = node.list().export_list(request).await?.into_inner();
    let mut bytes = Vec::new();
    loop {
        let received = tokio::time::timeout(IDLE_TIMEOUT, chunks.message()).await.map_err(|_| NoList::TimedOut)?;
        let Some(part) = received? else { return Ok(bytes) };
        if (bytes.len() + part.chunk.len()) as u64 > LIST_MAX_BYTES {
            return Err(NoList::TooLarge);
        }
        bytes.extend(part.chunk);
    }
}
