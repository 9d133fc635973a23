//! Trials of policies: test cases, explanations, and what a change would do.

use comity_core::approvals::approval::CautionCode;
use comity_core::sharing::effective_time::EffectiveTime;
use comity_core::sharing::obstacle::Obstacle;
use comity_core::values::canonical;
use comity_core::{MemberId, RecordId};
use comity_proto::v1;
use jiff::Timestamp;
use serde::Serialize;
use serde_json::Value;

use super::access_level::AccessLevel;
use super::approval::read_cautions;
use crate::coded::Coded;
use crate::connection::Node;
use crate::refusal::CallError;
use crate::wire::{effective_time, instant, parse, parse_all, states};

/// The results of test cases.
#[derive(Debug, Clone, Serialize)]
pub struct PolicyTest {
    pub cases: Vec<CaseOutcome>,
    /// Why the replacement is not valid. If there are any, no case was decided.
    #[serde(skip)]
    pub problems: Vec<String>,
}

impl PolicyTest {
    /// Has the node decide cases with the policies in force, or with another text for one partner.
    pub async fn run(node: &Node, cases: &Value, replacement: Option<(MemberId, String)>) -> Result<Self, CallError> {
        let (party, text) = replacement.map(|(party, text)| (party.to_string(), text)).unwrap_or_default();
        let request = v1::TestPolicyRequest { cases: canonical::to_vec(cases), party, text };
        let answer = node.policies().test_policy(request).await?.into_inner();
        let cases = answer.outcomes.into_iter().map(CaseOutcome::read).collect::<Result<_, _>>()?;
        Ok(Self { cases, problems: answer.problems })
    }
}

/// The decision on a test case, and the expected one.
#[derive(Debug, Clone, Serialize)]
pub struct CaseOutcome {
    pub name: String,
    pub party: MemberId,
    pub expected: AccessLevel,
    /// `None` if the party is not in the roster.
    #[serde(serialize_with = "crate::wire::or_empty")]
    pub found: Option<AccessLevel>,
    /// The ids of the policies and hard rules that decided.
    pub because: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub expected_because: Vec<String>,
    pub passed: bool,
}

impl CaseOutcome {
    fn read(case: v1::CaseOutcome) -> Result<Self, CallError> {
        Ok(Self {
            name: case.name,
            party: parse("party", &case.party)?,
            expected: AccessLevel::from_word(&case.expected),
            found: (!case.found.is_empty()).then(|| AccessLevel::from_word(&case.found)),
            because: case.because,
            expected_because: case.expected_because,
            passed: case.passed,
        })
    }
}

/// Why a partner may have as much of a record as it may.
#[derive(Debug, Clone, Serialize)]
pub struct Explanation {
    pub record: RecordId,
    pub party: MemberId,
    pub actions: Vec<ActionDecision>,
    pub rules: Vec<HardRule>,
    /// What prevents more, the most important first.
    pub missing: Vec<Coded<Obstacle>>,
}

#[derive(Debug, Clone, Serialize)]
pub struct ActionDecision {
    pub action: AccessLevel,
    pub allow: bool,
    pub because: Vec<String>,
    pub until: Option<Timestamp>,
    pub policies: Vec<PolicyState>,
}

#[derive(Debug, Clone, Serialize)]
pub struct HardRule {
    /// Its id, such as `hard:not-releasable`.
    pub rule: String,
    pub forbids: bool,
}

/// Whether one Cedar policy applies, and which of its conditions hold.
#[derive(Debug, Clone, Serialize)]
pub struct PolicyState {
    pub id: String,
    pub permits: bool,
    pub covers: bool,
    pub applies: Truth,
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
    pub truth: Truth,
}

states! {
    /// The value of a policy, or of a part of its condition.
    pub enum Truth {
        True = "true",
        False = "false",
        /// It cannot be evaluated. Such a policy denies everything.
        Error = "error",
    }
}

impl Explanation {
    pub async fn get(node: &Node, record: RecordId, party: MemberId) -> Result<Self, CallError> {
        let request = v1::ExplainReleaseRequest { record: record.to_string(), party: party.to_string() };
        let answer = node.policies().explain_release(request).await?.into_inner();
        let actions = answer.actions.into_iter().map(|action| ActionDecision {
            action: AccessLevel::from_word(&action.action),
            allow: action.allow,
            because: action.because,
            until: instant(action.until.as_ref()),
            policies: action.policies.into_iter().map(PolicyState::read).collect(),
        });
        let rules = answer.rules.into_iter().map(|rule| HardRule { rule: rule.rule, forbids: rule.forbids });
        let mut codes = answer.missing_codes.into_iter();
        let missing = answer.missing.into_iter().map(|english| Coded::read(codes.next(), english)).collect();
        Ok(Self { record, party, actions: actions.collect(), rules: rules.collect(), missing })
    }
}

impl PolicyState {
    fn read(policy: v1::PolicyState) -> Self {
        let conjunct = |c: v1::PolicyConjunct| Conjunct { text: c.text, truth: Truth::from_word(&c.truth) };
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
            applies: Truth::from_word(&policy.applies),
        }
    }
}

/// What another policy would change for a partner.
#[derive(Debug, Clone, Serialize)]
pub struct Simulation {
    pub party: MemberId,
    pub considered: u64,
    pub gained: u64,
    pub lost: u64,
    pub unnamed: u64,
    pub changes: Vec<SimulatedChange>,
    /// What does not change at once, and the last copies that it ends.
    pub cautions: Vec<Coded<CautionCode>>,
    /// Why the policy is not valid. If there are any, nothing was simulated.
    #[serde(skip)]
    pub problems: Vec<String>,
}

impl Simulation {
    /// Has the node try a text on all records. Nothing is applied.
    pub async fn get(node: &Node, party: MemberId, text: String) -> Result<Self, CallError> {
        let request = v1::SimulatePolicyRequest { party: party.to_string(), text };
        let v1::SimulatePolicyResponse { problems, considered, gained, lost, changes, unnamed, cautions } =
            node.policies().simulate_policy(request).await?.into_inner();
        let changes = changes.into_iter().map(SimulatedChange::read).collect::<Result<_, _>>()?;
        Ok(Self { party, considered, gained, lost, unnamed, changes, cautions: read_cautions(cautions), problems })
    }
}

#[derive(Debug, Clone, Serialize)]
pub struct SimulatedChange {
    pub record: RecordId,
    pub banner: String,
    pub before: AccessLevel,
    pub after: AccessLevel,
    pub because: Vec<String>,
    /// From when it holds. `None` if the node does not say.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<EffectiveTime>,
    /// The partners for which it holds, if the policy is for several.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub parties: Vec<MemberId>,
}

impl SimulatedChange {
    pub(super) fn read(change: v1::SimulatedChange) -> Result<Self, CallError> {
        Ok(Self {
            record: parse("record", &change.record)?,
            banner: change.banner,
            before: AccessLevel::from_word(&change.before),
            after: AccessLevel::from_word(&change.after),
            because: change.because,
            from: change.from.map(effective_time),
            parties: parse_all("parties", &change.parties)?,
        })
    }
}
