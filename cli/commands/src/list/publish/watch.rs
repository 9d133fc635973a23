//! `comity list publish --watch`: keeps the folder up to date with the node's list.

use std::sync::Arc;
use std::time::{Duration, Instant};

use comity_client::Node;
use comity_client::answer::{ListWatch, ListWatchEvent, PublicLeaf};
use comity_core::list::PublishedEvent;
use comity_core::members::genesis::Genesis;
use comity_offline::failure::Failure;
use comity_offline::page::clean;
use comity_publish::{FollowedFolder, FollowedList};

use super::attempt::{NotPublished, once};
use super::cache;
use super::options::PublishOptions;
use crate::connection::refusal::CallContext;
use crate::connection::resuming_stream::{StreamEnd, retry_or_fail, retry_or_refuse};
use crate::connection::session::Session;
use crate::node::node_process::wait_for_stop_signal;

/// How long to wait after a failure before trying again.
const TRY_AGAIN_AFTER: Duration = Duration::from_secs(30);
/// After this long without a message the connection may be dead, and is replaced. INVARIANT: together with the export's
/// timeout and [`BATCH_DELAY`], this publishes a decision within five minutes.
const IDLE_TIMEOUT: Duration = Duration::from_secs(60);
/// Changes that are agreed within this time are published together.
const BATCH_DELAY: Duration = Duration::from_secs(5);
/// An unchanged list is published again at this interval, to show that the members still confirm it.
const REPUBLISH_INTERVAL: Duration = Duration::from_secs(3600);

/// Publishes now and after each new agreement or annulment, until it is interrupted. Temporary failures are retried.
pub(super) async fn run(
    session: &mut Session<'_>,
    options: &PublishOptions,
    genesis: &Arc<Genesis>,
    list: &mut FollowedList,
) -> Result<(), Failure> {
    let known = cache::folder(session, &options.dir).as_deref().and_then(cache::read);
    let mut folder = FollowedFolder::new(&options.dir, known);
    let followed = tokio::select! {
        followed = follow(session, options, genesis, list, &mut folder) => followed,
        () = wait_for_stop_signal() => Ok(()),
    };
    if let (Some(path), Some(known)) = (cache::folder(session, &options.dir), folder.end()) {
        cache::write(&path, &known);
    }
    followed
}

async fn follow(
    session: &mut Session<'_>,
    options: &PublishOptions,
    genesis: &Arc<Genesis>,
    list: &mut FollowedList,
    folder: &mut FollowedFolder,
) -> Result<(), Failure> {
    let mut published = match once(session, options, genesis, list, Some(folder)).await {
        Ok(size) => Some((size, Instant::now())),
        Err(NotPublished::Behind(failure)) => {
            wait(session, &failure).await;
            None
        }
        // A failure of the first attempt is probably a mistake, so report it at once.
        Err(NotPublished::Temporary(failure) | NotPublished::Permanent(failure)) => return Err(failure),
    };
    session.output.note("The folder is kept up to date. Ctrl-C stops it.");
    // `--replace-edited` applies only to the first publication.
    let options = &PublishOptions { replace_edited: false, ..options.clone() };
    // The leaves before this one were searched for annulments.
    let mut searched = 0;
    while !session.output.is_closed() {
        if let Some((size, at)) = published
            && at.elapsed() < REPUBLISH_INTERVAL
        {
            searched = searched.max(size);
            match tokio::time::timeout(IDLE_TIMEOUT, wait_for_change(session, size, &mut searched)).await {
                Ok(Ok(StreamEnd::Done)) => tokio::time::sleep(BATCH_DELAY).await,
                Ok(Ok(StreamEnd::Disconnected(failure))) => {
                    wait(session, &failure).await;
                    continue;
                }
                Ok(Err(failure)) => return Err(failure),
                Err(_) => continue,
            }
        }
        match once(session, options, genesis, list, Some(folder)).await {
            Ok(size) => published = Some((size, Instant::now())),
            Err(NotPublished::Behind(failure) | NotPublished::Temporary(failure)) => {
                wait(session, &failure).await;
                published = None;
            }
            Err(NotPublished::Permanent(failure)) => return Err(failure),
        }
    }
    Ok(())
}

async fn wait(session: &mut Session<'_>, failure: &Failure) {
    let seconds = TRY_AGAIN_AFTER.as_secs();
    session.output.note(&format!("retrying in {seconds} s: {}", clean(failure.message())));
    tokio::time::sleep(TRY_AGAIN_AFTER).await;
}

/// Waits until the agreed log has more than `size` leaves, or a leaf from `searched` on annuls an entry. An annulment does not wait for
/// agreement, which may take days if many nodes are down.
async fn wait_for_change(session: &Session<'_>, size: u64, searched: &mut u64) -> Result<StreamEnd, Failure> {
    let node = match session.node().await {
        Ok(node) => node,
        Err(failure) => return retry_or_fail(failure),
    };
    let agreed = wait_for_leaf(&node, size, true, |_| true);
    let annulled = wait_for_leaf(&node, *searched, false, |leaf| {
        *searched = leaf.number() + 1;
        let event = leaf.parse().map(|leaf| leaf.publication.event);
        matches!(event, Ok(PublishedEvent::Delisted { ground, .. }) if ground.annuls())
    });
    tokio::select! {
        ended = agreed => ended,
        ended = annulled => ended,
    }
}

async fn wait_for_leaf(
    node: &Node,
    from: u64,
    agreed_only: bool,
    mut is_wanted: impl FnMut(PublicLeaf) -> bool,
) -> Result<StreamEnd, Failure> {
    let asked = CallContext::about("public log", "comity list status");
    let mut leaves = match ListWatch::open(node, from, agreed_only).await {
        Ok(leaves) => leaves,
        Err(error) => return retry_or_refuse(&asked, error),
    };
    loop {
        match leaves.next().await {
            Ok(Some(ListWatchEvent::Leaf(leaf))) => {
                if is_wanted(leaf) {
                    return Ok(StreamEnd::Done);
                }
            }
            Ok(Some(ListWatchEvent::Heartbeat)) => {}
            Ok(None) => return Ok(StreamEnd::Disconnected(Box::new(Failure::error("the node ended the stream")))),
            Err(error) => return retry_or_refuse(&asked, error),
        }
    }
}
