//! After a restore, shares are withheld that may have been withdrawn after the backup.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering;

use comity_core::{MemberId, RecordId};
use comity_store::outbox::Candidate;

use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::exchange::decision::Decision;

impl Exchange {
    /// Which of these records are withheld from a partner.
    pub(super) async fn withheld(
        &self,
        partner: MemberId,
        records: BTreeSet<RecordId>,
    ) -> Result<BTreeSet<RecordId>, AppError> {
        let Some(state) = self.partner_state(partner) else { return Ok(BTreeSet::new()) };
        if records.is_empty() || !state.withholds.load(Ordering::Relaxed) {
            return Ok(BTreeSet::new());
        }
        let outbox = self.store.outbox();
        let withheld = outbox.withheld_among(partner, &records).await.map_err(InternalError::Store)?;
        if withheld.is_empty() && !outbox.withholds(partner).await.map_err(InternalError::Store)? {
            state.withholds.store(false, Ordering::Relaxed);
        }
        Ok(withheld)
    }

    /// Removes allowed but withheld records from `decided` and from the queue. They are queued again when the partner
    /// proves that it holds them, or somebody shares them again. Withholding ends for a record that the partner already
    /// has in this version and at this level.
    pub(super) async fn leave_out_withheld(
        &self,
        partner: MemberId,
        decided: Vec<(Candidate, Decision)>,
    ) -> Result<Vec<(Candidate, Decision)>, AppError> {
        let allowed = decided.iter().filter(|(_, decision)| decision.level.is_some()).map(|(c, _)| c.record);
        let withheld = self.withheld(partner, allowed.collect()).await?;
        if withheld.is_empty() {
            return Ok(decided);
        }
        let outbox = self.store.outbox();
        let told = outbox.exactly_released(partner, &withheld).await.map_err(InternalError::Store)?;
        let has_it = |candidate: &Candidate, decision: &Decision| {
            let told = told.get(&candidate.record).filter(|(version, _)| *version == candidate.version);
            told.is_some_and(|(_, level)| decision.level <= Some(*level))
        };
        let (left_out, decided): (Vec<_>, Vec<_>) =
            decided.into_iter().partition(|(candidate, _)| withheld.contains(&candidate.record));
        let had = left_out.iter().filter(|(candidate, decision)| has_it(candidate, decision)).map(|(c, _)| c.record);
        let had: BTreeSet<RecordId> = had.collect();
        if !had.is_empty() {
            // Queued again, and so not taken off the queue below.
            outbox.end_withholding(partner, had).await.map_err(InternalError::Store)?;
        }
        let tickets = left_out.iter().map(|(candidate, _)| (candidate.record, candidate.ticket)).collect();
        outbox.dismiss(partner, tickets).await.map_err(InternalError::Store)?;
        Ok(decided)
    }
}
