//! What partners have of the records on which a restore has left a decision.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::holder::AfterRestore;
use comity_core::{MemberId, RecordId};
use comity_policy::{Delivery, Holding, Situation};

use crate::error::{AppError, InternalError};
use crate::policies::Policies;

impl Policies {
    /// The parties that keep what may be the last copy of a lost version of one of these records.
    pub(crate) async fn last_copies(&self, records: &[RecordId]) -> Result<BTreeSet<(RecordId, MemberId)>, AppError> {
        if records.is_empty() {
            return Ok(BTreeSet::new());
        }
        let lost = self.store.outbox().lost_copies(records).await.map_err(InternalError::Store)?;
        let mut found = self.after_restore(lost).await?;
        found.retain(|_, situation| *situation == AfterRestore::LostVersion);
        Ok(found.into_keys().collect())
    }

    /// Those of these pairs in which the party keeps a lost version, or has a share that the restore has paused.
    pub(crate) async fn after_restore(
        &self,
        pairs: Vec<(RecordId, MemberId)>,
    ) -> Result<BTreeMap<(RecordId, MemberId), AfterRestore>, AppError> {
        let mut by_party = BTreeMap::<MemberId, Vec<RecordId>>::new();
        for (record, party) in pairs {
            by_party.entry(party).or_default().push(record);
        }
        let mut found = BTreeMap::new();
        for (party, records) in by_party {
            let Some(party) = self.members.party(party) else { continue };
            for (candidate, situation, delivery) in self.deliveries(&party, &records).await? {
                found.extend(of(&situation, delivery).map(|it| ((candidate.record, party.member), it)));
            }
        }
        Ok(found)
    }
}

fn of(situation: &Situation, delivery: Delivery) -> Option<AfterRestore> {
    if situation.keeps_last_copy(delivery) {
        return Some(AfterRestore::LostVersion);
    }
    if situation.is_withdrawn || !situation.pauses.by_restore || situation.terms().is_none() {
        return None;
    }
    Some(match situation.holds {
        Holding::Copy(_) => AfterRestore::HeldOtherwise,
        // A lost version that is not kept is being retracted.
        Holding::Nothing | Holding::Retracted | Holding::Unconfirmed(_) | Holding::Lost(_) => AfterRestore::NotHeld,
    })
}
