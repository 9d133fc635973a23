//! What a suspended or expelled party is sent.
//!
//! INVARIANT: it gets only retractions: of what people took back, and of the items that it has not acknowledged. All
//! other changes stay queued until its readmission, because a retraction would tell it what has changed.

use comity_core::sharing::release::Party;
use comity_store::sharing::outbox::{NumberedChange, ReleasedChange};

use crate::error::{AppError, InternalError};
use crate::exchange::decision::{ReleasedRow, denied};
use crate::exchange::resend::lost_before;
use crate::exchange::{Exchange, outbox_error};
use crate::policies::delivery_inputs::InputsPurpose;

impl Exchange {
    /// The items after number `sent`.
    pub(super) async fn retractions_after(
        &self,
        party: &Party,
        sent: u64,
        limit: usize,
    ) -> Result<Vec<ReleasedRow>, AppError> {
        let outbox = self.store.outbox();
        let mut rows = outbox.released_after(party.member, sent, limit).await.map_err(InternalError::Store)?;
        let mut because = "hard:not-active";
        if rows.is_empty() {
            rows = self.number_retractions(party, limit).await?;
            because = "taken-back";
        }
        let copies = rows.iter().filter(|row| row.change != ReleasedChange::Retract);
        let copies = Vec::from_iter(copies.map(|row| row.number));
        if !copies.is_empty() {
            outbox.rewrite_all_as_retractions(party.member, copies).await.map_err(outbox_error)?;
        }
        let mut released = Vec::with_capacity(rows.len());
        for row in rows {
            let next = sent + released.len() as u64 + 1;
            released.extend(lost_before(&row, next).take(limit - released.len()));
            if released.len() >= limit {
                break;
            }
            let row = NumberedChange { change: ReleasedChange::Retract, ..row };
            released.push(ReleasedRow { row, candidate: None, decision: denied(because) });
        }
        Ok(released)
    }

    /// Numbers a retraction of each record that the party may have stored, and of which it is to hold nothing.
    async fn number_retractions(&self, party: &Party, limit: usize) -> Result<Vec<NumberedChange>, AppError> {
        let outbox = self.store.outbox();
        let mut records = outbox.to_retract(party.member, limit).await.map_err(InternalError::Store)?;
        let candidates = outbox.candidates(party.member, &records).await.map_err(InternalError::Store)?;
        let situations = self.policies.situations(party, &candidates, InputsPurpose::NEW_ITEMS).await?;
        for (candidate, situation) in candidates.iter().zip(situations) {
            let (delivery, _) = self.policies.delivery(party, candidate, &situation);
            if situation.after(delivery).held_view().is_some() {
                records.retain(|record| *record != candidate.record);
            }
        }
        Ok(outbox.retract(party.member, records, comity_system::now()).await.map_err(InternalError::Store)?)
    }
}
