//! Finds what prevents a release.

use std::collections::BTreeMap;

use comity_core::sharing::obstacle::{NearPermit, Obstacle};
use comity_core::sharing::release::{HardRule, Party, PartyStatus, RecordHeader, ReleaseLevel, Share};

use super::explanation::{ActionState, Condition, Explanation, PolicyState};
use crate::probe::Truth;

/// The most policies that are suggested because they would almost permit something.
const NEAR_MAX: usize = 5;

pub(super) fn obstacles(
    explanation: &Explanation,
    has_file: bool,
    party: &Party,
    header: &RecordHeader,
    share: Option<&Share>,
) -> Vec<Obstacle> {
    let rules = explanation.rules.iter().filter(|state| state.forbids);
    let mut obstacles: Vec<Obstacle> = rules.filter_map(|state| hard(state.rule, party, header, share)).collect();
    if !has_file {
        obstacles.push(Obstacle::NoPolicy { party: party.member });
        return obstacles;
    }
    let failing = opposing(explanation, |state| state.applies == Truth::Error && state.ended.is_none());
    obstacles.extend(failing.map(|(policy, actions)| Obstacle::PolicyError { policy, actions }));
    let forbidding = opposing(explanation, |state| !state.permits && state.is_in_force());
    obstacles.extend(forbidding.map(|(policy, actions)| Obstacle::Forbidden { policy, actions }));
    // Actions next to each other that lack the same thing share an obstacle.
    let mut lacking: Vec<(Vec<ReleaseLevel>, Vec<NearPermit>)> = Vec::new();
    for state in &explanation.actions {
        let Some(near) = near_permits(state) else { continue };
        match lacking.last_mut().filter(|(_, last)| *last == near) {
            Some((actions, _)) => actions.push(state.action),
            None => lacking.push((vec![state.action], near)),
        }
    }
    obstacles.extend(lacking.into_iter().map(|(actions, mut near)| {
        let more = near.len().saturating_sub(NEAR_MAX);
        near.truncate(NEAR_MAX);
        Obstacle::NotPermitted { actions, near, more }
    }));
    if obstacles.is_empty() && explanation.actions.iter().any(|state| !state.decision.allow) {
        obstacles.push(Obstacle::Undecided);
    }
    obstacles
}

/// The obstacle of a rule that forbids the release.
fn hard(rule: HardRule, party: &Party, header: &RecordHeader, share: Option<&Share>) -> Option<Obstacle> {
    let Party { member: party, status, ceiling, document_version: supported, .. } = *party;
    Some(match rule {
        HardRule::NotOriginator => Obstacle::NotOriginator { originator: header.originator },
        HardRule::NotActive if status == PartyStatus::Suspended => Obstacle::Suspended { party },
        HardRule::NotActive => Obstacle::Expelled { party },
        HardRule::AboveCeiling => Obstacle::AboveCeiling { party, tier: header.tier, ceiling },
        HardRule::Addressed => Obstacle::Addressed { addressee: header.about?.originator() },
        HardRule::NotReleasable => Obstacle::NotReleasable { party },
        HardRule::NotShared => Obstacle::NotShared { party },
        HardRule::Ended => Obstacle::ShareExpired { party, until: share?.until? },
        HardRule::DocumentVersion => Obstacle::DocumentVersion { party, needed: header.document_version, supported },
    })
}

/// The ids of the policies for which `is_so` holds, in the order of the file, each with its actions.
fn opposing(
    explanation: &Explanation,
    is_so: impl Fn(&PolicyState) -> bool,
) -> impl Iterator<Item = (String, Vec<ReleaseLevel>)> {
    let mut found: BTreeMap<usize, (String, Vec<ReleaseLevel>)> = BTreeMap::new();
    for action in &explanation.actions {
        for (n, policy) in action.policies.iter().enumerate().filter(|(_, policy)| is_so(policy)) {
            found.entry(n).or_insert_with(|| (policy.id.to_string(), Vec::new())).1.push(action.action);
        }
    }
    found.into_values()
}

/// The permits for an action that do not apply. `None` if one does.
fn near_permits(state: &ActionState) -> Option<Vec<NearPermit>> {
    if state.policies.iter().any(|policy| policy.permits && policy.is_in_force()) {
        return None;
    }
    let near =
        state.policies.iter().filter(|policy| policy.permits && policy.covers() && policy.applies != Truth::Error);
    let near = near.map(|policy| NearPermit {
        policy: policy.id.to_string(),
        expired: policy.ended,
        conditions: policy.conditions.iter().flat_map(unmet).collect(),
    });
    Some(near.collect())
}

/// The parts of a condition that prevent the policy from applying.
fn unmet(condition: &Condition) -> Vec<String> {
    let conjuncts = &condition.conjuncts;
    if condition.unless {
        let texts: Vec<&str> = conjuncts.iter().map(|conjunct| conjunct.text.as_str()).collect();
        let holds = conjuncts.iter().all(|conjunct| conjunct.truth == Truth::True);
        return if holds { vec![format!("unless {{ {} }}", texts.join(" && "))] } else { Vec::new() };
    }
    conjuncts.iter().filter(|conjunct| conjunct.truth == Truth::False).map(|conjunct| conjunct.text.clone()).collect()
}
