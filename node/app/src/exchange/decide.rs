//! Turns what a partner gets of records into the items of its pages: the level, the terms and the links.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::audit::access::TAKEN_BACK;
use comity_core::records::document::LinkTarget;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::release::{Party, ReleaseLevel};
use comity_core::{MemberId, RecordId};
use comity_policy::{Delivery, DeliveryInputs, Level, PartyCopyState};
use comity_store::sharing::outbox::DeliveryCandidate;

use crate::error::{AppError, InternalError};
use crate::exchange::Exchange;
use crate::exchange::decision::Decision;
use crate::policies::delivery_inputs::InputsPurpose;
use crate::policies::terms::terms_of;

impl Exchange {
    /// Returns one decision for each candidate. `situations` are in the same order as `candidates`, and `reading` says
    /// how they were read.
    pub(super) async fn decide_all(
        &self,
        party: &Party,
        candidates: &[DeliveryCandidate],
        situations: &[DeliveryInputs],
        reading: InputsPurpose,
    ) -> Result<Vec<Decision>, AppError> {
        let discovers = self.discovered_targets(party, candidates, reading).await?;
        // INVARIANT: no view links to a record that its reader may not discover.
        let named = |target: &LinkTarget| match target {
            LinkTarget::Entry(_) => true,
            LinkTarget::Record(record) => discovers.contains(record) || record.originator() == party.member,
        };
        let decisions = candidates.iter().zip(situations).map(|(candidate, situation)| {
            let (delivery, level) = self.policies.delivery(party, candidate, situation);
            Decision {
                links: match delivery.view() {
                    Some(ReleaseLevel::Read | ReleaseLevel::ReadSources) => {
                        candidate.links.iter().filter(|link| named(link)).cloned().collect()
                    }
                    Some(ReleaseLevel::Discover) | None => Vec::new(),
                },
                terms: delivery.view().and(candidate.share.as_ref()).and_then(terms_of),
                delivery,
                until: level.until,
                because: because(delivery, level),
            }
        });
        Ok(decisions.collect())
    }

    /// Decides queued rows, and returns those that are to be sent or refused. A row of which the partner keeps what it
    /// has leaves the queue.
    pub(super) async fn decide_rows(
        &self,
        party: &Party,
        rows: Vec<DeliveryCandidate>,
    ) -> Result<Vec<(DeliveryCandidate, Decision)>, AppError> {
        let situations = self.policies.situations(party, &rows, InputsPurpose::NEW_ITEMS).await?;
        let decisions = self.decide_all(party, &rows, &situations, InputsPurpose::NEW_ITEMS).await?;
        let mut decided = Vec::with_capacity(rows.len());
        self.note_reported_copies(party.member, &rows, &decisions).await?;
        let mut unpaused = BTreeSet::new();
        let mut kept = BTreeMap::new();
        let mut ends = Vec::new();
        for ((row, situation), decision) in rows.into_iter().zip(situations).zip(decisions) {
            if self.policies.ends_pause(party, &row, &situation) {
                unpaused.insert(row.record);
            }
            if matches!(decision.delivery, Delivery::Keep(_)) {
                kept.insert(row.record, row.ticket);
                // A lost version or share is kept only while the policy allows it, and a rule may end.
                if let (PartyCopyState::Lost(_), Some(until)) = (situation.holds, decision.until) {
                    ends.push((row.record, until));
                }
            } else {
                decided.push((row, decision));
            }
        }
        if !unpaused.is_empty() {
            self.store.outbox().end_withholding(party.member, unpaused).await.map_err(InternalError::Store)?;
        }
        if !ends.is_empty() {
            self.store.outbox().decide_again_at(party.member, ends).await.map_err(InternalError::Store)?;
        }
        if !kept.is_empty() {
            self.store.outbox().dismiss(party.member, kept).await.map_err(InternalError::Store)?;
        }
        Ok(decided)
    }

    /// People are told of each reported copy that the policy ends, until the party gets the record again.
    async fn note_reported_copies(
        &self,
        party: MemberId,
        rows: &[DeliveryCandidate],
        decisions: &[Decision],
    ) -> Result<(), AppError> {
        let mut ended = Vec::new();
        let mut sent_again = Vec::new();
        for (row, decision) in rows.iter().zip(decisions).filter(|(row, _)| row.reported_as_present().is_some()) {
            match decision.delivery {
                Delivery::Nothing(NoAccess::Policy) => ended.push(row.record),
                Delivery::Send { .. } => sent_again.push(row.record),
                Delivery::Nothing(_) | Delivery::Keep(_) => {}
            }
        }
        if ended.is_empty() && sent_again.is_empty() {
            return Ok(());
        }
        Ok(self.store.outbox().note_decided_copies(party, ended, sent_again).await.map_err(InternalError::Store)?)
    }

    /// The own records to which candidates link, and that the party gets. None is from a share that a restore pauses.
    async fn discovered_targets(
        &self,
        party: &Party,
        candidates: &[DeliveryCandidate],
        reading: InputsPurpose,
    ) -> Result<BTreeSet<RecordId>, AppError> {
        let links = candidates.iter().flat_map(|candidate| &candidate.links);
        let targets: BTreeSet<RecordId> = links.filter_map(own_target(self.members.member())).collect();
        if targets.is_empty() {
            return Ok(targets);
        }
        let targets: Vec<RecordId> = targets.into_iter().collect();
        let found = self.store.outbox().candidates(party.member, &targets).await.map_err(InternalError::Store)?;
        let situations = self.policies.situations(party, &found, reading).await?;
        let sent = found.iter().zip(&situations).filter(|(target, situation)| {
            !situation.pauses.by_restore && self.policies.delivery(party, target, situation).0.view().is_some()
        });
        Ok(sent.map(|(target, _)| target.record).collect())
    }
}

fn own_target(own: MemberId) -> impl Fn(&LinkTarget) -> Option<RecordId> {
    move |target| match target {
        LinkTarget::Record(record) if record.originator() == own => Some(*record),
        _ => None,
    }
}

/// The reasons for the access log: those of the policy, unless something else has kept the record back.
fn because(delivery: Delivery, level: Level) -> Vec<String> {
    let word = match delivery.cause() {
        Some(NoAccess::Withdrawn) => TAKEN_BACK,
        _ if delivery.view().is_some() || level.action.is_none() => return level.because,
        Some(NoAccess::Annulled) => "annulled",
        Some(NoAccess::BeforeExpulsion) => "before-expulsion",
        Some(NoAccess::UnseenCondition) => "unseen-condition",
        Some(NoAccess::Withheld) => "withheld",
        _ => return level.because,
    };
    vec![word.to_owned()]
}
