//! Reads the inputs of [`comity_policy::deliver`], for one party and many records at once.

use std::collections::BTreeSet;

use comity_core::sharing::release::{Party, PartyStatus};
use comity_core::sharing::share_row::ShareRow;
use comity_core::{MemberId, RecordId};
use comity_policy::{DeliveryInputs, HeldCopy, Loss, LostCopy, PartyCopyState, Pauses, ShareState};
use comity_store::sharing::outbox::{DeliveryCandidate, LastItem, ResumePoint};

use crate::error::{AppError, InternalError};
use crate::policies::Policies;
use crate::policies::terms::{is_within_terms, share_of};
use crate::restored;

/// The purpose for which situations are read, which decides how much is loaded.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum InputsPurpose {
    ForPeople,
    /// For the sender of pages. What an active party holds is read only where a pause or a loss makes that matter.
    ForPage {
        /// The party asks again for the items after this number, so it does not hold those.
        asked_after: Option<u64>,
    },
}

impl InputsPurpose {
    /// Reads situations for items that are about to get new sequence numbers.
    pub(crate) const NEW_ITEMS: Self = Self::ForPage { asked_after: None };
}

impl Policies {
    /// Returns the situation of each candidate, in the same order.
    pub(crate) async fn situations(
        &self,
        party: &Party,
        candidates: &[DeliveryCandidate],
        reading: InputsPurpose,
    ) -> Result<Vec<DeliveryInputs>, AppError> {
        if candidates.is_empty() {
            return Ok(Vec::new());
        }
        let outbox = self.store.outbox();
        let is_active = party.status == PartyStatus::Active;
        let all: BTreeSet<RecordId> = candidates.iter().map(|candidate| candidate.record).collect();
        // INVARIANT: the rows are read after the roster, whose expulsions they may not have yet.
        self.note_expulsions().await?;
        let rows = outbox.exceptions(party.member, &all).await.map_err(InternalError::Store)?;
        let annulled = self.annulments_of_shared(candidates).await?;
        let not_yet_paused = self.shared_before_first_call(party.member, &all, reading).await?;
        let ordinary = ShareRow::default();
        let row_of = |record: RecordId| rows.get(&record).unwrap_or(&ordinary);
        let pauses_of = |record: RecordId| {
            let pauses = Pauses::of(row_of(record), annulled.get(&record));
            Pauses { by_restore: pauses.by_restore || not_yet_paused.contains(&record), ..pauses }
        };
        let needs_last_item = |candidate: &&DeliveryCandidate| {
            let pauses = pauses_of(candidate.record);
            let is_paused = pauses.by_restore || pauses.freezing().is_some();
            !is_active || reading == InputsPurpose::ForPeople || is_paused || candidate.reported.is_some()
        };
        let wanted = candidates.iter().filter(needs_last_item).map(|candidate| candidate.record).collect();
        let mut last_items = outbox.last_items(party.member, &wanted).await.map_err(InternalError::Store)?;
        if let InputsPurpose::ForPage { asked_after: Some(number) } = reading {
            last_items.retain(|_, item| item.number <= number);
        }
        let situations = candidates.iter().map(|candidate| {
            let record = &candidate.record;
            let pauses = pauses_of(*record);
            let share = match &candidate.share {
                // For an active party, a share that was taken back is like none.
                _ if !is_active && row_of(*record).is_taken_back() => ShareState::TakenBack,
                Some(share) => ShareState::Shared(share_of(share)),
                None => ShareState::NotShared,
            };
            let last_item = last_items.get(record);
            let holds = match self.lost_copy(candidate, last_item) {
                Some(copy) => PartyCopyState::Lost(copy),
                None => holding(candidate, last_item, pauses),
            };
            DeliveryInputs { is_withdrawn: candidate.taken_back, share, pauses, status: party.status, holds }
        });
        Ok(situations.collect())
    }

    /// Loads the records that exist, each with its situation for an answer to a person.
    pub(super) async fn situations_of(
        &self,
        party: &Party,
        records: &[RecordId],
    ) -> Result<Vec<(DeliveryCandidate, DeliveryInputs)>, AppError> {
        let candidates = self.store.outbox().candidates(party.member, records).await.map_err(InternalError::Store)?;
        let situations = self.situations(party, &candidates, InputsPurpose::ForPeople).await?;
        Ok(candidates.into_iter().zip(situations).collect())
    }

    /// The copy that the party has reported, unless a later item has replaced or retracted it, or a share covers it.
    fn lost_copy(&self, candidate: &DeliveryCandidate, last_item: Option<&LastItem>) -> Option<LostCopy> {
        let reported = candidate.reported?;
        let is_shared = candidate.share.as_ref().is_some_and(|share| share.holds(comity_system::now()));
        let loss = Loss::of(reported, candidate.version, is_shared)?;
        let item = last_item.filter(|item| item.version == reported.version && !item.is_retracted)?;
        let is_taken_back = self.store.records().was_taken_back(candidate.record, reported.version);
        Some(LostCopy { loss, view: item.level, terms: reported.terms, is_taken_back })
    }

    /// Selects the shares from a backup that the store pauses only at the party's first call. That call comes before
    /// any page, but people may ask earlier.
    async fn shared_before_first_call(
        &self,
        party: MemberId,
        records: &BTreeSet<RecordId>,
        reading: InputsPurpose,
    ) -> Result<BTreeSet<RecordId>, AppError> {
        if reading == InputsPurpose::ForPeople
            && let Some(restored) = restored::last(&self.store).await?
            && self.resume_point(party).await?.is_none_or(|point| point.incarnation < restored.incarnation)
        {
            let shared = self.store.outbox().shared_by_among(party, restored.at, records).await;
            return Ok(shared.map_err(InternalError::Store)?);
        }
        Ok(BTreeSet::new())
    }

    async fn resume_point(&self, party: MemberId) -> Result<Option<ResumePoint>, AppError> {
        Ok(self.store.outbox().resume_point(party).await.map_err(InternalError::Store)?)
    }
}

/// The terms of a copy are compared only where a pause asks for them.
fn holding(candidate: &DeliveryCandidate, last_item: Option<&LastItem>, pauses: Pauses) -> PartyCopyState {
    let Some(item) = last_item else { return PartyCopyState::Nothing };
    if item.is_retracted {
        return PartyCopyState::Retracted;
    }
    if item.is_unconfirmed {
        return PartyCopyState::Unconfirmed(item.level);
    }
    let share = candidate.share.as_ref().filter(|_| pauses.freezing().is_some() || pauses.by_restore);
    let has_terms = share.and_then(|share| is_within_terms(share, item, &candidate.links));
    PartyCopyState::Copy(HeldCopy {
        view: item.level,
        is_present_version: item.version == candidate.version,
        has_terms_of_share: has_terms.unwrap_or(!pauses.by_restore),
        until: item.until,
        is_refused: item.is_refused,
    })
}
