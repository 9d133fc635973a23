//! Tests, explains and simulates policies before they are applied.

#![allow(missing_docs, reason = "a name that says everything needs no comment")]

use comity_core::obstacle::Obstacle;
use comity_core::reached::Reached;
use comity_core::release::{Action as View, Party, PartyStatus};
use comity_core::{MemberId, RecordId, SpiffeId, Timestamp};
use comity_policy::{CaseOutcome, Cases, Explanation, InvalidPolicy, PartnerPolicy, Policies as PolicySet};
use comity_store::outbox::Candidate;

use crate::boxed::boxed;
use crate::error::{AppError, InternalError};
use crate::policies::Policies;
use crate::policies::ceilings::Ceilings;
use crate::policies::releases::share_of;

/// How many records are decided in one step.
const STEP_RECORDS: usize = 1_000;
/// The most changes that are named; all are counted.
const NAMED_MAX: usize = 1_000;

/// What a policy would change for a partner.
#[derive(Debug, Clone, Default)]
pub struct Simulation {
    /// How many records were decided on: all that are shared with the partner or were ever released to it, and that the officer may know of.
    pub considered: u64,
    /// How many it would see more of than now.
    pub gained: u64,
    /// How many it would see less of.
    pub lost: u64,
    /// The first changes.
    pub changes: Vec<Simulated>,
    /// How many further changes there are.
    pub unnamed: u64,
}

