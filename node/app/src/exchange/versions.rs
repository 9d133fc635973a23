//! The version of documents that each partner reads.
//!
//! What a partner cannot read is denied by a hard rule, and so it is hidden like any denied record: it gets no number, and no link names
//! it. If the partner has the record already, because it went back or the record was changed, it gets a retraction.

use comity_core::MemberId;
use comity_core::records::document::DocumentVersion;
use tokio::task::JoinError;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;

impl Exchange {
    /// Reads the versions that partners named before this node started.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn load_document_versions(&self) -> Result<(), AppError> {
        for (partner, version) in self.store.outbox().partner_versions().await.map_err(InternalError::Store)? {
            self.members.set_document_version(partner, version);
        }
        Ok(())
    }

    /// Notes the version with which a partner opens an exchange. If it has changed, the records that depend on it are decided again.
    /// Items that were numbered and did not arrive always are.
    ///
    /// # Errors
    /// It is not in the roster, or the store cannot be written.
    #[boxed]
    pub async fn note_document_version(&self, partner: MemberId, version: DocumentVersion) -> Result<(), AppError> {
        let state = self.stream_state(partner).ok_or(AppError::NotFound("partner"))?;
        let (exchange, began) = (self.clone(), tokio::time::Instant::now());
        // INVARIANT: store and memory change together, even if the partner hangs up, and no page is built in between. It would take the
        // queued records off the queue by the old version.
        let change = tokio::spawn(async move {
            let _paging = state.paging.lock().await;
            if exchange.members.document_version_of(partner) == Some(version) {
                return Ok(false);
            }
            exchange.store.outbox().set_partner_version(partner, version).await.map_err(InternalError::Store)?;
            exchange.members.set_document_version(partner, version);
            tracing::info!(%partner, %version, "the partner's node names a document version");
            Ok::<_, InternalError>(true)
        });
        let ended = |error: JoinError| InternalError::Corrupt { what: "partner's version", problem: error.to_string() };
        if change.await.map_err(ended)?? {
            // INVARIANT: the time of the answer does not show how many records were queued.
            self.ticks.wait(began).await;
        }
        Ok(())
    }
}
