//! Chooses what an export has: the agreed position, and the annulments after it.

use std::collections::BTreeSet;
use std::time::Duration;

use comity_consensus::cosigning::cosign::Heads;
use comity_core::list::export::annulling_leaves;
use comity_core::list::{EntryId, ListState, Publication};
use comity_core::messages::reason::Reason;
use comity_core::signatures::checkpoint::SignedCheckpoint;
use comity_core::values::canonical::Hex32;

use crate::agreed_list::AgreedList;
use crate::boxed::boxed;
use crate::error::AppError;

/// How long an export waits for the cosignatures of an annulment: two rounds in which some nodes do not answer.
const MAJORITY_TIMEOUT: Duration = Duration::from_secs(15);

/// The list at one moment.
pub(super) struct Contents {
    pub(super) agreed: Heads,
    /// The size of the command log.
    pub(super) decided: u64,
    /// All entries that are annulled, agreed or not.
    pub(super) annulled: BTreeSet<EntryId>,
    /// The texts that motions have erased up to the agreed position.
    pub(super) erased: BTreeSet<Hex32>,
    pub(super) annulments: Option<Annulments>,
}

/// As [`comity_core::list::export::ExportedAnnulments`], with the numbers of the publications.
pub(super) struct Annulments {
    pub(super) checkpoint: SignedCheckpoint,
    pub(super) leaf_hashes: Vec<Hex32>,
    pub(super) leaves: Vec<u64>,
}

impl Contents {
    /// `None` if there is an annulment that `by_majority` does not cover.
    fn of(list: &ListState, agreed: Heads, by_majority: Option<SignedCheckpoint>) -> Option<Self> {
        let size = agreed.public.checkpoint.size;
        let leaves = annulling_leaves(list, size);
        let annulments = match leaves.last().copied() {
            None => None,
            Some(last) => {
                let checkpoint = by_majority.filter(|note| note.checkpoint.size > last)?;
                let later = (size..checkpoint.checkpoint.size).filter_map(|leaf| list.publication(leaf));
                Some(Annulments { leaf_hashes: later.map(Publication::leaf_hash).collect(), checkpoint, leaves })
            }
        };
        let annulled = list.entries_after(None).map(|entry| &entry.id).filter(|id| list.is_annulled(id));
        let erased = list.erased_by_motion(0..size).into_iter().collect();
        Some(Self {
            agreed,
            decided: list.commands().size(),
            annulled: annulled.cloned().collect(),
            erased,
            annulments,
        })
    }
}

impl AgreedList {
    /// Waits until every annulment is agreed, or cosigned by a majority. `fallback` is used if no position is agreed.
    #[boxed]
    pub(super) async fn export_contents(&self, fallback: Option<Heads>) -> Result<Contents, AppError> {
        let (mut agreement, mut by_majority) = (self.cosigner.agreed(), self.cosigner.by_majority());
        let deadline = tokio::time::Instant::now() + MAJORITY_TIMEOUT;
        loop {
            let agreed = self.agreed().map(|agreed| agreed.heads).or_else(|| fallback.clone());
            let agreed = agreed.ok_or_else(|| AppError::Precondition {
                reason: Reason::NothingAgreed,
                problem: "no position of the list is agreed yet".into(),
            })?;
            let note = by_majority.borrow_and_update().clone();
            if let Some(contents) = self.consensus.read(|list| Contents::of(list, agreed, note)) {
                return Ok(contents);
            }
            // The senders belong to the cosigner, so they are not dropped meanwhile.
            tokio::select! {
                _ = agreement.changed() => {}
                _ = by_majority.changed() => {}
                () = tokio::time::sleep_until(deadline) => {
                    return Err(AppError::NoQuorum(
                        "an entry was annulled, and too few nodes have countersigned that to prove it: more than half \
                         are needed".into(),
                    ));
                }
            }
        }
    }
}
