//! The paused shares on which people have to decide.

use std::collections::BTreeMap;

use comity_core::sharing::no_access::NoAccess;
use comity_core::{MemberId, RecordId, SpiffeId};
use comity_policy::Loss;

use crate::error::{AppError, InternalError};
use crate::policies::Policies;

/// How many records are read in one step.
const STEP_RECORDS: usize = 1_000;

/// A share that gives its party less than the policy allows, because of a restore or a provider's condition.
#[derive(Debug, Clone)]
pub(crate) struct PausedShare {
    pub(crate) record: RecordId,
    pub(crate) party: MemberId,
    pub(crate) cause: NoAccess,
    /// It differs for another restore, and for another policy.
    pub(crate) occasion: u64,
}

impl Policies {
    /// As far as the person may know of their records. A party counts after a restore once it has said what it holds.
    pub(crate) async fn paused_shares(&self, person: &SpiffeId) -> Result<Vec<PausedShare>, AppError> {
        let mut occasions = BTreeMap::<MemberId, BTreeMap<RecordId, Vec<(NoAccess, u64)>>>::new();
        let mut note = |record, party, occasion| {
            occasions.entry(party).or_default().entry(record).or_default().push(occasion);
        };
        for (record, party, number) in self.store.records().capped_shares().await.map_err(InternalError::Store)? {
            note(record, party, (NoAccess::UnseenCondition, number));
        }
        let incarnation = self.store.access_log().incarnation().number;
        let mut after = None;
        loop {
            let step = self.store.outbox().withheld(after, STEP_RECORDS).await.map_err(InternalError::Store)?;
            let Some((last, _)) = step.last() else { break };
            after = Some(*last);
            for (record, parties) in step {
                parties.into_iter().for_each(|party| note(record, party, (NoAccess::Withheld, incarnation)));
            }
        }
        let mut paused = Vec::new();
        for (party, of_records) in occasions {
            let Some(party) = self.members.party(party) else { continue };
            let records: Vec<RecordId> = of_records.keys().copied().collect();
            for (candidate, mut situation) in self.situations_of(&party, &records).await? {
                // Nobody is asked to share an annulled case again. But a hidden annulment must not end a task.
                let is_annulled = std::mem::take(&mut situation.pauses.by_annulment);
                if !self.may_discover(person, &candidate)
                    || (is_annulled && self.may_know_annulment(person, &candidate).await?)
                {
                    continue;
                }
                let (delivery, _) = self.delivery(&party, &candidate, &situation);
                // A lost share has a task of its own.
                let cause = delivery.cause().filter(|_| situation.kept_after_loss(delivery) != Some(Loss::Share));
                let found = of_records.get(&candidate.record).into_iter().flatten().find(|it| Some(it.0) == cause);
                if let Some(&(cause, occasion)) = found {
                    paused.push(PausedShare { record: candidate.record, party: party.member, cause, occasion });
                }
            }
        }
        Ok(paused)
    }
}
