//! Asks [`comity_policy::deliver`], with the policies in force or with new ones. No other file asks a policy what it
//! allows.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::records::document::DocumentVersion;
use comity_core::sharing::no_access::NoAccess;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::sharing::release::{Party, RecordHeader, ReleaseLevel};
use comity_core::{RecordId, Timestamp};
use comity_policy::{
    Comparison, Delivery, DeliveryInputs, Explanation, Level, PartyCopyState, Permission, Policies as PolicySet, Step,
    compare, deliver, ends_pause_of_restore,
};
use comity_store::sharing::outbox::DeliveryCandidate;

use crate::error::AppError;
use crate::policies::Policies;
use crate::policies::terms::share_of;

impl Policies {
    /// What a party gets of a record now, and what the policy says of that for the access log.
    pub(crate) fn delivery(
        &self,
        party: &Party,
        candidate: &DeliveryCandidate,
        situation: &DeliveryInputs,
    ) -> (Delivery, Level) {
        let now = comity_system::now();
        let (permission, level) = self.permission(&self.in_force.load(), party, candidate, situation, now);
        (deliver(situation, permission, now), level)
    }

    /// Loads the records that exist, each with its situation and with what a party gets of it now.
    pub(crate) async fn deliveries(
        &self,
        party: &Party,
        records: &[RecordId],
    ) -> Result<Vec<(DeliveryCandidate, DeliveryInputs, Delivery)>, AppError> {
        let decided = self.situations_of(party, records).await?.into_iter().map(|(candidate, situation)| {
            let (delivery, _) = self.delivery(party, &candidate, &situation);
            (candidate, situation, delivery)
        });
        Ok(decided.collect())
    }

    /// Whether a party has shown that a share from a backup gives it nothing new.
    pub(crate) fn ends_pause(&self, party: &Party, candidate: &DeliveryCandidate, situation: &DeliveryInputs) -> bool {
        situation.pauses.by_restore && ends_pause_of_restore(situation, &self.permissions(party, candidate, situation))
    }

    /// What the policy in force allows now, and at each later time at which one of its rules ends.
    pub(super) fn permissions(
        &self,
        party: &Party,
        candidate: &DeliveryCandidate,
        situation: &DeliveryInputs,
    ) -> Vec<(Timestamp, Permission)> {
        let in_force = self.in_force.load();
        let permission = |at| (at, self.permission(&in_force, party, candidate, situation, at).0);
        times_of_change(party, &[&in_force]).into_iter().map(permission).collect()
    }

    /// For each action, the first time at which the answer whether a party may do it is another one than now.
    pub(super) fn ends_of_answers(
        &self,
        party: &Party,
        candidate: &DeliveryCandidate,
        mut situation: DeliveryInputs,
    ) -> BTreeMap<ReleaseLevel, Timestamp> {
        let in_force = self.in_force.load();
        let header = self.candidate_header(candidate);
        let terms = situation.terms();
        let mut times = times_of_change(party, &[&in_force]);
        times.extend(terms.and_then(|terms| terms.until).filter(|end| times.first().is_some_and(|now| end > now)));
        let mut answers_now = BTreeMap::new();
        let mut ends = BTreeMap::new();
        for at in times {
            let delivery = deliver(&situation, self.permission(&in_force, party, candidate, &situation, at).0, at);
            situation = situation.after(delivery);
            let mut is_with_lower_ones = true;
            for action in ReleaseLevel::ALL {
                let by_rules = in_force.decide(self.members.member(), party, action, &header, terms.as_ref(), at).allow;
                is_with_lower_ones &= by_rules;
                let answer = if is_with_lower_ones { Some(action) <= delivery.view() } else { by_rules };
                if *answers_now.entry(action).or_insert(answer) != answer {
                    ends.entry(action).or_insert(at);
                }
            }
        }
        ends
    }

    /// What new policies change of a record for a party.
    pub(super) fn comparison(
        &self,
        new: &PolicySet,
        party: &Party,
        candidate: &DeliveryCandidate,
        situation: &DeliveryInputs,
    ) -> Comparison {
        let in_force = self.in_force.load();
        let step = |at| Step {
            at,
            before: self.permission(&in_force, party, candidate, situation, at).0,
            after: self.permission(new, party, candidate, situation, at).0,
        };
        let steps: Vec<Step> = times_of_change(party, &[&in_force, new]).into_iter().map(step).collect();
        compare(situation, &steps)
    }

    pub(super) fn permission(
        &self,
        policies: &PolicySet,
        party: &Party,
        candidate: &DeliveryCandidate,
        situation: &DeliveryInputs,
        at: Timestamp,
    ) -> (Permission, Level) {
        let mut header = self.candidate_header(candidate);
        // A party keeps a lost version even if its node could not read the present one.
        if matches!(situation.holds, PartyCopyState::Lost(_)) {
            header.document_version = DocumentVersion::FIRST;
        }
        let (permission, level) =
            policies.permission(self.members.member(), party, &header, situation.terms_to_permit().as_ref(), at);
        let Some(of_proposal) = self.level_of_accompanied(policies, party, candidate, at) else {
            return (permission, level);
        };
        let until = level.until.into_iter().chain(of_proposal.until).min();
        // INVARIANT: a covering note goes only to a party that may read its proposal.
        if permission.is_ok() && of_proposal.action < Some(ReleaseLevel::Read) {
            let because = vec!["without-proposal".to_owned()];
            return (Err(NoAccess::WithoutProposal), Level { action: None, because, until });
        }
        (permission, Level { until, ..level })
    }

    /// What a party may have of the proposal of a covering note. `None` for any other record.
    fn level_of_accompanied(
        &self,
        policies: &PolicySet,
        party: &Party,
        note: &DeliveryCandidate,
        at: Timestamp,
    ) -> Option<Level> {
        let proposal = note.accompanied.as_deref()?;
        let share = proposal.share.as_ref().filter(|_| !proposal.taken_back).map(share_of);
        Some(policies.permission(self.members.member(), party, &self.candidate_header(proposal), share.as_ref(), at).1)
    }

    /// How each hard rule and each rule of the policy in force applies. It knows of no pause.
    pub(super) fn explain_rules(
        &self,
        party: &Party,
        candidate: &DeliveryCandidate,
        situation: &DeliveryInputs,
    ) -> Explanation {
        let header = self.candidate_header(candidate);
        let terms = situation.terms();
        let in_force = self.in_force.load();
        let now = comity_system::now();
        let mut explained = in_force.explain(self.members.member(), party, &header, terms.as_ref(), now);
        let of_proposal = self.level_of_accompanied(&in_force, party, candidate, now);
        if of_proposal.is_some_and(|level| level.action < Some(ReleaseLevel::Read)) {
            explained.missing.insert(0, Obstacle::WithoutProposal { party: party.member });
        }
        explained
    }

    /// The input of access decisions for a candidate.
    pub(super) fn candidate_header(&self, candidate: &DeliveryCandidate) -> RecordHeader {
        let header = RecordHeader::new(candidate.record, candidate.marking.as_ref().clone());
        let tier = self.equivalences.tier(candidate.record.originator(), &header.marking, candidate.written);
        RecordHeader { tier, about: candidate.about, document_version: candidate.document_version, ..header }
    }
}

/// Now, and each later time at which a rule for the party ends in one of these sets.
pub(super) fn times_of_change(party: &Party, sets: &[&PolicySet]) -> BTreeSet<Timestamp> {
    let now = comity_system::now();
    let ends = sets.iter().filter_map(|set| set.get(party.member)).flat_map(|policy| policy.ends());
    ends.filter(|end| *end > now).chain([now]).collect()
}
