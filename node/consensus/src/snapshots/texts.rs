//! Asks the other voting members for texts that are missing beside their commands.
//!
//! A committed command may arrive without its text, because the text was erased. Only later commands show whether it was. A leader that
//! lies could also leave out a text that is still needed. So a node asks all others for each missing text that was not erased, until one of
//! them has it. The digest in the command proves that it is the right text. A node that began at a state gets all older texts in this way.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use comity_core::WeakKnownSync;
use comity_core::list::PublicText;
use comity_core::records::proposal::PublicPart;
use comity_core::values::canonical::Hex32;
use comity_proto::v1;
use futures::StreamExt as _;

use crate::consensus::Inner;
use crate::transport::bandwidth::time_to_carry;
use crate::transport::peers::CallError;
use crate::transport::wire;
use crate::types::NodeId;

/// How long a node may take to answer. On the slowest line, all other texts that were asked for may come first.
const TIMEOUT: Duration = time_to_carry(CONCURRENT_TEXTS * PublicPart::MAX_BYTES);
/// After how many election timeouts the others are asked again if none of them had the text.
const RETRY_ELECTIONS: u32 = 6;
/// How many election timeouts to wait first, because one of the next commands may erase the text.
const DELAY_ELECTIONS: u32 = 2;
/// After how many texts that nobody has a search ends.
const UNFOUND_MAX_TEXTS: usize = 256;
/// How many texts are asked for at one time: with short ones, enough to keep the slowest line busy.
const CONCURRENT_TEXTS: usize = 12;

/// Searches for missing texts, at the start and whenever a command came without its text, until this node stops.
pub(crate) async fn run(inner: WeakKnownSync<Inner>, election: Duration) {
    let mut told = BTreeSet::new();
    loop {
        tokio::time::sleep(election * DELAY_ELECTIONS).await;
        let Some(now) = inner.upgrade() else { return };
        if now.stopped().is_some() {
            return;
        }
        let left = match now.find_texts(&mut told).await {
            Ok(left) => left,
            Err(error) => {
                tracing::warn!(%error, "which texts are missing could not be read");
                1
            }
        };
        let due = now.applied.texts_due();
        drop(now);
        if left > 0 {
            tokio::time::sleep(election * RETRY_ELECTIONS).await;
        } else {
            due.notified().await;
        }
    }
}

impl Inner {
    /// Asks for the missing texts. Returns how many are still missing.
    async fn find_texts(&self, told: &mut BTreeSet<Hex32>) -> std::io::Result<usize> {
        let tabled: BTreeMap<Hex32, u64> =
            self.applied.read(|list| list.ballots().map(|ballot| (ballot.public_part, ballot.leaf)).collect());
        let missing = self.log.without_text(tabled.keys().copied()).await?;
        let mut missing: Vec<(u64, Hex32)> =
            missing.into_iter().filter_map(|digest| Some((*tabled.get(&digest)?, digest))).collect();
        // The newest first: open ballots need theirs soonest, and the other node reads each archive once.
        missing.sort_unstable_by_key(|(leaf, _)| std::cmp::Reverse(*leaf));
        let (mut found, mut unfound) = (0, 0);
        let searches: Vec<_> = missing.iter().map(|(leaf, digest)| self.find_text(*digest, *leaf)).collect();
        let mut results =
            futures::stream::iter(searches).buffered(CONCURRENT_TEXTS).zip(futures::stream::iter(&missing));
        while let Some((is_found, (leaf, digest))) = results.next().await {
            if is_found? {
                found += 1;
            } else {
                unfound += 1;
                if told.insert(*digest) {
                    tracing::warn!(
                        leaf,
                        "a command came without its text, and nobody who was asked has that: they are asked again"
                    );
                }
            }
            if unfound >= UNFOUND_MAX_TEXTS || self.stopped().is_some() {
                break;
            }
        }
        if found > 0 {
            tracing::info!(texts = found, "texts that did not come with their commands were found");
        }
        Ok(missing.len() - found)
    }

    /// Asks for a text and stores it. Returns whether a node had it.
    async fn find_text(&self, digest: Hex32, leaf: u64) -> std::io::Result<bool> {
        let Some(text) = self.ask_for_text(digest, leaf).await else { return Ok(false) };
        self.log.keep_text(digest, text).await.map(|()| true)
    }

    /// Asks the other nodes for the text beside a leaf.
    async fn ask_for_text(&self, digest: Hex32, leaf: u64) -> Option<PublicText> {
        for node in self.peers.others() {
            match self.text_from(node, leaf).await {
                Ok(Some(text)) if text.digest() == digest => return Some(text),
                Ok(_) => {}
                Err(problem) => tracing::debug!(node, %problem, "a text could not be asked for"),
            }
        }
        None
    }

    async fn text_from(&self, node: NodeId, first_leaf: u64) -> Result<Option<PublicText>, CallError> {
        let message = v1::ReadCommandsRequest { sender: Some(self.peers.own().into()), first_leaf, max: 1 };
        let mut pages = self
            .peers
            .call(node, TIMEOUT, message, |mut client, request| async move { client.read_commands(request).await })
            .await?;
        // An invalid answer counts as no text.
        let page = match tokio::time::timeout(TIMEOUT, pages.message()).await {
            Ok(Ok(Some(message))) => wire::page(message).ok(),
            _ => None,
        };
        let command = page.filter(|page| page.first == first_leaf).and_then(|page| page.commands.into_iter().next());
        Ok(command.and_then(|command| command.submission().public_text.clone()))
    }
}
