//! Who has which of this member's records, as far as a person may know. Records, lists and tasks all ask here.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::messages::reason::Reason;
use comity_core::sharing::holder::{Holder, HolderState};
use comity_core::{Marking, MemberId, RecordId, SpiffeId, Timestamp};
use comity_policy::Delivery;
use comity_store::records::StoredRecord;
use comity_store::sharing::outbox::SentCopy;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::records::reading::RecordReader;
use crate::restored;

/// How many records are looked at in one step.
const STEP_RECORDS: usize = 1_000;

/// A copy that a party has of an own record.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct HeldRecord {
    pub record: RecordId,
    pub holder: Holder,
    /// That of the version that the party has.
    pub marking: Marking,
}

impl RecordReader {
    /// The copies of these records that one party has, or that any party has.
    ///
    /// INVARIANT: the person is cleared for the record as it is now, and for the version that the party has.
    pub(crate) async fn held_copies(
        &self,
        person: &SpiffeId,
        party: Option<MemberId>,
        records: &[RecordId],
    ) -> Result<Vec<HeldRecord>, AppError> {
        let mut copies = self.store.outbox().sent_copies(party, records).await.map_err(InternalError::Store)?;
        self.note_waiting_retractions(&mut copies).await?;
        let ids = Vec::from_iter(BTreeSet::from_iter(copies.iter().map(|copy| copy.record)));
        let histories = self.store.markings().histories(&ids).await.map_err(InternalError::Store)?;
        let mut held = Vec::with_capacity(copies.len());
        for SentCopy { record, holder, .. } in copies {
            let history = histories.get(&record).map(Vec::as_slice).unwrap_or_default();
            let Some(newest) = history.last() else { continue };
            // A restored store may not know the version.
            let sent = history.iter().rfind(|it| it.version == holder.version).unwrap_or(newest);
            if [newest, sent].iter().all(|version| self.policies.may_discover_version(person, record, version)) {
                held.push(HeldRecord { record, holder, marking: sent.marking.clone() });
            }
        }
        Ok(held)
    }

    /// A retraction gets its number only when its party connects. Until then it is a queued record that is denied.
    async fn note_waiting_retractions(&self, copies: &mut [SentCopy]) -> Result<(), AppError> {
        let mut queued = BTreeMap::<MemberId, Vec<RecordId>>::new();
        for copy in copies.iter().filter(|copy| copy.is_queued && self.members.exchanges_with(copy.holder.party)) {
            queued.entry(copy.holder.party).or_default().push(copy.record);
        }
        let mut denied = BTreeSet::new();
        for (member, records) in queued {
            let Some(party) = self.members.party(member) else { continue };
            for (candidate, _, delivery) in self.policies.deliveries(&party, &records).await? {
                if matches!(delivery, Delivery::Nothing(_)) {
                    denied.insert((candidate.record, member));
                }
            }
        }
        for SentCopy { record, holder, .. } in copies {
            if holder.can_read() && denied.contains(&(*record, holder.party)) {
                holder.state = HolderState::Retracting;
            }
        }
        Ok(())
    }

    /// What a party holds, in the order of ids from the one after `after` on. It ends with the first record that brings
    /// it to `limit` copies. Hidden records do not make it shorter.
    ///
    /// # Errors
    /// The party is not in the roster.
    #[boxed]
    pub async fn held_by(
        &self,
        person: &SpiffeId,
        party: MemberId,
        mut after: Option<RecordId>,
        limit: usize,
    ) -> Result<Vec<HeldRecord>, AppError> {
        self.members.ensure_in_roster(party, "party")?;
        let mut held: Vec<HeldRecord> = Vec::new();
        loop {
            let step = self.store.outbox().concerned(party, after, STEP_RECORDS).await.map_err(InternalError::Store)?;
            let Some(last) = step.last() else { return Ok(held) };
            after = Some(*last);
            let copies = self.held_copies(person, Some(party), &step).await?;
            // The database may sort ids otherwise than this program, and its order decides where a page continues.
            let mut by_record = BTreeMap::<RecordId, Vec<HeldRecord>>::new();
            copies.into_iter().for_each(|copy| by_record.entry(copy.record).or_default().push(copy));
            for copies in step.iter().filter_map(|record| by_record.remove(record)) {
                held.extend(copies);
                if held.len() >= limit {
                    return Ok(held);
                }
            }
        }
    }

    /// Whether a party may hold more than [`Self::held_by`] lists, because this node's store has lost something.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn may_hold_more(&self, person: &SpiffeId, party: MemberId) -> Result<bool, AppError> {
        let lost = self.store.lost_records().held_by(party).await.map_err(InternalError::Store)?;
        Ok((lost > 0 && self.visibility.may_see_lost(person)) || self.loss_in_doubt(&[party], None).await?.is_some())
    }

    /// Whether a record from this time may have more holders than are known, for the same reason.
    pub(crate) async fn may_have_more_holders(&self, created: Timestamp) -> Result<bool, AppError> {
        Ok(self.loss_that_hides_holders(created).await?.is_some())
    }

    /// The time of the loss for which [`Self::may_have_more_holders`] holds. It holds for all records up to that time.
    pub(super) async fn loss_that_hides_holders(&self, created: Timestamp) -> Result<Option<Timestamp>, AppError> {
        self.loss_in_doubt(&self.members.recall_sources(), Some(created)).await
    }

    /// The refusal to recall a record of which no release is known.
    pub(crate) async fn nobody_to_recall_from(&self, row: &StoredRecord) -> Result<AppError, AppError> {
        let problem = match self.may_have_more_holders(row.created).await? {
            true => format!(
                "this node knows of no release of {}, but its database has had a loss: withdraw it, and take \
                 it back from each suspended or expelled party that may have it",
                row.id
            ),
            false => format!("{} was never released to anybody: withdraw it instead", row.id),
        };
        Ok(AppError::Precondition { reason: Reason::NothingToRecall, problem })
    }

    async fn loss_in_doubt(
        &self,
        parties: &[MemberId],
        created: Option<Timestamp>,
    ) -> Result<Option<Timestamp>, AppError> {
        let Some(loss) = restored::last(&self.store).await? else { return Ok(None) };
        if created.is_some_and(|created| created > loss.at) {
            return Ok(None);
        }
        if restored::is_recent(&loss) {
            return Ok(Some(loss.at));
        }
        for party in parties {
            let resume_point = self.store.outbox().resume_point(*party).await.map_err(InternalError::Store)?;
            if restored::lacks_report(Some(loss), resume_point.as_ref()) {
                return Ok(Some(loss.at));
            }
        }
        Ok(None)
    }
}
