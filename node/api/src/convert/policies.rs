//! The results of testing, explaining and simulating policies.

use comity_app::{PoliciesPreview, SimulatedRecord, Simulation};
use comity_core::members::party_group::PartyGroup;
use comity_core::sharing::effective_time::EffectiveTime;
use comity_core::sharing::policy_preview::PolicyPreview;
use comity_policy::{CaseOutcome, Explanation, PolicyState};
use comity_proto::v1;

use crate::convert::codes::{cautions, code};
use crate::convert::fields::{names, time};

pub(crate) fn case_outcome(outcome: CaseOutcome) -> v1::CaseOutcome {
    let found = outcome.found.as_ref().map(|found| CaseOutcome::word(found.action).to_owned());
    v1::CaseOutcome {
        name: outcome.name,
        party: outcome.party.to_string(),
        expected: CaseOutcome::word(outcome.expected).to_owned(),
        found: found.unwrap_or_default(),
        because: outcome.found.map(|found| found.because).unwrap_or_default(),
        passed: outcome.passed,
        expected_because: outcome.expected_because.unwrap_or_default(),
    }
}

pub(crate) fn explanation(explained: Explanation) -> v1::ExplainReleaseResponse {
    let rules =
        explained.rules.iter().map(|rule| v1::RuleState { rule: rule.rule.as_str().to_owned(), forbids: rule.forbids });
    let actions = explained.actions.into_iter().map(|state| v1::ActionState {
        action: state.action.as_str().to_owned(),
        allow: state.decision.allow,
        because: state.decision.because,
        until: state.decision.until.and_then(time),
        policies: state.policies.into_iter().map(policy_state).collect(),
    });
    v1::ExplainReleaseResponse {
        rules: rules.collect(),
        actions: actions.collect(),
        missing: explained.missing.iter().map(ToString::to_string).collect(),
        missing_codes: explained.missing.iter().map(code).collect(),
    }
}

fn policy_state(state: PolicyState) -> v1::PolicyState {
    let covers = state.covers();
    let conditions = state.conditions.into_iter().map(|condition| v1::PolicyCondition {
        unless: condition.unless,
        conjuncts: condition
            .conjuncts
            .into_iter()
            .map(|part| v1::PolicyConjunct { text: part.text, truth: part.truth.as_str().to_owned() })
            .collect(),
    });
    v1::PolicyState {
        id: state.id.to_string(),
        permits: state.permits,
        covers,
        applies: state.applies.as_str().to_owned(),
        end_time: state.ended.and_then(time),
        conditions: conditions.collect(),
    }
}

pub(crate) fn party_group(group: PartyGroup) -> v1::PartyGroup {
    v1::PartyGroup {
        name: group.name.to_string(),
        parties: names(group.parties),
        suspended: names(group.suspended),
        outside: names(group.outside),
        policy_sha256: group.policy_sha256.map(|digest| digest.to_string()).unwrap_or_default(),
        undecided: names(group.undecided),
    }
}

pub(crate) fn policies_preview(preview: PoliciesPreview) -> v1::PreviewPoliciesResponse {
    let changes = preview.changes.into_iter().map(|(change, parties)| v1::SimulatedChange {
        parties: parties.iter().map(ToString::to_string).collect(),
        ..simulated_change(change)
    });
    v1::PreviewPoliciesResponse {
        previews: preview.previews.into_iter().map(policy_preview).collect(),
        cautions: cautions(preview.cautions),
        changes: changes.collect(),
        unnamed: preview.unnamed,
    }
}

fn policy_preview(preview: PolicyPreview) -> v1::PolicyPreview {
    v1::PolicyPreview {
        party: preview.party.to_string(),
        replaces: preview.replaces,
        sha256: preview.sha256.map(|digest| digest.to_string()).unwrap_or_default(),
        unchanged: preview.is_unchanged,
        gained: preview.gained,
        lost: preview.lost,
    }
}

pub(crate) fn effective_time(from: EffectiveTime) -> v1::EffectiveTime {
    match from {
        EffectiveTime::Now => v1::EffectiveTime::default(),
        EffectiveTime::At(at) => v1::EffectiveTime { time: time(at), is_on_readmission: false },
        EffectiveTime::OnReadmission => v1::EffectiveTime { time: None, is_on_readmission: true },
    }
}

fn simulated_change(change: SimulatedRecord) -> v1::SimulatedChange {
    v1::SimulatedChange {
        record: change.record.to_string(),
        banner: change.banner,
        before: CaseOutcome::word(change.before).to_owned(),
        after: CaseOutcome::word(change.after).to_owned(),
        because: change.because,
        from: Some(effective_time(change.from)),
        parties: Vec::new(),
    }
}

pub(crate) fn simulation(simulation: Simulation) -> v1::SimulatePolicyResponse {
    let changes = simulation.changes.into_iter().map(simulated_change);
    v1::SimulatePolicyResponse {
        problems: Vec::new(),
        considered: simulation.considered,
        gained: simulation.gained,
        lost: simulation.lost,
        changes: changes.collect(),
        unnamed: simulation.unnamed,
        cautions: cautions(simulation.cautions.into_cautions()),
    }
}
