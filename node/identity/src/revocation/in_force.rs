//! The revocation lists that handshakes and open connections are checked against.

use std::collections::BTreeMap;
use std::sync::Arc;

use comity_core::MemberId;
use tokio::sync::watch;

use crate::revocation::ids::{CertificateId, ListId};
use crate::revocation::list::RevocationList;

pub(crate) type Lists = BTreeMap<ListId, Arc<RevocationList>>;

/// The newest list of each authority and scope. Clones share them.
#[derive(Debug, Clone)]
pub(crate) struct InForce(pub(crate) Arc<watch::Sender<Lists>>);

impl Default for InForce {
    fn default() -> Self {
        Self(Arc::new(watch::Sender::new(Lists::new())))
    }
}

impl InForce {
    /// Whether the member has revoked one of these certificates.
    pub(crate) fn revokes(&self, member: MemberId, chain: &[CertificateId]) -> bool {
        let lists = self.0.borrow();
        chain.iter().any(|id| {
            let from = lists.range(ListId { member, issuer: id.issuer, scope: None }..);
            let mut of_issuer = from.take_while(|(list, _)| (list.member, list.issuer) == (member, id.issuer));
            of_issuer.any(|(_, list)| list.serials.contains(&id.serial))
        })
    }

    /// Resolves as soon as it has.
    pub(crate) async fn until_revoked(self, member: MemberId, chain: Arc<[CertificateId]>) {
        let mut changes = self.0.subscribe();
        // `self` has the sender, so waiting cannot fail.
        while !self.revokes(member, &chain) && changes.changed().await.is_ok() {}
    }

    pub(crate) fn get(&self, id: ListId) -> Option<Arc<RevocationList>> {
        self.0.borrow().get(&id).cloned()
    }

    pub(crate) fn all(&self) -> Vec<Arc<RevocationList>> {
        self.0.borrow().values().cloned().collect()
    }
}
