//! Tests and simulates policies before they are applied.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::approvals::action::PolicyAction;
use comity_core::approvals::approval::CautionCode;
use comity_core::sharing::effective_time::EffectiveTime;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::sharing::release::{Party, PartyStatus, ReleaseLevel};
use comity_core::sharing::release_preview::ReleasePreview;
use comity_core::{MemberId, RecordId, SpiffeId};
use comity_policy::{
    Cap, CaseOutcome, Cases, Change, Comparison, DeliveryInputs, InvalidPolicy, PartnerPolicy, Policies as PolicySet,
};
use comity_store::sharing::outbox::DeliveryCandidate;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::Policies;
use crate::policies::change_cautions::ChangeCautions;
use crate::policies::deliveries::times_of_change;

/// How many records are decided in one step.
const STEP_RECORDS: usize = 1_000;
/// The most changes that are named; all are counted.
pub(super) const NAMED_MAX: usize = 1_000;

/// What a policy would change for a partner.
#[derive(Debug, Clone, Default)]
pub struct Simulation {
    /// How many records were decided on: all that are shared with the partner or were ever released to it, and that the officer may know of.
    pub considered: u64,
    /// How many it would see more of than under the policy in force: now, when a rule ends, or on its readmission.
    pub gained: u64,
    /// Of how many that it holds it would see less. A party that is not active keeps them until its readmission.
    pub lost: u64,
    /// The first changes.
    pub changes: Vec<SimulatedRecord>,
    /// How many further changes there are.
    pub unnamed: u64,
    pub cautions: ChangeCautions,
}

/// A record whose decision would change.
#[derive(Debug, Clone)]
pub struct SimulatedRecord {
    pub record: RecordId,
    /// Its marking, as a banner line.
    pub banner: String,
    /// What the partner has of it, or would have, under the policy in force.
    pub before: Option<ReleaseLevel>,
    /// What it would have.
    pub after: Option<ReleaseLevel>,
    /// From when that holds.
    pub from: EffectiveTime,
    /// Which policies would decide.
    pub because: Vec<String>,
}

impl Policies {
    /// Decides cases with the policies in force, one partner's file replaced by `text` where there is one.
    ///
    /// # Errors
    /// The cases are invalid. An invalid policy is an answer, not an error.
    pub fn test_policy(
        &self,
        replaced: Option<(MemberId, &str)>,
        cases: &[u8],
    ) -> Result<Result<Vec<CaseOutcome>, InvalidPolicy>, AppError> {
        let cases = Cases::from_json(cases).map_err(|violations| AppError::from(violations).within("cases"))?;
        let policies = match self.policies_with(replaced)? {
            Ok(policies) => policies,
            Err(invalid) => return Ok(Err(invalid)),
        };
        Ok(Ok(cases.run(&policies, self.members.member(), |member| self.members.party(member), comity_system::now())))
    }

    fn policies_with(&self, replaced: Option<(MemberId, &str)>) -> Result<Result<PolicySet, InvalidPolicy>, AppError> {
        let current = self.in_force.load();
        let Some((party, text)) = replaced else { return Ok(Ok(PolicySet::clone(&current))) };
        Ok(self.check_policy(party, text)?.map(|policy: PartnerPolicy| current.with(policy)))
    }

    /// Says what a policy would change, over the whole store, without applying it.
    ///
    /// # Errors
    /// The party is not a partner, or the store cannot be read. An invalid policy is an answer, not an error.
    #[boxed]
    pub async fn simulate_policy(
        &self,
        officer: &SpiffeId,
        party: MemberId,
        text: &str,
    ) -> Result<Result<Simulation, InvalidPolicy>, AppError> {
        let policies = match self.policies_with(Some((party, text)))? {
            Ok(policies) => policies,
            Err(invalid) => return Ok(Err(invalid)),
        };
        let party = self.members.party(party).ok_or(AppError::NotFound("partner"))?;
        let outbox = self.store.outbox();
        let mut simulation = Simulation::default();
        let mut after = None;
        loop {
            let concerned = outbox.concerned(party.member, after, STEP_RECORDS).await.map_err(InternalError::Store)?;
            let Some(last) = concerned.last().copied() else { return Ok(Ok(simulation)) };
            after = Some(last);
            for (candidate, situation) in self.situations_of(&party, &concerned).await? {
                // INVARIANT: records that are hidden from the officer are not counted.
                if self.may_discover(officer, &candidate) {
                    self.count_changes(&policies, &party, &candidate, &situation, &mut simulation);
                }
            }
            // Let other tasks run.
            tokio::task::yield_now().await;
        }
    }

