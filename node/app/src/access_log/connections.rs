//! Records the certificate of a connection, and notices when a person's older key is used after a newer one.

use comity_core::audit::access::AccessRecord;
use comity_core::audit::access::certificate::{LoggedCertificate, Port};
use comity_core::audit::access::key_history::KeyUse;
use comity_core::{MemberId, SpiffeId, Timestamp};
use comity_store::StoreError;
use comity_store::audit::used_keys::OlderKey;

use crate::access_log::AccessLog;
use crate::access_log::unwritten::RecordingError;
use crate::boxed::boxed;

impl AccessLog {
    /// Writes the leaf of a connection, and returns when it is durable.
    ///
    /// # Errors
    /// The log cannot be written. The leaf is then written later, as withheld.
    #[boxed]
    pub async fn record_connection(
        &self,
        (who, member): (&SpiffeId, MemberId),
        from: String,
        port: Port,
        certificate: &LoggedCertificate,
    ) -> Result<(), RecordingError> {
        let record = AccessRecord {
            who: Some(who.clone()),
            member: Some(member),
            touched: certificate.touched(),
            ..AccessRecord::new(comity_system::now(), from, port.action())
        };
        let at = record.at;
        self.record_call(record, true).await?;
        if port != Port::Peer
            && let Err(error) = self.note_key(who, port, certificate, at).await
        {
            tracing::error!(%error, "a key was not compared with earlier ones: only the access log shows it");
        }
        Ok(())
    }

    async fn note_key(
        &self,
        who: &SpiffeId,
        port: Port,
        certificate: &LoggedCertificate,
        at: Timestamp,
    ) -> Result<(), StoreError> {
        let used_keys = self.used_keys.lock().await;
        let before = used_keys.of(who).await?.into_iter().find(|it| it.0 == *who && it.1 == port).map(|it| it.2);
        let mut uses = before.clone().unwrap_or_default();
        if let KeyUse::Older { newer } = uses.history.take(certificate) {
            tracing::warn!(%who, %port, "an older key is used after a newer one");
            uses.older = Some(OlderKey { key: certificate.key, newer, at });
        }
        if before.as_ref() == Some(&uses) { Ok(()) } else { used_keys.set(who, port, &uses).await }
    }
}
