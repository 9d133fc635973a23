//! What people are told that partners get of records: by the shares in force, and by those that wait for approval.

use std::collections::BTreeMap;

use comity_core::approvals::approval::CautionCode;
use comity_core::messages::reason::Reason;
use comity_core::records::document::Document;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::sharing::release::{Party, PartyStatus, ReleaseLevel, Share};
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::{MemberId, RecordId, SpiffeId};
use comity_policy::{Delivery, DeliveryInputs, Explanation, deliver, gains_by_share};
use comity_store::records::{StoredRecord, StoredShare};
use comity_store::sharing::outbox::DeliveryCandidate;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::Policies;
use crate::policies::change_cautions::ChangeCautions;
use crate::policies::deliveries::times_of_change;
use crate::policies::delivery_inputs::InputsPurpose;

/// The most denials that are explained.
const EXPLAINED_MAX: usize = 20;

/// What an action does to shares.
#[derive(Debug, Clone, Copy)]
pub(crate) enum ProposedChange<'a> {
    /// A share or a grant on these terms.
    Share(Share),
    /// A new version for the present shares. Without a document, it has the links and the format of the present one.
    Revision(Option<&'a Document>),
}

/// How a suspended or expelled party counts.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum InactivePartyRule {
    GetsNothing,
    /// Treats a suspended party as active. This is for an approver, whose decision takes effect on a readmission.
    AsIfActive,
}

impl Policies {
    /// The shares of these records that give a party nothing new, each with its cause.
    pub(crate) async fn causes(
        &self,
        reader: &SpiffeId,
        party: MemberId,
        records: &[RecordId],
    ) -> Result<BTreeMap<RecordId, NoAccess>, AppError> {
        let mut causes: BTreeMap<RecordId, NoAccess> = records.iter().map(|id| (*id, NoAccess::Policy)).collect();
        let Some(party) = self.members.party(party) else { return Ok(causes) };
        for (candidate, situation, delivery) in self.deliveries(&party, records).await? {
            match self.cause_for(reader, &candidate, &situation, delivery).await? {
                Some(cause) => causes.insert(candidate.record, cause),
                None => causes.remove(&candidate.record),
            };
        }
        Ok(causes)
    }

    /// What partners get of records once an action is carried out.
    pub(crate) async fn preview_releases(
        &self,
        reader: &SpiffeId,
        parties: &[MemberId],
        records: &[RecordId],
        proposed: ProposedChange<'_>,
        inactive: InactivePartyRule,
    ) -> Result<Vec<ReleasePreview>, AppError> {
        let mut reached = Vec::new();
        let mut explained = 0;
        for party in parties.iter().filter_map(|party| self.members.party(*party)) {
            let status = if inactive == InactivePartyRule::AsIfActive { PartyStatus::Active } else { party.status };
            let party = Party { status, ..party };
            for (candidate, situation) in self.situations_after(&party, records, proposed).await? {
                let (delivery, _) = self.delivery(&party, &candidate, &situation);
                let missing = if delivery.view().is_some() {
                    Vec::new()
                } else if let Some(obstacle) = self.obstacle_for(reader, &party, &candidate, delivery).await? {
                    vec![obstacle]
                } else if delivery == Delivery::Nothing(NoAccess::HeldBack) {
                    let needed = candidate.document_version;
                    vec![Obstacle::DocumentVersion { party: party.member, needed, supported: party.document_version }]
                } else if explained < EXPLAINED_MAX {
                    explained += 1;
                    self.explain_rules(&party, &candidate, &situation).missing
                } else {
                    Vec::new()
                };
                reached.push(ReleasePreview::new(party.member, candidate.record, delivery.view(), &missing));
            }
        }
        Ok(reached)
    }

    /// What partners get by an action only when a rule ends, or when they are readmitted.
    pub(crate) async fn later_gains(
        &self,
        parties: &[MemberId],
        records: &[RecordId],
        proposed: ProposedChange<'_>,
    ) -> Result<Vec<CautionCode>, AppError> {
        let mut later = ChangeCautions::default();
        for party in parties.iter().filter_map(|party| self.members.party(*party)) {
            if party.status == PartyStatus::Active && times_of_change(&party, &[&self.in_force.load()]).len() == 1 {
                continue;
            }
            for (candidate, situation) in self.situations_after(&party, records, proposed).await? {
                for gain in gains_by_share(&situation, &self.permissions(&party, &candidate, &situation)) {
                    later.note(gain.when, party.member, candidate.record, true);
                }
            }
        }
        Ok(later.into_cautions())
    }

