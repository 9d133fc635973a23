//! The shares that give a partner less than its policy allows, until two people share the record again.

use comity_core::release::Action as View;
use comity_core::{MemberId, RecordId};
use comity_policy::Level;
use comity_store::outbox::Candidate;

use crate::error::AppError;
use crate::policies::Policies;
use crate::policies::annulled::Limits;

#[derive(Debug, Default)]
pub(crate) struct Ceilings {
    /// By an annulment.
    frozen: Limits,
    /// By a provider's condition that the approver of a policy could not read.
    capped: Limits,
}

impl Ceilings {
    pub(crate) fn limit(&self, record: RecordId, mut level: Level) -> Level {
        for (limits, because) in [(&self.frozen, "annulled"), (&self.capped, "unseen-condition")] {
            level = match limits.get(&record).copied().filter(|ceiling| *ceiling < level.action) {
                None => level,
                Some(None) => Level { action: None, because: vec![because.into()], until: None },
                Some(action) => Level { action, ..level },
            };
        }
        level
    }

    pub(crate) fn is_frozen(&self, record: RecordId) -> bool {
        self.frozen.contains_key(&record)
    }

    /// Whether an annulment keeps this level from the partner, whatever the policy says.
    pub(crate) fn annulment_denies(&self, record: RecordId, level: View) -> bool {
        self.frozen.get(&record).is_some_and(|ceiling| *ceiling < Some(level))
    }

    /// The same for a condition.
    pub(crate) fn condition_denies(&self, record: RecordId, level: View) -> bool {
        self.capped.get(&record).is_some_and(|ceiling| *ceiling < Some(level))
    }
}

impl Policies {
    pub(crate) async fn ceilings(&self, party: MemberId, candidates: &[Candidate]) -> Result<Ceilings, AppError> {
        if candidates.is_empty() {
            return Ok(Ceilings::default());
        }
        let shared = Vec::from_iter(candidates.iter().filter(|it| it.share.is_some()).map(|it| it.record));
        Ok(Ceilings { frozen: self.frozen(party, candidates).await?, capped: self.capped(party, &shared).await? })
    }
}