    /// For an approver: the first records of which a partner would see more or less under a policy, and the number of
    /// the others.
    pub(crate) async fn reached_by_policy(
        &self,
        approver: &SpiffeId,
        party: MemberId,
        text: &str,
    ) -> Result<(Vec<ReleasePreview>, u64), AppError> {
        let simulation = match self.simulate_policy(approver, party, text).await {
            Ok(Ok(simulation)) => simulation,
            // The error is reported when the policy is approved.
            Ok(Err(_)) | Err(AppError::NotFound(_)) => return Ok((Vec::new(), 0)),
            Err(error) => return Err(error),
        };
        let reached = simulation.changes.into_iter().map(|change| {
            let missing = change.after.is_none().then_some(Obstacle::EndedByNewPolicy);
            let widens = Some(change.after > change.before);
            let reached = ReleasePreview::new(party, change.record, change.after, missing.as_slice());
            ReleasePreview { widens, from: Some(change.from), ..reached }
        });
        Ok((reached.collect(), simulation.unnamed))
    }

    /// What a new policy changes only when a rule ends or its party is readmitted, and the last copies that it ends.
    pub(crate) async fn cautions_of_policy(
        &self,
        reader: &SpiffeId,
        action: &PolicyAction,
    ) -> Result<Vec<CautionCode>, AppError> {
        let mut cautions = ChangeCautions::default();
        for (party, new) in self.new_policies(action) {
            let has_ends = times_of_change(&party, &[&self.in_force.load(), &new]).len() > 1;
            let has_lost_version = self.store.outbox().has_reported_lost_version(party.member).await;
            let text = new.get(party.member).map(PartnerPolicy::text).unwrap_or_default();
            if (has_ends || party.status != PartyStatus::Active || has_lost_version.map_err(InternalError::Store)?)
                && let Ok(simulation) = self.simulate_policy(reader, party.member, text).await?
            {
                cautions.add(simulation.cautions);
            }
        }
        Ok(cautions.into_cautions())
    }

    /// Those of these records of which a party would at some time see more under a new policy, whoever may know of
    /// them. Each comes with the cap that prevents that, if it would be more than the party may have now.
    pub(crate) async fn gains_among(
        &self,
        action: &PolicyAction,
        records: &[RecordId],
    ) -> Result<Vec<(RecordId, MemberId, Option<Cap>)>, AppError> {
        let mut gains = Vec::new();
        if records.is_empty() {
            return Ok(gains);
        }
        for (party, new) in self.new_policies(action) {
            for (candidate, situation) in self.situations_of(&party, records).await? {
                let comparison = self.comparison(&new, &party, &candidate, &situation);
                if comparison.changes.iter().any(Change::is_gain) {
                    gains.push((candidate.record, party.member, comparison.cap));
                }
            }
        }
        Ok(gains)
    }

    /// The parties of an action, each with the policies as they would be for it. A text or a party that is no longer
    /// valid is left out, and reported when the action is approved.
    fn new_policies(&self, action: &PolicyAction) -> Vec<(Party, PolicySet)> {
        let (text, parties) = match action {
            PolicyAction::Policy { party, text, .. } => (text, vec![*party]),
            PolicyAction::Policies(shared) => (&shared.text, shared.replaces.keys().copied().collect()),
            PolicyAction::People { .. } => return Vec::new(),
        };
        let with_policies =
            |party| Some((self.members.party(party)?, self.policies_with(Some((party, text))).ok()?.ok()?));
        parties.into_iter().filter_map(with_policies).collect()
    }

    fn count_changes(
        &self,
        new: &PolicySet,
        party: &Party,
        candidate: &DeliveryCandidate,
        situation: &DeliveryInputs,
        simulation: &mut Simulation,
    ) {
        let Comparison { mut changes, ends_last_copy, .. } = self.comparison(new, party, candidate, situation);
        if ends_last_copy {
            simulation.cautions.note_last_copy(party.member, candidate.record);
        }
        for change in &changes {
            simulation.cautions.note(change.when, party.member, candidate.record, change.is_gain());
        }
        // Released clients say of every loss that it comes with the approval.
        changes.retain(|change| change.is_gain() || change.when != EffectiveTime::OnReadmission);
        simulation.considered += 1;
        simulation.gained += u64::from(changes.iter().any(Change::is_gain));
        simulation.lost += u64::from(!changes.iter().all(Change::is_gain));
        for Change { at, when: from, before, after } in changes {
            if simulation.changes.len() >= NAMED_MAX {
                simulation.unnamed += 1;
                continue;
            }
            let because = self.permission(new, party, candidate, situation, at).1.because;
            let banner = candidate.marking.to_string();
            simulation.changes.push(SimulatedRecord { record: candidate.record, banner, before, after, from, because });
        }
    }
}
