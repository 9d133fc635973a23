//! The states and rosters that members cosign, as this node computes them, and the proof of the roster for recipients.

use std::sync::Arc;

use comity_consensus::{Digest, DigestKind, StateDigest};
use comity_core::list::export::ExportedPublication;
use comity_core::signatures::checkpoint::{Checkpoint, SignedCheckpoint};
use futures::{Stream, StreamExt as _};

use super::recipients_roster::RecipientsRoster;
use crate::agreed_list::AgreedList;
use crate::boxed::boxed;
use crate::error::AppError;

/// The first version of the rules under which states are cosigned.
const COSIGNED_FROM_RULES: u32 = 3;

impl AgreedList {
    /// The size of the newest digest of a kind that is to be cosigned. A roster is, if it has changed and has a recipient.
    pub fn digest_size(&self, kind: DigestKind) -> Option<u64> {
        match kind {
            DigestKind::State => self.states().iter().map(|state| state.commands).max(),
            DigestKind::Roster => self.consensus.read(|list| {
                let (roster, version) = (list.roster(), list.roster().version());
                (version > 0 && roster.active().any(|standing| !standing.row.voting)).then_some(version)
            }),
        }
    }

    /// Returns when [`Self::digest_size`] has this property.
    #[boxed]
    pub async fn wait_for_digest_size(&self, kind: DigestKind, is_wanted: &(dyn Fn(Option<u64>) -> bool + Sync)) {
        let (mut position, mut states) = (self.consensus.subscribe(), self.consensus.states());
        while !is_wanted(self.digest_size(kind)) {
            tokio::select! {
                Ok(()) = position.changed() => {}
                Ok(()) = states.changed() => {}
                else => std::future::pending::<()>().await,
            }
        }
    }

    /// The digest of a stored state, or of the present roster. `None` if this node has none of that size.
    #[boxed]
    pub async fn digest(&self, kind: DigestKind, size: u64) -> Option<Digest> {
        if kind == DigestKind::Roster {
            return Some(self.roster_of_version(size).await?.digest.clone());
        }
        let state = self.states().into_iter().find(|state| state.commands == size)?;
        let checkpoint = Checkpoint { origin: self.members.genesis().state_origin(), size, root: state.digest };
        Some(Digest { checkpoint, voters: self.consensus.read(|list| Arc::clone(list.roster().voters_at(size))) })
    }

    /// The present roster, its note and its publications. `None` if it is not cosigned yet, or not newer than `known_version`.
    pub async fn roster_proof(
        &self,
        known_version: u64,
    ) -> Option<(Vec<u8>, SignedCheckpoint, impl Stream<Item = Result<ExportedPublication, AppError>> + Send + use<>)>
    {
        let note = self.cosigner.cosigned(DigestKind::Roster).filter(|note| note.checkpoint.size > known_version)?;
        let roster = self.roster_of_version(note.checkpoint.size).await?;
        let list = self.clone();
        let publications = futures::stream::iter(roster.leaves.clone()).then(move |leaf| {
            let list = list.clone();
            async move { list.publication_without_text(leaf).await }
        });
        (note.checkpoint == roster.digest.checkpoint).then(|| (roster.bytes.clone(), note, publications))
    }

    /// The stored states that can be cosigned. The voters of those that were fetched and not applied yet are not known.
    fn states(&self) -> Vec<StateDigest> {
        let applied = self.consensus.read(|list| list.commands().size());
        let mut states = self.consensus.states().borrow().clone();
        states.retain(|state| state.rules_version >= COSIGNED_FROM_RULES && state.commands <= applied);
        states
    }

    /// The present roster, if it has this version. It is computed once.
    #[boxed]
    async fn roster_of_version(&self, version: u64) -> Option<Arc<RecipientsRoster>> {
        if self.consensus.read(|list| list.roster().version()) != version {
            return None;
        }
        let is_wanted = |roster: &Arc<RecipientsRoster>| roster.digest.checkpoint.size == version;
        let mut known = self.recipients_roster.lock().await;
        if !known.as_ref().is_some_and(is_wanted) {
            let consensus = self.consensus.clone();
            let computed = tokio::task::spawn_blocking(move || RecipientsRoster::of(&consensus));
            *known = computed.await.ok().map(Arc::new);
        }
        known.clone().filter(is_wanted)
    }
}
