//! Sends the command log in pages, to nodes that lack a part of it.

use std::io;
use std::pin::Pin;
use std::time::Duration;

use comity_proto::v1;
use futures::stream::{self, Stream};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::Instant;
use tonic::Status;

use crate::archive::segment::MissingSegment;
use crate::log_store::LogStore;
use crate::state::applied::AppliedList;
use crate::state::old_roots;
use crate::transport::wire::{self, MAX_ENTRIES, PAGE_FULL_BYTES};
use crate::validation::rejection::PeerRejection;

/// How many such streams there are at one time.
pub(crate) const MAX_STREAMS: usize = 64;
/// How long one stream may take. After that the other node calls again.
const STREAM_MAX_DURATION: Duration = Duration::from_secs(60);

pub(crate) type Pages = Pin<Box<dyn Stream<Item = Result<v1::ReadCommandsResponse, Status>> + Send>>;

/// Streams at most `max` leaves from `first` on. The next page is read when the last one was taken.
pub(crate) fn of(
    log: LogStore,
    applied: &AppliedList,
    first: u64,
    max: u64,
    permit: OwnedSemaphorePermit,
) -> Result<Pages, PeerRejection> {
    let commands = applied.read(|list| list.commands().size());
    if first > commands {
        return Err(PeerRejection::NoSuchLeaf { first, commands });
    }
    let (end, until) = (first.saturating_add(max).min(commands), Instant::now() + STREAM_MAX_DURATION);
    let applied = applied.clone();
    // The first page has the root of the log before it, even if it has no commands.
    let pages = stream::try_unfold((first, true, permit), move |(next, is_first, permit)| {
        let (log, applied) = (log.clone(), applied.clone());
        async move {
            if !is_first && (next >= end || Instant::now() > until) {
                return Ok(None);
            }
            let limit = usize::try_from(end - next).unwrap_or(usize::MAX).min(MAX_ENTRIES);
            let found = log.commands(next, limit, PAGE_FULL_BYTES).await.map_err(unreadable)?;
            let root = match (is_first, found.as_slice()) {
                (false, []) => return Ok(None),
                (false, _) => None,
                // A node that asks for one text needs no root, and gets the text even while the archive is missing.
                (true, [only]) if max == 1 && only.public_text.is_some() => {
                    old_roots::root_at(&log, &applied, first).await.ok().flatten()
                }
                (true, _) => old_roots::root_at(&log, &applied, first).await.map_err(unreadable)?,
            };
            let page = v1::ReadCommandsResponse {
                first_leaf: next,
                commands: found.iter().map(wire::from_submission).collect(),
                root_before: root.map(|root| root.0.to_vec()).unwrap_or_default(),
            };
            Ok(Some((page, (next + found.len() as u64, false, permit))))
        }
    });
    Ok(Box::pin(pages))
}

fn unreadable(error: io::Error) -> PeerRejection {
    MissingSegment::of(&error).map_or(PeerRejection::Log(error), PeerRejection::SegmentMissing)
}
