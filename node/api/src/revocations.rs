//! Enforces the revocation lists of all members, and passes them on.
//!
//! Each greeting has a digest of the caller's lists. If the partner's digest differs, its answer names its lists, and the caller fetches
//! the newer ones. So a list reaches each node with about one call, and nothing is called while nothing changes.

mod catching_up;
mod fetching;
mod following;
mod partners;
pub(crate) mod versions;

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use comity_app::Node;
use comity_core::MemberId;
use comity_identity::revocation::{AddedList, CrlFile, InvalidCrl, Removals, RevocationStore};
use comity_system::now;
use tokio::time::Instant;

use self::partners::Partners;
use self::versions::Versions;

/// This node's revocation lists, and what it knows of its partners' lists. Clones share them.
#[derive(Debug, Clone)]
pub struct Revocations(Arc<RevocationState>);

#[derive(Debug)]
struct RevocationState {
    node: Arc<Node>,
    store: RevocationStore,
    started: Instant,
    partners: Mutex<Partners>,
    /// Held during a fetch, so that a list that all partners have is fetched from one.
    fetching: tokio::sync::Mutex<()>,
    /// Held during a round of catching up.
    catching_up: tokio::sync::Mutex<()>,
}

impl Revocations {
    /// `store` must have been opened with the trust of the node's listeners and connections.
    pub fn new(node: Arc<Node>, store: RevocationStore) -> Self {
        let (partners, fetching, catching_up) = Default::default();
        Self(Arc::new(RevocationState { node, store, started: Instant::now(), partners, fetching, catching_up }))
    }

    pub(crate) fn store(&self) -> &RevocationStore {
        &self.0.store
    }

    pub(crate) fn versions(&self) -> Versions {
        Versions(self.0.store.current(now()))
    }

    /// Verifies a list and puts it in force. It blocks.
    pub(crate) fn add(
        &self,
        file: &[u8],
        member: Option<MemberId>,
        removals: Removals,
    ) -> Result<Vec<AddedList>, InvalidCrl> {
        let added = self.0.store.add(&CrlFile::parse(file)?, member, removals, now())?;
        for AddedList { list, .. } in added.iter().filter(|added| added.is_new) {
            tracing::info!(member = %list.member, issuer = %list.issuer, number = %list.number, revoked = list.serials.len(), "a revocation list is in force");
        }
        Ok(added)
    }

    /// The partners whose nodes have reported that they have all of these lists, and the others.
    pub(crate) fn confirmed_and_unconfirmed(&self, own: &Versions) -> (Vec<MemberId>, Vec<MemberId>) {
        let members = self.partner_ids();
        let digest = own.digest();
        let partners = self.partners();
        members.into_iter().partition(|member| partners.has_all(*member, own, &digest))
    }

    fn partner_ids(&self) -> Vec<MemberId> {
        self.0.node.members.partners().into_iter().map(|row| row.member).collect()
    }

    fn partners(&self) -> MutexGuard<'_, Partners> {
        self.0.partners.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
