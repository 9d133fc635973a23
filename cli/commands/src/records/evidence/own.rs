//! What only the originator of an evidence reference has.

use comity_client::answer::Record;
use comity_core::records::document::{Document, Evidence};
use comity_core::{RecordId, RecordKind};
use comity_offline::failure::Failure;

use crate::connection::session::Session;
use crate::records::{ensure_kind, get};

/// Fetches one of this member's references. A partner's is refused.
pub(super) async fn fetch_own_evidence(
    session: &mut Session<'_>,
    id: RecordId,
) -> Result<(Box<Evidence>, Record), Failure> {
    ensure_kind(RecordKind::Evidence, id)?;
    let record = get(&session.node().await?, id).await?;
    match record.own_document() {
        Ok(Document::Evidence(evidence)) => Ok((evidence, record)),
        _ => Err(Failure::error(format!(
            "{id} is {}'s: only its originator keeps its custody and conditions",
            record.originator
        ))
        .next(format!("comity evidence show {id}"))),
    }
}
