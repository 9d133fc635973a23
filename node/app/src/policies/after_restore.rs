//! What partners have of the records on which a restore has left a decision.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::messages::reason::Reason;
use comity_core::sharing::holder::AfterRestore;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::share_terms::ShareTerms;
use comity_core::{MemberId, RecordId};
use comity_policy::{Delivery, DeliveryInputs, PartyCopyState};
use comity_store::sharing::outbox::DeliveryCandidate;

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

    /// The parties that have the present version of a record by a lost share, or had it until the policy ended that.
    pub(crate) async fn lost_shares(&self) -> Result<BTreeMap<(RecordId, MemberId), AfterRestore>, AppError> {
        let pairs = self.store.records().lost_shares().await.map_err(InternalError::Store)?;
        let mut found = self.after_restore(pairs).await?;
        found.retain(|_, situation| situation.has_reported_terms());
        Ok(found)
    }

    /// The lost shares of one record, with the terms that each party has reported.
    pub(crate) async fn lost_shares_of(
        &self,
        record: RecordId,
    ) -> Result<Vec<(MemberId, AfterRestore, ShareTerms)>, AppError> {
        let reported = self.store.records().terms_of_lost_shares(record).await.map_err(InternalError::Store)?;
        let found = self.after_restore(reported.keys().map(|party| (record, *party)).collect()).await?;
        let open =
            reported.into_iter().filter_map(|(party, terms)| Some((party, *found.get(&(record, party))?, terms)));
        Ok(open.filter(|(_, situation, _)| situation.has_reported_terms()).collect())
    }

    /// Refuses a new version that is to keep the shares of a record, because it would end a lost one.
    pub(crate) async fn ensure_no_lost_share(&self, record: RecordId) -> Result<(), AppError> {
        let found = self.lost_shares_of(record).await?;
        let Some((party, ..)) = found.iter().find(|(_, it, _)| *it == AfterRestore::LostShare) else { return Ok(()) };
        let problem = format!(
            "{party} has {record} by a share that the restore has lost, and a new version would delete its copy. First \
             share it again, or take it back (comity recall take-back)"
        );
        Err(AppError::Precondition { reason: Reason::ShareWithheld, problem })
    }

    /// Selects the pairs of record and party on which people must decide after a restore.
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
                found.extend(of(&candidate, &situation, delivery).map(|it| ((candidate.record, party.member), it)));
            }
        }
        Ok(found)
    }
}

fn of(candidate: &DeliveryCandidate, situation: &DeliveryInputs, delivery: Delivery) -> Option<AfterRestore> {
    if situation.keeps_last_copy(delivery) {
        return Some(AfterRestore::LostVersion);
    }
    if situation.is_withdrawn {
        return None;
    }
    let now = comity_system::now();
    if let Some(copy) = candidate.reported_as_present().filter(|_| delivery.view().is_none()) {
        if !copy.terms.holds(now) {
            return None;
        }
        if copy.is_ended_by_policy || delivery == Delivery::Nothing(NoAccess::Policy) {
            return Some(AfterRestore::EndedByPolicy);
        }
        let is_extended = matches!(situation.holds, PartyCopyState::Lost(_));
        if is_extended || situation.terms().is_none_or(|terms| !terms.holds(now)) {
            return Some(AfterRestore::LostShare);
        }
    }
    if !situation.pauses.by_restore || situation.terms().is_none() {
        return None;
    }
    Some(match situation.holds {
        PartyCopyState::Copy(_) => AfterRestore::HeldOtherwise,
        // A lost version that is not kept is being retracted.
        PartyCopyState::Nothing
        | PartyCopyState::Retracted
        | PartyCopyState::Unconfirmed(_)
        | PartyCopyState::Lost(_) => AfterRestore::NotHeld,
    })
}
