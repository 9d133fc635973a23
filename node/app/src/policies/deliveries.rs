//! Asks [`comity_policy::deliver`], with the policies in force or with new ones. No other file asks a policy what it
//! allows.

use std::collections::{BTreeMap, BTreeSet};

use comity_core::records::document::DocumentVersion;
use comity_core::sharing::release::{Party, RecordHeader, ReleaseLevel};
use comity_core::{RecordId, Timestamp};
use comity_policy::{
    Comparison, Delivery, DeliveryInputs, Explanation, Level, PartyCopyState, Permission, Policies as PolicySet, Step,
    compare, deliver, ends_pause_of_restore,
};
use comity_store::sharing::outbox::DeliveryCandidate;

use crate::error::AppError;
use crate::policies::Policies;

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
        policies.permission(self.members.member(), party, &header, situation.terms_to_permit().as_ref(), at)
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
        self.in_force.load().explain(self.members.member(), party, &header, terms.as_ref(), comity_system::now())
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
