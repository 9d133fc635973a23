//! Refused releases are recorded separately from pages, so that neither the content nor the timing of a page reveals
//! them.

use comity_core::MemberId;
use comity_core::audit::access::AccessedResource;
use comity_store::sharing::outbox::DeliveryCandidate;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::exchange::decision::Decision;
use crate::exchange::partner_state::{PartnerState, Refusal, RefusedRelease};
use crate::exchange::record_size::{REASONS_MAX, RECORD_FULL_BYTES, size_in_record};

/// How many refusals wait in memory: beyond that they are recorded at once.
const WAITING_MAX: usize = 1_024;

impl Exchange {
    /// Keeps the refusals among these decisions for [`Exchange::record_refusals`].
    pub(super) async fn defer_refusals(
        &self,
        partner: MemberId,
        state: &PartnerState,
        decided: &[(DeliveryCandidate, Decision)],
        kind: Refusal,
    ) -> Result<(), AppError> {
        let is_full = {
            let mut waiting = state.refusals.waiting();
            for (row, decision) in decided.iter().filter(|(_, decision)| decision.delivery.view().is_none()) {
                let because = decision.because.clone();
                waiting.insert(row.record, RefusedRelease { ticket: row.ticket, version: row.version, because, kind });
            }
            waiting.len() > WAITING_MAX
        };
        if is_full {
            self.record_refusals(partner).await?;
        }
        Ok(())
    }

    /// Records the pending refusals for a partner, and removes them from the queue. The sender of pages calls this when
    /// it is idle.
    ///
    /// # Errors
    /// The access log or the store failed. The remaining refusals stay pending.
    #[boxed]
    pub async fn record_refusals(&self, partner: MemberId) -> Result<(), AppError> {
        let Some(state) = self.partner_state(partner) else { return Ok(()) };
        let _guard = state.refusals.recording.lock().await;
        loop {
            let refused = state.refusals.first();
            if refused.is_empty() {
                return Ok(());
            }
            let touched = refused.iter().map(|(record, refused)| AccessedResource {
                resource: record.to_string(),
                version: Some(refused.version),
                view: None,
                because: refused.because.iter().take(REASONS_MAX).cloned().collect(),
            });
            // INVARIANT: a refused release is recorded before it leaves the queue, here or with the page that retracts
            // it.
            for touched in in_records(touched.collect()) {
                self.access_log.record_denied_release(partner, touched).await?;
            }
            let never_told = refused.iter().filter(|(_, refused)| refused.kind == Refusal::Silent);
            let tickets = never_told.map(|(record, refused)| (*record, refused.ticket)).collect();
            self.store.outbox().dismiss(partner, tickets).await.map_err(InternalError::Store)?;
            state.refusals.done(&refused);
        }
    }
}

/// Splits a list of resources so that each part fits into one access record.
fn in_records(touched: Vec<AccessedResource>) -> Vec<Vec<AccessedResource>> {
    let (mut parts, mut bytes) = (Vec::new(), usize::MAX);
    for touched in touched {
        let size = size_in_record(&touched);
        if bytes.saturating_add(size) > RECORD_FULL_BYTES {
            parts.push(Vec::new());
            bytes = 0;
        }
        bytes += size;
        if let Some(part) = parts.last_mut() {
            part.push(touched);
        }
    }
    parts
}

#[cfg(test)]
mod tests {

    use super::*;

    #[test]
    fn refusals_fill_as_few_access_records_as_their_limit_allows() {
        let touched: Vec<AccessedResource> =
            (0..3_000).map(|n| AccessedResource::resource(format!("{n:020}"))).collect();
        let fit = RECORD_FULL_BYTES / size_in_record(&touched[0]);
        assert!(fit < touched.len());
        assert_eq!(in_records(touched.clone()), touched.chunks(fit).collect::<Vec<_>>());
        assert!(in_records(Vec::new()).is_empty());
    }
}
