//! Explains to a policy officer why a party may have a certain part of a record, and what would change that.

mod explanation;
mod missing;
mod parts;

use cedar_policy::Effect;
use comity_core::sharing::release::{HardRule, Party, RecordHeader, ReleaseLevel, Share};
use comity_core::{MemberId, Timestamp};

pub use self::explanation::{ActionState, Condition, Conjunct, Explanation, PolicyState, RuleState};
use crate::decide::Policies;
use crate::entry::Entry;
use crate::partner_policy::PartnerPolicy;
use crate::probe::{Truth, truth};
use crate::schema::model;
use parts::Parts;

impl Policies {
    /// Explains the result of [`Policies::decide`] for each action, and of [`Policies::level`].
    pub fn explain(
        &self,
        own: MemberId,
        party: &Party,
        header: &RecordHeader,
        share: Option<&Share>,
        at: Timestamp,
    ) -> Explanation {
        let rules = HardRule::ALL.map(|rule| RuleState { rule, forbids: rule.forbids(own, party, header, share, at) });
        let onward = share.is_some_and(|share| share.granted);
        let parts: Vec<(&Entry, Option<Parts>)> = self
            .get(party.member)
            .map(PartnerPolicy::entries)
            .unwrap_or_default()
            .iter()
            .map(|entry| (entry, Parts::of(&entry.policy)))
            .collect();
        let actions = ReleaseLevel::ALL.map(|action| ActionState {
            action,
            decision: self.decide(own, party, action, header, share, at),
            policies: states(&parts, party, action, header, onward, at),
        });
        let mut explanation = Explanation {
            party: party.member,
            record: header.id,
            rules: rules.into(),
            actions: actions.into(),
            missing: Vec::new(),
        };
        explanation.missing = missing::obstacles(&explanation, self.get(party.member).is_some(), party, header, share);
        explanation
    }
}

fn states(
    parts: &[(&Entry, Option<Parts>)],
    party: &Party,
    action: ReleaseLevel,
    header: &RecordHeader,
    onward: bool,
    at: Timestamp,
) -> Vec<PolicyState> {
    let question =
        model().and_then(|model| Some((model.request(party, action, header)?, model.entities(party, header, onward)?)));
    // A question that cannot be asked is denied, and reported as an error.
    let ask = |part: Option<&cedar_policy::PolicySet>| match (part, &question) {
        (Some(part), Some((request, entities))) => truth(part, request, entities),
        _ => Truth::Error,
    };
    let state = |(entry, parts): &(&Entry, Option<Parts>)| {
        let parts = parts.as_ref();
        let conditions = parts.map(|parts| parts.conditions.as_slice()).unwrap_or_default();
        PolicyState {
            id: entry.id.clone(),
            permits: entry.policy.effect() == Effect::Permit,
            covers_party: ask(parts.map(|parts| &parts.principal)) == Truth::True,
            covers_action: ask(parts.map(|parts| &parts.action)) == Truth::True,
            covers_record: ask(parts.map(|parts| &parts.resource)) == Truth::True,
            conditions: conditions
                .iter()
                .map(|condition| Condition {
                    unless: condition.unless,
                    conjuncts: condition
                        .conjuncts
                        .iter()
                        .map(|part| Conjunct { text: part.text.clone(), truth: ask(Some(&part.alone)) })
                        .collect(),
                })
                .collect(),
            ended: entry.until.filter(|_| entry.has_ended(at)),
            applies: ask(parts.map(|parts| &parts.whole)),
        }
    };
    parts.iter().map(state).collect()
}

#[cfg(test)]
mod tests;
