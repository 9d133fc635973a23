//! The revocation lists that handshakes and open connections are checked against.

use std::collections::BTreeMap;
use std::sync::Arc;

use comity_core::MemberId;
use tokio::sync::watch;

use crate::revocation::ids::{CertificateId, IssuerId};
use crate::revocation::list::RevocationList;

pub(crate) type Lists = BTreeMap<(MemberId, IssuerId), Arc<RevocationList>>;

/// The newest list of each authority. Clones share them.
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
        chain.iter().any(|id| lists.get(&(member, id.issuer)).is_some_and(|list| list.serials.contains(&id.serial)))
    }

    /// Resolves as soon as it has.
    pub(crate) async fn until_revoked(self, member: MemberId, chain: Arc<[CertificateId]>) {
        let mut changes = self.0.subscribe();
        // `self` has the sender, so waiting cannot fail.
        while !self.revokes(member, &chain) && changes.changed().await.is_ok() {}
    }

    pub(crate) fn get(&self, member: MemberId, issuer: IssuerId) -> Option<Arc<RevocationList>> {
        self.0.borrow().get(&(member, issuer)).cloned()
    }

    pub(crate) fn all(&self) -> Vec<Arc<RevocationList>> {
        self.0.borrow().values().cloned().collect()
    }
}