    /// Loads the records that exist, each with the situation that it has once an action is carried out.
    async fn situations_after(
        &self,
        party: &Party,
        records: &[RecordId],
        proposed: ProposedChange<'_>,
    ) -> Result<Vec<(DeliveryCandidate, DeliveryInputs)>, AppError> {
        let candidates = self.store.outbox().candidates(party.member, records).await;
        let mut candidates = candidates.map_err(InternalError::Store)?;
        if let ProposedChange::Revision(Some(document)) = proposed {
            for candidate in &mut candidates {
                candidate.links = document.links().to_vec();
                candidate.document_version = document.version();
            }
        }
        if let ProposedChange::Share(Share { until, .. }) = proposed {
            // The proposal of a covering note is shared by the same action.
            for proposal in candidates.iter_mut().filter_map(|candidate| candidate.accompanied.as_mut()) {
                proposal.share = Some(StoredShare { until, onward: None });
            }
        }
        let situations = self.situations(party, &candidates, InputsPurpose::ForPeople).await?;
        let situations = situations.into_iter().map(|situation| match proposed {
            ProposedChange::Share(terms) => situation.shared_on(terms),
            ProposedChange::Revision(_) => situation.revised(),
        });
        Ok(candidates.into_iter().zip(situations).collect())
    }

    /// Explains a partner's access to one of this member's records, and what prevents more.
    ///
    /// # Errors
    /// There is no such record, or the officer may not know of it; or the party is not a partner.
    #[boxed]
    pub async fn explain_release(
        &self,
        officer: &SpiffeId,
        record: RecordId,
        party: MemberId,
    ) -> Result<Explanation, AppError> {
        self.members.ensure_partner(party, "party")?;
        let party = self.members.party(party).ok_or(AppError::NotFound("partner"))?;
        let found = self.deliveries(&party, &[record]).await?.pop();
        let found = found.filter(|(candidate, ..)| self.may_discover(officer, candidate));
        let (candidate, situation, delivery) = found.ok_or(AppError::NotFound(record.kind().as_str()))?;
        let mut explained = self.explain_rules(&party, &candidate, &situation);
        let because = if candidate.taken_back { comity_core::audit::access::TAKEN_BACK } else { "share-again" };
        // A level that the policy allows without the lower ones is shown as the policy has it.
        for state in explained.actions.iter_mut().take_while(|state| state.decision.allow) {
            if Some(state.action) > delivery.view() {
                state.decision.allow = false;
                state.decision.because = vec![because.to_owned()];
            }
        }
        // A decision has the time at which the sender must decide again, which may be the end of an unrelated rule.
        let ends = self.ends_of_answers(&party, &candidate, situation);
        for state in &mut explained.actions {
            state.decision.until = ends.get(&state.action).copied();
        }
        // A pause is named even while the policy allows no more than it, because a wider policy would not help.
        let at_best = deliver(&situation.as_if_active(), Ok(ReleaseLevel::ReadSources), comity_system::now());
        if let Some(obstacle) = self.obstacle_for(officer, &party, &candidate, at_best).await? {
            explained.missing.insert(0, obstacle);
        }
        Ok(explained)
    }

    /// Refuses a new version of a record that would not reach one of the parties with which it is shared.
    pub(crate) async fn ensure_change_arrives(
        &self,
        row: &StoredRecord,
        document: &Document,
        parties: &[MemberId],
    ) -> Result<(), AppError> {
        let record = row.id;
        self.ensure_no_lost_share(record).await?;
        let has_other_links = document.links() != row.document.links();
        for &party in parties {
            let problem = match self.pause_against_change(record, party, None).await? {
                Some(NoAccess::Withheld) => return Err(paused_by_restore(record, party)),
                Some(_) => {
                    format!(
                        "{party} gets no new version of {record} by its share: first take it back, or share it again"
                    )
                }
                None if has_other_links
                    && self.pause_against_change(record, party, Some(document)).await?.is_some() =>
                {
                    format!(
                        "the new text links {record} to an annulled entry, which would pause its share with {party}: \
                         edit the record with --end-shares, and share it again"
                    )
                }
                None => continue,
            };
            return Err(AppError::Precondition { reason: Reason::RecordState, problem });
        }
        Ok(())
    }

    /// Refuses while a party may have a record on other terms than this store knows.
    pub(crate) async fn ensure_terms_are_known(&self, record: RecordId, party: MemberId) -> Result<(), AppError> {
        match self.pause_against_change(record, party, None).await? {
            Some(NoAccess::Withheld) => Err(paused_by_restore(record, party)),
            _ => Ok(()),
        }
    }

    /// The pause that would keep a new version from a party under any policy, although it could have the present one.
    async fn pause_against_change(
        &self,
        record: RecordId,
        party: MemberId,
        document: Option<&Document>,
    ) -> Result<Option<NoAccess>, AppError> {
        let Some(party) = self.members.party(party) else { return Ok(None) };
        let found = self.situations_after(&party, &[record], ProposedChange::Revision(document)).await?.pop();
        Ok(found.and_then(|(_, situation)| situation.pause_against_change()))
    }
}

fn paused_by_restore(record: RecordId, party: MemberId) -> AppError {
    let problem = format!(
        "this would not reach the copy that {party} may have of {record}: {}. First take it back (comity recall \
         take-back), or share it again",
        NoAccess::Withheld.in_words()
    );
    AppError::Precondition { reason: Reason::ShareWithheld, problem }
}
