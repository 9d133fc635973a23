//! Sends items again that were released but did not arrive.

use std::collections::BTreeMap;

use comity_core::RecordId;
use comity_core::sharing::release::Party;
use comity_store::sharing::outbox::{DeliveryCandidate, NumberedChange, ReleasedChange};

use crate::error::{AppError, InternalError};
use crate::exchange::decision::{Decision, ReleasedRow, denied};
use crate::exchange::{Exchange, outbox_error};
use crate::policies::delivery_inputs::InputsPurpose;

impl Exchange {
    /// The rows that were released but did not arrive, each decided again.
    pub(super) async fn release_again(
        &self,
        party: &Party,
        sent: u64,
        limit: usize,
    ) -> Result<Vec<ReleasedRow>, AppError> {
        let outbox = self.store.outbox();
        let rows = outbox.released_after(party.member, sent, limit).await.map_err(InternalError::Store)?;
        let records: Vec<RecordId> = rows.iter().map(|row| row.record).collect();
        let candidates =
            outbox.candidates_with_documents(party.member, &records).await.map_err(InternalError::Store)?;
        // INVARIANT: a partner that asks for a number again does not have it, so a paused share gives it nothing.
        let reading = InputsPurpose::ForPage { asked_after: Some(sent) };
        let situations = self.policies.situations(party, &candidates, reading).await?;
        let decisions = self.decide_all(party, &candidates, &situations, reading).await?;
        let mut known: BTreeMap<RecordId, (DeliveryCandidate, Decision)> =
            candidates.into_iter().zip(decisions).map(|(c, d)| (c.record, (c, d))).collect();
        let (mut released, mut forbidden) = (Vec::with_capacity(rows.len()), Vec::new());
        for mut row in rows {
            let next = sent + released.len() as u64 + 1;
            released.extend(lost_before(&row, next).take(limit - released.len()));
            if released.len() >= limit {
                break;
            }
            let decided = match row.superseded {
                // The current state follows under a later number, which needs the candidate.
                true => None,
                false => known.remove(&row.record),
            };
            if let ReleasedChange::Upsert { version, level, shown } = row.change {
                let stands = decided.as_ref().is_some_and(|(candidate, decision)| {
                    let allowed = decision.access().filter(|told| told.level >= level && told.shown == shown);
                    candidate.version == version && allowed.is_some()
                });
                if !stands {
                    // Keep the number, so that the partner sees no gap.
                    row.change = ReleasedChange::Retract;
                    forbidden.push(row.number);
                }
            }
            let (candidate, decision) = decided.map_or((None, None), |(c, d)| (Some(c), Some(d)));
            released.push(ReleasedRow { row, candidate, decision: decision.unwrap_or_else(|| denied("superseded")) });
        }
        if !forbidden.is_empty() {
            outbox.rewrite_all_as_retractions(party.member, forbidden).await.map_err(outbox_error)?;
        }
        Ok(released)
    }
}

/// The items from number `first` up to a row.
///
/// INVARIANT: numbers have no gaps. A number that only a lost store knew is sent as a retraction of the next record,
/// whose real state follows under a later number.
pub(super) fn lost_before(row: &NumberedChange, first: u64) -> impl Iterator<Item = ReleasedRow> + use<> {
    let record = row.record;
    (first..row.number).map(move |number| {
        let row = NumberedChange { number, record, change: ReleasedChange::Retract, superseded: true };
        ReleasedRow { row, candidate: None, decision: denied("superseded") }
    })
}
