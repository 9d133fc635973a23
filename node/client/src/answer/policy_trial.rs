//! Trials of policies: test cases, explanations, and what a change would do.

use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;
use tonic::Status;

use crate::connection::Node;
use crate::wire::instant;

/// The decision on a test case, and the expected one.
#[derive(Debug, Clone, Serialize)]
pub struct CaseOutcome {
    pub name: String,
    pub party: String,
    pub expected: String,
    pub found: String,
    pub because: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub expected_because: Vec<String>,
    pub passed: bool,
}

impl From<v1::CaseOutcome> for CaseOutcome {
    fn from(case: v1::CaseOutcome) -> Self {
        Self {
            name: case.name,
            party: case.party,
            expected: case.expected,
            found: case.found,
            because: case.because,
            expected_because: case.expected_because,
            passed: case.passed,
        }
    }
}

/// Why a partner may have as much of a record as it may.
#[derive(Debug, Clone, Serialize)]
pub struct Explanation {
    pub record: String,
    pub party: String,
    pub actions: Vec<ActionDecision>,
    pub rules: Vec<HardRule>,
    pub missing: Vec<String>,
}

#[derive(Debug, Clone, Serialize)]
pub struct ActionDecision {
    pub action: String,
    pub allow: bool,
    pub because: Vec<String>,
    pub until: Option<Timestamp>,
    pub policies: Vec<PolicyState>,
}

#[derive(Debug, Clone, Serialize)]
pub struct HardRule {
    pub rule: String,
    pub forbids: bool,
}

/// Whether one Cedar policy applies, and which of its conditions hold.
#[derive(Debug, Clone, Serialize)]
pub struct PolicyState {
    pub id: String,
    pub permits: bool,
    pub covers: bool,
    pub applies: String,
    pub ended: Option<Timestamp>,
    pub conditions: Vec<Condition>,
}

#[derive(Debug, Clone, Serialize)]
pub struct Condition {
    pub unless: bool,
    pub conjuncts: Vec<Conjunct>,
}

#[derive(Debug, Clone, Serialize)]
pub struct Conjunct {
    pub text: String,
    pub truth: String,
}

impl Explanation {
    pub fn of(record: RecordId, party: MemberId, answer: v1::ExplainReleaseResponse) -> Self {
        let actions = answer.actions.into_iter().map(|action| ActionDecision {
            action: action.action,
            allow: action.allow,
            because: action.because,
            until: instant(action.until.as_ref()),
            policies: action.policies.into_iter().map(PolicyState::from).collect(),
        });
        let rules = answer.rules.into_iter().map(|rule| HardRule { rule: rule.rule, forbids: rule.forbids });
        Self {
            record: record.to_string(),
            party: party.to_string(),
            actions: actions.collect(),
            rules: rules.collect(),
            missing: answer.missing,
        }
    }
}

impl From<v1::PolicyState> for PolicyState {
    fn from(policy: v1::PolicyState) -> Self {
        let conjunct = |c: v1::PolicyConjunct| Conjunct { text: c.text, truth: c.truth };
        let conditions = policy.conditions.into_iter().map(|condition| Condition {
            unless: condition.unless,
            conjuncts: condition.conjuncts.into_iter().map(conjunct).collect(),
        });
        Self {
            conditions: conditions.collect(),
            ended: instant(policy.end_time.as_ref()),
            id: policy.id,
            permits: policy.permits,
            covers: policy.covers,
            applies: policy.applies,
        }
    }
}

/// What another policy would change for a partner.
#[derive(Debug, Clone, Serialize)]
pub struct Simulation {
    pub party: String,
    pub considered: u64,
    pub gained: u64,
    pub lost: u64,
    pub unnamed: u64,
    pub changes: Vec<SimulatedChange>,
    /// Why the policy is not valid. If there are any, nothing was simulated.
    #[serde(skip)]
    pub problems: Vec<String>,
}

impl Simulation {
    /// Has the node try a text on all records. Nothing is applied.
    pub async fn get(node: &Node, party: &str, text: String) -> Result<Self, Status> {
        let request = v1::SimulatePolicyRequest { party: party.to_owned(), text };
        let v1::SimulatePolicyResponse { problems, considered, gained, lost, changes, unnamed } =
            node.policies().simulate_policy(request).await?.into_inner();
        let changes = changes.into_iter().map(SimulatedChange::from).collect();
        Ok(Self { party: party.to_owned(), considered, gained, lost, unnamed, changes, problems })
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct SimulatedChange {
    pub record: String,
    pub banner: String,
    pub before: String,
    pub after: String,
    pub because: Vec<String>,
}

impl From<v1::SimulatedChange> for SimulatedChange {
    fn from(change: v1::SimulatedChange) -> Self {
        Self {
            record: change.record,
            banner: change.banner,
            before: change.before,
            after: change.after,
            because: change.because,
        }
    }
}
