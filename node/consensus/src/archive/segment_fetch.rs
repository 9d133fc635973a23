//! Fetches old segments from other nodes.
//!
//! INVARIANT: a fetched segment is used only if it has the root that this node's own list names for it.

use std::collections::VecDeque;
use std::io;
use std::time::Duration;

use comity_core::list::SEGMENT_COMMANDS;
use comity_core::values::canonical::Hex32;
use comity_proto::v1;
use tonic_types::StatusExt as _;

use crate::archive::segment::Segment;
use crate::runtime::off_thread::off_thread;
use crate::runtime::random;
use crate::transport::peers::{CallError, Peers};
use crate::transport::wire::{self, InvalidMessage};
use crate::types::NodeId;
use crate::validation::rejection::SEGMENT_MISSING;

/// How long a node may take to answer the call, and for a whole segment.
const CALL_TIMEOUT: Duration = Duration::from_secs(15);
const SEGMENT_TIMEOUT: Duration = Duration::from_secs(180);

/// Why a node did not send a segment.
#[derive(Debug, thiserror::Error)]
enum FetchError {
    #[error(transparent)]
    Call(#[from] CallError),
    #[error(transparent)]
    Invalid(#[from] InvalidMessage),
    #[error("it lacks the segment too")]
    Missing,
    #[error("the connection was lost: {0}")]
    Broken(String),
    #[error("its pages are empty or not in order")]
    Incomplete,
    #[error("it took too long")]
    TimedOut,
}

/// The nodes that are asked during one round of fetching. The first one is asked until it fails.
pub(crate) struct Sources {
    peers: Peers,
    nodes: VecDeque<NodeId>,
}

impl Sources {
    /// All other nodes, beginning at a random one, so that newcomers do not all ask the same.
    pub(crate) fn new(peers: Peers) -> Self {
        let mut nodes = VecDeque::from(peers.others());
        nodes.rotate_left(random::number().checked_rem(nodes.len() as u64).unwrap_or(0) as usize);
        Self { peers, nodes }
    }

    /// The segment with this root. `None` if no node sent it. A node that fails is not asked again, unless it only lacks this segment.
    pub(crate) async fn fetch(&mut self, segment: u64, root: Hex32) -> io::Result<Option<Segment>> {
        for _ in 0..self.nodes.len() {
            let Some(node) = self.nodes.pop_front() else { break };
            let fetched = tokio::time::timeout(SEGMENT_TIMEOUT, envelopes(&self.peers, node, segment)).await;
            match fetched.unwrap_or(Err(FetchError::TimedOut)) {
                Ok(envelopes) => {
                    if let Some(checked) = off_thread(move || Segment::checked(envelopes, root)).await? {
                        self.nodes.push_front(node);
                        return Ok(Some(checked));
                    }
                    tracing::warn!(node, segment, "a node sent commands that do not have the root of their segment");
                }
                Err(FetchError::Missing) => self.nodes.push_back(node),
                Err(problem) => tracing::debug!(node, segment, %problem, "a segment was not fetched"),
            }
        }
        Ok(None)
    }
}

/// The envelopes of a segment according to a node. Their texts are left out: `texts.rs` fetches those that are not erased.
async fn envelopes(peers: &Peers, node: NodeId, segment: u64) -> Result<Vec<Vec<u8>>, FetchError> {
    let (first, mut found) = (segment * SEGMENT_COMMANDS, Vec::new());
    // A node ends its stream after a minute.
    while (found.len() as u64) < SEGMENT_COMMANDS {
        let before = found.len() as u64;
        let (first_leaf, max) = (first + before, SEGMENT_COMMANDS - before);
        let message = v1::ReadCommandsRequest { sender: Some(peers.own().into()), first_leaf, max };
        let mut pages = peers
            .call(node, CALL_TIMEOUT, message, |mut client, request| async move { client.read_commands(request).await })
            .await?;
        while (found.len() as u64) < SEGMENT_COMMANDS
            && let Some(message) = pages.message().await.map_err(|status| fetch_error(&status))?
        {
            let page = wire::page(message)?;
            if page.commands.is_empty() || page.first != first + found.len() as u64 {
                return Err(FetchError::Incomplete);
            }
            found.extend(page.commands.iter().map(|command| command.submission().envelope.clone()));
        }
        if found.len() as u64 == before {
            return Err(FetchError::Incomplete);
        }
    }
    Ok(found)
}

fn fetch_error(status: &tonic::Status) -> FetchError {
    if status.get_details_error_info().is_some_and(|info| info.reason == SEGMENT_MISSING) {
        return FetchError::Missing;
    }
    FetchError::Broken(status.message().to_owned())
}
