//! One version of the roster, as a member's node gives it to recipients.

use std::sync::Arc;

use comity_consensus::{Consensus, Digest};
use comity_core::list::export::roster_checkpoint;
use comity_core::members::roster::{KeptRoster, roster_leaves};

pub(super) struct RecipientsRoster {
    pub(super) bytes: Vec<u8>,
    pub(super) digest: Digest,
    /// The leaves of the public log that prove its voters.
    pub(super) leaves: Vec<u64>,
}

impl RecipientsRoster {
    /// The roster of the applied list.
    pub(super) fn of(consensus: &Consensus) -> Self {
        let (kept, leaves) = consensus.read(|list| (KeptRoster::for_recipients(list), roster_leaves(list)));
        let bytes = kept.to_bytes(consensus.genesis().federation());
        let checkpoint = roster_checkpoint(consensus.genesis(), kept.roster().version(), &bytes);
        Self { bytes, digest: Digest { checkpoint, voters: Arc::clone(kept.roster().voters()) }, leaves }
    }
}
