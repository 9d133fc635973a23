//! Asks [`comity_policy::deliver`], with the policies in force or with new ones. No other file asks a policy what it
//! allows.

use std::collections::BTreeSet;

use comity_core::document::DocumentVersion;
use comity_core::release::{Party, RecordHeader};
use comity_core::{RecordId, Timestamp};
use comity_policy::{
    Comparison, Delivery, Explanation, Holding, Level, Permission, Policies as PolicySet, Situation, Step, compare,
    deliver, ends_pause_of_restore,
};
use comity_store::outbox::Candidate;

use crate::error::AppError;
use crate::policies::Policies;

impl Policies {
    /// What a party gets of a record now, and what the policy says of that for the access log.
    pub(crate) fn delivery(&self, party: &Party, candidate: &Candidate, situation: &Situation) -> (Delivery, Level) {
        let now = comity_system::now();
        let (permission, level) = self.permission(&self.in_force.load(), party, candidate, situation, now);
        (deliver(situation, permission, now), level)
    }

    /// Those of the records that exist, each with its situation and with what a party gets of it now.
    pub(crate) async fn deliveries(
        &self,
        party: &Party,
        records: &[RecordId],
    ) -> Result<Vec<(Candidate, Situation, Delivery)>, AppError> {
        let decided = self.situations_of(party, records).await?.into_iter().map(|(candidate, situation)| {
            let (delivery, _) = self.delivery(party, &candidate, &situation);
            (candidate, situation, delivery)
        });
        Ok(decided.collect())
    }

    /// Whether a party has shown that a share from a backup gives it nothing new.
    pub(crate) fn ends_pause(&self, party: &Party, candidate: &Candidate, situation: &Situation) -> bool {
        if !situation.pauses.by_restore {
            return false;
        }
        let in_force = self.in_force.load();
        let permission = |at| (at, self.permission(&in_force, party, candidate, situation, at).0);
        let permissions: Vec<_> = times_of_change(party, &[&in_force]).into_iter().map(permission).collect();
        ends_pause_of_restore(situation, &permissions)
    }

    /// What new policies change of a record for a party.
    pub(super) fn comparison(
        &self,
        new: &PolicySet,
        party: &Party,
        candidate: &Candidate,
        situation: &Situation,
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
        candidate: &Candidate,
        situation: &Situation,
        at: Timestamp,
    ) -> (Permission, Level) {
        let mut header = self.candidate_header(candidate);
        // A party keeps a lost version even if its node could not read the present one.
        if matches!(situation.holds, Holding::Lost(_)) {
            header.document_version = DocumentVersion::FIRST;
        }
        policies.permission(self.members.member(), party, &header, situation.terms_to_permit().as_ref(), at)
    }

    /// How each hard rule and each rule of the policy in force applies. It knows of no pause.
    pub(super) fn explain_rules(&self, party: &Party, candidate: &Candidate, situation: &Situation) -> Explanation {
        let header = self.candidate_header(candidate);
        let terms = situation.terms();
        self.in_force.load().explain(self.members.member(), party, &header, terms.as_ref(), comity_system::now())
    }

    /// The input of access decisions for a candidate.
    pub(super) fn candidate_header(&self, candidate: &Candidate) -> RecordHeader {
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
