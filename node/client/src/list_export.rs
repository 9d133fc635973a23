//! Gets the export of a node's public list.

use std::time::Duration;

use comity_proto::v1;
use comity_system::list_file::LIST_MAX_BYTES;
use tonic::Streaming;

use crate::connection::Node;
use crate::refusal::CallError;

/// The longest wait for the next part of an export.
const IDLE_TIMEOUT: Duration = Duration::from_secs(120);

/// An export of the list, in pieces.
#[derive(Debug)]
pub struct ExportStream(Streaming<v1::ExportListResponse>);

impl ExportStream {
    /// With `include_commands`, the export has the whole command log.
    pub async fn open(node: &Node, include_commands: bool) -> Result<Self, CallError> {
        Ok(Self(node.list().export_list(v1::ExportListRequest { include_commands }).await?.into_inner()))
    }

    /// `None` after the last piece.
    pub async fn next(&mut self) -> Result<Option<Vec<u8>>, CallError> {
        Ok(self.0.message().await?.map(|part| part.chunk))
    }
}

/// Why the public list of a node could not be read.
#[derive(Debug, thiserror::Error)]
pub enum NoList {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error("the list is larger than {LIST_MAX_BYTES} bytes")]
    TooLarge,
    #[error("the node sent nothing for {} s", IDLE_TIMEOUT.as_secs())]
    TimedOut,
}

/// The export of a node's public list. It is not verified yet.
pub async fn exported_list(node: &Node) -> Result<Vec<u8>, NoList> {
    let mut chunks = ExportStream::open(node, false).await?;
    let mut bytes = Vec::new();
    loop {
        let received = tokio::time::timeout(IDLE_TIMEOUT, chunks.next()).await.map_err(|_| NoList::TimedOut)?;
        let Some(chunk) = received? else { return Ok(bytes) };
        if (bytes.len() + chunk.len()) as u64 > LIST_MAX_BYTES {
            return Err(NoList::TooLarge);
        }
        bytes.extend(chunk);
    }
}