/// A record whose decision would change.
#[derive(Debug, Clone)]
pub struct Simulated {
    pub record: RecordId,
    /// Its marking, as a banner line.
    pub banner: String,
    /// What the partner may have of it now.
    pub before: Option<View>,
    /// What it would have.
    pub after: Option<View>,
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
        let found = self.store.outbox().candidates(party.member, &[record]).await.map_err(InternalError::Store)?;
        let candidate = found.into_iter().next().filter(|candidate| self.may_discover(officer, candidate));
        let candidate = candidate.ok_or(AppError::NotFound(record.kind().as_str()))?;
        let header = self.candidate_header(&candidate);
        let share = candidate.share.as_ref().map(share_of);
        let mut explained =
            self.in_force.load().explain(self.members.member(), &party, &header, share.as_ref(), comity_system::now());
        if candidate.taken_back {
            explained.missing.insert(0, Obstacle::Withdrawn { record });
        } else {
            self.explain_ceilings(&candidate, &mut explained).await?;
        }
        Ok(explained)
    }

    async fn explain_ceilings(&self, candidate: &Candidate, explained: &mut Explanation) -> Result<(), AppError> {
        let Explanation { party, record, .. } = *explained;
        let ceilings = self.ceilings(party, std::slice::from_ref(candidate)).await?;
        if ceilings.condition_denies(record, View::ReadSources) {
            explained.missing.insert(0, Obstacle::UnseenCondition { party });
        }
        if self.is_plainly_annulled(candidate) && ceilings.annulment_denies(record, View::ReadSources) {
            explained.missing.insert(0, Obstacle::Annulled { record });
        } else if ceilings.annulment_denies(record, View::Discover) {
            explained.missing.insert(0, Obstacle::NotShared { party });
        } else if ceilings.annulment_denies(record, View::ReadSources) {
            explained.missing.insert(0, Obstacle::ShareFrozen { party });
        }
        for state in explained.actions.iter_mut().filter(|state| state.decision.allow) {
            if ceilings.annulment_denies(record, state.action) || ceilings.condition_denies(record, state.action) {
                state.decision.allow = false;
                state.decision.because = vec!["share-again".to_owned()];
            }
        }
        Ok(())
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
        let party = self.once_readmitted(party).ok_or(AppError::NotFound("partner"))?;
        let outbox = self.store.outbox();
        let mut simulation = Simulation::default();
        let mut after = None;
        loop {
            let concerned = outbox.concerned(party.member, after, STEP_RECORDS).await.map_err(InternalError::Store)?;
            let Some(last) = concerned.last().copied() else { return Ok(Ok(simulation)) };
            after = Some(last);
            let candidates = outbox.candidates(party.member, &concerned).await.map_err(InternalError::Store)?;
            let (ceilings, now) = (self.ceilings(party.member, &candidates).await?, comity_system::now());
            // INVARIANT: records that are hidden from the officer are not counted.
            for candidate in candidates.iter().filter(|it| self.may_discover(officer, it)) {
                self.simulate(&party, (&policies, &ceilings), candidate, now, &mut simulation);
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
    ) -> Result<(Vec<Reached>, u64), AppError> {
        let simulation = match self.simulate_policy(approver, party, text).await {
            Ok(Ok(simulation)) => simulation,
            // The error is reported when the policy is approved.
            Ok(Err(_)) | Err(AppError::NotFound(_)) => return Ok((Vec::new(), 0)),
            Err(error) => return Err(error),
        };
        let reached = simulation.changes.into_iter().map(|change| {
            let missing = change.after.is_none().then_some(Obstacle::EndedByNewPolicy);
            let widens = Some(change.after > change.before);
            Reached { widens, ..Reached::new(party, change.record, change.after, missing.as_slice()) }
        });
        Ok((reached.collect(), simulation.unnamed))
    }

    /// Those of these records of which a partner would see more under a policy, whoever may know of them. Each comes
    /// with what it may have now.
    pub(crate) async fn widened_among(
        &self,
        party: MemberId,
        text: &str,
        records: &[RecordId],
    ) -> Result<Vec<(RecordId, Option<View>)>, AppError> {
        // An error is reported when the policy is approved.
        let Ok(Ok(policies)) = self.policies_with(Some((party, text))) else { return Ok(Vec::new()) };
        let Some(party) = self.once_readmitted(party) else { return Ok(Vec::new()) };
        let mut widened = Vec::new();
        for step in records.chunks(NAMED_MAX) {
            let candidates = self.store.outbox().candidates(party.member, step).await.map_err(InternalError::Store)?;
            let ceilings = self.ceilings(party.member, &candidates).await?;
            let now = comity_system::now();
            let mut simulation = Simulation::default();
            for candidate in &candidates {
                self.simulate(&party, (&policies, &ceilings), candidate, now, &mut simulation);
            }
            widened
                .extend(simulation.changes.iter().filter(|it| it.after > it.before).map(|it| (it.record, it.before)));
        }
        Ok(widened)
    }

    /// A suspended or expelled party's policy takes effect on its readmission, and nobody is asked again then.
    fn once_readmitted(&self, member: MemberId) -> Option<Party> {
        Some(Party { status: PartyStatus::Active, ..self.members.party(member)? })
    }

    fn simulate(
        &self,
        party: &Party,
        (policies, ceilings): (&PolicySet, &Ceilings),
        candidate: &Candidate,
        now: Timestamp,
        simulation: &mut Simulation,
    ) {
        simulation.considered += 1;
        if candidate.taken_back {
            return;
        }
        let before = ceilings.limit(candidate.record, self.level(party, candidate, now)).action;
        let share = candidate.share.as_ref().map(share_of);
        let header = self.candidate_header(candidate);
        let then = policies.level(self.members.member(), party, &header, share.as_ref(), now);
        let then = ceilings.limit(candidate.record, then);
        if then.action == before {
            return;
        }
        *(if then.action > before { &mut simulation.gained } else { &mut simulation.lost }) += 1;
        if simulation.changes.len() >= NAMED_MAX {
            simulation.unnamed += 1;
            return;
        }
        simulation.changes.push(Simulated {
            record: candidate.record,
            banner: candidate.marking.to_string(),
            before,
            after: then.action,
            because: then.because,
        });
    }

    pub(crate) fn may_discover(&self, officer: &SpiffeId, candidate: &Candidate) -> bool {
        self.may_see(officer, View::Discover, &self.candidate_header(candidate), None)
    }
}
