//! What follows from a new revocation list: it is stored, connections end, and the administrator is warned.

use std::time::Duration;

use comity_core::messages::warning::Warning;
use comity_identity::{ChainError, RefusedCertificate, SharedCredentials, SharedTrust};
use tokio_util::sync::CancellationToken;

use super::{Revocations, now};
use crate::connection::LiveConnections;

/// How often the warnings are updated, and a failed write is repeated.
const INTERVAL: Duration = Duration::from_secs(2);
/// New calls are refused at once. Connections end after this time, so that those who revoke their own certificate get the answer.
const ANSWER_TIME: Duration = Duration::from_secs(2);

impl Revocations {
    /// Runs until shutdown. Connections that this node has opened end by themselves.
    pub async fn follow(
        self,
        own: SharedCredentials,
        trust: SharedTrust,
        live: LiveConnections,
        shutdown: CancellationToken,
    ) {
        let (mut changes, mut was_unwritten) = (self.0.store.subscribe(), false);
        // A list may have come before this task began.
        changes.mark_changed();
        let follow = async {
            loop {
                let is_changed = tokio::time::timeout(INTERVAL, changes.changed()).await.is_ok();
                if is_changed || was_unwritten {
                    was_unwritten = !self.write(was_unwritten).await;
                }
                self.warn(&own, &trust);
                if is_changed {
                    tokio::time::sleep(ANSWER_TIME).await;
                    let ended = live.end_lapsed(&trust.load(), now());
                    if ended > 0 {
                        tracing::info!(ended, "connections with a revoked certificate");
                    }
                }
            }
        };
        shutdown.run_until_cancelled(follow).await;
        self.write(was_unwritten).await;
    }

    /// Whether all lists are on disk now.
    pub(crate) async fn write(&self, is_logged: bool) -> bool {
        let revocations = self.clone();
        let Ok(written) = tokio::task::spawn_blocking(move || revocations.0.store.write()).await else { return false };
        if let (Err(error), false) = (&written, is_logged) {
            tracing::error!(%error, "a revocation list is in force, but not stored: trying again");
        }
        written.is_ok()
    }

    fn warn(&self, own: &SharedCredentials, trust: &SharedTrust) {
        let (node, versions) = (&self.0.node, self.versions());
        let member = node.members.member();
        let is_revoked = versions.0.iter().any(|list| list.member == member && !list.serials.is_empty())
            && matches!(
                own.load().verify(trust, member, now()),
                Err(ChainError::Refused(RefusedCertificate::Revoked(_)))
            );
        node.monitor.note_setting("revoked", is_revoked.then_some(Warning::CertificateRevoked));
        node.monitor.note_setting("overdue revocations", self.0.store.overdue_warning(member, now()));
    }
}
