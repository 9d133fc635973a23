//! After a loss of this node's store, partners prove which of its records they hold.

use std::collections::BTreeMap;

use comity_core::audit::access::AccessedResource;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::release::ReleaseLevel;
use comity_core::sharing::view::{Change, DiscoverView, LinksView, PageItem, PageStatement, ProvenItem, ViewName};
use comity_core::values::canonical;
use comity_core::{FieldProblem, MemberId, RecordId, Timestamp, Violations};
use comity_policy::{Delivery, HeldCopy, PartyCopyState};
use comity_store::records::StoredShare;
use comity_store::sharing::outbox::{DeliveryCandidate, HeldDecisions, HeldRecord, PartyAccess};
use ed25519_dalek::VerifyingKey;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::policies::delivery_inputs::InputsPurpose;
use crate::policies::terms::terms_digest;
use crate::restored;

/// A notice to a partner, sent between pages, that this node's store was restored.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct LossNotice {
    /// Asks the partner to report the copies that it received up to this number; 0 asks for nothing.
    pub held_up_to: u64,
    /// How many records it proved to hold that this node's store has lost, and that are not recalled.
    pub lost: u64,
    /// When this node's store was restored or replaced by an empty one, if that was recent.
    pub restored: Option<Timestamp>,
}

impl Exchange {
    /// The notice to send to a partner when no page is due.
    ///
    /// # Errors
    /// The store cannot be read.
    #[boxed]
    pub async fn loss_notice(&self, partner: MemberId) -> Result<LossNotice, AppError> {
        // INVARIANT: a suspended or expelled party learns nothing of a loss.
        if !self.members.exchanges_with(partner) {
            return Ok(LossNotice::default());
        }
        // INVARIANT: this follows from the clock and the declared loss alone, and not from what is withheld from the partner.
        let restored = restored::lately(&self.store).await?.map(|restored| restored.at);
        let resume_point = self.store.outbox().resume_point(partner).await.map_err(InternalError::Store)?;
        let Some(resume_point) = resume_point else { return Ok(LossNotice { restored, ..Default::default() }) };
        let lost = self.store.lost_records().held_by(partner).await.map_err(InternalError::Store)?;
        Ok(LossNotice { held_up_to: if resume_point.is_answered { 0 } else { resume_point.number }, lost, restored })
    }

    /// Stores the copies that a partner proves to hold, and ignores those without a valid proof. `is_all` marks the
    /// last batch.
    ///
    /// # Errors
    /// The partner was not asked, or the store or the access log failed.
    #[boxed]
    pub async fn note_held_copies(
        &self,
        partner: MemberId,
        held: Vec<ProvenItem>,
        is_all: bool,
    ) -> Result<(), AppError> {
        let state = self.partner_state(partner).ok_or(AppError::NotFound("partner"))?;
        if self.loss_notice(partner).await?.held_up_to == 0 {
            return Err(Violations::one("held", FieldProblem::NotAllowed.explained("was not asked for")).into());
        }
        let mut keys = self.members.node_keys_ever(self.members.member());
        keys.push(self.members.keys().node.verifying_key());
        let records = self.proven(partner, &held, &keys);
        if !records.is_empty() {
            let touched = records.keys().map(|record| AccessedResource {
                resource: record.to_string(),
                version: None,
                view: Some("held".to_owned()),
                because: Vec::new(),
            });
            let from = format!("node of {partner}");
            self.access_log.record_own("hear what is held", from, Some(partner), touched.collect()).await?;
            // One page at a time: numbers are given in order.
            let _guard = state.paging.lock().await;
            let _policy_guard = self.policies.lock_pages(partner).await;
            let decisions = self.decide_held(partner, &records).await?;
            let records = records.into_values().collect();
            let noted = self.store.outbox().note_held(partner, records, decisions, comity_system::now());
            noted.await.map_err(InternalError::Store)?;
        }
        if is_all {
            self.store.outbox().note_answered(partner, comity_system::now()).await.map_err(InternalError::Store)?;
        }
        // Earlier recalls of lost records now go to this partner, too.
        self.recalls.notify_recalls();
        Ok(())
    }

