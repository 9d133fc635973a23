//! Answers and requests that two people approved, and that a policy keeps from their partner.

use std::collections::BTreeMap;

use comity_core::sharing::no_access::NoAccess;
use comity_core::{Marking, MemberId, RecordId, RecordKind, SpiffeId};
use comity_policy::Delivery;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::Policies;

/// How many of the newest records of each kind are looked at.
const NEWEST_MAX: usize = 500;

/// An approved answer or request that has never reached its partner.
#[derive(Debug, Clone)]
pub struct BlockedAnswer {
    /// An opinion, a request or the answer to one.
    pub record: RecordId,
    /// The partner that it is for.
    pub party: MemberId,
    /// That of the record.
    pub marking: Marking,
}

impl Policies {
    /// The answers that another policy would deliver, as far as the person may know of them. What a partner once had is left out,
    /// because an officer who narrowed the policy meant to take it away.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn blocked_answers(&self, person: &SpiffeId) -> Result<Vec<BlockedAnswer>, AppError> {
        let mut shared: BTreeMap<MemberId, Vec<RecordId>> = BTreeMap::new();
        for kind in [RecordKind::Opinion, RecordKind::Request, RecordKind::Grant] {
            for row in self.store.records().list(Some(kind), None, NEWEST_MAX).await.map_err(InternalError::Store)? {
                row.shares.keys().for_each(|party| shared.entry(*party).or_default().push(row.id));
            }
        }
        let (outbox, mut blocked) = (self.store.outbox(), Vec::new());
        for (member, records) in shared {
            let Some(party) = self.members.party(member) else { continue };
            for (candidate, _, delivery) in self.deliveries(&party, &records).await? {
                if self.may_discover(person, &candidate)
                    && delivery == Delivery::Nothing(NoAccess::Policy)
                    && !outbox.ever_received(candidate.record).await.map_err(InternalError::Store)?.contains(&member)
                {
                    let marking = candidate.marking.as_ref().clone();
                    blocked.push(BlockedAnswer { record: candidate.record, party: member, marking });
                }
            }
        }
        Ok(blocked)
    }
}
