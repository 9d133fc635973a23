//! After a restore, shares are withheld that may have been withdrawn after the backup.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::Ordering;

use comity_core::{MemberId, RecordId};
use comity_store::outbox::Candidate;

use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::exchange::decision::{Decision, denied};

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
    /// has in this version, at this level and on these terms.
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
        // Only a partner that got pages from the lost store can have newer terms than this one.
        let resumed = outbox.resume_point(partner).await.map_err(InternalError::Store)?;
        let knows_all_terms = resumed.is_none_or(|point| point.number == 0);
        let mut kept = Vec::new();
        let mut had = BTreeSet::new();
        let mut tickets = BTreeMap::new();
        for (candidate, decision) in decided {
            if !withheld.contains(&candidate.record) {
                kept.push((candidate, decision));
                continue;
            }
            if let Some((version, copy)) = told.get(&candidate.record) {
                let has_its_terms = knows_all_terms || decision.access().is_some_and(|it| it.shown == copy.shown);
                if *version == candidate.version && has_its_terms && decision.level <= Some(copy.level) {
                    had.insert(candidate.record);
                } else if decision.level < Some(copy.level) {
                    // A narrower policy must take effect, but a narrower copy would have the restored text and terms.
                    kept.push((candidate, denied("withheld")));
                    continue;
                }
            }
            tickets.insert(candidate.record, candidate.ticket);
        }
        if !had.is_empty() {
            // Queued again, and so not taken off the queue below.
            outbox.end_withholding(partner, had).await.map_err(InternalError::Store)?;
        }
        outbox.dismiss(partner, tickets).await.map_err(InternalError::Store)?;
        Ok(kept)
    }
}