    /// Decides on the copies that a partner holds, so that those that are up to date leave the queue. The store
    /// queues those of lost versions and shares, whatever is decided here.
    async fn decide_held(
        &self,
        partner: MemberId,
        held: &BTreeMap<RecordId, HeldRecord>,
    ) -> Result<HeldDecisions, AppError> {
        let party = self.members.party(partner).ok_or(AppError::NotFound("partner"))?;
        let records: Vec<RecordId> = held.keys().copied().collect();
        let candidates = self.store.outbox().candidates(partner, &records).await.map_err(InternalError::Store)?;
        let mut situations = self.policies.situations(&party, &candidates, InputsPurpose::NEW_ITEMS).await?;
        for (candidate, situation) in candidates.iter().zip(&mut situations) {
            situation.holds =
                held.get(&candidate.record).map_or(PartyCopyState::Nothing, |copy| holding(candidate, copy));
        }
        let decided = self.decide_all(&party, &candidates, &situations, InputsPurpose::NEW_ITEMS).await?;
        let mut decisions = HeldDecisions::default();
        for ((candidate, situation), decision) in candidates.iter().zip(situations).zip(decided) {
            let Some(held) = held.get(&candidate.record) else { continue };
            let ends_pause = self.policies.ends_pause(&party, candidate, &situation);
            if ends_pause {
                decisions.no_longer_withheld.insert(candidate.record);
            }
            if decision.delivery == Delivery::Nothing(NoAccess::Policy) && !self.policies.is_unconfirmed(partner) {
                decisions.ended_by_policy.insert(candidate.record);
            }
            let is_settled = match decision.delivery {
                Delivery::Send { .. } => candidate.version == held.version && decision.access() == Some(held.access),
                // The report alone takes no paused copy away. It stays listed until a person decides.
                Delivery::Keep(NoAccess::Withheld) | Delivery::Nothing(NoAccess::Withheld) => true,
                Delivery::Keep(_) | Delivery::Nothing(_) => false,
            };
            if is_settled {
                decisions.settled.insert(candidate.record);
            }
        }
        Ok(decisions)
    }

    /// The reported copies that have a valid proof.
    ///
    /// INVARIANT: a partner's report has an effect only for items that this member's node released to that partner.
    fn proven(&self, partner: MemberId, held: &[ProvenItem], keys: &[VerifyingKey]) -> BTreeMap<RecordId, HeldRecord> {
        let expected = (self.members.genesis.federation(), self.members.member(), partner);
        let mut records = BTreeMap::new();
        // Items of one page are adjacent, so each page is verified once.
        let mut page: Option<(&[u8], PageStatement)> = None;
        for item in held {
            let known = page.take().filter(|(envelope, _)| *envelope == item.page.as_slice());
            let statement = known.map_or_else(|| item.verify_page(keys), |(_, statement)| Ok(statement));
            let read = statement.and_then(|statement| Ok((item.verify_item(&statement)?, statement)));
            match read {
                Ok((read, statement)) => {
                    if (statement.federation, statement.from, statement.to) == expected {
                        records.extend(held_copy(&read, statement.released_at).map(|copy| (read.record, copy)));
                    } else {
                        tracing::warn!(%partner, "skipped a reported copy that was released to another party");
                    }
                    page = Some((&item.page, statement));
                }
                Err(error) => {
                    tracing::warn!(%partner, %error, "skipped a reported copy without a valid proof");
                }
            }
        }
        records
    }
}

fn holding(candidate: &DeliveryCandidate, copy: &HeldRecord) -> PartyCopyState {
    PartyCopyState::Copy(HeldCopy {
        view: copy.access.level,
        is_present_version: candidate.version == copy.version,
        has_terms_of_share: candidate.share.as_ref().is_some_and(|share| keeps_terms(share, copy)),
        until: copy.access.until,
        is_refused: false,
    })
}

/// Whether a share ends no later than a copy, and has its purpose.
fn keeps_terms(share: &StoredShare, copy: &HeldRecord) -> bool {
    let is_as_short = copy.access.until.is_none_or(|held| share.until.is_some_and(|until| until <= held));
    is_as_short && share.onward.as_ref().map(|onward| &onward.purpose) == copy.purpose.as_ref()
}

/// The version and access that an item gave to a party; `None` for a retraction.
fn held_copy(item: &PageItem, released_at: Timestamp) -> Option<HeldRecord> {
    let Change::Upsert(documents) = &item.change else { return None };
    let (mut discover, mut links, mut level): (Option<DiscoverView>, _, _) = (None, Vec::new(), ReleaseLevel::Discover);
    for document in documents {
        let text = document.text.as_bytes();
        match document.view {
            ViewName::Discover => discover = canonical::from_slice(text).ok(),
            ViewName::Read => level = level.max(ReleaseLevel::Read),
            ViewName::ReadSources => level = level.max(ReleaseLevel::ReadSources),
            ViewName::Links => links = canonical::from_slice::<LinksView>(text).ok()?.links,
        }
    }
    let DiscoverView { version, terms, .. } = discover?;
    let until = terms.as_ref().and_then(|terms| terms.until);
    let access = PartyAccess { level, shown: terms_digest(terms.as_ref(), &links), until };
    let purpose = terms.and_then(|terms| terms.purpose);
    Some(HeldRecord { record: item.record, number: item.number, version, access, purpose, released_at })
}
