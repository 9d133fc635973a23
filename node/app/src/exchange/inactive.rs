//! What a suspended or expelled party is sent.
//!
//! INVARIANT: it gets only retractions: of what people took back, and of the items that it has not acknowledged. All
//! other changes stay queued until its readmission, because a retraction would tell it what has changed.

use comity_core::MemberId;
use comity_store::outbox::{Numbered, ReleasedChange};

use crate::error::{AppError, InternalError};
use crate::exchange::decision::{Released, denied};
use crate::exchange::resend::lost_before;
use crate::exchange::{Exchange, outbox_error};

impl Exchange {
    /// The items after number `sent`.
    pub(super) async fn retractions_after(
        &self,
        party: MemberId,
        sent: u64,
        limit: usize,
    ) -> Result<Vec<Released>, AppError> {
        let outbox = self.store.outbox();
        let mut rows = outbox.released_after(party, sent, limit).await.map_err(InternalError::Store)?;
        let mut because = "hard:not-active";
        if rows.is_empty() {
            rows = outbox.retract_taken_back(party, limit, comity_system::now()).await.map_err(InternalError::Store)?;
            because = "taken-back";
        }
        let copies = rows.iter().filter(|row| row.change != ReleasedChange::Retract);
        let copies = Vec::from_iter(copies.map(|row| row.number));
        if !copies.is_empty() {
            outbox.rewrite_all_as_retractions(party, copies).await.map_err(outbox_error)?;
        }
        let mut released = Vec::with_capacity(rows.len());
        for row in rows {
            let next = sent + released.len() as u64 + 1;
            released.extend(lost_before(&row, next).take(limit - released.len()));
            if released.len() >= limit {
                break;
            }
            let row = Numbered { change: ReleasedChange::Retract, ..row };
            released.push(Released { row, candidate: None, decision: denied(because) });
        }
        Ok(released)
    }
}
