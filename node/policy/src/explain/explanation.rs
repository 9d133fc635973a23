//! What an explanation contains.

use comity_core::sharing::obstacle::Obstacle;
use comity_core::sharing::release::{HardRule, ReleaseLevel};
use comity_core::{MemberId, RecordId, Timestamp};

use crate::decide::Decision;
use crate::policy_id::PolicyId;
use crate::probe::Truth;

/// Everything that a decision depends on. Only for the member's own people, never for the partner.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Explanation {
    pub party: MemberId,
    pub record: RecordId,
    /// Every hard rule, in the order in which they are checked.
    pub rules: Vec<RuleState>,
    /// Every action, from `discover` to `read_sources`.
    pub actions: Vec<ActionState>,
    /// What prevents `read_sources`, the most important first. Empty if everything is allowed.
    pub missing: Vec<Obstacle>,
}

/// The result of one hard rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct RuleState {
    pub rule: HardRule,
    pub forbids: bool,
}

/// The result for one action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActionState {
    pub action: ReleaseLevel,
    /// The decision, hard rules included.
    pub decision: Decision,
    /// The result of each policy for the party, in the order of the file, without the hard rules.
    pub policies: Vec<PolicyState>,
}

/// The result of one policy for one action.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PolicyState {
    pub id: PolicyId,
    /// Whether it is a `permit`. Otherwise it is a `forbid`.
    pub permits: bool,
    /// Whether its `principal` includes the party.
    pub covers_party: bool,
    /// Whether its `action` includes the action.
    pub covers_action: bool,
    /// Whether its `resource` includes the record.
    pub covers_record: bool,
    /// Its `when` and `unless` conditions, in order.
    pub conditions: Vec<Condition>,
    /// When it ended, if it has. Then it has no effect.
    pub ended: Option<Timestamp>,
    /// Whether scope and conditions all apply, even if the policy has ended.
    pub applies: Truth,
}

/// A `when` or `unless` condition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Condition {
    /// Whether it is an `unless`. Otherwise it is a `when`.
    pub unless: bool,
    /// The parts that its outermost `&&` join, in order.
    pub conjuncts: Vec<Conjunct>,
}

/// A part of a condition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Conjunct {
    /// The part as Cedar text.
    pub text: String,
    /// Whether this part alone is true.
    pub truth: Truth,
}

impl PolicyState {
    /// Whether its scope includes the party, the action and the record.
    pub fn covers(&self) -> bool {
        self.covers_party && self.covers_action && self.covers_record
    }

    /// Whether it has an effect: it applies and has not ended.
    pub fn is_in_force(&self) -> bool {
        self.applies == Truth::True && self.ended.is_none()
    }
}
